#include "harness/unchanged/unrun_functions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string>

#include "harness/notice.h"
#include "harness/refs/source_functions.h"

namespace harness {
namespace {

constexpr Notice<std::size_t, std::size_t, std::string> some_functions_are_unrun{
    "N052", "no benchmark runs {} of the {} changed functions: {}", {"unrun", "changed", "functions"}};
constexpr Notice<std::string> one_function_is_unrun{"N052", "no benchmark runs the changed function {}", {"functions"}};

}  // namespace

std::vector<Finding> unrun_functions(const EditedFunctions& edited, const Untouched& untouched,
                                     std::span<const Task> measured) {
  constexpr std::size_t most_named = 3;
  const std::vector<std::string>& all = edited.names();
  std::set<std::string> reached;
  for (const Task& task : measured) {
    const std::vector<std::string> causes = edited.likeliest_first(untouched.changed_functions(task));
    // If no edit explains why its code differs, it may contain any of them, inlined.
    const bool is_explained = !causes.empty() && std::ranges::count(all, last_name(causes[0])) > 0;
    if (!untouched.knows_cause(task) || !is_explained) return {};
    for (const std::string& function : causes) reached.insert(last_name(function));
  }
  std::vector<std::string> unrun = all;
  std::erase_if(unrun, [&](const std::string& function) { return reached.contains(function); });
  if (unrun.empty()) return {};
  if (all.size() == 1) return {one_function_is_unrun("", unrun[0])};
  const std::size_t count = unrun.size();
  unrun.resize(std::min(count, most_named));
  const std::string others = count > most_named ? fmt::format(" and {} more", count - most_named) : "";
  return {some_functions_are_unrun("", count, all.size(), fmt::format("{}{}", fmt::join(unrun, ", "), others))};
}

}  // namespace harness
