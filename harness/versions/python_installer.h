// Writes the commands that install a Python project into an environment of its own, with the tool that the project
// uses. `init` puts them into bench.toml, and the gate suggests them if it can't do without.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace harness {

// This isn't `.venv`, because `init` must leave the user's own environment alone.
inline constexpr const char* python_environment_folder = ".venv-bench";

struct PythonInstaller {
  std::string tool = "pip";         // or uv, poetry, pdm, pipenv, pylock, pixi or conda
  std::filesystem::path lock = {};  // It's empty if the project has no lock file.
};

// Looks in `folder`, and then in its parents up to `root`, because a workspace has one lock file for all its members.
PythonInstaller find_python_installer(const std::filesystem::path& folder, const std::filesystem::path& root);

// Describes what to install, apart from the project's required dependencies.
struct PythonInstall {
  std::vector<std::string> groups = {}, extras = {};
  std::vector<std::string> requirements_files = {};  // Only pip reads these.
  std::vector<std::string> tools = {};               // These packages run the benchmarks.
  bool is_editable = true;
  std::string environment = python_environment_folder;
};

// Returns shell commands that run in `folder`.
std::vector<std::string> python_install_commands(const PythonInstaller& installer, const std::filesystem::path& folder,
                                                 const PythonInstall& install);

// Returns the interpreter that those commands make.
std::string installed_python(const PythonInstaller& installer);

}  // namespace harness
