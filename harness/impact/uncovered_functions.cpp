#include "harness/impact/uncovered_functions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/notice.h"
#include "harness/versions/git/source_functions.h"

namespace harness {
namespace {

constexpr Notice<std::size_t, std::size_t, std::string> some_functions_are_uncovered{
    "N052", "no benchmark runs {} of the {} changed functions: {}", {"unrun", "changed", "functions"}};
constexpr Notice<std::string> one_function_is_uncovered{
    "N052", "no benchmark runs the changed function {}", {"functions"}};

std::vector<Finding> uncovered_findings(std::vector<std::string> uncovered, std::size_t changed) {
  constexpr std::size_t max_named = 3;
  if (uncovered.empty()) return {};
  if (changed == 1) return {one_function_is_uncovered("", uncovered[0])};
  const std::size_t count = uncovered.size();
  uncovered.resize(std::min(count, max_named));
  const std::string others = count > max_named ? fmt::format(" and {} more", count - max_named) : "";
  return {some_functions_are_uncovered("", count, changed, fmt::format("{}{}", fmt::join(uncovered, ", "), others))};
}

// Returns the plain names of the edited functions that are among `symbols`, or may have been inlined into them.
std::set<std::string> edited_among(const std::vector<std::string>& symbols, const EditedFunctions& edited) {
  std::set<std::string> names;
  for (const std::string& function : edited.likeliest_first(symbols)) names.insert(last_name(function));
  return names;
}

}  // namespace

std::vector<Finding> find_uncovered_functions(const EditedFunctions& edited, const ImpactAnalysis& analysis,
                                              std::span<const Task> measured) {
  const std::vector<std::string>& all = edited.names();
  std::vector<std::string> uncovered;
  if (all.empty()) {
    const std::map<std::string, bool> changed = analysis.changed_script_functions(measured);
    for (const auto& [name, has_run] : changed) {
      if (!has_run) uncovered.push_back(name);
    }
    return uncovered_findings(std::move(uncovered), changed.size());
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
                              watched = edited_among(analysis.changed_functions(), edited);
  std::erase_if(uncovered,
                [&](const std::string& name) { return reachable.contains(name) && !watched.contains(name); });
  return uncovered_findings(std::move(uncovered), all.size());
}

}  // namespace harness
