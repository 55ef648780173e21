#include "harness/pairing/flaky.h"

#include <algorithm>

#include "harness/stats/binomial.h"

namespace harness {
namespace {

constexpr std::size_t crashes_without_success = 3;  // so many more crashes than good pairs end the attempt
// A failure in one process of ten is missed in so many pairs with a chance of 1.5 %.
constexpr std::size_t max_pairs_for_blame = 40;
constexpr double max_blame_s = 60, blame_error = 0.01;

bool is_unexplained(const PairedTask& task) {
  return task.failure.empty() && task.crashes[1] > 0 && task.crashes[0] == 0;
}

}  // namespace

bool tolerate_crash(PairedTask& task, const std::array<Launch, 2>& pair) {
  const auto is_no_crash = [&](const Launch& launch) {
    const bool has_hung = 1e-9 * double(launch.elapsed_ns) >= task.task.base_arm->suite.limit_s / 2;
    return !launch.failure.empty() && (launch.exit == 0 || launch.skipped || has_hung);
  };
  if (std::ranges::any_of(pair, is_no_crash)) return false;
  auto& [base, head] = task.crashes;
  base += !pair[0].failure.empty();
  head += !pair[1].failure.empty();
  if (!pair[0].failure.empty()) task.base_failure = pair[0].failure;
  if (!pair[1].failure.empty()) task.head_failure = pair[1].failure;
  const bool fails_more_often = head > base && stats::mcnemar_p(base, head) / 2 <= blame_error;
  return !fails_more_often && std::max(base, head) < task.pairs.size() + crashes_without_success;
}

bool needs_pairs_for_blame(const PairedTask& task) {
  const std::size_t pairs = task.pairs.size();
  return is_unexplained(task) && pairs < max_pairs_for_blame && double(pairs) * task.pair_s < max_blame_s;
}

void blame_unexplained_crash(PairedTask& task) {
  if (is_unexplained(task)) task.failure = "head: " + task.head_failure;
}

}  // namespace harness
