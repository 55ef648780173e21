// Reads the source lines of a crash from what a program printed: the stack traces of Go, Python, pytest, Node, Java and
// Rust, a failed assert(), or a sanitizer's report.
#pragma once

#include <string>
#include <vector>

namespace harness {

struct TraceLine {
  std::string file;  // as the runtime names it
  int line = 0;

  bool operator==(const TraceLine&) const = default;
};

// Returns the innermost line first.
std::vector<TraceLine> trace_lines_in(const std::string& output);

}  // namespace harness
