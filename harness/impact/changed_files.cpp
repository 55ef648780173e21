#include "harness/impact/changed_files.h"

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/impact/touched_files.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

using BenchmarkNames = std::set<std::string>;

// Maps each changed path to the benchmarks that depend on it.
class FileUsers {
 public:
  FileUsers(const Version& base, const Version& head)
      : base_(*base.footprints), head_(*head.footprints), paths_(differing_paths(base_.manifest(), head_.manifest())) {}

  void add(const Task& task, bool is_measured) {
    const Footprint *const old_trial = base_.surveyed(*task.base_arm, task.base), *const new_trial = head_.surveyed(
                                                                                      *task.head_arm, task.head);
    if (old_trial != nullptr) add(base_, *task.base_arm, *old_trial, task.head.name, is_measured);
    if (new_trial != nullptr) add(head_, *task.head_arm, *new_trial, task.head.name, is_measured);
    if (old_trial == nullptr && new_trial == nullptr) untraced_.insert(task.head.name);
  }

  std::vector<ChangedFile> changed_files() {
    BenchmarkNames users_of_build_outputs;
    for (const std::string& path : paths_) {
      if (!is_tracked(path)) users_of_build_outputs.insert(measured_[path].begin(), measured_[path].end());
    }
    std::vector<ChangedFile> files;
    for (const std::string& path : paths_) {
      if (!is_tracked(path)) continue;
      ChangedFile& file = files.emplace_back(ChangedFile{path});
      for (const auto& [coverage, names] : {std::pair(FileCoverage::measured, &measured_[path]),
                                            {FileCoverage::untraced, &untraced_},
                                            {FileCoverage::same_functions, &skipped_[path]},
                                            {FileCoverage::built, &users_of_build_outputs}}) {
        if (names->empty()) continue;
        file.coverage = coverage;
        file.benchmarks.assign(names->begin(), names->end());
        break;
      }
    }
    return files;
  }

 private:
  bool is_tracked(const std::string& path) const {
    for (const Manifest* manifest : {&base_.manifest(), &head_.manifest()}) {
      if (const auto found = manifest->find(path); found != manifest->end() && found->second.is_tracked) return true;
    }
    return false;
  }

  void add(Footprints& version, const Arm& arm, const Footprint& footprint, const std::string& name, bool is_measured) {
    if (!footprint.blind_spot.empty()) untraced_.insert(name);
    const auto [used, is_new] = used_paths_.try_emplace(&footprint);
    if (is_new) {
      const std::set<std::string> touched =
          touched_files(footprint, version.manifest(), arm.suite.folder.substr(version.folders().root.size()));
      for (const std::string& path : paths_) {
        const bool is_added_or_removed = base_.manifest().contains(path) != head_.manifest().contains(path);
        if (touched.contains(path) ||
            (is_added_or_removed && footprint.listed.contains(std::filesystem::path(path).parent_path())))
          used->second.push_back(path);
      }
    }
    for (const std::string& path : used->second) (is_measured ? measured_ : skipped_)[path].insert(name);
  }

  Footprints &base_, &head_;
  const std::set<std::string> paths_;
  std::map<const Footprint*, std::vector<std::string>> used_paths_;
  std::map<std::string, BenchmarkNames> measured_, skipped_;  // by path
  BenchmarkNames untraced_;
};

}  // namespace

std::vector<ChangedFile> account_for_changes(const Version& base, const Version& head, std::span<const Task> all,
                                             std::span<const Task> measured) {
  if (!base.footprints || !head.footprints || base.build.key == head.build.key) return {};
  std::set<std::pair<const Arm*, std::string>> is_measured;
  for (const Task& task : measured) is_measured.emplace(task.head_arm, task.head.suite_name);
  FileUsers users(base, head);
  for (const Task& task : all) users.add(task, is_measured.contains({task.head_arm, task.head.suite_name}));
  return users.changed_files();
}

}  // namespace harness
