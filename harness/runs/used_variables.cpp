#include "harness/runs/used_variables.h"

#include <fmt/format.h>

#include <regex>

#include "harness/config/config.h"
#include "harness/git/git.h"
#include "harness/runs/configuration_name.h"

namespace harness {
namespace {

struct ToolchainTraces {
  const char* variables;  // a regular expression
  const char* files;      // pathspecs, quoted for the shell
  const char* commands;   // a regular expression for git grep
};

constexpr ToolchainTraces toolchain_traces[] = {
    {R"(CC|CXX|FC|(CPP|C|CXX|F|LD)FLAGS|(CC|CXX)_LD|CMAKE_\w+)",
     "'*.c' '*.cc' '*.cpp' '*.cxx' '*.h' '*.hpp' '*.cu' '*.pyx' ':(icase)*.f' ':(icase)*.f90' '*CMakeLists.txt'",
     R"(cc|c\+\+|gcc|g\+\+|clang|gfortran|cmake|meson)"},
    {R"(GO(FLAGS|AMD64|ARM64|EXPERIMENT|DEBUG|GC)|CGO_\w+)", "'*.go' '*go.mod'", "go (build|test|run)"},
    {R"(RUSTFLAGS|CARGO_\w+)", "'*.rs' '*Cargo.toml'", "cargo|rustc"},
    {"JAVA_TOOL_OPTIONS", "'*.java' '*.kt' '*.scala' '*.clj' '*.groovy' '*.jar'", "java|mvn|gradlew?"},
    {"NODE_OPTIONS", "'*.js' '*.mjs' '*.cjs' '*.ts' '*.mts' '*package.json'", "node|npm|npx|pnpm|yarn"},
    {R"(PYTHON_GIL|PYTHON_JIT|PYTHONOPTIMIZE|UV_PYTHON)", "'*.py' '*pyproject.toml'", "python[0-9.]*|pytest|uv"}};

bool is_variable_used(const std::string& name, const std::string& project) {
  constexpr const char* scripts = "'bench.toml' '*.sh' '*.bash' '*Makefile' '*.mk' '*justfile' '*package.json'";
  constexpr int no_match = 1;
  for (const ToolchainTraces& traces : toolchain_traces) {
    if (!std::regex_match(name, std::regex(traces.variables))) continue;
    const ShellResult files = git(fmt::format("ls-files -- {}", traces.files), project);
    if (files.exit != 0 || !files.output.empty()) return true;
    const std::string words = harness::quoted(fmt::format("{}|{}", name, traces.commands));
    return git(fmt::format("grep --untracked -qwE -e {} -- {}", words, scripts), project).exit != no_match;
  }
  return true;
}

}  // namespace

std::string without_unused_variables(const std::string& configuration, const std::string& folder) {
  if (configuration.find('=') == std::string::npos) return configuration;
  const std::string project = find_project(folder.empty() ? "." : folder);
  if (project.empty()) return configuration;
  return with_rewritten_variables(configuration, [&](const std::string& variable, const std::string& value) {
    return is_variable_used(variable, project) ? value : "";
  });
}

}  // namespace harness
