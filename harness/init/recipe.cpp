#include "harness/init/recipe.h"

#include <algorithm>
#include <exception>
#include <iterator>

#include "harness/error.h"
#include "harness/init/ecosystem.h"

namespace setup {
namespace {

std::vector<Ecosystem>& all() {
  static std::vector<Ecosystem> ecosystems;
  return ecosystems;
}

template <typename T>
void append(std::vector<T>& to, const std::vector<T>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

// Merges the recipe of one ecosystem into the project's recipe. A project can have several ecosystems, such as Go and
// Python.
void add(Recipe& all, Recipe more) {
  if (!more.has_suite()) {  // keep its suites only to report their problems
    if (!more.obstacle.empty()) all.left_out.push_back(more.what + ": " + more.obstacle);
    return append(all.suites, more.suites);
  }
  if (all.what.empty()) all.build_folder = more.build_folder;
  all.what += (all.what.empty() ? "" : " and ") + more.what;
  make_names_unique(more.suites, all.suites, more.what);
  append(all.commands, more.commands);
  append(all.suites, more.suites);
  append(all.left_out, more.left_out);
  append(all.remarks, more.remarks);
  append_new(all.preparation.packages, more.preparation.packages);
  append_new(all.preparation.commands, more.preparation.commands);
  for (const SetupAction& action : more.preparation.actions) {
    if (std::ranges::count(all.preparation.actions, action) == 0) all.preparation.actions.push_back(action);
  }
  std::string& programs = all.preparation.programs;
  if (programs.find(more.preparation.programs) == std::string::npos)
    programs += (programs.empty() ? "" : ":") + more.preparation.programs;
  if (all.runner.empty()) all.runner = more.runner;
  if (all.preparation.image.empty()) all.preparation.image = more.preparation.image;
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

Recipe unknown_project() { return {.what = "a project", .preparation = {.packages = {"g++"}}, .has_build = false}; }

}  // namespace

void append_new(std::vector<std::string>& to, const std::vector<std::string>& more) {
  for (const std::string& element : more) {
    if (std::find(to.begin(), to.end(), element) == to.end()) to.push_back(element);
  }
}

EcosystemRegistration::EcosystemRegistration(Ecosystem ecosystem) { all().push_back(std::move(ecosystem)); }

bool Recipe::has_suite() const {
  return sure &&
         std::any_of(suites.begin(), suites.end(), [](const FoundSuite& suite) { return suite.problem.empty(); });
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

Recipe recipe_here(Search search) {
  std::vector<Ecosystem>& ecosystems = all();
  std::stable_sort(ecosystems.begin(), ecosystems.end(),
                   [](const Ecosystem& a, const Ecosystem& b) { return a.rank < b.rank; });
  Recipe found;
  std::vector<Recipe> unfinished;  // recipes without a usable suite
  bool has_native = false;
  for (const Ecosystem& ecosystem : ecosystems) {
    if (ecosystem.builds_native && (has_native || !search.has_native)) continue;
    if (ecosystem.is_last_resort && found.has_suite()) continue;
    Recipe recipe = search_ecosystem(ecosystem, search);
    if (recipe.what.empty()) continue;
    has_native = has_native || (ecosystem.builds_native && recipe.has_suite());
    if (recipe.has_suite()) {
      add(found, std::move(recipe));
    } else {
      unfinished.push_back(std::move(recipe));
    }
  }
  if (found.what.empty()) {
    // An ecosystem that failed may be the one with the benchmarks, so prefer it to those that simply have none.
    std::vector<Recipe> failed;
    std::ranges::copy_if(unfinished, std::back_inserter(failed),
                         [](const Recipe& recipe) { return !recipe.problem().empty(); });
    for (std::size_t i = 1; i < failed.size(); ++i)
      failed[0].left_out.push_back(failed[i].what + ": " + failed[i].problem());
    if (!failed.empty()) return failed[0];
    Recipe recipe = unfinished.empty() ? unknown_project() : unfinished.front();
    if (recipe.suites.empty()) recipe.sure = false;
    return recipe;
  }
  for (Recipe& recipe : unfinished) {
    std::erase_if(recipe.suites, [](const FoundSuite& suite) { return suite.problem.empty(); });  // unconfirmed guesses
    add(found, std::move(recipe));
  }
  return found;
}

}  // namespace setup
