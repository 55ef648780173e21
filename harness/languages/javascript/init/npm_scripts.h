// Finds the benchmark scripts of an npm project, by the library that they load.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/discovery/found_suite.h"

namespace setup {

struct Script {
  std::string file;  // relative to the folder of bench.toml
  harness::SuiteKind kind;
};

// Returns the scripts that load tinybench, mitata or benchmark.js. Vitest's benchmarks are started by Vitest instead.
std::vector<Script> measuring_scripts(const std::set<std::string>& files);

// Returns the suite that runs a script. TypeScript is run by tsx if the project has it, or else by a recent Node.
FoundSuite suite_of(const Script& script, bool has_tsx);

// Returns the other scripts in the same folder that mention this script. Some scripts do nothing on their own, and are
// meant to be started or imported by another script that chooses what to measure.
std::vector<Script> users_of(const Script& script, const std::set<std::string>& files);

// Returns whether `script` imports `other`, and so runs its benchmarks. Returns false if `other` may check how it was
// started.
bool imports(const std::string& script, const std::string& other);

// Returns the path, relative to `from`, of a package's program, such as vitest, that the scripts in `folder` use. This
// avoids npx, which takes as long to start as a benchmark takes to run, and refuses to work in a project that declares
// pnpm.
std::string installed_program(const std::string& name, const std::string& folder = ".", const std::string& from = ".");

// Returns the command that `npm run NAME` (or pnpm or yarn) would start according to package.json, because starting npm
// takes as long as running a benchmark. Returns "" for any other command, and for a script that needs a shell or
// another feature of npm.
std::string command_run_by(const std::vector<std::string>& words);

// Returns the name and text of each script of the package in the current folder. Short names come first, because
// "bench:profile" is only a variant of "bench".
std::vector<std::pair<std::string, std::string>> scripts_by_preference();

// Vitest finds benchmarks by their file names, such as "bench/parse.bench.ts".
bool is_for_vitest(const std::string& file);

}  // namespace setup
