// Expands a suite's `built_by` key in bench.toml. Cargo and Gradle choose their own output locations, so the user only
// writes the tool's command, and swarmperf adds the commands that copy the outputs to a fixed place.
#pragma once

#include <string>
#include <vector>

#include "harness/process/suite.h"

namespace harness {

struct BuiltBy {
  std::string suite;
  std::string command;       // such as "cargo bench --bench parse"; the benchmark gets the arguments after "--"
  std::string folder = ".";  // The tool and the benchmark start in this folder, which is relative to bench.toml.
};

struct SuiteCommands {
  std::vector<std::string> build;  // shell commands that run in the folder of bench.toml
  std::string start;               // the equivalent of the suite's `command`
  std::string output;              // the file or folder that the build creates, relative to bench.toml
};

// Throws Error(usage) if the command doesn't suit this kind of suite.
SuiteCommands expand_built_by(SuiteKind kind, const BuiltBy& built_by);

}  // namespace harness
