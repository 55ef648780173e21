// Reads shell commands without running them, so that init can distinguish a build from a task like `pip install`.
#pragma once

#include <string>

namespace setup {

struct ShellEffects {
  bool builds = false;  // a compiler or another build system is called
  bool calls_make = false;
  std::string outside_change = {};  // the first command that installs, publishes or writes outside the project, or ""
};

// Each line runs in `folder`, or in the folder given by make's "Entering directory" message. The project is the
// repository that contains the current folder. Scripts that the commands start aren't read.
ShellEffects effects_of(const std::string& lines, const std::string& folder = ".");

}  // namespace setup
