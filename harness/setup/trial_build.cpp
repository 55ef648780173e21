#include "harness/setup/trial_build.h"

#include <sstream>
#include <utility>

#include "harness/output/build_display.h"
#include "harness/refs/build_errors.h"
#include "harness/refs/shell.h"
#include "harness/suite/temporary.h"
#include "harness/whole_file.h"

namespace setup {

using namespace harness;

ShownBuilds::ShownBuilds(std::function<void(const std::string&)> show) { build_display() = std::move(show); }
ShownBuilds::~ShownBuilds() { build_display() = {}; }

ShellResult try_line(const std::string& line, double limit_s) {
  const TemporaryFolder folder;
  const std::string log = folder.path + "/log";
  ShellResult done = shell_for_build("{ " + line + "\n} > " + harness::quoted(log) + " 2>&1", "", {}, limit_s, log,
                                     [](const std::string&) {});
  done.output = whole_file(log).value_or("") + done.errors;
  return done;
}

std::string error_in(const std::string& said) {
  if (std::string missing = missing_program(said); !missing.empty()) return missing;
  std::string text = first_error(said);
  if (text.empty()) text = last_lines(said, 1);
  std::istringstream words(text);
  std::string line;
  for (std::string word; words >> word;) line += (line.empty() ? "" : " ") + word;
  return line;
}

std::string error_of(const std::vector<std::string>& commands) {
  for (const std::string& line : commands) {
    const ShellResult done = try_line(line);
    if (done.exit != 0) return error_in(done.output);
  }
  return "";
}

bool is_installed(const std::string& program) { return shell("command -v " + harness::quoted(program)).exit == 0; }

}  // namespace setup
