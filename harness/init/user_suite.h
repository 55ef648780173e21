// Sets up a suite that the user gives as a command, such as './tool 3000000' or 'python3 -m pytest bench'. The command
// is run before it's written to bench.toml, because only running it reveals its kind and its requirements.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/discovery/ecosystem.h"

namespace setup {

// Returns a recipe with only this suite. The suite is built by the commands in `build`, or else by the project's build
// system. `kind` is `command`, `metric` or `server`, if the user has chosen one. Throws Error(usage) if the command is
// invalid or fails.
Recipe recipe_for_command(const std::string& given, const std::vector<std::string>& build, Search search,
                          std::optional<harness::SuiteKind> kind = {});

// Infers the better direction from a metric's name, if it's unambiguous: less for parse_ms, more for words_per_second.
std::optional<harness::Better> better_by_name(const std::string& number);

// Returns the benchmark tool that a command starts, judging by its words, or nothing for any other program.
std::optional<harness::SuiteKind> tool_in(const std::vector<std::string>& words);

}  // namespace setup
