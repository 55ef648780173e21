#include "harness/languages/rust/cargo_variables.h"

#include <cstdlib>
#include <set>
#include <vector>

#include "harness/config/toml_reader.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// A file that cargo can't read would already have failed the build, so here it counts as empty.
toml::table read_cargo_toml(const fs::path& file) {
  try {
    return parse_toml(whole_file(file.string()).value_or(""), file.string());
  } catch (const Error&) {
    return {};
  }
}

// Returns the folder and its parents, up to the root of a version in swarmperf's cache (repository.h). The cache may be
// inside the user's checkout, whose settings belong to neither version.
std::vector<fs::path> folders_up_from(fs::path folder) {
  constexpr std::size_t key_size = 32;
  const auto is_version_root = [](const fs::path& path) {
    return path.parent_path().filename() == "copies" && path.filename().native().size() == key_size;
  };
  std::vector<fs::path> folders = {folder};
  while (folder.has_relative_path() && !is_version_root(folder)) folders.push_back(folder = folder.parent_path());
  return folders;
}

// The nearest settings come first, and win.
void add_env_tables(const std::vector<fs::path>& folders, std::map<std::string, std::string>& variables) {
  std::vector<fs::path> config_folders;
  for (const fs::path& folder : folders) config_folders.push_back(folder / ".cargo");
  const char *const cargo_home = std::getenv("CARGO_HOME"), *const home = std::getenv("HOME");
  if (cargo_home != nullptr || home != nullptr)
    config_folders.push_back(cargo_home != nullptr ? fs::path(cargo_home) : fs::path(home) / ".cargo");
  std::set<std::string> seen;
  for (const fs::path& config_folder : config_folders) {
    std::error_code ignored;
    const toml::table settings =
        read_cargo_toml(config_folder / (fs::exists(config_folder / "config", ignored) ? "config" : "config.toml"));
    const toml::table* const table = settings["env"].as_table();
    if (table == nullptr) continue;
    for (const auto& [key, node] : *table) {
      const std::string name(key.str());
      const toml::node_view<const toml::node> entry(node);
      if (!seen.insert(name).second || (std::getenv(name.c_str()) != nullptr && !entry["force"].value_or(false)))
        continue;
      const std::string value = (entry.is_table() ? entry["value"] : entry).value_or(std::string());
      variables.try_emplace(name,
                            entry["relative"].value_or(false) ? (config_folder.parent_path() / value).string() : value);
    }
  }
}

}  // namespace

std::map<std::string, std::string> cargo_variables(const fs::path& package) {
  fs::path folder = package.lexically_normal();
  if (!folder.has_filename()) folder = folder.parent_path();
  const std::vector<fs::path> folders = folders_up_from(folder);
  std::map<std::string, std::string> variables = {{"CARGO_MANIFEST_DIR", folder},
                                                  {"CARGO_MANIFEST_PATH", folder / "Cargo.toml"}};
  const toml::table manifest = read_cargo_toml(folder / "Cargo.toml");
  if (const auto name = manifest["package"]["name"].value<std::string>()) variables["CARGO_PKG_NAME"] = *name;
  std::optional<std::string> version = manifest["package"]["version"].value<std::string>();
  if (manifest["package"]["version"].is_table()) {  // version.workspace = true
    for (auto ancestor = folders.begin(); !version && ancestor != folders.end(); ++ancestor) {
      const toml::table workspace = read_cargo_toml(*ancestor / "Cargo.toml");
      version = workspace["workspace"]["package"]["version"].value<std::string>();
    }
  }
  if (version) variables["CARGO_PKG_VERSION"] = *version;
  add_env_tables(folders, variables);
  return variables;
}

}  // namespace harness
