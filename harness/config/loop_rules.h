// The [try] section of bench.toml, which configures `swarmperf try`.
#pragma once

#include <string>
#include <vector>

#include "harness/config/policy.h"
#include "harness/process/suite.h"

namespace harness {

class TomlReader;

// The command that starts a suite, which is used to locate the benchmarks' own files.
struct SuiteCommand {
  SuiteKind kind;
  std::string line;
};

struct LoopRules {
  std::vector<std::string> checks = {};      // must succeed; the shell runs them in bench.toml's folder
  std::vector<std::string> benchmarks = {};  // Filter patterns for the benchmarks to speed up; empty means all
  double least = 0.005;                      // the smallest gain worth keeping, as a fraction
  // Git pathspecs, relative to bench.toml. They override swarmperf's automatic choice of the files that an attempted
  // optimisation must not change.
  std::vector<std::string> protected_paths = {}, editable_paths = {};
  std::vector<SuiteCommand> suites = {};
  std::string metric = {};                 // the declared metric to improve; "" is each benchmark's main one
  std::vector<Word<Metric>> guarded = {};  // The gate also judges these, so no idea may make them worse.
};

LoopRules read_loop_rules(TomlReader& reader);  // reads only the section, so `suites` stays empty
// Parses the text of a whole bench.toml. `shown_as` is the file's name in messages. Throws Error(usage).
LoopRules parse_loop_rules(const std::string& text, const std::string& shown_as);

// Whether two texts are valid TOML with the same values, that is, they differ only in comments and layout, if at all.
bool have_same_values(const std::string& one, const std::string& other);

}  // namespace harness
