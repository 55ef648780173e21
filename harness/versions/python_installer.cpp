#include "harness/versions/python_installer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/process/starting/shell.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/limited_json.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// If a folder has several of these files, the first one wins.
constexpr std::pair<const char*, const char*> tools_by_lock_file[] = {
    {"uv.lock", "uv"},          {"poetry.lock", "poetry"}, {"pdm.lock", "pdm"},
    {"Pipfile.lock", "pipenv"}, {"pylock.toml", "pylock"}, {"pixi.lock", "pixi"}};

std::string repeated_option(const char* option, const std::vector<std::string>& values) {
  std::string text;
  for (const std::string& value : values) text += fmt::format(" {} {}", option, harness::quoted(value));
  return text;
}

// Pipenv only installs the categories that it's asked for, and two of them have other names in its lock file.
std::string pipenv_categories(const fs::path& lock) {
  const auto content = json_or_discarded(whole_file(lock).value_or(""));
  std::string names = "packages,dev-packages";
  if (!content.is_object()) return names;
  for (const auto& category : content.items()) {
    if (category.key() != "_meta" && category.key() != "default" && category.key() != "develop")
      names += "," + category.key();
  }
  return names;
}

// Holds the commands that create an empty environment, and the start of a command that installs into it.
struct Pip {
  std::vector<std::string> create;
  std::string install;
};

Pip uv_pip(const std::string& environment) {
  return {{"uv venv --clear --python python3 " + environment}, "uv pip install --python " + environment};
}

// Putting pip into each environment takes seconds, so the user's pip installs from outside if it's new enough.
Pip pip_for(const PythonInstall& install, bool installs_groups) {
  const std::string& environment = install.environment;
  std::pair<int, int> version = {0, 0};
  std::sscanf(shell("python3 -c 'import pip; print(pip.__version__)'").output.c_str(), "%d.%d", &version.first,
              &version.second);
  if (version >= (installs_groups ? std::pair(25, 1) : std::pair(22, 3))) {
    return {{"python3 -m venv --clear --without-pip " + environment},
            fmt::format("python3 -m pip --python {} install --no-compile", environment)};
  }
  if (version.first == 0 && !found_in_path("uv").empty()) return uv_pip(environment);
  Pip own = {{"python3 -m venv --clear " + environment}, environment + "/bin/python -m pip install --no-compile"};
  if (installs_groups) own.create.push_back(own.install + " 'pip>=25.1'");
  return own;
}

bool describes_package(const fs::path& folder) {
  const std::string text = "\n" + whole_file(folder / "pyproject.toml").value_or("");
  return fs::exists(folder / "setup.py") || text.find("\n[project]") != std::string::npos ||
         text.find("\n[build-system]") != std::string::npos;
}

std::vector<std::string> pip_commands(const fs::path& folder, const PythonInstall& install) {
  Pip pip = pip_for(install, !install.groups.empty());
  if (fs::exists(folder / "constraints.txt")) pip.install += " -c constraints.txt";
  std::vector<std::string> commands = pip.create;
  // Each file has its own command, because a file with hashes allows no package without one.
  for (const std::string& file : install.requirements_files)
    commands.push_back(pip.install + " -r " + harness::quoted(file));
  std::string rest = repeated_option("--group", install.groups);
  if (describes_package(folder)) {
    rest += (install.is_editable ? " -e " : " ") +
            (install.extras.empty() ? "." : harness::quoted(fmt::format(".[{}]", fmt::join(install.extras, ","))));
  }
  for (const std::string& tool : install.tools) rest += " " + tool;
  if (!rest.empty()) commands.push_back(pip.install + rest);
  return commands;
}

}  // namespace

PythonInstaller find_python_installer(const fs::path& folder, const fs::path& root) {
  for (fs::path at = folder;; at = at.parent_path()) {
    for (const auto& [file, tool] : tools_by_lock_file) {
      if (fs::exists(at / file)) return {tool, at / file};
    }
    if (at == root || !at.has_relative_path()) break;
  }
  // pip doesn't understand these settings.
  const std::string settings = whole_file(folder / "pyproject.toml").value_or("");
  const auto has = [&](const char* text) { return settings.find(text) != std::string::npos; };
  if (has("[tool.uv.sources") || has("[tool.uv.workspace")) return {"uv"};
  if (has("[tool.poetry.dependencies") || has("[tool.poetry.group")) return {"poetry"};
  if (fs::exists(folder / "Pipfile")) return {"pipenv"};
  const bool is_for_pip = describes_package(folder) || fs::exists(folder / "requirements.txt");
  return {!is_for_pip && fs::exists(folder / "environment.yml") ? "conda" : "pip"};
}

std::vector<std::string> python_install_commands(const PythonInstaller& installer, const fs::path& folder,
                                                 const PythonInstall& install) {
  const std::string &tool = installer.tool, &environment = install.environment;
  if (tool == "pip") return pip_commands(folder, install);
  if (tool == "pixi") return {"pixi install --locked"};
  if (tool == "conda") return {"conda env create --yes -f environment.yml --prefix " + environment};
  const bool is_locked = !installer.lock.empty(),
             uses_uv = tool == "uv" || (tool == "pylock" && !found_in_path("uv").empty());
  const Pip pip = uses_uv ? uv_pip(environment) : pip_for(install, false);
  // Each command names the environment, because the user's settings may name one that versions would share.
  const std::string path = environment.starts_with('/') ? environment : "$PWD/" + environment;
  const char* const editable_option = install.is_editable ? "" : " --no-editable";
  std::vector<std::string> commands = pip.create;
  if (tool == "uv") {
    commands = {fmt::format("UV_PROJECT_ENVIRONMENT=\"{}\" uv sync{} --all-packages{}{}{}", path,
                            is_locked ? " --locked" : "", editable_option, repeated_option("--group", install.groups),
                            repeated_option("--extra", install.extras))};
  } else if (tool == "poetry") {
    // Poetry prefers the choice of `poetry env use` to VIRTUAL_ENV, and keeps that choice in its folder of
    // environments.
    commands.push_back(
        fmt::format("CONDA_DEFAULT_ENV= POETRY_VIRTUALENVS_PATH=\"{0}\" VIRTUAL_ENV=\"{0}\" poetry install{1}{2}", path,
                    repeated_option("--with", install.groups), repeated_option("--extras", install.extras)));
  } else if (tool == "pdm") {
    commands.push_back(fmt::format("PDM_PYTHON=\"{}/bin/python\" pdm sync{}{}{}", path, editable_option,
                                   repeated_option("--group", install.groups),
                                   repeated_option("--group", install.extras)));
  } else if (tool == "pipenv") {
    commands.push_back(fmt::format("env -u PIPENV_IGNORE_VIRTUALENVS VIRTUAL_ENV=\"{}\" pipenv {} --categories {}",
                                   path, is_locked ? "install --deploy" : "install --skip-lock",
                                   harness::quoted(pipenv_categories(installer.lock))));
  } else {
    commands.push_back(pip.install + " -r " + harness::quoted(installer.lock.lexically_relative(folder)));
  }
  const std::string locked = whole_file(installer.lock).value_or("");
  std::vector<std::string> missing = install.tools;
  std::erase_if(missing, [&](const std::string& name) { return locked.find('"' + name + '"') != std::string::npos; });
  if (!missing.empty()) commands.push_back(fmt::format("{} {}", pip.install, fmt::join(missing, " ")));
  return commands;
}

std::string installed_python(const PythonInstaller& installer) {
  return (installer.tool == "pixi" ? ".pixi/envs/default" : python_environment_folder) + std::string("/bin/python");
}

}  // namespace harness
