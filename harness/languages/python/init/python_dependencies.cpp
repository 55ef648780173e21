#include "harness/languages/python/init/python_dependencies.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <regex>
#include <set>
#include <sstream>

#include "harness/config/toml_reader.h"
#include "harness/discovery/trial_build.h"
#include "harness/git/git.h"
#include "harness/languages/python/init/python_package.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"
#include "harness/versions/python_installer.h"

namespace setup {
namespace {

harness::PythonInstaller installer_here() {
  const std::string root = harness::git("rev-parse --show-toplevel", "").output;
  const std::filesystem::path here = std::filesystem::current_path();
  harness::PythonInstaller installer = harness::find_python_installer(here, root.empty() ? here.string() : root);
  // A clean checkout lacks a lock file that git ignores.
  if (!installer.lock.empty() &&
      harness::git("check-ignore --quiet " + harness::quoted(installer.lock), "").exit == 0) {
    if (installer.tool == "pylock") installer.tool = "pip";
    installer.lock.clear();
  }
  // pip ignores uv's own sources, and would install packages of the same names from PyPI.
  const std::string settings = harness::whole_file("pyproject.toml").value_or("");
  const bool needs_uv = settings.contains("[tool.uv.sources") || settings.contains("[tool.uv.workspace");
  if (installer.tool == "uv" && !needs_uv && !is_installed("uv")) return {"pip"};
  return installer;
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
  std::set<std::string> all_packages = {};
};

// Many packages are named like their module with a prefix or a suffix, such as PyYAML and python-dateutil.
bool may_provide(const std::string& package, const std::string& module) {
  static const std::map<std::string, std::string> other_names = {
      {"attr", "attrs"}, {"bs4", "beautifulsoup4"},   {"bson", "pymongo"},        {"cv2", "opencv"},
      {"pil", "pillow"}, {"skimage", "scikit-image"}, {"sklearn", "scikit-learn"}};
  const auto other = other_names.find(module);
  return package == "py" + module || ("-" + package + "-").find("-" + module + "-") != std::string::npos ||
         (other != other_names.end() && package.starts_with(other->second));
}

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
    add_groups("tool.pdm.dev-dependencies", false);
    add_groups("project.optional-dependencies", true);
    add_groups("tool.poetry.extras", true);
  }

  bool has(const char* path) const { return bool(settings_.at_path(path)); }

  bool declares_dependencies() const {
    const toml::array* const required = settings_.at_path("project.dependencies").as_array();
    return std::ranges::any_of(groups_, [](const DependencyGroup& group) { return !group.packages.empty(); }) ||
           (required != nullptr && !required->empty());
  }

  // Returns the groups whose packages are all `installed`. For each tool that those groups lack, adds the smallest
  // group that contains the tool.
  std::vector<DependencyGroup> needed_groups(const std::set<std::string>& installed,
                                             const std::vector<std::string>& tools) const {
    std::vector<DependencyGroup> needed;
    // Mutually exclusive groups often have the same packages, in different versions.
    for (const DependencyGroup& group : has("tool.uv.conflicts") ? std::vector<DependencyGroup>() : groups_) {
      if (!group.packages.empty() && std::ranges::includes(installed, group.packages)) needed.push_back(group);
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

  // Returns the smallest group that has the module, or nullptr. A group or package with its exact name comes first.
  const DependencyGroup* group_with_module(const std::string& module) const {
    const auto rank = [&](const DependencyGroup& group) {
      const bool is_exact = group.all_packages.contains(module) || required_package(group.name) == module;
      return std::pair(!is_exact, group.all_packages.size());
    };
    const auto provides = [&](const std::string& package) { return may_provide(package, module); };
    const DependencyGroup* best = nullptr;
    for (const DependencyGroup& group : groups_) {
      if (required_package(group.name) != module && std::ranges::none_of(group.all_packages, provides)) continue;
      if (best == nullptr || rank(group) < rank(*best)) best = &group;
    }
    return best;
  }

  static bool any_group_contains(const std::vector<DependencyGroup>& groups, const std::string& package) {
    return std::ranges::any_of(groups, [&](const DependencyGroup& group) { return group.packages.contains(package); });
  }

 private:
  void add_groups(const char* path, bool is_extra) {
    const toml::table* const table = settings_.at_path(path).as_table();
    if (table == nullptr) return;
    for (const auto& [name, content] : *table) {
      DependencyGroup group = {std::string(name.str()), is_extra, packages_in(content, false),
                               packages_in(content, true)};
      group.packages.erase(required_package(settings_.at_path("project.name").value_or(std::string())));
      groups_.push_back(group);
    }
  }

  // Poetry's groups have a table of dependencies, and all other groups are lists of requirements.
  static std::set<std::string> packages_in(const toml::node& group, bool for_any_platform) {
    std::set<std::string> packages;
    if (const toml::array* const list = group.as_array()) {
      for (const toml::node& entry : *list) {
        const std::string requirement = entry.value_or(std::string());
        if (!requirement.empty() && (for_any_platform || requirement.find(';') == std::string::npos))
          packages.insert(required_package(requirement));
      }
    } else if (const toml::table* const table = group.at_path("dependencies").as_table()) {
      for (const auto& [name, entry] : *table) {
        if (for_any_platform || (!entry.at_path("markers") && !entry.at_path("python") && !entry.at_path("platform")))
          packages.insert(required_package(std::string(name.str())));
      }
    }
    return packages;
  }

  toml::table settings_;
  std::vector<DependencyGroup> groups_;
};

// The project's own environment counts even if it isn't active.
std::set<std::string> installed_python_packages() {
  std::set<std::string> names;
  for (const std::string python : {"python3", ".venv/bin/python", "venv/bin/python"}) {
    std::istringstream lines(
        harness::shell(python + " -c 'import importlib.metadata as m\nfor d in m.distributions(): print(d.name)'", "",
                       {}, 60, harness::Command::Keep::whole)
            .output);
    for (std::string line; std::getline(lines, line);) names.insert(required_package(line));
  }
  return names;
}

bool is_requirements_file(const std::string& file) {
  static const std::regex name(R"(((bench|perf|test)[^/]*/)?([^/]*requirements[^/]*|requirements/[^/]*)\.txt)");
  static const std::regex auxiliary(R"(doc|lint)");
  return std::regex_match(file, name) && !std::regex_search(file, auxiliary);
}

// Takes requirements.txt, and like dependency groups, each other file whose packages are all installed.
std::vector<std::string> needed_requirements_files(const std::vector<std::string>& files,
                                                   const std::set<std::string>& installed) {
  std::vector<std::string> needed;
  for (const std::string& file : files) {
    if (!is_requirements_file(file)) continue;
    std::istringstream lines(harness::whole_file(file).value_or(""));
    bool is_empty = true, is_installed = true;
    for (std::string line; lines >> std::ws && std::getline(lines, line);) {
      if (line.starts_with('#')) continue;
      is_empty = false;
      if (std::isalnum(static_cast<unsigned char>(line[0])) != 0 && line.find_first_of(";/") == std::string::npos)
        is_installed = is_installed && installed.contains(required_package(line));
    }
    // requirements.txt comes last, so that its versions win.
    if (!is_empty && file != "requirements.txt" && is_installed) needed.insert(needed.begin(), file);
    if (!is_empty && file == "requirements.txt") needed.push_back(file);
  }
  return needed;
}

// Meson and scikit-build compile an editable package on import, with tools that are gone by then. setuptools-rust and
// maturin may choose the debug profile for it, and a project's own build code may choose any flags.
bool editable_install_differs(const std::vector<std::string>& files) {
  static const std::regex backend(R"(mesonpy|scikit[_-]build|setuptools[_-]rust|maturin|backend-path)");
  static const std::regex own_code(R"(setuptools_rust|editable|inplace|\bdevelop\b)");
  return has_extensions(files) && (std::regex_search(harness::whole_file("pyproject.toml").value_or(""), backend) ||
                                   std::regex_search(harness::whole_file("setup.py").value_or(""), own_code));
}

harness::PythonInstall needed_install(const std::vector<std::string>& files, const std::vector<std::string>& tools) {
  const std::set<std::string> installed = installed_python_packages();
  harness::PythonInstall install = {.requirements_files = needed_requirements_files(files, installed), .tools = tools};
  for (const DependencyGroup& group : PyProject().needed_groups(installed, tools))
    (group.is_extra ? install.extras : install.groups).push_back(group.name);
  install.is_editable = !editable_install_differs(files);
  return install;
}

}  // namespace

std::string python_lock_tool() { return installer_here().tool; }

std::vector<std::string> python_environment_commands(const std::vector<std::string>& files,
                                                     const std::vector<std::string>& tools,
                                                     const std::string& environment,
                                                     const std::set<std::string>& missing_modules) {
  const harness::PythonInstaller installer = installer_here();
  if (installer.tool == "pixi" || installer.tool == "conda") return {};
  harness::PythonInstall install = needed_install(files, tools);
  install.environment = environment;
  const PyProject project;
  for (const std::string& module : missing_modules) {
    if (const DependencyGroup* const group = project.group_with_module(required_package(module)))
      append_new(group->is_extra ? install.extras : install.groups, {group->name});
  }
  const std::string setup =
      harness::whole_file("setup.py").value_or("") + harness::whole_file("setup.cfg").value_or("");
  const bool declares_packages =
      installer.tool != "pip" || !install.requirements_files.empty() || project.declares_dependencies() ||
      setup.find("install_requires") != std::string::npos || setup.find("extras_require") != std::string::npos;
  if (!declares_packages && !has_generated_modules(files)) return {};
  std::vector<std::string> commands =
      harness::python_install_commands(installer, std::filesystem::current_path(), install);
  if (install.is_editable) return commands;
  commands.insert(commands.begin(), fmt::format("rm -rf {}", setuptools_objects));
  // Only a package that was installed from a folder or a URL has a direct_url.json.
  commands.push_back(link_extensions_command(
      files, environment + "/lib/*/site-packages",
      "for d in */direct_url.json; do sed -n 's|^\\([^,]*/[^,]*[.]so\\),.*|\\1|p' \"${d%/*}/RECORD\"; done"));
  return commands;
}

bool is_declared_package(const std::vector<std::string>& files, const std::string& package) {
  const auto names_package = [&](const std::string& file) {
    return harness::whole_file(file).value_or("").find(package) != std::string::npos;
  };
  return names_package("pyproject.toml") || names_package(installer_here().lock) ||
         std::ranges::any_of(files,
                             [&](const auto& file) { return is_requirements_file(file) && names_package(file); });
}

std::string python_runner() {
  // The scripts that activate an environment also set its prompt.
  const bool is_started_by_runner =
      std::getenv("VIRTUAL_ENV") != nullptr && std::getenv("VIRTUAL_ENV_PROMPT") == nullptr;
  const std::string tool = python_lock_tool();
  return is_started_by_runner && tool != "pip" && tool != "pylock" ? tool + " run " : "";
}

Preparation python_preparation(const std::vector<std::string>& files, const std::vector<std::string>& tools,
                               const std::string& own_python) {
  const bool installs = !own_python.empty();
  const std::string interpreter = installs ? own_python : "python3";
  std::string version =
      harness::shell(interpreter + " -c 'import sys; print(*sys.version_info[:2], sep=\".\")'").output;
  if (!version.starts_with("3.")) version = "3";
  Preparation job = {.image = "python:" + version,
                     .actions = {{"actions/setup-python@v6", "python-version: \"" + version + "\""}}};
  harness::PythonInstaller installer = installer_here();
  if (installer.tool == "pixi" || installer.tool == "conda") installer = {};
  std::set<std::string> programs;
  if (installer.tool != "pip" && installer.tool != "pylock") programs.insert(installer.tool);
  if (installer.tool == "pylock" || installs_with_uv()) programs.insert("uv");
  // Nothing may be installed into the system's Python. Only links are put into PATH, so that python3 stays the same.
  for (const std::string& program : programs) {
    job.commands.push_back(
        fmt::format("python3 -m venv /tmp/installer && /tmp/installer/bin/pip install {0} && "
                    "mkdir -p /tmp/installer/path && ln -sf ../bin/{0} /tmp/installer/path/",
                    program));
    job.programs = "/tmp/installer/path";
  }
  // The commit that introduces the environment is compared with one whose bench.toml has none.
  const auto earlier = harness::whole_file("bench.toml");
  if (installs && (!earlier || earlier->find(harness::python_environment_folder) != std::string::npos)) return job;
  harness::PythonInstall install = needed_install(files, tools);
  install.environment = "/tmp/python";
  // The build compiles the package for each version, and an editable installation could hide that copy.
  install.is_editable = !has_extensions(files);
  for (const std::string& command :
       harness::python_install_commands(installer, std::filesystem::current_path(), install))
    job.commands.push_back((programs.empty() ? "" : "PATH=\"/tmp/installer/path:$PATH\" ") + command);
  // The build may install the package with this environment's pip.
  if (is_python_project(files)) job.commands.emplace_back("/tmp/python/bin/python -m ensurepip");
  job.programs = "/tmp/python/bin" + (job.programs.empty() ? "" : ":" + job.programs);
  return job;
}

}  // namespace setup
