#include "harness/languages/cpp/init/cmake_benchmarks.h"

#include <algorithm>
#include <filesystem>
#include <regex>
#include <sstream>

#include "harness/process/suite.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

using namespace harness;
namespace fs = std::filesystem;
using Match = std::sregex_iterator;

std::string replaced(std::string text, const std::string& what, const std::string& by) {
  const std::size_t at = text.find(what);
  return at == std::string::npos ? text : text.replace(at, what.size(), by);
}

// The names that `target` has in the nearest foreach() before it; itself where it needs none.
std::vector<std::string> names_of(const std::string& target, const std::string& before) {
  static const std::regex loops(R"(foreach\s*\(\s*(\w+)\s+(?:IN\s+ITEMS\s+)?([^)$]*)\))", std::regex::icase);
  if (target.find('$') == std::string::npos) return {target};
  std::vector<std::string> names;
  for (Match loop(before.begin(), before.end(), loops), end; loop != end; ++loop) {
    const std::string variable = "${" + (*loop)[1].str() + "}";
    if (target.find(variable) == std::string::npos) continue;
    names.clear();
    std::istringstream items((*loop)[2].str());
    for (std::string item; items >> item;) {
      if (names.empty() && (item == "IN" || item == "RANGE")) break;  // what it goes over is not said here
      names.push_back(replaced(target, variable, item));
    }
  }
  std::erase_if(names, [](const std::string& name) { return name.find('$') != std::string::npos; });
  return names;
}

std::vector<std::string> targets_in(const std::string& text) {
  static const std::regex links(R"(target_link_libraries\s*\(\s*([A-Za-z0-9_.+${}-]+)[^)]*\bbenchmark\b)",
                                std::regex::icase);
  std::vector<std::string> targets;
  for (Match found(text.begin(), text.end(), links), end; found != end; ++found) {
    for (const std::string& name : names_of((*found)[1].str(), text.substr(0, std::size_t(found->position())))) {
      const bool is_library =
          std::regex_search(text, std::regex("add_library\\s*\\(\\s*" + escaped(name) + "\\s", std::regex::icase));
      if (!is_library && std::find(targets.begin(), targets.end(), name) == targets.end()) targets.push_back(name);
    }
  }
  return targets;
}

}  // namespace

std::vector<std::string> cmake_benchmarks(const std::string& root) {
  std::vector<std::string> found;
  std::error_code failed;
  for (fs::recursive_directory_iterator at(root, fs::directory_options::skip_permission_denied, failed), end;
       !failed && at != end; at.increment(failed)) {
    const std::string name = at->path().filename().string();
    if (at->is_directory() && (name.starts_with(".") || name.starts_with("build") || name == "node_modules")) {
      at.disable_recursion_pending();
    }
    if (name != "CMakeLists.txt") continue;
    for (const std::string& target : targets_in(whole_file(at->path().string()).value_or("")))
      found.push_back(fs::relative(at->path().parent_path() / target, root, failed).string());
  }
  return found;
}

}  // namespace setup
