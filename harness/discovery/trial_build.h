// Runs build commands once during init, exactly as they will be written to bench.toml.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/process/starting/shell.h"

namespace setup {

constexpr double build_limit_s = 3600;

// While an instance exists, `show` periodically receives the latest line of a trial build's output, because large
// projects take minutes to build.
class ScopedBuildProgress {
 public:
  explicit ScopedBuildProgress(std::function<void(const std::string&)> show);
  ~ScopedBuildProgress();
  ScopedBuildProgress(const ScopedBuildProgress&) = delete;
  ScopedBuildProgress& operator=(const ScopedBuildProgress&) = delete;
};

// Runs a command line in the shell. The result's `output` has both stdout and stderr.
harness::ShellResult run_build_command(const std::string& line, double limit_s = build_limit_s);

// Returns the first error in a build's output as one line, or the last line if no error is recognised.
std::string error_in(const std::string& output);

// Runs the commands in the shell, one after the other. Returns the first error, or "".
std::string run_and_get_error(const std::vector<std::string>& commands);

bool is_installed(const std::string& program);

}  // namespace setup
