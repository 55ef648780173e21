#include "harness/builds/named_variables.h"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <string_view>

#include "harness/support/hash_text.h"

namespace harness {
namespace {

// Words consist of letters, digits and the `other_characters`.
void add_words(std::string_view text, std::string_view other_characters, std::set<std::string>& words) {
  const auto is_in_word = [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || other_characters.find(c) != std::string_view::npos;
  };
  for (auto end = text.begin(); end != text.end();) {
    const auto begin = std::find_if(end, text.end(), is_in_word);
    end = std::find_if_not(begin, text.end(), is_in_word);
    words.emplace(begin, end);
  }
}

// The build's shell sets these itself.
bool is_set_by_shell(const std::string& name) {
  return name == "_" || name == "PWD" || name == "OLDPWD" || name == "SHLVL";
}

}  // namespace

std::string hash_of_named_variables(Repository& repository, const Checkout& checkout,
                                    const std::vector<std::string>& commands) {
  if (commands.empty()) return "";
  std::set<std::string> names;
  std::set<std::string> paths = {"CMakeLists.txt", "CMakePresets.json", "GNUmakefile", "Makefile",
                                 "build.rs",       "package.json",      "setup.py"};
  for (const std::string& command : commands) {
    add_words(command, "_", names);
    add_words(command, "_-./", paths);
  }
  const std::set<std::string> tracked = repository.files_of(checkout);
  for (const std::string& path : paths) {
    if (tracked.contains((std::filesystem::path(repository.inside()) / path).lexically_normal()))
      add_words(repository.file_of(checkout, path).value_or(""), "_", names);
  }
  std::string values;
  for (const std::string& name : names) {
    const char* const value = std::getenv(name.c_str());
    if (value != nullptr && !is_set_by_shell(name)) values += name + '=' + value + '\0';
  }
  return hash_text(values);
}

}  // namespace harness
