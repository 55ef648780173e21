#include "harness/unchanged/unchanged.h"

#include <algorithm>
#include <utility>

namespace harness {

CodeOf UnchangedCode::of(const Task& task, const std::set<std::string>& unread) {
  if (!base_.is_known() || !head_.is_known())
    return {.doubt = "the build folder differs, and the benchmarks may read it"};
  if (base_.folder() == head_.folder() && task.base_arm->suite.command == task.head_arm->suite.command &&
      task.base.suite_name == task.head.suite_name)
    return {.is_unchanged = true};
  const BenchmarkCode base = base_.of(*task.base_arm, task.base), head = head_.of(*task.head_arm, task.head);
  const bool is_same_program = !base.program.empty() && base.program == head.program;
  // The inputs that only one side has, or has otherwise; head's first.
  std::vector<CodeInput> differing;
  std::set<std::string> commented;
  for (const auto& [inputs, others] : {std::pair(&head.inputs, &base.inputs), std::pair(&base.inputs, &head.inputs)}) {
    for (const CodeInput& input : *inputs) {
      const auto same = std::find_if(others->begin(), others->end(), [&](const CodeInput& other) {
        return other.doubt == input.doubt && other.hash == input.hash;
      });
      if (same != others->end()) {
        if (same->text != input.text) commented.insert(input.file);
      } else if (!(input.is_in_program && is_same_program) && !unread.contains(input.file) &&
                 !base_.has_same_file(head_, input.file)) {
        differing.push_back(input);
      }
    }
  }
  if (differing.empty()) return {.is_unchanged = true, .commented = std::move(commented)};
  CodeOf found;
  for (const CodeInput& input : differing) {
    if (found.doubt.empty()) found.doubt = input.doubt;
    if (!input.file.empty()) found.may_read.insert(input.file);
  }
  if (!found.doubt.empty()) return found;
  if (auto functions = differing_functions(differing, task, base, head))
    return {.is_unchanged = functions->empty(), .commented = std::move(commented), .changed = std::move(*functions)};
  for (const CodeInput& input : differing) {  // of an interpreted language, files are what is known
    if (!input.file.empty() && std::find(found.changed.begin(), found.changed.end(), input.file) == found.changed.end())
      found.changed.push_back(input.file);
  }
  found.altered = altered(base, head);
  for (const ReachedCode& now : head.reached) {
    for (const ReachedCode& before : base.reached) {
      if (before.program != now.program) continue;
      for (std::string& name : now.reach->changed_since(*before.reach, now.beginnings)) {
        if (std::find(found.changed.begin(), found.changed.end(), name) == found.changed.end())
          found.changed.push_back(std::move(name));
      }
    }
  }
  return found;
}

std::optional<std::vector<std::string>> UnchangedCode::differing_functions(const std::vector<CodeInput>& differing,
                                                                           const Task& task, const BenchmarkCode& base,
                                                                           const BenchmarkCode& head) {
  if (base.functions == nullptr || head.functions == nullptr) return std::nullopt;
  const RanFunctions &before = *base.functions, &now = *head.functions;
  for (const CodeInput& input : differing) {
    const bool is_read_as_text = input.text.empty();
    // If a file was added or removed, the same functions may do something else.
    if (is_read_as_text || !before.has_file(input.file) || !now.has_file(input.file)) return std::nullopt;
  }
  const auto [found, is_new] = entering_nothing_altered_.try_emplace(&now);
  if (is_new) {
    found->second = entering_nothing_altered(before, now, [&](const std::set<std::string>& names) {
      const RanFunctions again = ReadFiles::run_by(*task.head_arm, names, head_.folder());
      // If a file was read as text this time, its functions are missing, and would look unchanged.
      const bool has_all =
          std::ranges::all_of(differing, [&](const CodeInput& input) { return again.has_file(input.file); });
      return has_all ? again : RanFunctions();
    });
  }
  if (found->second.contains(task.head.suite_name)) return std::vector<std::string>();
  std::vector<std::string> changed = now.names_of(altered_functions_of(task.head.suite_name, before, now));
  if (changed.empty()) return std::nullopt;
  return changed;
}

std::optional<std::set<std::string>> UnchangedCode::altered(const BenchmarkCode& base, const BenchmarkCode& head) {
  // A module is no file that a process maps, so nothing tells what of it ran.
  const auto is_one_program = [](const BenchmarkCode& code) {
    return code.reached.size() == 1 && !is_module(code.reached[0].program);
  };
  if (!is_one_program(base) || !is_one_program(head)) return std::nullopt;
  const Reach *before = base.reached[0].reach, *after = head.reached[0].reach;
  // A process can't enter a constructor or an allocator that is gone.
  if (before->run_beside(base.reached[0].beginnings) != after->run_beside(head.reached[0].beginnings))
    return std::nullopt;
  return altered_.try_emplace(after, *before, *after).first->second.reached_from(head.reached[0].beginnings);
}

}  // namespace harness
