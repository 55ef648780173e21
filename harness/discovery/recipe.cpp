#include "harness/discovery/recipe.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <exception>
#include <iterator>
#include <regex>

#include "harness/discovery/ecosystem.h"
#include "harness/support/error.h"

namespace setup {
namespace {

std::vector<Ecosystem>& registered_ecosystems() {
  static std::vector<Ecosystem> ecosystems;
  return ecosystems;
}

template <typename T>
void append(std::vector<T>& to, const std::vector<T>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

void merge_preparation(Preparation& combined, const Preparation& part) {
  append_new(combined.packages, part.packages);
  append_new(combined.commands, part.commands);
  for (const SetupAction& action : part.actions) {
    if (!std::ranges::contains(combined.actions, action)) combined.actions.push_back(action);
  }
  if (!combined.programs.contains(part.programs))
    combined.programs += (combined.programs.empty() ? "" : ":") + part.programs;
  if (combined.image.empty()) combined.image = part.image;
}

// Merges the recipe of one ecosystem into the project's recipe. A project can have several ecosystems, such as Go and
// Python.
void merge_recipe(Recipe& combined, Recipe part) {
  if (!part.has_suite()) {  // keep its suites only to report their problems
    if (!part.obstacle.empty()) combined.left_out.push_back(part.what + ": " + part.obstacle);
    append(combined.left_out, part.left_out);
    return append(combined.suites, part.suites);
  }
  if (combined.what.empty()) combined.build_folder = part.build_folder;
  combined.what += (combined.what.empty() ? "" : " and ") + part.what;
  make_names_unique(part.suites, combined.suites, part.what);
  append(combined.commands, part.commands);
  append(combined.suites, part.suites);
  append(combined.left_out, part.left_out);
  append(combined.remarks, part.remarks);
  append(combined.modules, part.modules);
  merge_preparation(combined.preparation, part.preparation);
  if (combined.runner.empty()) combined.runner = part.runner;
}

// Turns an error into an obstacle, so that one failing ecosystem doesn't lose the results of the others.
Recipe search_ecosystem(const Ecosystem& ecosystem, Search& search) {
  try {
    return ecosystem.find(search);
  } catch (const harness::Error& error) {
    if (error.is_interrupt()) throw;
    return {.what = "a part of the project", .obstacle = error.what()};
  } catch (const std::exception& error) {  // a tool's output couldn't be parsed
    return {.what = "a part of the project", .obstacle = error.what()};
  }
}

Recipe unknown_project() {
  return {.what = "a project", .preparation = {.packages = {"g++", "lld"}}, .has_build = false};
}

}  // namespace

void append_new(std::vector<std::string>& to, const std::vector<std::string>& more) {
  for (const std::string& element : more) {
    if (std::find(to.begin(), to.end(), element) == to.end()) to.push_back(element);
  }
}

EcosystemRegistration::EcosystemRegistration(Ecosystem ecosystem) {
  registered_ecosystems().push_back(std::move(ecosystem));
}

bool Recipe::has_suite() const {
  const auto is_usable = [](const FoundSuite& suite) { return suite.problem.empty(); };
  return sure && (!modules.empty() || std::ranges::any_of(suites, is_usable));
}

std::string Recipe::problem() const {
  if (has_suite()) return "";
  if (!obstacle.empty()) return obstacle;
  std::string why;
  for (const FoundSuite& suite : suites) {
    if (!suite.problem.empty()) why += "\n  " + suite.name + ": " + suite.problem;
  }
  return why;
}

bool UsedCommands::name(const std::vector<std::string>& programs) const {
  const std::regex word(fmt::format(R"re((^|[\s/;&("'])({})($|[\s;)"']))re", fmt::join(programs, "|")));
  return std::ranges::any_of(lines, [&](const std::string& line) { return std::regex_search(line, word); });
}

Recipe recipe_for_job(const std::vector<std::string>& commands) {
  Recipe recipe = recipe_here({.may_build = false});
  Preparation needed;
  for (const Ecosystem& ecosystem : registered_ecosystems()) {
    if (ecosystem.needs) merge_preparation(needed, ecosystem.needs({commands}));
  }
  if (recipe.has_build || needed == Preparation()) merge_preparation(needed, recipe.preparation);
  return {.preparation = needed};
}

Recipe recipe_here(Search search) {
  std::vector<Ecosystem>& ecosystems = registered_ecosystems();
  std::stable_sort(ecosystems.begin(), ecosystems.end(),
                   [](const Ecosystem& a, const Ecosystem& b) { return a.rank < b.rank; });
  Recipe combined;
  std::vector<Recipe> unusable;  // recipes without a usable suite
  bool has_native = false;
  for (const Ecosystem& ecosystem : ecosystems) {
    if (ecosystem.builds_native && (has_native || !search.has_native)) continue;
    if (ecosystem.is_last_resort && combined.has_suite()) continue;
    search.commands = combined.commands;
    Recipe recipe = search_ecosystem(ecosystem, search);
    if (recipe.what.empty()) continue;
    has_native = has_native || (ecosystem.builds_native && recipe.has_suite());
    if (recipe.has_suite()) {
      merge_recipe(combined, std::move(recipe));
    } else {
      unusable.push_back(std::move(recipe));
    }
  }
  if (combined.what.empty()) {
    // An ecosystem that failed may be the one with the benchmarks, so prefer it to those that simply have none.
    std::vector<Recipe> failed;
    std::ranges::copy_if(unusable, std::back_inserter(failed),
                         [](const Recipe& recipe) { return !recipe.problem().empty(); });
    for (std::size_t i = 1; i < failed.size(); ++i)
      failed[0].left_out.push_back(failed[i].what + ": " + failed[i].problem());
    Recipe recipe = !failed.empty() ? failed[0] : unusable.empty() ? unknown_project() : unusable.front();
    if (failed.empty() && recipe.suites.empty()) recipe.sure = false;
    for (const Recipe& other : unusable) append_new(recipe.left_out, other.left_out);
    return recipe;
  }
  for (Recipe& recipe : unusable) {
    std::erase_if(recipe.suites, [](const FoundSuite& suite) { return suite.problem.empty(); });  // unconfirmed guesses
    merge_recipe(combined, std::move(recipe));
  }
  return combined;
}

}  // namespace setup
