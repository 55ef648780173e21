// Runs a command line in the shell and returns its output. Used for git and for a project's build commands.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "harness/process/process.h"
#include "harness/text/command_line.h"

namespace harness {

struct ShellResult {
  int exit = 0;
  std::string output;  // stdout, or its end, without the last newline
  std::string errors;  // the end of stderr, with its secrets masked
};

// Doesn't pass on the variables that tie git to one repository, which git sets for its hooks, unless they're in
// `added`.
ShellResult shell(const std::string& line, const std::string& folder = "",
                  const std::map<std::string, std::string>& added = {}, double limit_s = 3600,
                  Command::Keep kept = Command::Keep::end);

// The same for a long build: runs at low priority, if possible on cores where nobody measures, and tells package
// managers to ask no questions.
ShellResult shell_for_build(const std::string& line, const std::string& folder,
                            const std::map<std::string, std::string>& added, double limit_s);

// The same with a log (build_log.h). The result's `output` has what it kept of stdout and stderr, and so does the file
// `log`, unless that's "". The last line goes to the progress display. If this process has none, `say` gets it every
// `every_s` seconds, from another thread.
ShellResult shell_for_build(const std::string& line, const std::string& folder,
                            const std::map<std::string, std::string>& added, double limit_s, const std::string& log,
                            const std::function<void(const std::string&)>& say, double every_s = 15);

}  // namespace harness
