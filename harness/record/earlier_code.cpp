#include "harness/record/earlier_code.h"

#include <algorithm>
#include <filesystem>

#include "harness/model/memory_metrics.h"
#include "harness/store/code_history.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

bool has_code_of(const std::vector<CodeIdentity>& codes, const Task& task, const std::string& hash) {
  return task.base.impl == own_impl &&
         std::ranges::count(codes, CodeIdentity{task.base_arm->listing.lane, task.base.name, hash}) > 0;
}

}  // namespace

void reuse_surveys(const Version& version, BuildCode& code, std::span<const Task> tasks, std::span<const Session> runs,
                   Store& store, const Repository& repository) {
  Footprints& own = *version.footprints;
  for (const Session& run : runs) {
    // A point's key is that of its build, followed by its commit.
    const std::string& key = run.head->key;
    const std::string root = repository.build_folder(key.substr(0, key.rfind("-" + run.head->commit.substr(0, 12))));
    std::optional<Manifest> manifest = read_manifest(root);
    if (!manifest) continue;
    Footprints other({.root = root}, std::move(*manifest));
    const std::vector<CodeIdentity> codes = code_history(store.history()).code_of(key);
    for (const Task& task : tasks) {
      const Arm& arm = *task.base_arm;
      if (own.known(arm, task.base) != nullptr) continue;
      Arm other_arm;
      other_arm.suite = arm.suite;
      other_arm.suite.folder.replace(0, own.folders().root.size(), root);
      other_arm.lane_arguments = arm.lane_arguments;
      const Footprint* const survey = other.known(other_arm, task.base);
      if (survey == nullptr || !has_code_of(codes, task, code.identity(arm, task.base, *survey))) continue;
      // Its process may have run other benchmarks, whose code may differ.
      Footprint reused = *survey;
      reused.benchmarks = {task.base.suite_name};
      own.add(arm, std::move(reused));
    }
  }
}

void reuse_launches(std::vector<TimedTask>& tasks, std::int64_t session, std::span<const Session> runs, Store& store) {
  for (const Session& run : runs) {
    if (tasks.empty()) return;
    const std::vector<CodeIdentity> codes = code_history(store.history()).code_of(run.head->key);
    const std::vector<Launch> launches = store.launches(run.id);
    std::erase_if(tasks, [&](const TimedTask& timed) {
      const Task& task = timed.task;
      if (!has_code_of(codes, task, timed.code)) return false;
      std::vector<Launch> copies;
      std::ranges::copy_if(launches, std::back_inserter(copies), [&](const Launch& launch) {
        const bool has_heap_figures = !launch.samples.empty() && is_heap_metric(launch.samples[0].series);
        return (launch.mode == Mode::time || has_heap_figures) && !set_aside(launch) && launch.impl == own_impl &&
               launch.lane == task.base_arm->listing.lane && launch.benchmarks == std::vector{task.base.name};
      });
      const auto is_usable = [](const Launch& launch) { return launch.failure.empty() && !launch.samples.empty(); };
      if (copies.empty() || !std::ranges::all_of(copies, is_usable)) return false;
      if (timed.taken == 0) store.add(session, copies);
      return true;
    });
  }
}

}  // namespace harness
