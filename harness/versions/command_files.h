// Finds the files that a shell command line refers to, without running it. Variables and globs aren't expanded.
#pragma once

#include <string>
#include <vector>

namespace harness {

// One command of a command line. Paths are relative to the same base as the folder passed to simple_commands().
struct SimpleCommand {
  std::string folder;   // the working directory, after `cd` and `env -C`
  std::string program;  // as written; for `env A=1 python3 -u train.py`, this is the script
  std::vector<std::string> arguments = {};

  std::string path_of(const std::string& word) const;
};

// Splits `text` at ; & | ( ) and line ends. `folder` is the initial working directory.
std::vector<SimpleCommand> simple_commands(const std::string& text, const std::string& folder);

// Returns the lines of a Makefile that define `target`: each rule with its recipe.
std::string make_rule(const std::string& makefile, const std::string& target);

// Returns the command of a script in package.json, along with those of its `pre` and `post` scripts.
std::string npm_script(const std::string& package, const std::string& name);

}  // namespace harness
