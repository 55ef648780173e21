// Finds the files that a line of the shell names, without running it. Variables and globs aren't expanded.
#pragma once

#include <string>
#include <vector>

namespace referee {

// One of the commands of a line. Paths are relative to the same folder as the one that simple_commands() got.
struct SimpleCommand {
  std::string folder;   // where it runs, after `cd` and `env -C`
  std::string program;  // as it's written. For `env A=1 python3 -u train.py`, that's the script
  std::vector<std::string> arguments = {};

  std::string path_of(const std::string& word) const;
};

// Splits `text`, which starts in `folder`, at ; & | ( ) and line ends.
std::vector<SimpleCommand> simple_commands(const std::string& text, const std::string& folder);

// Returns the lines of a Makefile that define `target`: each rule with its recipe.
std::string make_rule(const std::string& makefile, const std::string& target);

// Returns the command of a script of package.json, with those that npm runs before and after it.
std::string npm_script(const std::string& package, const std::string& name);

}  // namespace referee
