#include "harness/versions/debug_builds.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <filesystem>
#include <regex>
#include <set>

#include "harness/binary/debug_build.h"
#include "harness/model/notice.h"
#include "harness/process/language.h"
#include "harness/process/starting/started_program.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string> measures_debug_build{
    "W137",
    "{} {}, so its times aren't those that users get; correct the commands in bench.toml",
    {"what", "how"},
    Urgency::urgent};

// These tools leave no mark in a binary, or the binary only exists while the command runs. The texts are regular
// expressions.
struct RuntimeInstrumentation {
  const char* how;
  const char* runtime;                 // matches the language's name or the command, if the variables matter
  std::vector<const char*> variables;  // Each is searched as NAME=value, if it has a value.
  const char* setting;                 // matches the command or a variable
  const char* output = nullptr;        // matches the name of a file that a trial writes
};

const std::vector<RuntimeInstrumentation>& runtime_instrumentations() {
  static const std::vector<RuntimeInstrumentation> all = {
      {"runs with JaCoCo",
       R"(\b[Jj]ava\b)",
       {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"},
       R"(-javaagent:\S*jacoco)",
       R"(jacoco.*\.exec)"},
      {"runs with coverage.py",
       R"([Pp]ython|pytest)",
       {"COVERAGE_PROCESS_START"},
       R"((^|/|-m |run )coverage3? run\b|COVERAGE_PROCESS_START=\S)",
       R"(\.coverage(\..*)?)"},
      {"runs with V8's coverage",
       R"(JavaScript|\b(node|npm|npx|pnpm|yarn)\b)",
       {"NODE_V8_COVERAGE"},
       R"(NODE_V8_COVERAGE=\S|(^|\.bin/|npx |exec )(c8|nyc) |vitest\S* .*--coverage(\.enabled)?(=true)?( |$))",
       R"(coverage-\d+-\d+-\d+\.json)"},
      {"is built with Go's -race, -cover or -N",
       R"(\b[Gg]o (test|run)\b)",
       {"GOFLAGS"},
       R"((GOFLAGS=|\bgo (test|run) )(.* )?--?(race( |$)|cover(mode|pkg|profile)?( |$|=(?!false))|gcflags[= ](\S+=)?(-l )?-N\b))"}};
  return all;
}

std::string instrumentation_of(const SuiteSpec& suite, const std::set<std::string>& written_names) {
  constexpr std::size_t max_searched = 4000;  // std::regex recurses for each character.
  const auto has = [](const std::string& text, const char* expression) {
    return std::regex_search(text.substr(0, max_searched), std::regex(expression));
  };
  const std::string command = fmt::format("{}", fmt::join(suite.command, " "));
  for (const RuntimeInstrumentation& tool : runtime_instrumentations()) {
    if (has(command, tool.setting)) return tool.how;
    for (const char* name : tool.variables) {
      const char* const value = std::getenv(name);
      if (value != nullptr && has(fmt::format("{}={}", name, value), tool.setting) &&
          has(fmt::format("{} {}", language_of(suite.kind).name, command), tool.runtime))
        return fmt::format("{}, because of ${}", tool.how, name);
    }
    if (tool.output == nullptr || written_names.empty()) continue;
    const std::regex output(tool.output);
    for (const std::string& name : written_names) {
      if (std::regex_match(name, output)) return tool.how;
    }
  }
  return "";
}

}  // namespace

std::optional<Finding> find_debug_build(const Version& version, const Arm& arm, const std::string& which) {
  namespace fs = std::filesystem;
  const SuiteSpec& suite = arm.suite;
  std::vector<std::pair<std::string, fs::path>> files;  // as it's shown, and where it is
  if (const std::string program = program_path(suite.command); program.find('/') != std::string::npos)
    files.emplace_back(fs::path(program).filename(), fs::path(suite.folder) / program);
  std::set<std::string> read, written_names;
  for (const Footprint* trial :
       version.footprints ? version.footprints->all_of(arm) : std::vector<const Footprint*>()) {
    read.insert(trial->loaded.begin(), trial->loaded.end());
    for (const fs::path path : trial->read) {  // Some loaders read a library themselves, too.
      if (path.extension() == ".so" || path.extension() == ".node") read.insert(path);
    }
    for (const fs::path path : trial->created) written_names.insert(path.filename());
  }
  for (const std::string& path : read) files.emplace_back(path, fs::path(version.footprints->folders().root) / path);
  for (const auto& [shown, path] : files) {
    if (const std::string how = debug_build_of(path); !how.empty())
      return measures_debug_build(suite.name, which + shown, "was built " + how);
  }
  const std::string how = instrumentation_of(suite, written_names);
  return how.empty() ? std::nullopt : std::optional(measures_debug_build(suite.name, which + "the suite", how));
}

}  // namespace harness
