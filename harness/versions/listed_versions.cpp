#include "harness/versions/listed_versions.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "harness/model/uncompared.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/listing_failures.h"
#include "harness/versions/lost_figures.h"
#include "harness/versions/unlisted_suites.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

bool are_built_commits(const VersionPair& sides) { return sides.base.footprints && sides.head.footprints; }

// Git tracks no empty folder, so this is usually a submodule that wasn't checked out.
bool lies_in_empty_folder(fs::path path, const Manifest& manifest) {
  while (path.has_parent_path() && !manifest.contains(path)) path = path.parent_path();
  if (!manifest.contains(path) || manifest.at(path).type != ManifestEntry::Type::folder) return false;
  const std::string folder = path.string() + "/";
  const auto next = manifest.lower_bound(folder);
  return next == manifest.end() || !next->first.starts_with(folder);
}

// Returns a path that the old version's failed run wanted, and that only the new version has, or "". A file that the
// commits add doesn't count, because adding it is the author's repair. The message of the failure is searched too,
// because a trial may not see all processes.
std::string path_that_base_lacks(const VersionPair& sides, const Footprint& trial, const std::string& failure) {
  const Manifest &base = sides.base.footprints->manifest(), &head = sides.head.footprints->manifest();
  const auto has_tracked_files = [&](const std::string& path) {
    for (auto at = head.lower_bound(path + "/"); at != head.end() && at->first.starts_with(path + "/"); ++at) {
      if (at->second.is_tracked) return true;
    }
    return head.at(path).is_tracked;
  };
  for (const auto& [path, entry] : head) {
    if (base.contains(path) || path.find("__pycache__") != std::string::npos) continue;
    const bool is_wanted =
        trial.missing.contains(path) || (!trial.blind_spot.empty() && failure.find(path) != std::string::npos);
    if (is_wanted && (!has_tracked_files(path) || lies_in_empty_folder(path, base))) return path;
  }
  return "";
}

void doubt_repair(gate::Obstacle& obstacle, const VersionPair& sides, const Footprint& trial) {
  const std::string path = path_that_base_lacks(sides, trial, obstacle.why);
  if (path.empty()) return;
  obstacle.kind = VerdictKind::unsure;
  obstacle.why += fmt::format(
      "; it lacks {}, so swarmperf may have left it incomplete. Make sure that [build] in bench.toml creates that in "
      "every build, and that the clone has both versions' submodules; if this change is the repair, leave the "
      "benchmark out",
      path);
}

// match() calls a benchmark new if base didn't list it, but base may have skipped it, or failed to list its suite.
void explain_new_benchmarks(ListedVersions& listed, const std::vector<UnlistedSuite>& unlisted_in_base,
                            const VersionPair& sides) {
  std::map<std::string, gate::Obstacle> reasons;  // by benchmark
  for (const auto& arm : listed.base_arms) {
    for (const auto& [name, reason] : arm->listing.skipped) {
      const gate::Obstacle skip{VerdictKind::added, uncompared_note(reason.empty() ? "it skips itself" : reason),
                                Unmeasured::skipped};
      // pytest may skip a whole file.
      for (const auto& head : listed.head_arms) {
        for (const Benchmark& b : head->listing.benchmarks) {
          if (b.suite_name == name || b.suite_name.starts_with(name + "::")) reasons.emplace(b.name, skip);
        }
      }
    }
  }
  for (const auto& [suite, error] : unlisted_in_base) {
    gate::Obstacle failure{VerdictKind::added, uncompared_note(error.what()), Unmeasured::failed};
    if (are_built_commits(sides)) {
      const SuiteSpec& spec = *std::ranges::find(sides.base.suites, suite, &SuiteSpec::name);
      doubt_repair(failure, sides, sides.base.footprints->of_listing(spec));
    }
    for (const auto& head : listed.head_arms) {
      if (head->suite.name != suite) continue;
      for (const Benchmark& b : head->listing.benchmarks) reasons.emplace(b.name, failure);
    }
  }
  for (gate::Evidence& row : listed.matched.unmatched) {
    const auto found = reasons.find(row.contrast.series.benchmark);
    if (row.obstacle->kind == VerdictKind::added && found != reasons.end()) row.obstacle = found->second;
  }
}

}  // namespace

ListedVersions list_versions(const Request& request, const VersionPair& sides, Launcher& launcher) {
  ListedVersions listed{selection_of(request, sides)};
  std::vector<UnlistedSuite> unlisted_in_base;
  const auto list = [&](bool is_head, std::vector<UnlistedSuite>& unlisted) {
    try {
      return arms_of(launcher, (is_head ? sides.head : sides.base).suites, request.measuring.lanes, &unlisted);
    } catch (const Error& error) {
      if (error.exit != Exit::benchmark || unlisted.empty()) throw;
      throw UnlistedVersion(unlisted[0], is_head);
    }
  };
  listed.base_arms = list(false, unlisted_in_base);
  listed.head_arms = list(true, listed.unlisted_in_head);
  listed.matched =
      match_listed(listed.base_arms, unlisted_in_base, listed.head_arms, listed.unlisted_in_head, listed.selection);
  explain_new_benchmarks(listed, unlisted_in_base, sides);
  explain_listing_failures(listed, launcher);
  fail_lost_figures(listed, sides);
  return listed;
}

void check_repairs(std::vector<gate::Evidence>& evidence, std::span<const Task> tasks, const VersionPair& sides) {
  if (!are_built_commits(sides)) return;
  for (gate::Evidence& row : evidence) {
    if (!row.obstacle || row.obstacle->kind != VerdictKind::added) continue;
    const auto task =
        std::ranges::find_if(tasks, [&](const Task& one) { return one.base.name == row.contrast.series.benchmark; });
    if (task != tasks.end()) doubt_repair(*row.obstacle, sides, sides.base.footprints->of(*task->base_arm, task->base));
  }
}

}  // namespace harness
