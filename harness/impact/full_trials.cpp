#include "harness/impact/full_trials.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/error.h"
#include "harness/impact/trapped_arm.h"
#include "harness/versions/builds/artefacts.h"

namespace harness {
namespace {

constexpr std::size_t max_trapped_copies = 8;  // They all exist at once, and may be large.

struct TrialSide {
  Footprints& footprints;
  const Arm& arm;
  const Benchmark& benchmark;
};

// Throws if the full trial read a changed file from the user's checkout, or used another version's build folder. Both
// versions would get the same file there, so measuring them wouldn't show the change either.
void check_trial_isolation(const TrialSide& side, const Footprint& brief, const std::set<std::string>& differing) {
  const Footprint& full = side.footprints.of(side.arm, side.benchmark);
  const std::string& checkout = side.footprints.folders().checkout;
  for (const std::string& file : full.outside) {
    if (brief.outside.contains(file) || !lies_in(checkout, file)) continue;
    const std::string relative_path = file.substr(checkout.size() + 1);
    if (!differing.contains(relative_path)) continue;
    throw Error(Exit::usage, fmt::format("suite {}: both versions would read {} from your checkout; open it by a path "
                                         "relative to bench.toml, so that each version reads its own",
                                         side.arm.suite.name, relative_path));
  }
  if (!full.reaches_build_folder) return;
  const char* advice = "remove what your build keeps outside of the checkout, such as a cache with absolute paths";
  if (side.footprints.separate_folders) {
    side.footprints.separate_folders();
    advice = "each version will be built in a folder of its own from now on, so run this command again";
  }
  throw Error(Exit::no_verdict,
              fmt::format("{} uses the build folder of another version; {}", side.benchmark.name, advice));
}

}  // namespace

Footprints::TraceResult run_full_trials(std::span<const TrialCandidate> candidates, Footprints& base, Footprints& head,
                                        Tools& tools, double limit_s, std::size_t max_cores) {
  std::map<std::pair<Footprints*, const Arm*>, std::vector<Benchmark>> untrapped;
  std::map<std::pair<const Arm*, std::set<std::string>>, std::vector<Benchmark>> by_traps;
  std::vector<std::pair<TrialSide, const Footprint*>> brief_trials;
  for (const auto& [task, code] : candidates) {
    // Prefer base, because its trials are cached and can be reused for other changes to it.
    const bool uses_base = code->is_unchanged && code->missing_trial == MissingTrial::of_either_version;
    const TrialSide side =
        uses_base ? TrialSide{base, *task->base_arm, task->base} : TrialSide{head, *task->head_arm, task->head};
    brief_trials.emplace_back(side, &side.footprints.of(side.arm, side.benchmark));
    (code->is_unchanged ? untrapped[{&side.footprints, &side.arm}] : by_traps[{&side.arm, *code->altered}])
        .push_back(side.benchmark);
  }
  tools.listener.say(
      candidates.size() == 1
          ? fmt::format("trial  running {} once, to see whether it uses changed code", candidates[0].task->base.name)
          : fmt::format("trial  running {} benchmarks once, to see which of them use changed code", candidates.size()));
  const Deadline end = after(tools.launcher, limit_s);
  Footprints::TraceResult all;
  std::vector<Footprints::TraceRequest> requests;
  for (const auto& [side, benchmarks] : untrapped) requests.push_back({side.first, side.second, benchmarks});
  for (auto next = by_traps.begin(); !requests.empty() || next != by_traps.end(); requests.clear()) {
    std::deque<TrappedArm> copies;
    for (; next != by_traps.end() && copies.size() < max_trapped_copies; ++next) {
      const auto& [arm, altered] = next->first;
      const Arm* const trapped = copies.emplace_back(*arm, altered, copies.size()).get();
      if (trapped != nullptr) requests.push_back({&head, arm, next->second, trapped});
    }
    Footprints::TraceResult traced = Footprints::trace_all(
        requests, TrialLength::full, std::min(tools.launcher.untimed_places().size(), max_cores), tools.listener,
        [](const std::set<std::string>&) {}, [&] { return seconds_until(tools.launcher, end) > 0; });
    all.succeeded.merge(traced.succeeded);
    all.untried += traced.untried;
  }
  const std::set<std::string> differing = differing_paths(base.manifest(), head.manifest());
  for (const auto& [side, brief] : brief_trials) check_trial_isolation(side, *brief, differing);
  return all;
}

}  // namespace harness
