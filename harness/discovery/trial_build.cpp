#include "harness/discovery/trial_build.h"

#include <sstream>
#include <utility>

#include "harness/process/errors/build_errors.h"
#include "harness/process/starting/shell.h"
#include "harness/text/build_display.h"

namespace setup {

using namespace harness;

ScopedBuildProgress::ScopedBuildProgress(std::function<void(const std::string&)> show) {
  build_display() = std::move(show);
}
ScopedBuildProgress::~ScopedBuildProgress() { build_display() = {}; }

ShellResult run_build_command(const std::string& line, double limit_s) {
  return shell_for_build(line, "", {}, limit_s, "", [](const std::string&) {});
}

std::string error_in(const std::string& output) {
  if (std::string missing = missing_program(output); !missing.empty()) return missing;
  std::string text = first_error(output);
  if (text.empty()) text = last_lines(output, 1);
  std::istringstream words(text);
  std::string line;
  for (std::string word; words >> word;) line += (line.empty() ? "" : " ") + word;
  return line;
}

std::string run_and_get_error(const std::vector<std::string>& commands) {
  for (const std::string& line : commands) {
    const ShellResult result = run_build_command(line);
    if (result.exit != 0) return error_in(result.output);
  }
  return "";
}

bool is_installed(const std::string& program) { return shell("command -v " + harness::quoted(program)).exit == 0; }

}  // namespace setup
