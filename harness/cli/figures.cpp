#include "harness/cli/figures.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/process/machine/machine.h"
#include "harness/process/process.h"
#include "harness/process/starting/shell.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"
#include "harness/text/file_writer.h"
#include "harness/text/json.h"

namespace cli {
namespace {

using namespace harness;
constexpr double drawing_timeout_s = 600;

struct PythonInterpreter {
  std::string path, versions;  // empty if no Python has matplotlib
};

PythonInterpreter find_python() {
  const char* configured = std::getenv("SWARMPERF_PYTHON");
  for (const std::string candidate : {configured ? configured : "", "/usr/bin/python3", "python3"}) {
    if (candidate.empty()) continue;
    const ShellResult probe =
        shell(quoted(candidate) + " -c 'import matplotlib; print(\"matplotlib\", matplotlib.__version__)'");
    if (probe.exit == 0) return {candidate, probe.output};
  }
  return {};
}

// The script is next to the program in a build folder, or in share/ relative to an installed
// libexec/swarmperf/swarmperf. SWARMPERF_REPORTS overrides both.
std::string find_figure_script() {
  const std::string file = "/reports/figures.py";
  const char* reports_folder = std::getenv("SWARMPERF_REPORTS");
  if (reports_folder != nullptr && *reports_folder != 0)
    return std::filesystem::exists(reports_folder + file) ? reports_folder + file : "";
  for (const std::string location : {".", "../../share/swarmperf"}) {
    if (std::string found = beside_this_executable(location + file); !found.empty()) return found;
  }
  return "";
}

}  // namespace

std::string figure_python_version() {
  const PythonInterpreter found = find_python();
  return found.path.empty() ? "" : found.path + ": " + found.versions;
}

void draw_figures(const nlohmann::json& facts, const std::string& folder) {
  const std::string program = find_figure_script();
  if (program.empty())
    throw Error(Exit::usage,
                "cannot draw figures: reports/figures.py is not next to swarmperf; set SWARMPERF_REPORTS to the "
                "folder of swarmperf's sources");
  const PythonInterpreter interpreter = find_python();
  if (interpreter.path.empty())
    throw Error(Exit::usage,
                "cannot draw figures: they need a Python with matplotlib; apt-get install python3-matplotlib, or "
                "set SWARMPERF_PYTHON");
  const TemporaryFolder input_folder;
  write_file(input_folder.path + "/facts.json", json_text(facts));
  Command command;
  command.arguments = {interpreter.path, program, input_folder.path + "/facts.json", folder};
  command.output = Command::Keep::end;
  const Outcome outcome = run(command, {drawing_timeout_s, "", 0});
  if (outcome.failure.empty() && outcome.exit == 0) return;
  std::string errors = outcome.failure + outcome.errors;
  while (!errors.empty() && errors.back() == '\n') errors.pop_back();
  throw Error(outcome.exit == 2 ? Exit::usage : Exit::internal,
              fmt::format("cannot draw figures: {}", errors.substr(errors.rfind('\n') + 1)));
}

}  // namespace cli
