// A child process that keeps running while the harness does other work, as a server does. Its output goes to a file in
// memory, so that it never waits for a reader. process.cpp implements it, with the code that starts all children.
#pragma once

#include <memory>
#include <string>

#include "harness/process/process.h"

namespace harness {

class BackgroundProcess {
 public:
  // The thread that creates the object has to outlive it, because the kernel kills the process when that thread exits.
  explicit BackgroundProcess(Command command);
  // Sends SIGTERM to the process's group, and kills the group if the process hasn't ended after 0.4 s. If the command
  // is `measured`, descendants in other groups are killed, too.
  ~BackgroundProcess();

  int id() const;
  // Sends SIGTERM without waiting, so that several processes can shut down at once.
  void ask_to_end();
  // Waits up to `wait_ms` for the process to end. Throws Error if the user interrupts swarmperf.
  bool has_ended(int wait_ms = 0);
  // Returns how the process ended, without its output.
  Outcome outcome() const;
  // Returns the end of stdout and stderr. Call it regularly, because it also frees the earlier output.
  std::string output();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace harness
