#include "harness/versions/listing_failures.h"

#include <algorithm>

#include "harness/model/uncompared.h"
#include "harness/process/adapter.h"

namespace harness {
namespace {

std::string failure_when_alone(const Arm& arm, const Benchmark& benchmark, Launcher& launcher) {
  Task task;
  task.base_arm = &arm;
  task.base = benchmark;
  task.min_time_s = 0.003;
  Random random;
  const std::string failure = launcher.alone(task, -1, random, {}).failure;
  return failure.empty() ? "it failed while its suite was listed" : failure;
}

void explain_failed_part(const Arm& arm, const Benchmark& part, bool is_head, std::vector<gate::Evidence>& rows,
                         Launcher& launcher) {
  const auto is_row_of = [&](const gate::Evidence& row, VerdictKind kind) {
    const Series& series = row.contrast.series;
    return row.obstacle->kind == kind && series.lane == arm.listing.lane && is_in_part(series.benchmark, part.name);
  };
  const auto is_own = [&](const gate::Evidence& row) {
    return row.contrast.series.benchmark == part.name &&
           is_row_of(row, is_head ? VerdictKind::added : VerdictKind::missing);
  };
  const auto is_of_other_version = [&](const gate::Evidence& row) {
    return is_row_of(row, is_head ? VerdictKind::missing : VerdictKind::added);
  };
  const bool has_members = std::ranges::any_of(rows, is_of_other_version);
  if (!has_members && (!is_head || std::ranges::none_of(rows, is_own))) return;
  if (has_members) std::erase_if(rows, is_own);
  const std::string failure = failure_when_alone(arm, part, launcher);
  for (gate::Evidence& row : rows) {
    if (!is_own(row) && !is_of_other_version(row)) continue;
    row.obstacle = is_head ? gate::Obstacle{VerdictKind::failed, "head: " + failure}
                           : gate::Obstacle{VerdictKind::added, uncompared_note(failure), Unmeasured::failed, failure};
  }
}

}  // namespace

bool is_in_part(const std::string& name, const std::string& part) {
  constexpr std::string_view separators[] = {"/", "::", " > ", "."};
  if (!name.starts_with(part)) return false;
  const std::string rest = name.substr(part.size());
  return rest.empty() || part.ends_with('/') ||
         std::ranges::any_of(separators, [&](std::string_view separator) { return rest.starts_with(separator); });
}

void explain_listing_failures(ListedVersions& listed, Launcher& launcher) {
  // The verdict is known already, and time might run out before a pair shows it again.
  std::vector<gate::Evidence> crashed;
  std::erase_if(listed.matched.tasks, [&](const Task& task) {
    if (!has_failed_in_listing(task.head) || has_failed_in_listing(task.base)) return false;
    const std::string failure = failure_when_alone(*task.head_arm, task.head, launcher);
    crashed.push_back(unmeasured(task, {VerdictKind::failed, "head: " + failure}));
    return true;
  });
  listed.matched.unmatched.insert(listed.matched.unmatched.end(), crashed.begin(), crashed.end());
  for (const bool is_head : {true, false}) {
    for (const auto& arm : is_head ? listed.head_arms : listed.base_arms) {
      for (const Benchmark& benchmark : arm->listing.benchmarks) {
        if (has_failed_in_listing(benchmark))
          explain_failed_part(*arm, benchmark, is_head, listed.matched.unmatched, launcher);
      }
    }
  }
}

}  // namespace harness
