// Classifies files by their names.
#pragma once

#include <filesystem>
#include <set>
#include <string>

namespace harness {

inline bool is_c_source(const std::filesystem::path& file) {
  static const std::set<std::string> endings = {".c",  ".c++", ".cc",  ".cpp", ".cu",  ".cuh", ".cxx", ".h",
                                                ".hh", ".hpp", ".hxx", ".inc", ".inl", ".ipp", ".tcc", ".tpp"};
  return endings.contains(file.extension());
}

inline bool is_compiled_source(const std::filesystem::path& file) {
  return is_c_source(file) || file.extension() == ".rs" || file.extension() == ".go";
}

inline bool is_document(const std::filesystem::path& file) {
  static const std::set<std::string> endings = {".adoc", ".markdown", ".md", ".rst"};
  static const std::set<std::string> names = {"AUTHORS", "CHANGELOG", "COPYING", "LICENSE", "NEWS", "README"};
  return endings.contains(file.extension()) || names.contains(file.filename());
}

}  // namespace harness
