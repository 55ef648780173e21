#include "harness/builds/build_identity.h"

#include <algorithm>
#include <set>

#include "harness/builds/data_files.h"
#include "harness/layouts/added_flags.h"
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

std::string flags_for(Layout layout, const Config& config) {
  return layout == Layout::shuffled ? added_flags(config) : "";
}

std::string variant_of(Layout layout, const Repository& repository) {
  std::string text = layout == Layout::shuffled ? "with compiler wrappers\n" : "";
  for (const auto& [name, value] : build_variables()) text.append(name).append("=").append(value).append("\n");
  return hash_text(text + repository.conversions());
}

std::string build_identity(const Repository& repository, const BuildOrder& order) {
  const Config& config = order.config;
  const BuildRecipe& recipe = config.build;
  std::string identity = order.checkout.tree + toolchain() + versions_for(recipe.commands) + repository.inside() +
                         variant_of(order.layout, repository) + order.named_variables + data_identity(order.data);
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
  identity += flags_for(order.layout, config);
  for (const BuildExtension* extension : build_extensions(config)) identity += extension->added_code();
  return identity;
}

std::string source_folder_of(const Repository& repository, const BuildOrder& order) {
  return repository.source_folder(order.has_own_folder ? order.key : variant_of(order.layout, repository));
}

}  // namespace harness
