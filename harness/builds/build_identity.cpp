#include "harness/builds/build_identity.h"

#include <algorithm>
#include <set>

#include "harness/builds/data_files.h"
#include "harness/builds/line_tables_note.h"
#include "harness/layouts/link_recorder.h"
#include "harness/process/language.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/hash_text.h"

namespace harness {

bool watches_links(Layout layout, const BuildRecipe& recipe) {
  return layout == Layout::shuffled && LinkRecorder::serves(recipe.commands);
}

std::vector<const BuildExtension*> build_extensions(const Config& config) {
  std::vector<const BuildExtension*> found;
  for (const SuiteSpec& suite : config.suites) {
    const BuildExtension* const extension = language_of(suite.kind).build_extension;
    if (extension != nullptr && std::ranges::count(found, extension) == 0) found.push_back(extension);
  }
  return found;
}

std::string settings_text(const std::map<std::string, std::string>& variables, const Repository& repository) {
  std::string text;
  for (const auto& [name, value] : variables) text.append(name).append("=").append(value).append("\n");
  return text + repository.conversions();
}

std::string build_identity(const Repository& repository, const BuildOrder& order) {
  const Config& config = order.config;
  const BuildRecipe& recipe = config.build;
  std::string identity = order.checkout.tree + toolchain() + versions_for(recipe.commands) + repository.inside() +
                         settings_text(build_variables(order.layout), repository) + data_identity(order.data);
  for (const std::string& part : recipe.commands) identity += "\n" + part;
  for (const std::string& part : recipe.artefacts) identity += "\n" + part;
  identity += empty_submodules(order.checkout.submodules);
  identity += "a sealed git checkout";  // Older versions of swarmperf kept less.
  if (order.has_own_folder) identity += "in a folder of its own";
  // The code and the links of these programs are recorded.
  if (recipe.artefacts.empty()) {
    std::set<std::string> programs;
    for (const SuiteSpec& suite : config.suites) programs.insert(program_path(suite.command));
    for (const std::string& program : programs) identity += "\n" + program;
  }
  // Builds that an older version kept have only one layout.
  if (watches_links(order.layout, recipe)) identity += watched_links;
  identity += line_tables_note(config);
  for (const BuildExtension* extension : build_extensions(config)) identity += extension->added_code();
  return identity;
}

// Build systems remember flags: each set of them has a checkout of its own, so that a cached build folder stays true.
std::string source_folder_of(const Repository& repository, const BuildOrder& order) {
  const std::string settings = settings_text(build_variables(order.layout), repository);
  return repository.source_folder(order.has_own_folder ? order.key : hash_text(settings));
}

}  // namespace harness
