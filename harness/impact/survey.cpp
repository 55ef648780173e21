#include "harness/impact/survey.h"

#include <algorithm>
#include <filesystem>
#include <vector>

#include "harness/binary/debug_sections.h"
#include "harness/builds/committed_programs.h"
#include "harness/builds/differing_code.h"
#include "harness/impact/suite_files.h"
#include "harness/impact/touched_files.h"
#include "harness/process/starting/started_program.h"
#include "harness/source/file_kinds.h"
#include "harness/support/whole_file.h"
#include "harness/text/step_listener.h"

namespace harness {
namespace {

// Only compilers, linkers and build systems read these files. Git's files differ in every commit, and stand for the
// tracked ones.
bool is_intermediate_file(const std::string& path, const ManifestEntry& entry) {
  static const std::set<std::string> endings = {".a", ".o", ".rlib"};
  return endings.contains(std::filesystem::path(path).extension()) || is_bookkeeping(path, entry) ||
         ("/" + path).find("/.git/") != std::string::npos;
}

std::string program_in(const Footprints& version, const SuiteSpec& suite) {
  const std::filesystem::path program = std::filesystem::path(suite.folder) / program_path(suite.command);
  return program.lexically_normal().lexically_relative(version.folders().root);
}

}  // namespace

Survey::Survey(Footprints& base, const Footprints& head, std::span<const Task> tasks)
    : base_(base), differing_(differing_paths(base.manifest(), head.manifest())) {
  std::set<std::string> programs;
  for (const Task& task : tasks) programs.insert(program_in(head, task.head_arm->suite));
  std::vector<std::string> built;
  for (const std::string& path : differing_) {
    const ManifestEntry& entry = (head.manifest().contains(path) ? head.manifest() : base.manifest()).at(path);
    if (entry.is_tracked) has_other_changes_ |= !is_compiled_source(path);
    if (!entry.is_tracked && !is_intermediate_file(path, entry)) built.push_back(path);
  }
  // A plugin or a generated table is made from compiled sources, too, and may be loaded late.
  for (const std::string& path : built) {
    if (has_other_changes_) return;
    const auto before = whole_file(base.folders().root + "/" + path),
               now = whole_file(head.folders().root + "/" + path);
    if (before && now && hash_without_debug_information(*before) == hash_without_debug_information(*now)) continue;
    (programs.contains(path) ? has_changed_program_
     : is_module(path)       ? has_changed_module_
                             : has_other_changes_) = true;
  }
}

bool Survey::replaces_trial(const Task& task) const {
  const Arm& arm = *task.base_arm;
  const std::string& source = task.base.source;
  if (arm.listing.has_sandboxed_modules && is_compiled_source(source.substr(0, source.rfind(':')))) return true;
  // A project that sets long_run expects costs to come late, so it may open files late, too.
  if (arm.suite.has_explicit_long_run || task.head_arm->suite.has_explicit_long_run) return false;
  if (has_other_changes_ || is_whole_program(arm.suite.kind) || !language_of(arm.suite.kind).is_linked) return false;
  // A script may start a program or load a module at any time.
  const bool is_native = is_machine_code(base_.folders().root + "/" + program_in(base_, arm.suite));
  return (is_native || !has_changed_program_) && ((is_native && arm.listing.declared) || !has_changed_module_);
}

void Survey::run(std::span<const Task* const> tasks, std::size_t cores, Listener& listener) {
  std::vector<Footprints::TraceRequest> requests;
  for (const Task* task : tasks) {
    auto request = std::ranges::find(requests, task->base_arm, &Footprints::TraceRequest::arm);
    if (request == requests.end()) request = requests.insert(request, {&base_, task->base_arm, {}});
    request->benchmarks.push_back(task->base);
  }
  Footprints::trace_all(requests, TrialLength::brief, cores, listener,
                        [&](const std::set<std::string>& names) { announce_step(listener, survey_line(names)); });
}

bool Survey::has_seen(const Task& task) {
  const Footprint* const run = base_.surveyed(*task.base_arm, task.base);
  if (run == nullptr || run == base_.known(*task.base_arm, task.base)) return run != nullptr;
  const auto [is_unaffected, is_new] = unaffected_listings_.try_emplace(run);
  if (!is_new) return is_unaffected->second;
  const SuiteSpec& suite = task.base_arm->suite;
  std::set<std::string> touched =
      touched_files(*run, base_.manifest(), suite.folder.substr(base_.folders().root.size()));
  if (const std::string program = program_in(base_, suite); run->loaded.contains(program)) touched.erase(program);
  is_unaffected->second = std::ranges::none_of(differing_, [&](const std::string& path) {
    const bool is_added = !base_.manifest().contains(path);
    return touched.contains(path) || (is_added && run->probed.contains(path)) ||
           run->listed.contains(std::filesystem::path(path).parent_path());
  });
  return is_unaffected->second;
}

}  // namespace harness
