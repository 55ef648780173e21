// Reads bench.toml: the project's suites, how to build a commit, and the gate's policy. An unknown key is an error,
// which names the line, the column and the key that was probably meant.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/config/policy.h"
#include "harness/process/suite.h"

namespace harness {

struct BuildRecipe {
  std::vector<std::string> commands;   // the shell runs them in order, in the folder of bench.toml
  std::vector<std::string> artefacts;  // files that the suites need: paths or shell patterns, from the same folder
  std::vector<std::string> data = {};  // ignored files or folders of the user's checkout that each version gets
  bool separate_folders = false;  // The built programs use the absolute path of the folder that they were built in.
};

struct Config {
  std::string folder;  // where bench.toml is, and suites are started
  BuildRecipe build;   // of everything
  std::vector<SuiteSpec> suites;
  Policy policy;  // without accepted slowdowns, which have their own file
  std::vector<Rename> renames;
  std::map<std::string, BuildRecipe> of_suite = {};  // the part of `build` that only this suite needs
  std::vector<SuiteSpec> only_built = {};            // built, but not measured this time
};

// `init` writes a file without a [[suite]] if it finds no benchmark. Commands that measure something else accept such a
// file, because they only need its other settings.
enum class WithoutSuites { refused, accepted };

// Reads FOLDER/bench.toml; returns nothing if there is none. Throws Error(usage).
std::optional<Config> read_config(const std::string& folder, WithoutSuites without = WithoutSuites::refused);
// Parses its text. Messages call the file `shown_as`, and suites are started in `folder`.
Config parse_config(const std::string& text, const std::string& shown_as, const std::string& folder,
                    WithoutSuites without = WithoutSuites::refused);

// Returns the nearest folder from `start` upwards that holds a bench.toml, or "".
std::string find_project(const std::string& start);

// Input with mandatory units. Each throws Error(usage) that names `what` and an example.
double parse_share(const std::string& text, const std::string& what);    // "5%" -> 0.05
double parse_seconds(const std::string& text, const std::string& what);  // "90s", "2m", "1h"

// Returns the candidate nearest to `word` when it is near enough to be a slip, else "".
std::string did_you_mean(const std::string& word, const std::vector<std::string>& candidates);

// Whether the project in this folder judges declared metrics. A missing or broken bench.toml doesn't.
bool gates_declared_metrics(const std::string& folder);

}  // namespace harness
