#include "harness/impact/uncovered_functions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "harness/impact/entered_functions.h"
#include "harness/model/notice.h"
#include "harness/pairing/benchmark_function.h"
#include "harness/process/language.h"
#include "harness/source/words.h"

namespace harness {
namespace {

constexpr Notice<std::size_t, std::size_t, std::string> some_functions_are_uncovered{
    "N052", "no benchmark runs {} of the {} changed functions: {}", {"unrun", "changed", "functions"}},
    some_functions_are_ungated{
        "N052", "no gated benchmark runs {} of the {} changed functions: {}", {"unrun", "changed", "functions"}};
constexpr Notice<std::string> one_function_is_uncovered{
    "N052", "no benchmark runs the changed function {}", {"functions"}},
    one_function_is_ungated{"N052", "no gated benchmark runs the changed function {}", {"functions"}};
constexpr Notice<std::string> functions_are_untimed{
    "N054", "changed code that runs before the timing, but not during it, isn't covered: {}", {"functions"}};

std::string first_function_names(std::vector<std::string> names) {
  constexpr std::size_t max_named = 3;
  const std::string others = names.size() > max_named ? fmt::format(" and {} more", names.size() - max_named) : "";
  names.resize(std::min(names.size(), max_named));
  return fmt::format("{}{}", fmt::join(names, ", "), others);
}

std::vector<Finding> uncovered_findings(const std::vector<std::string>& uncovered, std::size_t changed,
                                        bool has_ungated) {
  if (uncovered.empty()) return {};
  if (changed == 1) return {(has_ungated ? one_function_is_ungated : one_function_is_uncovered)("", uncovered[0])};
  return {(has_ungated ? some_functions_are_ungated : some_functions_are_uncovered)("", uncovered.size(), changed,
                                                                                    first_function_names(uncovered))};
}

// Returns the plain names of the edited functions that are among `symbols`, or may have been inlined into them.
std::set<std::string> edited_among(const std::vector<std::string>& symbols, const EditedFunctions& edited) {
  std::set<std::string> names;
  for (const std::string& function : edited.likeliest_first(symbols)) names.insert(last_name(function));
  return names;
}

// Like timed_machine_functions(), but has the plain names of the edited functions, wherever they were inlined.
std::optional<TimedFunctions> timed_edits(const Task& task, const std::vector<std::string>& changed,
                                          const EditedFunctions& edited) {
  std::set<std::string> watched;
  for (const std::string& symbol : changed) watched.insert(last_name(symbol));
  std::optional<TimedFunctions> symbols = timed_machine_functions(task, changed);
  if (!symbols || edited.names().empty()) return symbols;
  const auto is_edited = [&](const std::string& name) { return std::ranges::count(edited.names(), name) > 0; };
  TimedFunctions functions;
  for (const auto& [symbol, is_timed] : *symbols) {
    const std::set<std::string> names = edited_among({symbol}, edited);
    // If no edit explains why timed code differs, any edited function may have been inlined into it.
    if (is_timed && std::ranges::none_of(names, is_edited)) return std::nullopt;
    const std::string own_name = last_name(symbol);
    for (const std::string& name : names) {
      // A caller's own edit explains its change, so a callee with a symbol is judged by that symbol.
      if (name == own_name || !is_edited(own_name) || !watched.contains(name)) functions[name] |= is_timed;
    }
  }
  return functions;
}

// Benchmarks that differ only in their parameters usually time the same functions.
std::vector<std::reference_wrapper<const Task>> one_of_each_family_first(std::span<const Task> tasks) {
  std::vector<std::reference_wrapper<const Task>> ordered, others;
  std::set<std::string> families;
  for (const Task& task : tasks)
    (families.insert(benchmark_function(task).second).second ? ordered : others).emplace_back(task);
  ordered.insert(ordered.end(), others.begin(), others.end());
  return ordered;
}

}  // namespace

std::vector<Finding> find_uncovered_functions(const EditedFunctions& edited, const ImpactAnalysis& analysis,
                                              std::span<const Task> measured, bool has_ungated) {
  const std::vector<std::string>& all = edited.names();
  std::vector<std::string> uncovered;
  if (all.empty()) {
    const std::map<std::string, bool> changed = analysis.changed_script_functions(measured);
    for (const auto& [name, has_run] : changed) {
      if (!has_run) uncovered.push_back(name);
    }
    return uncovered_findings(uncovered, changed.size(), has_ungated);
  }
  std::set<std::string> reached;
  for (const Task& task : measured) {
    const std::vector<std::string> causes = edited.likeliest_first(analysis.changed_functions(task));
    // If no edit explains why a benchmark's code differs, any edited function may have been inlined into it.
    const bool is_explained = !causes.empty() && std::ranges::count(all, last_name(causes[0])) > 0;
    if (!analysis.knows_cause(task) || !is_explained) return {};
    for (const std::string& function : causes) reached.insert(last_name(function));
  }
  uncovered = all;
  std::erase_if(uncovered, [&](const std::string& function) { return reached.contains(function); });
  if (uncovered.empty()) return {};
  // No trial watches a function whose machine code is equal, so benchmarks may well run it.
  const std::set<std::string> reachable = edited_among(analysis.reachable_functions(), edited),
                              different = edited_among(analysis.reachable_functions(true), edited);
  std::erase_if(uncovered,
                [&](const std::string& name) { return reachable.contains(name) && !different.contains(name); });
  return uncovered_findings(uncovered, all.size(), has_ungated);
}

std::vector<Finding> find_untimed_functions(const VersionPair& sides, const ImpactAnalysis& analysis,
                                            std::span<const Task> measured, Launcher& launcher, double limit_s) {
  if (measured.empty() || !sides.head.footprints || !launcher.measures()) return {};
  const auto is_linked = [](const Task& task) { return language_of(task.head_arm->suite.kind).is_linked; };
  std::vector<std::string> candidates = sides.edited.names();
  // The edits of Go aren't known, and an edited constant belongs to no function.
  if (candidates.empty() && std::ranges::any_of(measured, is_linked))
    candidates = only_project_functions(analysis.changed_functions(), sides.head);
  for (const auto& [name, has_run] : analysis.changed_script_functions({})) {
    if (has_run) candidates.push_back(name);
  }
  std::set<std::string> not_seen_timed(candidates.begin(), candidates.end()), untimed;
  const auto is_open = [&](const std::string& name) { return not_seen_timed.contains(name); };
  const Deadline start = launcher.now();
  constexpr int runs_without_limit = 3;
  for (int runs = 0; const Task& task : one_of_each_family_first(measured)) {
    // A benchmark that can't be watched may time any function.
    if (not_seen_timed.empty() || is_whole_program(task.head_arm->suite.kind)) return {};
    const bool is_compiled = is_linked(task);
    if ((is_compiled || !sides.edited.names().empty()) && !analysis.knows_cause(task)) return {};
    const std::vector<std::string> changed = analysis.changed_functions(task);
    if (is_compiled && std::ranges::none_of(changed, is_open) &&
        std::ranges::none_of(edited_among(changed, sides.edited), is_open))
      continue;
    // Most changes have no such function, so the search for a first one only gets a part of the time.
    const double allowed_s = untimed.empty() ? limit_s / 8 : limit_s;
    if (++runs > runs_without_limit && seconds_since(launcher, start) > allowed_s) return {};
    const auto functions =
        is_compiled ? timed_edits(task, changed, sides.edited) : timed_script_functions(task, sides.head);
    if (!functions) return {};
    for (const auto& [name, is_timed] : *functions) {
      if (is_timed) not_seen_timed.erase(name);
      untimed.insert(name);
    }
    std::erase_if(untimed, std::not_fn(is_open));
  }
  if (untimed.empty()) return {};
  return {functions_are_untimed("", first_function_names({untimed.begin(), untimed.end()}))};
}

}  // namespace harness
