// Turns a command that somebody typed into the arguments of a process. A shell only starts if the command needs one.
#pragma once

#include <string>
#include <vector>

namespace harness {

// Only an unquoted operator that's a word of its own needs a shell, so `--filter=A|B` is an argument. With
// `takes_arguments`, arguments that the caller appends reach the command's last program.
std::vector<std::string> command_arguments(const std::string& line, bool takes_arguments = false);

// Puts spaces around the semicolon of `a; b`, so that it becomes an operator. This is only for the command line,
// because it would change what an existing bench.toml measures.
std::string with_separate_semicolons(const std::string& line);

// Returns a warning if command_arguments() doesn't do what a shell would, with the way to write it. Otherwise "".
std::string shell_syntax_warning(const std::string& line, bool takes_arguments = false);

}  // namespace harness
