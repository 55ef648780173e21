// A file that differs between two commits, and how well a comparison covers it.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "harness/support/words.h"

namespace harness {

enum class FileCoverage {
  measured,        // The benchmarks touch it, and were measured.
  untraced,        // The benchmarks may touch it, and were measured.
  built,           // No benchmark touches it, but some use build output that differs, and were measured.
  same_functions,  // The benchmarks load it, but run none of its changed code.
  unused           // No benchmark touches it or runs compiled code that differs.
};
constexpr std::array<std::string_view, 5> words_of(FileCoverage) {
  return {"measured", "untraced", "built", "same functions", "unused"};
}

struct ChangedFile {
  std::string path;  // relative to the root of the repository
  Word<FileCoverage> coverage = FileCoverage::unused;
  std::vector<std::string> benchmarks = {};

  bool operator==(const ChangedFile&) const = default;
};

}  // namespace harness
