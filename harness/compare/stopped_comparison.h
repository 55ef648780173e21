// The results of a comparison that ends before all of its benchmarks are decided.
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "harness/compare/comparison_result.h"
#include "harness/support/error.h"

namespace gate {
struct Evidence;
}

namespace harness {

struct ComparisonContext;

// A comparison throws this if a signal arrives while it measures pairs. The session can be resumed.
struct InterruptedComparison : Error {
  InterruptedComparison(const Error& error, ComparisonResult so_far) : Error(error), result(std::move(so_far)) {}
  ComparisonResult result;
};

// Replaces the advice for undecided benchmarks, because more time wouldn't have helped them.
void mark_as_stopped(std::vector<Verdict>& verdicts, const char* when);

// Throws InterruptedComparison with what's known so far. It stores nothing, so that the session can be resumed.
[[noreturn]] void throw_interrupted(const Error& signal, const ComparisonContext& context,
                                    std::span<const gate::Evidence> evidence, SelfCheck self_check,
                                    std::vector<Finding> findings);

}  // namespace harness
