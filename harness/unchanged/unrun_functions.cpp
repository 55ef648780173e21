#include "harness/unchanged/unrun_functions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/notice.h"
#include "harness/refs/source_functions.h"

namespace harness {
namespace {

constexpr Notice<std::size_t, std::size_t, std::string> some_functions_are_unrun{
    "N052", "no benchmark runs {} of the {} changed functions: {}", {"unrun", "changed", "functions"}};
constexpr Notice<std::string> one_function_is_unrun{"N052", "no benchmark runs the changed function {}", {"functions"}};

std::vector<Finding> unrun_findings(std::vector<std::string> unrun, std::size_t changed) {
  constexpr std::size_t most_named = 3;
  if (unrun.empty()) return {};
  if (changed == 1) return {one_function_is_unrun("", unrun[0])};
  const std::size_t count = unrun.size();
  unrun.resize(std::min(count, most_named));
  const std::string others = count > most_named ? fmt::format(" and {} more", count - most_named) : "";
  return {some_functions_are_unrun("", count, changed, fmt::format("{}{}", fmt::join(unrun, ", "), others))};
}

}  // namespace

std::vector<Finding> unrun_functions(const EditedFunctions& edited, const Untouched& untouched,
                                     std::span<const Task> measured) {
  const std::vector<std::string>& all = edited.names();
  std::vector<std::string> unrun;
  if (all.empty()) {
    const std::map<std::string, bool> changed = untouched.changed_script_functions(measured);
    for (const auto& [name, has_run] : changed) {
      if (!has_run) unrun.push_back(name);
    }
    return unrun_findings(std::move(unrun), changed.size());
  }
  std::set<std::string> reached;
  for (const Task& task : measured) {
    const std::vector<std::string> causes = edited.likeliest_first(untouched.changed_functions(task));
    // If no edit explains why its code differs, it may contain any of them, inlined.
    const bool is_explained = !causes.empty() && std::ranges::count(all, last_name(causes[0])) > 0;
    if (!untouched.knows_cause(task) || !is_explained) return {};
    for (const std::string& function : causes) reached.insert(last_name(function));
  }
  unrun = all;
  std::erase_if(unrun, [&](const std::string& function) { return reached.contains(function); });
  return unrun_findings(std::move(unrun), all.size());
}

}  // namespace harness
