#include "harness/versions/python_declarations.h"

#include <algorithm>
#include <regex>
#include <sstream>
#include <vector>

#include "harness/config/toml_reader.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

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

}  // namespace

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

}  // namespace harness
