// Runs commands as run_all() does, and lets the caller look at their processes in between.
#pragma once

#include <chrono>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "harness/process/process.h"

namespace harness {

struct Supervisor {
  std::chrono::milliseconds interval = {};
  // Takes the IDs of the processes that still run. Returns "", or the failure with which all of them are to be ended.
  std::function<std::string(std::span<const int>)> check = {};
};

std::vector<Outcome> run_supervised(const std::vector<Command>& commands, const std::vector<Limits>& limits,
                                    const std::function<void()>& started, const Supervisor& supervisor);

}  // namespace harness
