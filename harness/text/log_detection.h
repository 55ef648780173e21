// Detects whether the output goes to a log or to a terminal.
#pragma once

#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdlib>

namespace harness {

// Returns whether stdout is a pipe, a file, or the pseudo-terminal of a CI job, whose width is 80 or unset.
inline bool is_output_a_log() {
  winsize size = {};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0) return true;
  return std::getenv("CI") != nullptr && (size.ws_col == 0 || size.ws_col == 80);
}

}  // namespace harness
