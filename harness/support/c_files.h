// The endings of C and C++ files.
#pragma once

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>

namespace harness {

inline constexpr std::string_view c_source_endings[] = {".c", ".c++", ".cc", ".cpp", ".cu", ".cxx"};
inline constexpr std::string_view c_header_endings[] = {".cuh", ".h",   ".hh",  ".hpp", ".hxx",
                                                        ".inc", ".inl", ".ipp", ".tcc", ".tpp"};

// Returns whether the file is a C or C++ source or header. For such files, the executable alone determines whether a
// benchmark has changed, so ambiguous endings such as ".C" are left out.
inline bool is_c_source(const std::filesystem::path& file) {
  const std::string ending = file.extension();
  return std::ranges::count(c_source_endings, std::string_view(ending)) > 0 ||
         std::ranges::count(c_header_endings, std::string_view(ending)) > 0;
}

// Returns whether a compiler would turn the file into an object file.
inline bool is_c_translation_unit(const std::filesystem::path& file) {
  const std::string ending = file.extension();
  return ending == ".C" || std::ranges::count(c_source_endings, std::string_view(ending)) > 0;
}

}  // namespace harness
