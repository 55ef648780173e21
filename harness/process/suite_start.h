// The steps that listing a suite and launching it have in common.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/process/process.h"
#include "harness/process/protocol/google_benchmark.h"
#include "harness/process/starting/private_folders.h"
#include "harness/process/suite.h"

namespace harness {

inline constexpr std::int64_t max_result_bytes = 64 << 20;

inline Command command_to_start(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) {
  Command command;
  command.arguments = suite.command;
  command.arguments.insert(command.arguments.end(), lane_arguments.begin(), lane_arguments.end());
  command.folder = suite.folder;
  if (suite.kind == SuiteKind::benchmark) command.removed = flags_in_environment();
  use_own_folders(command, suite);
  return command;
}

}  // namespace harness
