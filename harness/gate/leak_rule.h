// Decides whether the new version leaks, from runs of growing length (docs/allocations.md). Only what a longer run
// retains beyond a shorter one counts, so setups and caches that are full cancel out.
#pragma once

#include <array>
#include <span>

namespace gate {

// The last length is only needed if the earlier runs disagree. Each is more than twice the one before it, so an array
// that doubles its capacity grows in each step.
inline constexpr std::array<double, 5> leak_run_seconds = {0.1, 0.5, 5, 10.5, 22};
inline constexpr double leak_proof_bytes = 256e6;  // What still grows after so many bytes needn't run for 5 s.

// By how much the live heap grew over so many operations.
struct HeapGrowth {
  double bytes = 0, operations = 1;
  double error_bytes = 0;  // how much the runtime's own work may add
};
using LeakRun = std::array<HeapGrowth, 2>;  // base, head

enum class LeakCall {
  none,
  open,  // The new version retains more, and needs the next run.
  leak,
  unsteady,      // It grew in every run, but at very different rates.
  fixed_length,  // The benchmark didn't run longer when it was asked to.
};

struct LeakJudgement {
  LeakCall call = LeakCall::none;
  double base = 0, head = 0;  // retained bytes for each operation, in the last step
};

// Takes at least one run. Files, threads and goroutines are judged like bytes, with a `proof` of their own.
LeakJudgement judge_leak(std::span<const LeakRun> runs, double tolerance, double proof = leak_proof_bytes);

// Whether the only run grew in either version. That may be a one-time cost, which isn't the figure of a call, and which
// could hide a leak.
bool needs_second_run(std::span<const LeakRun> runs);

}  // namespace gate
