// Classifies files by their names.
#pragma once

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>

#include "harness/process/language.h"
#include "harness/support/c_files.h"

namespace harness {

inline bool is_compiled_source(const std::filesystem::path& file) {
  return std::ranges::any_of(all_languages(), [&](const Language& language) {
    return language.is_linked && language.is_source_or_header(file);
  });
}

inline bool is_document(const std::filesystem::path& file) {
  static const std::set<std::string> endings = {".adoc", ".markdown", ".md", ".rst"};
  static const std::set<std::string> names = {"AUTHORS", "CHANGELOG", "COPYING", "LICENSE", "NEWS", "README"};
  return endings.contains(file.extension()) || names.contains(file.filename());
}

}  // namespace harness
