#include "harness/languages/python/init/python_dependencies.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <sstream>

#include "harness/config/toml_reader.h"
#include "harness/languages/python/init/python_package.h"
#include "harness/process/shell.h"
#include "harness/whole_file.h"

namespace setup {
namespace {

struct PythonLock {
  std::string tool = {}, content = {};
};

PythonLock find_python_lock() {
  for (std::filesystem::path folder = std::filesystem::current_path();; folder = folder.parent_path()) {
    for (const std::string tool : {"uv", "poetry", "pdm"}) {
      if (const auto text = harness::whole_file((folder / (tool + ".lock")).string())) return {tool, *text};
    }
    if (std::filesystem::exists(folder / ".git") || !folder.has_relative_path()) return {};
  }
}

// Returns the normalised name of the package in a requirement, such as "pytest-benchmark" for "Pytest_Benchmark>=5".
std::string required_package(const std::string& requirement) {
  std::string name;
  for (const char c : requirement) {
    const bool is_separator = c == '-' || c == '_' || c == '.';
    if (!is_separator && std::isalnum(static_cast<unsigned char>(c)) == 0) break;
    name += is_separator ? '-' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return name;
}

// A dependency group, or an extra.
struct DependencyGroup {
  std::string name;
  bool is_extra = false;
  std::set<std::string> packages = {};  // excluding packages that only some platforms need
};

class PyProject {
 public:
  PyProject() {
    try {
      settings_ = harness::parse_toml(harness::whole_file("pyproject.toml").value_or(""), "pyproject.toml");
    } catch (const harness::Error&) {
      return;  // The listing reports the syntax error.
    }
    add_groups("dependency-groups", false);
    add_groups("tool.poetry.group", false);
    add_groups("project.optional-dependencies", true);
    add_groups("tool.poetry.extras", true);
  }

  bool has(const char* path) const { return bool(settings_.at_path(path)); }

  // Returns the groups whose packages are all `installed`. For each tool that those groups lack, adds the smallest
  // group that contains the tool.
  std::vector<DependencyGroup> needed_groups(const std::set<std::string>& installed,
                                             const std::vector<std::string>& tools) const {
    std::vector<DependencyGroup> needed;
    // Mutually exclusive groups often have the same packages, in different versions.
    for (const DependencyGroup& group : has("tool.uv.conflicts") ? std::vector<DependencyGroup>() : groups_) {
      if (std::ranges::includes(installed, group.packages)) needed.push_back(group);
    }
    for (const std::string& tool : tools) {
      const DependencyGroup* smallest = nullptr;
      for (const DependencyGroup& group : groups_) {
        if (group.packages.contains(tool) && (smallest == nullptr || group.packages.size() < smallest->packages.size()))
          smallest = &group;
      }
      if (smallest != nullptr && !any_group_contains(needed, tool)) needed.push_back(*smallest);
    }
    return needed;
  }

  static bool any_group_contains(const std::vector<DependencyGroup>& groups, const std::string& package) {
    return std::ranges::any_of(groups, [&](const DependencyGroup& group) { return group.packages.contains(package); });
  }

 private:
  void add_groups(const char* path, bool is_extra) {
    const toml::table* const table = settings_.at_path(path).as_table();
    if (table == nullptr) return;
    for (const auto& [name, content] : *table) {
      DependencyGroup group = {std::string(name.str()), is_extra, packages_in(content)};
      group.packages.erase(required_package(settings_.at_path("project.name").value_or(std::string())));
      if (!group.packages.empty()) groups_.push_back(group);
    }
  }

  // Poetry's groups have a table of dependencies, and all other groups are lists of requirements.
  static std::set<std::string> packages_in(const toml::node& group) {
    std::set<std::string> packages;
    if (const toml::array* const list = group.as_array()) {
      for (const toml::node& entry : *list) {
        const std::string requirement = entry.value_or(std::string());
        if (!requirement.empty() && requirement.find(';') == std::string::npos)
          packages.insert(required_package(requirement));
      }
    } else if (const toml::table* const table = group.at_path("dependencies").as_table()) {
      for (const auto& [name, entry] : *table) {
        if (!entry.at_path("markers") && !entry.at_path("python") && !entry.at_path("platform"))
          packages.insert(required_package(std::string(name.str())));
      }
    }
    return packages;
  }

  toml::table settings_;
  std::vector<DependencyGroup> groups_;
};

std::set<std::string> installed_python_packages() {
  std::istringstream lines(
      harness::shell(
          "python3 -c 'import importlib.metadata as m\nfor d in m.distributions(): print(d.metadata[\"Name\"])'", "",
          {}, 60, harness::Command::Keep::whole)
          .output);
  std::set<std::string> names;
  for (std::string line; std::getline(lines, line);) names.insert(required_package(line));
  return names;
}

std::string group_options(const std::vector<DependencyGroup>& groups, const std::string& tool) {
  const char* const group_option = tool == "poetry" ? " --with " : " --group ";
  const char* const extra_option = tool == "poetry" ? " --extras " : tool == "uv" ? " --extra " : " --group ";
  std::string options;
  for (const DependencyGroup& group : groups)
    options += (group.is_extra ? extra_option : group_option) + harness::quoted(group.name);
  return options;
}

std::vector<std::string> pip_steps(const std::vector<std::string>& files, std::vector<std::string> arguments,
                                   std::vector<DependencyGroup> groups) {
  std::vector<std::string> extras, steps = {"python3 -m venv /tmp/python"};
  for (const DependencyGroup& group : groups) {
    if (group.is_extra) extras.push_back(group.name);
  }
  std::erase_if(groups, [](const DependencyGroup& group) { return group.is_extra; });
  if (installs_with_uv()) arguments.emplace_back("uv");
  if (is_python_project(files)) {
    arguments.push_back(extras.empty() ? "." : harness::quoted(fmt::format(".[{}]", fmt::join(extras, ","))));
  } else if (std::ranges::count(files, "requirements.txt") > 0) {
    arguments.emplace_back("-r requirements.txt");
  }
  if (!groups.empty()) steps.emplace_back("/tmp/python/bin/pip install 'pip>=25.1'");  // for --group
  steps.push_back(
      fmt::format("/tmp/python/bin/pip install {}{}", fmt::join(arguments, " "), group_options(groups, "pip")));
  return steps;
}

}  // namespace

std::string python_lock_tool() { return find_python_lock().tool; }

std::string init_in_locked_environment(const std::string& package) {
  const PythonLock lock = find_python_lock();
  if (lock.content.find("name = \"" + package + "\"") == std::string::npos) return "";
  const std::string options = group_options(PyProject().needed_groups({}, {package}), lock.tool);
  return fmt::format("{0} {1}{2} && {0} run swarmperf init", lock.tool, lock.tool == "uv" ? "sync" : "install",
                     options);
}

std::string python_runner() {
  // The scripts that activate an environment also set its prompt.
  const bool is_started_by_runner =
      std::getenv("VIRTUAL_ENV") != nullptr && std::getenv("VIRTUAL_ENV_PROMPT") == nullptr;
  const std::string tool = python_lock_tool();
  return is_started_by_runner && !tool.empty() ? tool + " run " : "";
}

// The job always makes a virtual environment, because nothing may be installed into the system's Python.
Preparation python_preparation(const std::vector<std::string>& files, std::vector<std::string> tools) {
  const PyProject project;
  const std::string tool = python_lock_tool();
  Preparation ci_job = {.programs = "/tmp/python/bin", .image = "python:3"};
  std::vector<DependencyGroup> groups = project.needed_groups(installed_python_packages(), tools);
  if (tool != "uv" && tool != "poetry") {
    if (project.has("tool.poetry.group")) std::erase_if(groups, [](const auto& group) { return !group.is_extra; });
    ci_job.commands = pip_steps(files, tools, groups);
    return ci_job;
  }
  // The build compiles the package for each version, and an editable installation could hide that copy.
  const bool is_compiled = has_extensions(files);
  const std::string options = group_options(groups, tool);
  ci_job.commands = {"python3 -m venv /tmp/installer && /tmp/installer/bin/pip install " + tool};
  if (tool == "uv") {
    ci_job.commands.push_back(
        fmt::format("UV_PROJECT_ENVIRONMENT=/tmp/python /tmp/installer/bin/uv sync --locked{}{}{}",
                    project.has("tool.uv.workspace") ? " --all-packages" : "",
                    is_compiled ? " --no-install-project" : "", options));
  } else {
    ci_job.commands.push_back(
        fmt::format("python3 -m venv /tmp/python && VIRTUAL_ENV=/tmp/python /tmp/installer/bin/poetry install{}{}",
                    is_compiled ? " --no-root" : "", options));
  }
  // The gate needs the tool, too, if a change edits the lock file.
  ci_job.commands.push_back(fmt::format("ln -sf /tmp/installer/bin/{} /tmp/python/bin/", tool));
  std::erase_if(tools, [&](const std::string& name) { return PyProject::any_group_contains(groups, name); });
  if (tool != "uv" && installs_with_uv()) tools.emplace_back("uv");
  if (!tools.empty()) {
    ci_job.commands.push_back(fmt::format("/tmp/python/bin/{} {}",
                                          tool == "uv" ? "uv pip install --python /tmp/python" : "pip install",
                                          fmt::join(tools, " ")));
  }
  return ci_job;
}

}  // namespace setup
