#include "harness/impact/code_comparison.h"

#include <algorithm>
#include <utility>

#include "harness/versions/file_footprints.h"

namespace harness {

CodeImpact CodeComparison::of(const Task& task, const std::set<std::string>& unread) {
  if (!base_.is_known() || !head_.is_known())
    return {.doubt = "the build folder differs, and the benchmarks may read it"};
  if (base_.folder() == head_.folder() && task.base_arm->suite.command == task.head_arm->suite.command &&
      task.base.suite_name == task.head.suite_name)
    return {.is_unchanged = true};
  const bool is_traced = base_.footprints() != nullptr && head_.footprints() != nullptr;
  const Footprint* const old_trial = is_traced ? &base_.footprints()->of(*task.base_arm, task.base) : nullptr;
  const Footprint* const new_trial = is_traced ? &head_.footprints()->of(*task.head_arm, task.head) : nullptr;
  const BenchmarkCode base = base_.of(*task.base_arm, task.base, new_trial),
                      head = head_.of(*task.head_arm, task.head, old_trial);
  const auto missing_trial = [&](bool has_changed_module) {
    if (!is_traced || new_trial->is_full) return MissingTrial::none;
    if (has_changed_module) return MissingTrial::of_new_version;
    return old_trial->is_full ? MissingTrial::none : MissingTrial::of_either_version;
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
        differing.push_back(input);
      }
    }
  }
  if (differing.empty())
    return {.is_unchanged = true, .commented = commented, .missing_trial = missing_trial(!commented.empty())};
  CodeImpact impact;
  for (const CodeInput& input : differing) {
    if (impact.doubt.empty()) impact.doubt = input.doubt;
    if (!input.file.empty()) impact.may_read.insert(input.file);
  }
  if (!impact.doubt.empty()) return impact;
  if (auto functions = differing_functions(differing, task, base, head))
    return {.is_unchanged = functions->empty(),
            .commented = std::move(commented),
            .changed = std::move(*functions),
            .missing_trial = missing_trial(true)};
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
  if (base.functions == nullptr || head.functions == nullptr) return std::nullopt;
  const bool is_traced = base_.footprints() != nullptr && head_.footprints() != nullptr;
  const ExecutedFunctions &before = is_traced ? old_functions(*task.base_arm) : *base.functions, &now = *head.functions;
  for (const CodeInput& input : differing) {
    const bool is_read_as_text = input.text.empty();
    // If a file was added or removed, the same functions may do something else.
    if (is_read_as_text || !base.functions->has_file(input.file) || !now.has_file(input.file)) return std::nullopt;
  }
  const auto [found, is_new] = entering_nothing_altered_.try_emplace(&now);
  if (is_new) {
    // A full trial isn't repeated with a subset of its benchmarks, because that could take longer than measuring them.
    const bool is_full = is_traced && head_.footprints()->of(*task.head_arm, task.head).is_full;
    found->second = find_unaffected_benchmarks(before, now, [&](const std::set<std::string>& names) {
      const ExecutedFunctions again =
          is_full ? ExecutedFunctions() : ScriptDependencies::run_by(*task.head_arm, names, head_.folder());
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
  const auto [found, is_new] = old_functions_.try_emplace(&arm);
  if (is_new) found->second = base_.known_functions(arm);
  return found->second;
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
