// [try] in bench.toml: what `swarmperf try` goes by.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/suite.h"

namespace harness {

class TomlReader;

// How a suite is started, which shows where the benchmarks' own files are.
struct SuiteCommand {
  SuiteKind kind;
  std::string line;
};

struct LoopRules {
  std::vector<std::string> checks = {};      // commands that must succeed, run by the shell beside bench.toml
  std::vector<std::string> benchmarks = {};  // to make faster, patterns of a Filter; none: all
  double least = 0.005;                      // the smallest gain worth keeping, a share
  // Git pathspecs, relative to bench.toml. They correct the guess of which files an idea must leave alone.
  std::vector<std::string> protected_paths = {}, editable_paths = {};
  std::vector<SuiteCommand> suites = {};
};

LoopRules read_loop_rules(TomlReader& reader);  // of the section, so without suites
// Parses the text of a whole bench.toml. Messages call the file `shown_as`. Throws Error(usage).
LoopRules parse_loop_rules(const std::string& text, const std::string& shown_as);

// Whether two texts are valid TOML with the same values, so that they differ in comments and layout at most.
bool have_same_values(const std::string& one, const std::string& other);

}  // namespace harness
