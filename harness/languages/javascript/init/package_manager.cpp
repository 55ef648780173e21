#include "harness/languages/javascript/init/package_manager.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <regex>
#include <utility>

#include "harness/languages/javascript/init/npm_package.h"
#include "harness/process/errors/build_errors.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

// If a package has several lock files and declares no manager, the first match in this list wins.
constexpr std::pair<const char*, const char*> managers_by_lock_file[] = {
    {"pnpm-lock.yaml", "pnpm"},     {"yarn.lock", "yarn"}, {"package-lock.json", "npm"},
    {"npm-shrinkwrap.json", "npm"}, {"bun.lock", "bun"},   {"bun.lockb", "bun"}};

// Returns a string such as "pnpm@10.4.1", or "".
std::string declared_manager(const nlohmann::json& package) {
  if (!package.is_object()) return "";
  if (const nlohmann::json named = package.value("packageManager", nlohmann::json()); named.is_string())
    return named.get<std::string>();
  for (const char* path : {"/devEngines/packageManager/name", "/devEngines/packageManager/0/name"}) {
    const nlohmann::json::json_pointer name(path);
    if (package.contains(name) && package.at(name).is_string()) return package.at(name).get<std::string>();
  }
  return "";
}

std::string manager_command_prefix(const PackageManager& manager) {
  return (manager.uses_plug_n_play ? "YARN_NODE_LINKER=node-modules " : "") + manager.program;
}

// Returns the version that a command prints, such as "10.4.1", or "".
std::string printed_version(const std::string& command, const std::string& folder) {
  static const std::regex pattern(R"(v?(\d+\.\d+\.\d+)\s*)");
  const std::string printed = harness::last_lines(harness::shell_for_build(command, folder, {}, 120).output, 1);
  std::smatch found;
  return std::regex_match(printed, found, pattern) ? found[1].str() : "";
}

}  // namespace

std::string PackageManager::install_command() const {
  if (!has_lock_file) return unlocked_install_command();
  if (program == "npm") return "npm ci";
  return manager_command_prefix(*this) + (is_modern_yarn ? " install --immutable" : " install --frozen-lockfile");
}

std::string PackageManager::unlocked_install_command() const {
  if (program == "npm") return "npm install --no-package-lock";
  if (program == "bun") return "bun install --no-save";
  return manager_command_prefix(*this) + (is_modern_yarn ? " install --no-immutable" : " install --no-lockfile");
}

const char* PackageManager::skip_scripts_option() const {
  return is_modern_yarn ? " --mode=skip-build" : " --ignore-scripts";
}

std::string PackageManager::run_command(const std::string& script) const {
  return manager_command_prefix(*this) + " run " + script;
}

// Only corepack installs the Yarn that a project declares. Since version 25, Node no longer includes corepack.
std::string PackageManager::setup_command() const {
  if (program == "npm") return "apt-get install npm";
  return program == "yarn" ? "npm install --global corepack && corepack enable" : "npm install --global " + program;
}

void PackageManager::add_to_job(const std::string& folder, Preparation& job) const {
  if (program == "npm") return;
  // The corepack package provides the yarn command. A separate folder avoids conflicts with the machine's own programs.
  const std::string version = is_modern_yarn ? "" : printed_version(program + " --version", folder);
  const std::string package = is_modern_yarn ? "corepack" : program + (version.empty() ? "" : "@" + version);
  // The install scripts of pnpm and Bun put their executables in place, and new versions of npm require permission to
  // run such scripts.
  const std::string allowed = program == "yarn" ? "" : "--allow-scripts=" + program + " ";
  append_new(job.commands, {"npm install --global --prefix /tmp/node " + allowed + package});
  job.programs = "/tmp/node/bin";
}

PackageManager package_manager_of(const std::string& folder, const std::set<std::string>& files) {
  const std::string declared = declared_manager(package_in(folder)), name = declared.substr(0, declared.find('@'));
  const bool is_known = std::ranges::any_of(managers_by_lock_file, [&](const auto& one) { return name == one.second; });
  PackageManager manager = {is_known ? name : "npm"};
  for (const auto& [file, program] : managers_by_lock_file) {
    if ((is_known && name != program) || !files.contains(folder == "." ? file : folder + "/" + file)) continue;
    manager = {program, true};
    break;
  }
  if (manager.program != "yarn") return manager;
  static const std::regex modern(R"(yarn@([2-9]|\d\d).*)"), linker(R"((^|\n)nodeLinker: *["']?(node-modules|pnpm))");
  const auto text_of_file = [&](const char* file) { return harness::whole_file(folder + "/" + file).value_or(""); };
  manager.is_modern_yarn =
      std::regex_match(declared, modern) || text_of_file("yarn.lock").find("__metadata:") != std::string::npos;
  manager.uses_plug_n_play = manager.is_modern_yarn && !std::regex_search(text_of_file(".yarnrc.yml"), linker);
  return manager;
}

Preparation node_preparation() {
  const std::string version = printed_version("node --version", "."), major = version.substr(0, version.find('.'));
  if (major.empty()) return {.image = "node:lts"};
  // The action's own cache would fail the job if package.json names npm, and there's no lock file.
  return {.image = "node:" + major,
          .actions = {{"actions/setup-node@v6", "node-version: \"" + major + "\", package-manager-cache: false"}}};
}

}  // namespace setup
