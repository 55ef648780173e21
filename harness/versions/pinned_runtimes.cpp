#include "harness/versions/pinned_runtimes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstring>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>
#include <vector>

#include "harness/process/starting/shell.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

struct PinnedRuntime {
  const char* name;
  const char* users;                   // matches the commands that need it
  std::vector<const char*> own_files;  // Each holds only a version.
  const char* keys;                    // its names in files with several settings
  const char* version_command;
  const char* remedy;
};

const PinnedRuntime pinned_runtimes[] = {
    {"Python",
     R"(\b(python[\d.]*|pytest|asv|pip3?|uv|poetry|pdm|pipenv)\b|\.py\b)",
     {".python-version", ".python-versions", "runtime.txt"},
     "python|python_version|python_full_version",
     "python3 --version",
     "let [build] commands make the environment with a tool that reads the file, such as `uv venv`, or put the shims "
     "of pyenv or mise into PATH"},
    {"Node",
     R"(\b(node|npm|npx|pnpm|yarn|vitest)\b)",
     {".nvmrc", ".node-version"},
     "node|nodejs",
     "node --version",
     "put the shims of mise, asdf or nodenv into PATH"},
    {"Java",
     R"(\b(java|mvnw?|gradlew?)\b)",
     {".java-version"},
     "java",
     "java -version",
     "put the shims of mise, asdf or jenv into PATH"},
    {"Rust", R"(\bcargo\b)", {"rust-toolchain"}, "rust|channel", "rustc --version", "install Rust with rustup"},
    {"Go", R"(\bgo (build|test)\b)", {".go-version"}, "go|golang", "go version", "name the toolchain in go.mod"}};

constexpr const char* files_with_several_pins[] = {".tool-versions", "mise.toml", ".mise.toml",
                                                   ".sdkmanrc",      "Pipfile",   "rust-toolchain.toml"};

// Returns the first group of the pattern in the first line that matches, or "".
std::string first_match_in(const std::string& text, const std::string& pattern) {
  constexpr std::size_t max_length = 200;  // std::regex recurses for every character.
  const std::regex expression(pattern);
  std::istringstream lines(text);
  std::smatch found;
  for (std::string line; std::getline(lines, line);) {
    if (line.size() <= max_length && std::regex_search(line, found, expression)) return found[1];
  }
  return "";
}

// Returns the release that a file of the version pins, or "".
std::string pin_in(const Version& version, const fs::path& file, const std::string& pattern) {
  return first_match_in(whole_file(version.footprints->folders().root / file).value_or(""), pattern);
}

// Returns what the version's runtime says about itself. An environment that the build made has its own interpreter.
std::string runtime_in_use(const Version& version, const PinnedRuntime& runtime) {
  const std::string program =
      std::string(runtime.version_command).substr(0, std::strcspn(runtime.version_command, " "));
  std::string command = runtime.version_command;
  for (const auto& [path, entry] : version.footprints->manifest()) {
    if (entry.is_tracked || !path.ends_with("/bin/" + program)) continue;
    command = harness::quoted((fs::path(version.footprints->folders().root) / path).string()) +
              command.substr(program.size());
    break;
  }
  return shell(command + " 2>&1", version.suites[0].folder).output;
}

std::string release_number_in(const std::string& text) { return first_match_in(text, R"((\d+(\.\d+)*))"); }

// A name such as "stable" may stand for any release.
bool satisfies_pin(const std::string& runtime, const std::string& pin) {
  const std::string number = release_number_in(pin);
  return number.empty() || (release_number_in(runtime) + ".").starts_with(number + ".");
}

bool uses_runtime(const Version& version, const PinnedRuntime& runtime) {
  const auto details = nlohmann::json::parse(version.build.details, nullptr, false);
  std::string commands = details.contains("commands")
                             ? fmt::format("{}", fmt::join(details["commands"].get<std::vector<std::string>>(), "\n"))
                             : "";
  for (const SuiteSpec& suite : version.suites) commands += fmt::format("\n{}", fmt::join(suite.command, "\n"));
  return std::regex_search(commands, std::regex(runtime.users));
}

void check_pin(const VersionPair& sides, const PinnedRuntime& runtime, const fs::path& file,
               const std::string& pattern) {
  const auto hash_in = [&](const Version& version) {
    const auto found = version.footprints->manifest().find(file);
    return found == version.footprints->manifest().end() ? "" : found->second.hash;
  };
  if (hash_in(sides.base) == hash_in(sides.head)) return;
  const std::string before = pin_in(sides.base, file, pattern), now = pin_in(sides.head, file, pattern);
  if (before == now || !uses_runtime(sides.head, runtime)) return;
  const std::string used = runtime_in_use(sides.head, runtime);
  if (used != runtime_in_use(sides.base, runtime)) return;
  // Two pins with the same number, such as 3.13 and 3.13t, name different builds of a release.
  const bool are_variants = !before.empty() && !now.empty() && release_number_in(before) == release_number_in(now);
  if (!are_variants && satisfies_pin(used, before) && satisfies_pin(used, now)) return;
  throw Error(Exit::no_verdict,
              fmt::format("{} changes {} from {} to {}, but both versions got {}, so the change can't be measured; to "
                          "give each its own, {}",
                          file.string(), runtime.name, before.empty() ? "any release" : before,
                          now.empty() ? "any release" : now, used.substr(0, used.find('\n')), runtime.remedy));
}

}  // namespace

void refuse_ignored_runtime_pins(const VersionPair& sides, const std::string& inside) {
  if (sides.base.suites.empty() || sides.head.suites.empty()) return;
  const std::string value = R"((?:v|c?python[-@]?)?([\w./*+-]+))";
  for (fs::path folder = inside;; folder = folder.parent_path()) {
    for (const PinnedRuntime& runtime : pinned_runtimes) {
      for (const char* file : runtime.own_files)
        check_pin(sides, runtime, folder / file, R"(^\s*)" + value + R"(\s*(#|$))");
      for (const char* file : files_with_several_pins)
        check_pin(sides, runtime, folder / file, fmt::format(R"(^\s*(?:{})[\s=]+[\["']*{})", runtime.keys, value));
    }
    if (folder.empty()) return;
  }
}

}  // namespace harness
