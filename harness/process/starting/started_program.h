// Finds the program that the command of a suite starts. For a package of a workspace, `init` writes
// `env -C folder NAME=value program`.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/process/process.h"

namespace harness {

struct StartedCommand {
  std::vector<std::string> arguments;  // the program and its own arguments
  std::filesystem::path entered = {};  // its working folder, relative to the whole command's working folder
  bool is_split = false;               // whether some arguments come from the text of `env -S`
};

// Returns the program that a command starts, without env, its options and its variables. `arguments` is empty if env
// starts nothing.
StartedCommand without_env_prefix(std::vector<std::string> command);

// Returns the index of the program's word in a command: 0, unless env starts another program. It's also 0 for `env -S`,
// where the program isn't a separate word.
std::size_t program_index(const std::vector<std::string>& command);

// Returns the program's path relative to the command's working folder, or only its name if it's found through PATH.
std::string program_path(const std::vector<std::string>& command);

struct StartedProgram {
  std::filesystem::path program, folder;  // `program` is "" if env starts nothing; `folder` is its working folder
};

StartedProgram started_program(const Command& command);

}  // namespace harness
