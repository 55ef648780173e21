#include "harness/impact/wasm_host_modules.h"

#include <cctype>
#include <filesystem>
#include <vector>

namespace harness {
namespace {

namespace fs = std::filesystem;
constexpr std::string_view module_ending = ".wasm";

// Returns the quoted paths that are relative to the script's folder.
std::vector<std::string> quoted_paths(const std::string& text) {
  std::vector<std::string> found;
  for (std::size_t at = text.find_first_of("\"'`"); at != std::string::npos; at = text.find_first_of("\"'`", at + 1)) {
    if (text.compare(at + 1, 2, "./") != 0 && text.compare(at + 1, 3, "../") != 0) continue;
    const std::size_t end = text.find(text[at], at + 1);
    if (end != std::string::npos) found.push_back(text.substr(at + 1, end - at - 1));
  }
  return found;
}

bool is_file_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view("_-.").find(c) != std::string_view::npos;
}

}  // namespace

std::optional<std::set<std::string>> modules_of_host(
    const std::string& script, const std::set<std::string>& files,
    const std::function<const std::string&(const std::string&)>& text_of) {
  std::set<std::string> modules, seen = {script};
  std::vector<std::string> scripts = {script};
  for (std::size_t i = 0; i < scripts.size(); ++i) {
    const std::string& text = text_of(scripts[i]);
    for (const std::string& path : quoted_paths(text)) {
      const std::string file = (fs::path(scripts[i]).parent_path() / path).lexically_normal();
      if (files.contains(file) && !file.ends_with(module_ending) && seen.insert(file).second) scripts.push_back(file);
    }
    for (std::size_t at = text.find(module_ending); at != std::string::npos; at = text.find(module_ending, at + 1)) {
      std::size_t begin = at;
      while (begin > 0 && is_file_name_character(text[begin - 1])) --begin;
      const std::string name = text.substr(begin, at + module_ending.size() - begin);
      bool is_known = false;
      for (const std::string& file : files) {
        if (fs::path(file).filename() != name) continue;
        modules.insert(file);
        is_known = true;
      }
      if (!is_known) return std::nullopt;
    }
  }
  return modules;
}

}  // namespace harness
