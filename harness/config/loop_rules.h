// The [try] section of bench.toml, which configures `swarmperf try`.
#pragma once

#include <string>
#include <vector>

#include "harness/process/suite.h"

namespace harness {

class TomlReader;

// The command that starts a suite. It reveals where the benchmarks' own files are.
struct SuiteCommand {
  SuiteKind kind;
  std::string line;
};

struct LoopRules {
  std::vector<std::string> checks = {};      // must succeed; the shell runs them in bench.toml's folder
  std::vector<std::string> benchmarks = {};  // Filter patterns for the ones to speed up; empty: all
  double least = 0.005;                      // the smallest gain worth keeping, as a fraction
  // Git pathspecs, relative to bench.toml. They correct the guess of which files an idea must leave alone.
  std::vector<std::string> protected_paths = {}, editable_paths = {};
  std::vector<SuiteCommand> suites = {};
};

LoopRules read_loop_rules(TomlReader& reader);  // reads only the section, so `suites` stays empty
// Parses the text of a whole bench.toml. Messages call the file `shown_as`. Throws Error(usage).
LoopRules parse_loop_rules(const std::string& text, const std::string& shown_as);

// Whether two texts are valid TOML with the same values, so that they differ in comments and layout at most.
bool have_same_values(const std::string& one, const std::string& other);

}  // namespace harness
