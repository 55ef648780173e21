#include "harness/impact/survey.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <vector>

#include "harness/binary/debug_sections.h"
#include "harness/builds/committed_programs.h"
#include "harness/builds/differing_code.h"
#include "harness/impact/commit_stamps.h"
#include "harness/impact/script_comments.h"
#include "harness/impact/suite_files.h"
#include "harness/impact/touched_files.h"
#include "harness/process/starting/started_program.h"
#include "harness/source/comments.h"
#include "harness/source/file_kinds.h"
#include "harness/support/script_files.h"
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

ScriptChange script_change_of(const std::string& path, const Footprints& base, const Footprints& head) {
  if (!base.manifest().contains(path) || !head.manifest().contains(path)) return ScriptChange::other;
  const ManifestEntry& entry = head.manifest().at(path);
  const bool follows_sources = path.ends_with(".map") || path.ends_with(".pyc") || path.contains(".egg-info/") ||
                               is_intermediate_file(path, entry);
  if (!entry.is_tracked && follows_sources) return ScriptChange::comments;
  const bool is_python = path.ends_with(".py");
  if (!is_python && !is_javascript_file(path) && !is_typescript_file(path)) return ScriptChange::other;
  const auto before = whole_file(base.folders().root + "/" + path), now = whole_file(head.folders().root + "/" + path);
  if (!before || !now || before == now) return ScriptChange::other;  // It may differ in its mode.
  if (!is_python && without_comment_lines(*before) == without_comment_lines(*now)) return ScriptChange::comments;
  if (differs_only_in_types(path, base.folders().root, head.folders().root)) return ScriptChange::comments;
  if (!is_python) return ScriptChange::other;
  if (without_hash_comments(*before, false) == without_hash_comments(*now, false)) return ScriptChange::comments;
  return without_descriptions(*before) == without_descriptions(*now) ? ScriptChange::descriptions : ScriptChange::other;
}

// Whether a file of one version has an equal in the other, apart from the package's version, which comes from git.
bool only_names_commit(const std::string& path, const CommitStamps& own, const CommitStamps& other) {
  const std::set<std::string> renamed = other.own_paths({path});
  return own.hash_of(path) && own.hash_of(path) == other.hash_of(renamed.empty() ? path : *renamed.begin());
}

// A brief run misses a docstring or an annotation that's only used late. PLY takes its grammars from docstrings.
bool may_use_descriptions(const Footprints& version) {
  return std::ranges::any_of(version.manifest(), [&](const auto& file) {
    if (!file.second.is_tracked || !file.first.ends_with(".py")) return false;
    const std::string text = whole_file(version.folders().root + "/" + file.first).value_or("");
    return std::ranges::any_of(
        std::array{"__doc__", "getdoc", "yacc", "ply.lex", "__annotat", "get_type_hints", "get_annotations",
                   "signature", "Signature", "getfullargspec", "singledispatch"},
        [&](const char* reader) { return text.contains(reader); });
  });
}

// A project that sets long_run expects costs to come late, so it may open files late, too.
bool expects_late_costs(const Task& task) {
  return task.base_arm->suite.has_explicit_long_run || task.head_arm->suite.has_explicit_long_run;
}

}  // namespace

Survey::Survey(Footprints& base, Footprints& head, std::span<const Task> tasks)
    : base_(base), head_(head), differing_(differing_paths(base.manifest(), head.manifest())) {
  const CommitStamps old_stamps(base.manifest(), base.folders().root), new_stamps(head.manifest(), head.folders().root);
  for (const std::string& path : differing_) {
    if (script_change_ == ScriptChange::other) break;
    if (only_names_commit(path, old_stamps, new_stamps) || only_names_commit(path, new_stamps, old_stamps)) continue;
    script_change_ = std::max(script_change_, script_change_of(path, base, head));
  }
  if (script_change_ == ScriptChange::descriptions && may_use_descriptions(head)) script_change_ = ScriptChange::other;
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
  if (expects_late_costs(task)) return false;
  if (has_other_changes_ || is_whole_program(arm.suite.kind) || !language_of(arm.suite.kind).is_linked) return false;
  // A script may start a program or load a module at any time.
  const bool is_native = is_machine_code(base_.folders().root + "/" + program_in(base_, arm.suite));
  return (is_native || !has_changed_program_) && ((is_native && arm.listing.declared) || !has_changed_module_);
}

bool Survey::runs_equal_scripts(const Task& task) const {
  const SuiteKind kind = task.base_arm->suite.kind;
  const bool may_run_scripts = !is_whole_program(kind) && !language_of(kind).is_linked;
  return may_run_scripts && script_change_ != ScriptChange::other && !expects_late_costs(task);
}

void Survey::run(std::span<const Task* const> tasks, std::size_t cores, Listener& listener) {
  std::vector<Footprints::TraceRequest> requests;
  const auto add = [&](Footprints& version, const Arm* arm, const Benchmark& benchmark) {
    auto request = std::ranges::find(requests, arm, &Footprints::TraceRequest::arm);
    if (request == requests.end()) request = requests.insert(request, {&version, arm, {}});
    request->benchmarks.push_back(benchmark);
  };
  for (const Task* task : tasks) {
    add(base_, task->base_arm, task->base);
    if (script_change_ == ScriptChange::descriptions && runs_equal_scripts(*task))
      add(head_, task->head_arm, task->head);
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
