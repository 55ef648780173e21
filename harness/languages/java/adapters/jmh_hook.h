// Loads our hook (../hooks/Hook.java) into JMH. It's compiled once in a session, against the suite's own JMH.
#pragma once

#include <string>
#include <vector>

#include "harness/process/adapter.h"

namespace harness::jmh_suite {

// Adds an option for every JVM that the command starts. JMH's own -jvmArgs would replace the benchmark's @Fork.
void add_jvm_option(Command& command, const std::string& option);

// `command` must still be the user's, and `users_options` are its options for JMH. Returns false and leaves the command
// alone if it names no class path, or if there's no javac.
bool load_hook(const AdapterRequest& request, const std::vector<std::string>& users_options, Command& command);
// Returns whether it was loaded. Its jar stays on the class path.
bool unload_hook(Command& command);

// Returns a parameter's value in a form that survives the command line, and that the hook decodes.
std::string encoded_for_hook(const std::string& value);

// Returns whether the hook saw the time still falling when the warm-up had to end.
bool hook_saw_unsteady_times(const AdapterRequest& request);

}  // namespace harness::jmh_suite
