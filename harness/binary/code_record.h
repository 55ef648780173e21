// A summary of an executable's code, stored next to its build. It's enough to decide later, without the object files,
// which benchmarks run the same code as in another build.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "harness/binary/code_graph.h"

namespace harness {

struct CodeRecord {
  std::string obstacle = {};                          // why the code couldn't be analysed, or ""
  std::string link_flags = {};                        // the link command, without its inputs
  std::map<std::string, std::string> libraries = {};  // hashes of the project's shared libraries, by path
  CodeGraph graph = {};
};

inline constexpr const char* code_ending = ".code";

// Writes the record next to `executable`.
void write_code(const CodeRecord& record, const std::string& executable);
// Returns nothing if there is no record, as in builds cached by an earlier version of swarmperf. Throws
// std::runtime_error if it's damaged.
std::optional<CodeRecord> read_code(const std::string& executable);

}  // namespace harness
