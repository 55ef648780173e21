// Starts child processes that die with their parent.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

namespace workloads::agents {

// Starts the program at `path` ("/proc/self/exe" for the current program), or returns -1. The child inherits only the
// standard streams, and is killed when the calling thread ends for any reason.
pid_t start_child(const std::string& path, const std::vector<std::string>& arguments);
// Kills the child, and waits until it has exited.
void kill_child(pid_t child);

}  // namespace workloads::agents
