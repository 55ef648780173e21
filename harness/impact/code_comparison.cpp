#include "harness/impact/code_comparison.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/impact/script_comments.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

bool differ_only_in_functions(const std::vector<CodeInput>& differing, const BenchmarkCode& base,
                              const BenchmarkCode& head) {
  if (base.functions == nullptr || head.functions == nullptr) return false;
  return std::ranges::all_of(differing, [&](const CodeInput& input) {
    const bool is_read_as_text = input.text.empty();
    // If a file was added or removed, the same functions may do something else.
    const bool is_in_both = std::ranges::count(differing, input.file, &CodeInput::file) > 1;
    return !is_read_as_text && is_in_both && base.functions->has_file(input.file) &&
           head.functions->has_file(input.file);
  });
}

}  // namespace

std::array<const Footprint*, 2> CodeComparison::trials_of(const Task& task) {
  Footprints *const base = base_.footprints(), *const head = head_.footprints();
  if (base == nullptr || head == nullptr) return {};
  // Without ptrace, a trial runs nothing, and reports that it's blind.
  if (is_whole_program(task.head_arm->suite.kind) || !can_trace_files())
    return {&base->of(*task.base_arm, task.base), &head->of(*task.head_arm, task.head)};
  return {base->known(*task.base_arm, task.base), head->known(*task.head_arm, task.head)};
}

CodeImpact CodeComparison::of(const Task& task, const std::set<std::string>& unread) {
  if (!base_.is_known() || !head_.is_known())
    return {.doubt = "the build folder differs, and the benchmarks may read it"};
  if (base_.folder() == head_.folder() && task.base_arm->suite.command == task.head_arm->suite.command &&
      task.base.suite_name == task.head.suite_name)
    return {.is_unchanged = true};
  const bool is_traced = base_.footprints() != nullptr && head_.footprints() != nullptr;
  const std::array<const Footprint*, 2> trials = trials_of(task);
  // The trial of one version stands for the other one up to the first difference, which is all that has to be found.
  static const Footprint no_trial;
  const Footprint& old_files = trials[0] != nullptr ? *trials[0] : trials[1] != nullptr ? *trials[1] : no_trial;
  const Footprint& new_files = trials[1] != nullptr ? *trials[1] : old_files;
  const BenchmarkCode base = base_.of(*task.base_arm, task.base, old_files, new_files),
                      head = head_.of(*task.head_arm, task.head, new_files, old_files);
  const auto missing_trial = [&](bool has_changed_module) {
    if (!is_traced || (trials[1] != nullptr && trials[1]->is_full)) return MissingTrial::none;
    if (has_changed_module) return MissingTrial::of_new_version;
    return trials[0] != nullptr && trials[0]->is_full ? MissingTrial::none : MissingTrial::of_either_version;
  };
  const bool is_same_program = !base.program.empty() && base.program == head.program;
  // Collect the inputs that differ or that only one side has, starting with head's.
  std::vector<CodeInput> differing;
  std::set<std::string> commented;
  for (const auto& [inputs, others] : {std::pair(&head.inputs, &base.inputs), std::pair(&base.inputs, &head.inputs)}) {
    for (const CodeInput& input : *inputs) {
      const auto same = std::find_if(others->begin(), others->end(), [&](const CodeInput& other) {
        return other.doubt == input.doubt && other.hash == input.hash;
      });
      if (same != others->end()) {
        if (same->text != input.text && !base_.has_same_file(head_, input.file)) commented.insert(input.file);
      } else if (!(input.is_in_program && is_same_program) && !unread.contains(input.file) &&
                 !base_.has_same_file(head_, input.file)) {
        const bool is_code = !input.text.empty();
        if (is_code && differs_only_in_types(input.file, base_.folder(), head_.folder())) {
          commented.insert(input.file);
        } else {
          differing.push_back(input);
        }
      }
    }
  }
  if (differing.empty())
    return {.is_unchanged = true, .commented = commented, .missing_trial = missing_trial(!commented.empty())};
  CodeImpact impact;
  for (const CodeInput& input : differing) {
    if (impact.doubt.empty() && !input.doubt.empty()) {
      impact.doubt = input.doubt;
      impact.doubtful_file = input.file;
      if (input.listed_folder) {
        impact.doubtful_file = base_.first_other_entry(head_, *input.listed_folder);
        impact.doubt = impact.doubtful_file + " is only in one version, and the benchmark lists its folder";
      }
    }
    if (!input.file.empty()) impact.may_read.insert(input.file);
  }
  if (!impact.doubt.empty()) return impact;
  if (differ_only_in_functions(differing, base, head)) {
    if (auto functions = differing_functions(differing, task, base, head)) {
      const bool is_unchanged = functions->empty();
      return {.is_unchanged = is_unchanged,
              .commented = std::move(commented),
              .changed = std::move(*functions),
              .missing_trial = is_unchanged ? missing_trial(true) : MissingTrial::none,
              .loads_changed_functions = true};
    }
    impact.runs_change_earlier = true;
    // Another benchmark of the same process may have run the change.
    if (new_files.benchmarks.size() > 1) impact.missing_trial = missing_trial(true);
  }
  for (const CodeInput& input : differing) {  // For an interpreted language, only the files are known.
    if (!input.file.empty() &&
        std::find(impact.changed.begin(), impact.changed.end(), input.file) == impact.changed.end())
      impact.changed.push_back(input.file);
  }
  impact.altered = altered(base, head);
  for (const ReachedCode& now : head.reached) {
    for (const ReachedCode& before : base.reached) {
      if (before.program != now.program) continue;
      for (std::string& name : now.reach->changed_since(*before.reach, now.beginnings)) {
        if (std::find(impact.changed.begin(), impact.changed.end(), name) == impact.changed.end())
          impact.changed.push_back(std::move(name));
      }
    }
  }
  return impact;
}

std::optional<std::vector<std::string>> CodeComparison::differing_functions(const std::vector<CodeInput>& differing,
                                                                            const Task& task, const BenchmarkCode& base,
                                                                            const BenchmarkCode& head) {
  const bool is_traced = base_.footprints() != nullptr && head_.footprints() != nullptr;
  const ExecutedFunctions &before = is_traced ? old_functions(*task.base_arm) : *base.functions, &now = *head.functions;
  const auto [found, is_new] = entering_nothing_altered_.try_emplace(&now);
  if (is_new) {
    found->second = find_unaffected_benchmarks(before, now, [&](const std::set<std::string>& names) {
      if (is_traced) return ExecutedFunctions();  // Repeating a trial could take longer than measuring.
      const ExecutedFunctions again = ScriptDependencies::run_by(*task.head_arm, names, head_.folder());
      // If a file was read as text this time, its functions are missing, and would look unchanged.
      const bool has_all =
          std::ranges::all_of(differing, [&](const CodeInput& input) { return again.has_file(input.file); });
      return has_all ? again : ExecutedFunctions();
    });
  }
  if (found->second.contains(task.head.suite_name)) return std::vector<std::string>();
  std::vector<std::string> changed = now.names_of(altered_functions_of(task.head.suite_name, before, now));
  if (changed.empty()) return std::nullopt;
  return changed;
}

const ExecutedFunctions& CodeComparison::old_functions(const Arm& arm) {
  ExecutedFunctions& all = old_functions_[&arm];
  for (const Footprint* trial : base_.footprints()->all_of(arm)) {
    if (!old_trials_.emplace(&arm, trial).second) continue;
    all.learn_from(base_.functions_of(*trial));
    entering_nothing_altered_.clear();
  }
  return all;
}

std::vector<std::string> CodeComparison::reachable_functions(const Task& task, bool only_changed) {
  const auto [old_trial, new_trial] = trials_of(task);
  const Footprint no_trial, &files = new_trial != nullptr ? *new_trial : old_trial != nullptr ? *old_trial : no_trial;
  std::vector<ReachedCode> before;
  if (only_changed) before = base_.of(*task.base_arm, task.base, files, files).reached;
  const Reachability nothing(CodeGraph{});
  std::vector<std::string> names;
  for (const ReachedCode& code : head_.of(*task.head_arm, task.head, files, files).reached) {
    const auto old = std::ranges::find(before, code.program, &ReachedCode::program);
    std::ranges::move(code.reach->changed_since(old != before.end() ? *old->reach : nothing, code.reach->everything()),
                      std::back_inserter(names));
  }
  return names;
}

bool CodeComparison::lacks_old_functions(const Task& task) {
  const auto [old_trial, new_trial] = trials_of(task);
  if (old_trial != nullptr || new_trial == nullptr || new_trial->functions.empty()) return false;
  const ExecutedFunctions& before = old_functions(*task.base_arm);
  return !std::ranges::all_of(head_.functions_of(*new_trial).code,
                              [&](const auto& function) { return before.code.contains(function.first); });
}

std::map<std::string, bool> CodeComparison::changed_script_functions(const Task& task) {
  const ExecutedFunctions& before = old_functions(*task.base_arm);
  const auto file_of = [](const std::string& function) { return function.substr(0, function.rfind(' ')); };
  // A function's position is ignored here, because in JavaScript it changes when another function is added above.
  std::map<std::string, std::set<std::string>> old_hashes;  // by file
  for (const auto& [function, hashes] : before.code) old_hashes[file_of(function)].insert(hashes.begin(), hashes.end());
  std::map<std::string, bool> changed;
  for (const Footprint* footprint : head_.footprints()->all_of(*task.head_arm)) {
    const ExecutedFunctions& now = head_.functions_of(*footprint);
    for (const auto* functions : {&now.code, &now.idle}) {
      for (const auto& [function, hashes] : *functions) {
        const bool has_run = now.code.contains(function);
        if ((functions == &now.idle && has_run) || now.names.at(function).empty()) continue;
        const auto known = old_hashes.find(file_of(function));
        if (known == old_hashes.end() || base_.has_same_file(head_, known->first)) continue;
        if (std::ranges::includes(known->second, hashes)) continue;
        for (const std::string& name : now.names_of({function})) changed[name] = changed[name] || has_run;
      }
    }
  }
  return changed;
}

std::optional<std::set<std::string>> CodeComparison::altered(const BenchmarkCode& base, const BenchmarkCode& head) {
  // A WebAssembly module isn't a mapped executable, so its functions can't be trapped.
  const auto is_one_program = [](const BenchmarkCode& code) {
    return code.reached.size() == 1 && !is_module(code.reached[0].program);
  };
  if (!is_one_program(base) || !is_one_program(head)) return std::nullopt;
  const Reachability *before = base.reached[0].reach, *after = head.reached[0].reach;
  // A trap can't detect that a constructor or an allocator was removed.
  if (before->run_beside(base.reached[0].beginnings) != after->run_beside(head.reached[0].beginnings))
    return std::nullopt;
  return altered_.try_emplace(after, *before, *after).first->second.reached_from(head.reached[0].beginnings);
}

}  // namespace harness
