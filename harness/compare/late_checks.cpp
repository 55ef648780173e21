#include "harness/compare/late_checks.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/config/policy.h"
#include "harness/impact/code_identities.h"
#include "harness/model/model.h"
#include "harness/model/notice.h"
#include "harness/pairing/launcher.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/missing_data.h"

namespace harness {
namespace {

// Benchmarks don't time the start of their process, so a change that slows down initialisation gets no verdict.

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

// Returns N053 for each suite of these tasks that starts much more slowly in the new version. A suite is only started
// if it took longer to list its benchmarks.
std::vector<Finding> find_slow_starts(std::span<const Task> tasks) {
  std::vector<Finding> findings;
  std::set<std::string> suites;
  for (const Task& task : tasks) {
    if (!suites.insert(task.head_arm->suite.name).second) continue;
    if (std::optional<Finding> finding = slow_start_of(task)) findings.push_back(std::move(*finding));
  }
  return findings;
}

bool has_failing_slowdown(std::span<const gate::Evidence> evidence, const Policy& policy) {
  return std::ranges::any_of(evidence, [&](const gate::Evidence& one) {
    return shown_as(gate::decide(one, policy, today())) == Shown::slower;
  });
}

void keep_traced_code(Store& store, const Version& version, std::span<const Task> tasks, Side side) {
  std::vector<Task> traced;
  std::ranges::copy_if(tasks, std::back_inserter(traced), [&](const Task& task) {
    return side == Side::base ? version.footprints->surveyed(*task.base_arm, task.base) != nullptr
                              : version.footprints->surveyed(*task.head_arm, task.head) != nullptr;
  });
  BuildCode code(version);
  keep_code(store, version.build, code, traced, side);
}

}  // namespace

std::vector<Finding> run_late_checks(const LateCheckInput& input, Tools& tools) {
  const VersionPair& sides = input.sides;
  if (!sides.head.footprints || !sides.head.footprints->origin) return {};  // These aren't two different commits.
  const bool may_pass = !has_failing_slowdown(input.evidence, input.policy);
  if (may_pass) refuse_missing_data_of_listings(sides);
  refuse_missing_data(sides, input.base_arms, input.head_arms);
  keep_traced_code(tools.store, sides.base, input.selected, Side::base);
  keep_traced_code(tools.store, sides.head, input.selected, Side::head);
  return may_pass && tools.launcher.measures() ? find_slow_starts(input.measured) : std::vector<Finding>();
}

}  // namespace harness
