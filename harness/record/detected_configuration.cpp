#include "harness/record/detected_configuration.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <regex>
#include <set>
#include <vector>

#include "harness/builds/toolchain.h"
#include "harness/runs/configuration_name.h"
#include "harness/versions/python_environments.h"

namespace harness {
namespace {

constexpr const char* runtime_variables[] = {"GODEBUG",    "GOGC",       "JAVA_TOOL_OPTIONS", "NODE_OPTIONS",
                                             "PYTHON_GIL", "PYTHON_JIT", "PYTHONOPTIMIZE",    "UV_PYTHON"};

// Paths, counts of jobs and the variables of a CI service differ between the runs of one job. Secrets mustn't be
// stored.
bool is_setting(const std::string& name, const std::string& value) {
  static const std::regex other(R"(^(CI|GITHUB|RUNNER|SWARMPERF)(_|$)|PATH|DIR|HOME|PWD|JOBS|NPROC|USER|)"
                                R"(GENERATOR|TOKEN|KEY|SECRET|PASS|AUTH|CRED|URL)",
                                std::regex::icase);
  const bool is_compiler = name == "CC" || name == "CXX" || name == "FC";
  return !value.empty() && (is_compiler || !value.starts_with('/')) && value.find('@') == std::string::npos &&
         !std::regex_search(name, other);
}

}  // namespace

std::string detected_configuration(const std::optional<Config>& config) {
  std::set<std::string> names(std::begin(runtime_variables), std::end(runtime_variables));
  for (const auto& [name, value] : build_variables()) names.insert(name);
  std::vector<std::string> commands = config ? config->build.commands : std::vector<std::string>(), parts;
  for (const SuiteSpec& suite : config ? config->suites : std::vector<SuiteSpec>()) {
    commands.push_back(fmt::format("{}", fmt::join(suite.command, " ")));
    if (suite_runs_python(suite)) commands.emplace_back("python3");
  }
  static const std::regex variable(R"(\$\{?([A-Za-z_]\w*))");
  for (const std::string& command : commands) {
    for (std::sregex_iterator at(command.begin(), command.end(), variable), end; at != end; ++at)
      names.insert(at->str(1));
  }
  for (const std::string& name : names) {
    const char* const value = std::getenv(name.c_str());
    if (value != nullptr && is_setting(name, value)) parts.push_back(name + "=" + value);
  }
  // A release with fixes continues the line. So does a new compiler, because the anchor is built with it, too.
  static const std::pair<std::regex, const char*> interpreters[] = {{std::regex(R"(Python (\d+\.\d+))"), "Python "},
                                                                    {std::regex(R"(PyPy (\d+))"), "PyPy "},
                                                                    {std::regex(R"((?:^|\n)v(\d+)\.)"), "Node "},
                                                                    {std::regex(R"(javac (\d+))"), "Java "}};
  const std::string versions = versions_for(commands);
  for (const auto& [pattern, interpreter] : interpreters) {
    if (std::smatch found; std::regex_search(versions, found, pattern)) parts.push_back(interpreter + found.str(1));
  }
  return with_known_options_only(fmt::format("{}", fmt::join(parts, ", ")));
}

}  // namespace harness
