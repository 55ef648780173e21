// Formats --help: the commands grouped by task, each with an example, and the options of a single command.
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace cli {

// Returns an example call, such as "swarmperf explain W201", or "" for a command that --help lists under "More".
std::string example_of(const std::string& command);

// Returns a command's long description, in lines of at most 80 characters, or "" for most commands. An agent may have
// nothing but the help or the manual page, so the description has to be self-contained.
std::string details_of(const std::string& command);

// Installs this formatter for `app` and for all commands that are added to it later.
void use_our_help(CLI::App& app);

}  // namespace cli
