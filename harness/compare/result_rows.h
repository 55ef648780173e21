// The third stage of a comparison collects the evidence of all figures, and checks that it means what it seems to.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/compare/measured_figures.h"

namespace harness {

struct ResultRows {
  std::vector<gate::Evidence> evidence;
  Diagnostics notes;
  std::vector<Finding> coverage_notes;  // These say what a pass doesn't cover.
  std::optional<Error> signal;
  std::vector<std::string> steps = {};  // the rule's steps for each benchmark
  std::vector<ChangedFile> changed_files = {};
};

// Measuring has taken `measuring_s`, and `left_s` remain.
ResultRows collect_rows(const ComparisonInput& input, const MeasuredScope& scope, const MeasuredFigures& figures,
                        double measuring_s, double left_s);

std::vector<Verdict> decide_each(std::span<const gate::Evidence> evidence, const Policy& policy);

}  // namespace harness
