#include "harness/builds/npm_install.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/process/starting/shell.h"
#include "harness/support/hash_text.h"
#include "harness/support/limited_json.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

// Matches `npm ci`, with any options, unless it's combined with another command.
bool is_plain_npm_ci(const std::string& command) {
  return (command == "npm ci" || command.starts_with("npm ci ")) &&
         command.find_first_of("&|;<>`$\n") == std::string::npos;
}

// npm compares these fields of package.json with the lock file.
constexpr const char* locked_fields[] = {"dependencies",     "devDependencies", "optionalDependencies",
                                         "peerDependencies", "overrides",       "engines"};
constexpr const char* dependency_fields[] = {"dependencies", "devDependencies", "optionalDependencies"};
// These scripts run during the installation, and may modify the packages.
constexpr const char* install_scripts[] = {"preinstall", "install", "postinstall", "prepublish"};
constexpr const char* prepare_scripts[] = {"preprepare", "prepare", "postprepare"};

// Yarn and pnpm copy a local folder, and all managers unpack a local archive.
bool is_local_package(const json& source) {
  const std::string from = source.is_string() ? source.get<std::string>() : "";
  return from.starts_with("file:") || from.starts_with("./") || from.starts_with("../");
}

template <std::size_t size>
bool has_any_key(const json& object, const char* const (&names)[size]) {
  return std::any_of(std::begin(names), std::end(names), [&](const char* name) { return object.contains(name); });
}

}  // namespace

NpmInstall::NpmInstall(const std::string& command, const std::string& folder, const std::vector<std::string>& commands)
    : left_(command) {
  if (!is_plain_npm_ci(command)) return;
  const auto text_of = [&](const char* name) { return whole_file((fs::path(folder) / name).string()).value_or(""); };
  const std::string lock = text_of("npm-shrinkwrap.json") + text_of("package-lock.json");
  const json package = json_or_discarded(text_of("package.json"));
  // Links lead to the project's own packages, which npm also prepares, and a local archive may be a build output.
  const bool has_local_packages =
      lock.find("\"link\": true") != std::string::npos || lock.find("\"file:") != std::string::npos;
  if (lock.empty() || !package.is_object() || has_local_packages) return;
  const json scripts = package.value("scripts", json::object());
  if (!scripts.is_object() || has_any_key(scripts, install_scripts) || fs::exists(fs::path(folder) / "binding.gyp"))
    return;
  std::string all = lock + text_of(".npmrc") + shell("node --version", folder).output;
  for (const char* part : locked_fields) all += package.value(part, json()).dump() + '\n';
  for (const std::string& build_command : commands) all += build_command + '\n';
  identity_ = hash_text(all);
  note_ = (fs::path(folder) / "node_modules/.installed-by-swarmperf").string();
  if (whole_file(note_) != identity_) return;
  const bool prepares = has_any_key(scripts, prepare_scripts) && command.find("--ignore-scripts") == std::string::npos;
  left_ = prepares ? "npm run prepare --if-present" : "";
}

void NpmInstall::note() const {
  if (!note_.empty() && fs::is_directory(fs::path(note_).parent_path())) std::ofstream(note_) << identity_;
}

void remove_packed(const std::string& folder) {
  std::error_code ignored;
  for (fs::recursive_directory_iterator at(folder, fs::directory_options::skip_permission_denied, ignored), end;
       at != end; at.increment(ignored)) {
    const fs::path& path = at->path();
    if (path.filename() == "node_modules" || path.filename() == ".git") at.disable_recursion_pending();
    if (path.filename() != "package.json") continue;
    const json package = json_or_discarded(whole_file(path.string()).value_or(""));
    if (!package.is_object()) continue;
    for (const char* part : dependency_fields) {
      const json packages = package.value(part, json::object());
      if (std::any_of(packages.begin(), packages.end(), is_local_package)) {
        fs::remove_all(path.parent_path() / "node_modules", ignored);
      }
    }
  }
}

}  // namespace harness
