#include "harness/compare/late_checks.h"

#include <algorithm>
#include <iterator>

#include "harness/compare/slow_start.h"
#include "harness/config/policy.h"
#include "harness/gate/decide.h"
#include "harness/gate/policy.h"
#include "harness/impact/code_identities.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/missing_data.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

bool has_failing_slowdown(std::span<const gate::Evidence> evidence, const Policy& policy) {
  std::vector<Verdict> verdicts;
  for (const gate::Evidence& one : evidence) verdicts.push_back(gate::decide(one, policy, today()));
  return std::ranges::count(gate::exits(verdicts, false, true), Exit::regression) > 0;
}

void keep_traced_code(Store& store, const Version& version, std::span<const Task> tasks, Side side) {
  std::vector<Task> traced;
  std::ranges::copy_if(tasks, std::back_inserter(traced), [&](const Task& task) {
    return side == Side::base ? version.footprints->known(*task.base_arm, task.base) != nullptr
                              : version.footprints->known(*task.head_arm, task.head) != nullptr;
  });
  BuildCode code(version);
  keep_code(store, version.build, code, traced, side);
}

}  // namespace

std::vector<Finding> run_late_checks(const LateCheckInput& input, Tools& tools) {
  const VersionPair& sides = input.sides;
  if (!sides.head.footprints || !sides.head.footprints->origin) return {};  // These aren't two different commits.
  const bool may_pass = !has_failing_slowdown(input.evidence, input.policy);
  if (may_pass) {
    const std::size_t cores = std::min(tools.launcher.untimed_places().size(), input.max_cores);
    trace_briefly(sides, input.measured, cores, tools.listener);
    refuse_missing_data_of_listings(sides);
  }
  check_isolation_again(sides, input.selected, may_pass);
  refuse_missing_data(sides, input.base_arms, input.head_arms);
  keep_traced_code(tools.store, sides.base, input.selected, Side::base);
  keep_traced_code(tools.store, sides.head, input.selected, Side::head);
  return may_pass && tools.launcher.measures() ? find_slow_starts(input.measured) : std::vector<Finding>();
}

}  // namespace harness
