// Quotes commands that are printed to be copied into a shell; all such commands go through here. Benchmark names and
// refs come from users: each must stay one argument when pasted, and must not control a terminal or a CI log.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

// Joins the words into one line for bash, zsh and ksh: {"swarmperf", "bisect", "BM<int>/8"} gives
// swarmperf bisect 'BM<int>/8'. Control characters are escaped as in C: $'x\x1b[2J'.
std::string command_line(const std::vector<std::string>& words);
// Quotes a single word in the same way.
std::string typed(std::string_view word);

// Quotes one argument for any shell, such as /bin/sh, if it contains special characters.
std::string quoted(const std::string& word);

// Joins a command, its positional arguments and its options. If a name looks like an option, the options come first,
// followed by "--": ("swarmperf profile", {"--json"}, "--base v1") gives swarmperf profile --base v1 -- --json.
std::string command_line(const std::string& command, const std::vector<std::string>& names, const std::string& options);

}  // namespace harness
