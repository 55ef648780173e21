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

// Whether a declaration in this language begins with its type, as in C and Java.
inline bool declares_like_c(const std::string& path) {
  return path.ends_with(".java") || (is_compiled_source(path) && !path.ends_with(".go") && !path.ends_with(".rs"));
}

inline bool is_source_file(const std::filesystem::path& file) {
  return std::ranges::any_of(all_languages(), [&](const Language& each) { return each.is_source_or_header(file); });
}

inline bool is_document(const std::filesystem::path& file) {
  static const std::set<std::string> endings = {".adoc", ".markdown", ".md", ".rst"};
  static const std::set<std::string> names = {"AUTHORS", "CHANGELOG", "COPYING", "LICENSE", "NEWS", "README"};
  return endings.contains(file.extension()) || names.contains(file.filename());
}

// Whether cargo has named this program or folder with a hash of a package's version and dependencies. Those of earlier
// builds stay next to it. Cargo 1.100 writes build/PACKAGE/HASH, and earlier ones deps/NAME-HASH or build/NAME-HASH.
inline bool has_cargo_hash(const std::filesystem::path& file) {
  const std::string name = file.filename(), folder = file.parent_path().filename();
  const std::size_t dash = name.find_last_not_of("0123456789abcdef");
  constexpr std::size_t hash_length = 16;
  if (dash == std::string::npos)
    return name.size() == hash_length && file.parent_path().parent_path().filename() == "build";
  return (folder == "deps" || folder == "build") && name[dash] == '-' && name.size() - dash - 1 == hash_length;
}

// Whether the file is directly in that folder of one of cargo's units, such as "out" or "fingerprint".
inline bool is_in_cargo_folder(const std::filesystem::path& file, const char* folder) {
  return file.parent_path().filename() == folder && has_cargo_hash(file.parent_path().parent_path());
}

}  // namespace harness
