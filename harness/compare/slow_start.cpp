#include "harness/compare/slow_start.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "harness/model/notice.h"

namespace harness {
namespace {

constexpr Notice<std::string, double, double> starts_more_slowly{
    "N053",
    "suite {} takes {:.2f} s of processor time to start, instead of {:.2f} s; no benchmark measures that",
    {"suite", "head_s", "base_s"}};

bool is_much_slower_start(double base_s, double head_s, double ratio) {
  constexpr double least_extra_s = 0.05;
  return head_s >= base_s + least_extra_s && head_s >= ratio * base_s;
}

// Asks the suite for a benchmark that it doesn't have. Processor time hardly depends on how busy the machine is.
std::optional<double> processor_time_to_start_s(const Arm& arm, Benchmark benchmark) {
  benchmark.suite_name += "_which_does_not_exist";
  LaunchRequest request;
  request.benchmarks = {std::move(benchmark)};
  request.lane_arguments = arm.lane_arguments;
  const PreparedLaunch launch(arm.suite, arm.listing, std::move(request));
  Limits limits = launch.limits();
  limits.seconds = 5 + 2 * arm.listing.start_s;
  const Outcome outcome = run(launch.command(), limits);
  if (!outcome.failure.empty() || outcome.exit < 0) return std::nullopt;
  return 1e-9 * double(outcome.user_ns + outcome.system_ns);
}

std::optional<Finding> slow_start_of(const Task& task) {
  constexpr int starts = 3;
  constexpr double suspicious_ratio = 1.2, reported_ratio = 1.5;
  const Arm &base = *task.base_arm, &head = *task.head_arm;
  if (is_whole_program(head.suite.kind) || head.listing.measures_all || !head.suite.prepare.empty() ||
      !is_much_slower_start(base.listing.start_s, head.listing.start_s, suspicious_ratio))
    return std::nullopt;
  double base_s = std::numeric_limits<double>::infinity(), head_s = base_s;
  for (int start = 0; start < starts; ++start) {
    const auto before = processor_time_to_start_s(base, task.base), now = processor_time_to_start_s(head, task.head);
    if (!before || !now) return std::nullopt;
    base_s = std::min(base_s, *before);
    head_s = std::min(head_s, *now);
    if (!is_much_slower_start(base_s, head_s, reported_ratio)) return std::nullopt;
  }
  return starts_more_slowly("", head.suite.name, head_s, base_s);
}

}  // namespace

std::vector<Finding> find_slow_starts(std::span<const Task> tasks) {
  std::vector<Finding> findings;
  std::set<std::string> suites;
  for (const Task& task : tasks) {
    if (!suites.insert(task.head_arm->suite.name).second) continue;
    if (std::optional<Finding> finding = slow_start_of(task)) findings.push_back(std::move(*finding));
  }
  return findings;
}

}  // namespace harness
