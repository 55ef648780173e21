#include "harness/impact/trapped_arm.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>

#include "harness/binary/trapped_copy.h"
#include "harness/process/starting/started_program.h"

namespace harness {

namespace fs = std::filesystem;

TrappedArm::TrappedArm(const Arm& arm, const std::set<std::string>& altered, std::size_t number) : arm_(arm) {
  const std::string ending = fmt::format("{}{}-{}", trapped_ending, getpid(), number);
  const std::string executable = (fs::path(arm.suite.folder) / program_path(arm.suite.command)).lexically_normal();
  copy_ = executable + ending;
  is_written_ = write_trapped(executable, altered, copy_);
  arm_.suite.command[program_index(arm.suite.command)] += ending;
  arm_.suite.layouts.clear();
}

TrappedArm::~TrappedArm() {
  std::error_code ignored;
  fs::remove(copy_, ignored);
}

}  // namespace harness
