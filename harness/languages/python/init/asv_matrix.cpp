#include "harness/languages/python/init/asv_matrix.h"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <vector>

#include "harness/discovery/build_folder.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/python/hooks/sources.h"
#include "harness/process/starting/shell.h"
#include "harness/support/temporary.h"

namespace setup {

std::string add_asv_matrix(const std::string& python, const std::string& benchmarks, PythonSetup& python_setup,
                           const Search& search) {
  const harness::TemporaryFolder hooks;
  harness::write_python_hooks(hooks.path);
  const std::string reader =
      fmt::format("{} {} {} 2> /dev/null", python, harness::quoted(hooks.path + "/swarmperf_asv_matrix.py"),
                  harness::quoted(benchmarks));
  const nlohmann::json matrix =
      nlohmann::json::parse(harness::shell(reader, "", {}, 60, harness::Command::Keep::whole).output, nullptr, false);
  if (!matrix.is_object()) return "";  // The listing will fail, too, and say why.
  std::string variables;
  for (const auto& [name, value] : matrix["variables"].get<std::map<std::string, std::string>>())
    variables += harness::quoted(fmt::format("{}={}", name, value)) + " ";
  if (!variables.empty()) {
    for (std::string& command : python_setup.commands) command.insert(0, "export " + variables + "&& ");
    run_python_setup(python_setup, search.say);
  }
  const std::string installer = installs_with_uv() ? fmt::format("uv pip install --python \"$(command -v {})\"", python)
                                                   : "python3 -m pip install";
  for (const auto& [folder, packages] : matrix["packages"].get<std::map<std::string, std::vector<std::string>>>()) {
    std::string names;
    for (const std::string& package : packages) names += " " + harness::quoted(package);
    search.say("installing the requirements of asv's matrix:" + names);
    const std::string command = fmt::format("{} --quiet --upgrade --target {}{}", installer, folder, names),
                      error = run_and_get_error({command}), top = std::filesystem::path(folder).begin()->string();
    if (std::filesystem::is_directory(top)) mark_build_folder(top);
    if (error.empty()) {
      python_setup.commands.push_back(command);
    } else {
      search.say(failed_attempt_line(error));
    }
  }
  return variables.empty() ? "" : "env " + variables;
}

}  // namespace setup
