// A file that differs between two commits, and how a comparison has covered it.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "harness/words.h"

namespace harness {

enum class FileCoverage {
  measured,        // The benchmarks touch it, and were measured.
  untraced,        // They may touch it, and were measured.
  built,           // None touches it, but they use build output that differs, and were measured.
  same_functions,  // They load it, but run none of its changed code.
  unused           // None touches it, or runs built code that differs.
};
constexpr std::array<std::string_view, 5> words_of(FileCoverage) {
  return {"measured", "untraced", "built", "same functions", "unused"};
}

struct ChangedFile {
  std::string path;  // relative to the root of the repository
  Word<FileCoverage> coverage = FileCoverage::unused;
  std::vector<std::string> benchmarks = {};
};

}  // namespace harness
