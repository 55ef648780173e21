// Turns a command that somebody typed into the arguments of a process. A shell only starts if the command needs one.
#pragma once

#include <string>
#include <vector>

namespace harness {

// Only an unquoted operator that's a word of its own needs a shell, so `--filter=A|B` is an argument. With
// `takes_arguments`, arguments that the caller appends reach the command's last program.
std::vector<std::string> command_arguments(const std::string& line, bool takes_arguments = false);

}  // namespace harness
