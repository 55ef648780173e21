#include "harness/languages/python/init/python_package.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <regex>
#include <set>
#include <sstream>

#include "harness/discovery/build_folder.h"
#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/git/git.h"
#include "harness/languages/python/init/python_dependencies.h"
#include "harness/process/starting/shell.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/whole_file.h"
#include "harness/versions/python_installer.h"

namespace setup {
namespace {

namespace fs = std::filesystem;

bool describes_package(const std::string& file) {
  return file == "pyproject.toml" || file == "setup.py" || file == "setup.cfg";
}

std::string source_folder_of(const std::vector<std::string>& files) {
  const auto is_in_src = [](const std::string& file) { return is_python(file) && file.starts_with("src/"); };
  return std::ranges::any_of(files, is_in_src) ? "src" : ".";
}

std::string install_folder_of(const PythonSetup& python_setup) {
  return python_setup.python.empty() ? python_install_folder : fs::path(python_setup.python).begin()->string();
}

}  // namespace

bool has_generated_modules(const std::vector<std::string>& files) {
  static const std::regex version_file(R"(\b(version[_-]file|write_to) *=)");
  if (!is_python_project(files)) return false;
  if (std::regex_search(harness::whole_file("pyproject.toml").value_or(""), version_file)) return true;
  std::istringstream ignored(harness::git("ls-files --others --ignored --exclude-standard --directory", "", {}, 60,
                                          harness::Command::Keep::whole)
                                 .output);
  for (std::string file; std::getline(ignored, file);) {
    if (is_python(file) && std::ranges::count(files, folder_of(file) + "/__init__.py") > 0) return true;
  }
  return false;
}

std::vector<PythonSetup> own_environment_setups(const std::vector<std::string>& files,
                                                const std::vector<std::string>& tools, const std::string& suffix,
                                                const std::set<std::string>& missing_modules) {
  const std::string environment = harness::python_environment_folder + suffix;
  const std::vector<std::string> commands = python_environment_commands(files, tools, environment, missing_modules);
  if (commands.empty()) return {};
  // Not every tool installs the project itself. If it's compiled, its sources must not hide the installed package.
  const std::string path = has_extensions(files) ? "" : source_folder_of(files), python = environment + "/bin/python";
  return {{commands, path, false, python, missing_modules}, {commands, path, true, python, missing_modules}};
}

std::vector<PythonSetup> setups_with_missing_extras(const std::vector<std::string>& files,
                                                    const std::vector<std::string>& tools, const PythonSetup& last,
                                                    const std::vector<FoundSuite>& tried) {
  static const std::regex missing(R"(No module named '(\w+))");
  std::set<std::string> modules = last.missing_modules;
  for (const FoundSuite& suite : tried) {
    if (std::smatch match; std::regex_search(suite.problem, match, missing)) modules.insert(match[1]);
  }
  if (modules == last.missing_modules) return {};
  const std::string suffix =
      fs::path(last.python).begin()->string().substr(std::strlen(harness::python_environment_folder));
  std::vector<PythonSetup> setups = own_environment_setups(files, tools, suffix, modules);
  if (!setups.empty() && setups[0].commands == last.commands) setups.clear();
  return setups;
}

// Python and pytest may find the sources before the installed package, and many packages then silently fall back on
// pure Python code. So the extension modules are also added to the source tree, as symlinks so that they can't outlive
// their build. BusyBox's ln has no -r, so its links are absolute; they're made relative when the build is copied.
std::string link_extensions_command(const std::vector<std::string>& files, const std::string& folder,
                                    const std::string& lister) {
  return fmt::format(
      "top=$PWD && cd {} && {} | while read -r f; do to=$top/{}$f; "
      "[ ! -d \"${{to%/*}}\" ] || cmp -s \"$f\" \"$to\" || "
      "ln -sfr \"$f\" \"$to\" 2>/dev/null || ln -sf \"$PWD/$f\" \"$to\" || exit; done",
      folder, lister, source_folder_of(files) == "src" ? "src/" : "");
}

std::string in_own_environment(const std::string& command) {
  static const std::set<std::string> runners = {"pdm", "pipenv", "poetry", "uv"};
  std::vector<std::string> words = harness::split_arguments(command);
  auto program = words.begin() + std::ptrdiff_t(harness::program_index(words));
  if (words.end() - program > 2 && runners.contains(*program) && program[1] == "run")
    program = words.erase(program, program + 2);
  const std::string name = fs::path(*program).filename();
  const std::string own =
      fmt::format("{}/bin/{}", harness::python_environment_folder, name.starts_with("python") ? "python" : name);
  if (!fs::exists(own) || !harness::without_env_prefix(words).entered.empty()) return command;
  *program = own;
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : " ") + harness::quoted(word);
  return text;
}

bool starts_own_environment(const std::string& command) {
  return harness::program_path(harness::split_arguments(command)).starts_with(harness::python_environment_folder);
}

std::string abandon_own_environment(const PythonSetup& python_setup, const std::string& problem) {
  std::error_code ignored;
  fs::remove_all(install_folder_of(python_setup), ignored);
  return fmt::format(
      "the benchmarks run in your Python environment, so a change of dependencies gets no verdict. With "
      "only the declared packages, {}",
      problem.substr(0, problem.find('\n')));
}

bool has_extensions(const std::vector<std::string>& files) {
  static const std::regex extension_pattern(
      R"(ext[_-]modules|Extension\(|cythonize|cffi_modules|setuptools[_-]rust|maturin|scikit[_-]build|mesonpy|pybind11)"
      R"(|hatch-(cython|mypyc)|tool\.poetry\.build|\nbuild *= *"[\w/]+\.py")");
  static const std::regex auxiliary_folder("(^|/)(bench|doc|example|test)[^/]*/");
  return is_python_project(files) && std::any_of(files.begin(), files.end(), [](const std::string& file) {
           if (file.ends_with(".pyx")) return !std::regex_search(file, auxiliary_folder);
           return describes_package(file) &&
                  std::regex_search(harness::whole_file(file).value_or(""), extension_pattern);
         });
}

std::vector<std::string> remarks_on_extensions(const std::vector<std::string>& files) {
  if (!has_extensions(files)) return {};
  // The modules are among the sources, unless the project was installed as a copy, which lists them in its RECORD.
  const std::string search = fmt::format(
      "find . -name '.?*' -prune -o -name '*.so' -print; for f in {}*/lib/*/site-packages/*/direct_url.json; do "
      "grep -s '[.]so,' \"${{f%/*}}/RECORD\"; done",
      harness::python_environment_folder);
  if (!harness::shell(search).output.empty()) return {};
  if (installs_with_uv())
    return {"uv compiled no extension module, so only Python code is measured; to see why: uv build --wheel -v"};
  return {"pip compiled no extension module, so only Python code is measured; to see why: python3 -m pip wheel -v ."};
}

bool is_python(const std::string& file) { return file.ends_with(".py"); }

std::string explain_missing_package(const std::string& package) {
  std::string module = package;
  std::replace(module.begin(), module.end(), '-', '_');
  for (const char* folder : {".venv", "venv"}) {
    if (harness::shell(fmt::format("{}/bin/python -c 'import {}'", folder, module)).exit == 0)
      return fmt::format("{0} is in {1}, which isn't active: . {1}/bin/activate", package, folder);
  }
  if (python_lock_tool() == "uv")
    return fmt::format("{0} is not installed: uv add --dev {0} && uv run swarmperf init", package);
  return fmt::format("{} is not installed: {} install {}", package, installs_with_uv() ? "uv pip" : "python3 -m pip",
                     package);
}

bool is_python_project(const std::vector<std::string>& files) {
  return std::any_of(files.begin(), files.end(), describes_package);
}

std::vector<std::string> without_inner_packages(std::vector<std::string> files) {
  if (is_python_project(files)) return files;
  std::set<std::string> packages;
  for (const std::string& file : files) {
    if (describes_package(fs::path(file).filename())) packages.insert(folder_of(file) + "/");
  }
  for (const std::string& package : packages)
    std::erase_if(files, [&](const std::string& file) { return file.starts_with(package); });
  return files;
}

bool installs_with_uv() {
  return is_installed("uv") && (python_lock_tool() == "uv" || harness::shell("python3 -c 'import pip'").exit != 0);
}

std::string install_python_setup(const PythonSetup& python_setup) {
  const std::string folder = install_folder_of(python_setup);
  refuse_users_folder(folder);
  std::string error = run_and_get_error(python_setup.commands);
  if (fs::is_directory(folder)) mark_build_folder(folder);
  return error;
}

std::string run_python_setup(const PythonSetup& python_setup, const std::function<void(const std::string&)>& say) {
  if (python_setup.commands.empty()) return "";
  say(fmt::format("installing {} into {}", python_setup.python.empty() ? "the package" : "the project's packages",
                  install_folder_of(python_setup)));
  const std::string error = install_python_setup(python_setup);
  if (error.empty()) return "";
  say(failed_attempt_line(error));
  return (python_setup.python.empty() ? "the package cannot be installed: " : "the installation fails: ") + error;
}

std::vector<PythonSetup> candidate_python_setups(const std::vector<std::string>& files) {
  const PythonSetup from_sources = {{}, source_folder_of(files)},
                    from_sources_no_options = {{}, from_sources.path, true};
  if (!is_python_project(files)) return {from_sources, from_sources_no_options};
  std::vector<std::string> install = {
      fmt::format("rm -rf {} {}", python_install_folder, setuptools_objects),
      // Without --reinstall, uv may take a wheel of another commit from its cache.
      installs_with_uv()
          ? fmt::format("uv pip install --quiet --no-deps --reinstall --python \"$(command -v python3)\" --target {} .",
                        python_install_folder)
          : fmt::format("python3 -m pip install --quiet --no-deps --target {0} . || "
                        "python3 -m pip install --quiet --no-deps --no-build-isolation --target {0} .",
                        python_install_folder)};
  install.push_back(link_extensions_command(files, python_install_folder, "find . -name '*.so'"));
  const PythonSetup installed = {install, python_install_folder};
  const PythonSetup installed_no_options = {install, python_install_folder, true};
  return has_extensions(files) || has_generated_modules(files)
             ? std::vector{installed, installed_no_options}
             : std::vector{from_sources, from_sources_no_options, installed};
}

}  // namespace setup
