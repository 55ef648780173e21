#include "harness/versions/python_environments.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "harness/config/toml_reader.h"
#include "harness/process/language.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/python_installer.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Finds out whether two versions ask for different Python packages. This only matters for suites that run in the user's
// environment; an environment that the build made is compared like any other files.

bool declares_packages(const std::string& file) {
  static const std::regex names(
      R"((^|/)(pyproject\.toml|setup\.(py|cfg)|Pipfile(\.lock)?|(uv|poetry|pdm|pixi|conda[^/]*|requirements[^/]*)\.lock|)"
      R"([^/]*\.py\.lock|(pylock[^/]*|pixi|uv|hatch)\.toml|(environment|conda)[^/]*\.ya?ml|\.python-version|)"
      R"(([^/]*(requirements|constraints)[^/]*|requirements/[^/]*)\.(txt|in|pip)|[^/]*\.whl)$)");
  return std::regex_search(file, names);
}

bool belongs_to_project(const std::string& file, const std::string& inside) {
  static const std::regex auxiliary(R"((^|/)(docs?|examples?)/|[-_/](docs?|lint)\.\w+$|(^|/)(docs?|lint)[-_][^/]*$)");
  const std::string folder = file.substr(0, file.rfind('/') + 1), project = inside.empty() ? "" : inside + "/";
  if (project.starts_with(folder)) return !std::regex_search(file.substr(folder.size()), auxiliary);
  return folder.starts_with(project) && !std::regex_search(file.substr(project.size()), auxiliary);
}

std::string dependency_settings(const std::string& text, const std::string& file) {
  try {
    const toml::table settings = parse_toml(text, file);
    std::ostringstream found;
    for (const char* key :
         {"project.dependencies", "project.optional-dependencies", "dependency-groups", "tool.uv", "tool.pixi",
          "tool.poetry.dependencies", "tool.poetry.dev-dependencies", "tool.poetry.group", "tool.pdm.dev-dependencies",
          "tool.hatch.envs", "tool.setuptools.dynamic.dependencies"}) {
      if (const auto value = settings.at_path(key)) found << key << '=' << value << '\n';
    }
    return found.str();
  } catch (const Error&) {
    return text;
  }
}

// Leaves out comments, and the project's own version number, which every release changes.
std::string declared_in(const fs::path& file) {
  static const std::regex own_version(R"(\s*(__)?version(__)?\s*=\s*["']?[\w.]+["']?,?\s*)", std::regex::icase);
  const std::string text = whole_file(file).value_or("");
  if (file.filename() == "pyproject.toml") return dependency_settings(text, file);
  const bool is_setup = file.stem() == "setup";
  if (is_setup && text.find("require") == std::string::npos) return "";
  std::vector<std::string> kept;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t start = line.find_first_not_of(" \t\r");
    if (start == std::string::npos || line[start] == '#') continue;
    if (is_setup && line.size() < 100 && std::regex_match(line, own_version)) continue;
    const bool is_own_package = line.starts_with("source = { editable") || line.starts_with("source = { virtual");
    if (is_own_package && !kept.empty() && kept.back().starts_with("version = ")) kept.pop_back();
    kept.push_back(line);
  }
  std::string declared;
  for (const std::string& line : kept) declared += line + "\n";
  return declared;
}

// Returns the first of the `files` that declares other packages below `base` than below `head`, or "". Files of
// documentation, examples and other projects than the one in the folder `inside` don't count.
std::string changed_python_declaration(const fs::path& base, const fs::path& head, const std::set<std::string>& files,
                                       const std::string& inside) {
  std::string all_declared;
  std::vector<std::string> lists;  // A declaration may include a list with any name, which may include another.
  for (const std::string& file : files) {
    if (!declares_packages(file)) {
      if (file.ends_with(".txt") || file.ends_with(".in") || file.ends_with(".pip")) lists.push_back(file);
    } else if (belongs_to_project(file, inside)) {
      const std::string declared = declared_in(head / file);
      if (declared != declared_in(base / file)) return file;
      if (!file.ends_with(".whl")) all_declared += declared;
    }
  }
  const auto is_included = [&](const fs::path& file) {
    return all_declared.find(file.filename()) != std::string::npos;
  };
  for (auto list = lists.begin(); (list = std::ranges::find_if(lists, is_included)) != lists.end(); lists.erase(list)) {
    const std::string declared = declared_in(head / *list);
    if (declared != declared_in(base / *list)) return *list;
    all_declared += declared;
  }
  return "";
}

bool has_built_environment(const Version& version) {
  return std::ranges::any_of(version.footprints->manifest(), [](const auto& file) {
    return !file.second.is_tracked && (file.first.ends_with("/pyvenv.cfg") || file.first.ends_with("/conda-meta"));
  });
}

// These tools bring the environment in the working folder up to date before they start a program.
bool installs_when_started(const SuiteSpec& suite) {
  const auto has_word = [&](const char* word) { return std::ranges::count(suite.command, word) > 0; };
  return (has_word("uv") || has_word("pixi")) && has_word("run") && !has_word("--no-sync");
}

// A checkout has no bytecode. If Python may not keep any, as in many containers, each launch compiles the project, and
// in a new environment pytest, too. A whole program's time includes that, so it stays as it is in the user's
// environment.
void allow_bytecode(Version& version, bool has_new_environment) {
  if (std::getenv("PYTHONDONTWRITEBYTECODE") == nullptr) return;
  for (SuiteSpec& suite : version.suites) {
    if (suite_runs_python(suite) && (has_new_environment || !is_whole_program(suite.kind)))
      suite.command.insert(suite.command.begin(), {"env", "PYTHONDONTWRITEBYTECODE="});
  }
}

// Returns names such as "numpy-2.1.0".
std::set<std::string> built_packages(const Version& version) {
  std::set<std::string> packages;
  for (const auto& [path, entry] : version.footprints->manifest()) {
    // A package from a folder is the project's own, whose version may change with every commit.
    if (!entry.is_tracked && path.ends_with(".dist-info") &&
        whole_file(fs::path(version.footprints->folders().root) / path / "direct_url.json")
                .value_or("")
                .find("dir_info") == std::string::npos)
      packages.insert(fs::path(path).stem());
  }
  return packages;
}

std::string only_in(const std::set<std::string>& packages, const std::set<std::string>& others) {
  constexpr std::size_t most_shown = 5;
  std::vector<std::string> names;
  std::ranges::set_difference(packages, others, std::back_inserter(names));
  if (names.size() > most_shown) {
    names[most_shown - 1] = fmt::format("and {} more", names.size() - most_shown + 1);
    names.resize(most_shown);
  }
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

std::string path_of_file_url(const std::string& url) {
  std::string path;
  for (std::size_t i = std::string_view("file://").size(); i < url.size(); ++i) {
    path += url[i] == '%' ? char(std::strtol(url.substr(i + 1, 2).c_str(), nullptr, 16)) : url[i];
    if (url[i] == '%') i += 2;
  }
  return path;
}

}  // namespace

bool suite_runs_python(const SuiteSpec& suite) {
  return !tool_of(suite.kind).python_package.empty() || std::ranges::any_of(suite.command, [](const fs::path& word) {
    return word.filename().string().starts_with("python") || word.extension() == ".py";
  });
}

void compare_python_packages(VersionPair& sides, Repository& repository, const Checkout&, const Checkout&,
                             Listener& listener) {
  for (const Version* version : {&sides.head, &sides.base}) {
    for (const SuiteSpec& suite : version->suites) {
      if (suite_runs_python(suite) && !installs_when_started(suite) && !has_built_environment(*version))
        refuse_changed_python_packages(suite, sides.base, sides.head, repository);
    }
  }
  const bool has_new_environment = has_built_environment(sides.base) || has_built_environment(sides.head);
  allow_bytecode(sides.base, has_new_environment);
  allow_bytecode(sides.head, has_new_environment);
  const std::set<std::string> before = built_packages(sides.base), now = built_packages(sides.head);
  if (before == now || before.empty() || now.empty()) return;
  listener.remark(fmt::format("note: the versions have different Python packages; old: {}; new: {}",
                              only_in(before, now), only_in(now, before)));
}

void refuse_changed_python_packages(const SuiteSpec& suite, const Version& base, const Version& head,
                                    const Repository& repository) {
  std::set<std::string> files;
  for (const Version* version : {&base, &head}) {
    for (const auto& [path, entry] : version->footprints->manifest()) {
      if (entry.is_tracked) files.insert(path);
    }
  }
  const std::string changed = changed_python_declaration(base.footprints->folders().root,
                                                         head.footprints->folders().root, files, repository.inside());
  if (!changed.empty()) ask_for_own_environment(suite, head, changed + " changed");
}

void ask_for_own_environment(const SuiteSpec& suite, const Version& version, const std::string& why) {
  const std::string& root = version.footprints->folders().root;
  const fs::path folder = version.suites.empty() ? root : std::string(version.suites[0].folder);
  PythonInstaller installer = find_python_installer(folder, root);
  if (why.starts_with("environment.yml")) installer = {"conda"};
  PythonInstall install;
  if (fs::exists(folder / "requirements.txt")) install.requirements_files = {"requirements.txt"};
  const BenchmarkTool& tool = tool_of(suite.kind);
  if (!tool.python_package.empty())
    install.tools = {
        std::string(std::ranges::count(suite.command, "--codspeed") > 0 ? "pytest-codspeed" : tool.python_package)};
  std::string lines;
  for (const std::string& command : python_install_commands(installer, folder, install))
    lines += fmt::format("    {},\n", nlohmann::json(command).dump());
  throw Error(Exit::no_verdict,
              fmt::format("suite {}: {}, but both versions would get the same packages from your Python environment. "
                          "To let each install its own, add this to bench.toml:\n\n"
                          "  [build]\n  commands = [\n{}  ]\n\n"
                          "and start the suite with {}{}. Merge that first, because the old version needs it, too",
                          suite.name, why, lines, installed_python(installer), tool.python_arguments));
}

std::map<std::string, fs::path> files_installed_from_paths(const fs::path& site_packages) {
  std::map<std::string, fs::path> sources;
  std::error_code missing;
  for (const fs::directory_entry& package : fs::directory_iterator(site_packages, missing)) {
    if (package.path().extension() != ".dist-info") continue;
    const auto origin =
        nlohmann::json::parse(whole_file(package.path() / "direct_url.json").value_or(""), nullptr, false);
    const std::string url = origin.is_object() && origin.contains("url") && origin["url"].is_string()
                                ? origin["url"].get<std::string>()
                                : "";
    if (!url.starts_with("file://")) continue;
    const fs::path source = fs::weakly_canonical(path_of_file_url(url), missing);
    std::istringstream lines(whole_file(package.path() / "RECORD").value_or(""));
    for (std::string line; std::getline(lines, line);) {
      const std::string file = line.substr(0, line.find(','));
      if (!file.ends_with(".pth") && file.find(".dist-info/") == std::string::npos &&
          file.find("editable") == std::string::npos)
        sources[file] = source;
    }
  }
  return sources;
}

}  // namespace harness
