// Earlier names for the declarations of the header below.
#pragma once

#include "harness/discovery/trial_build.h"

namespace setup {

using ShownBuilds = ScopedBuildProgress;
inline harness::ShellResult try_line(const std::string& line, double limit_s = build_limit_s) {
  return run_build_command(line, limit_s);
}
inline std::string error_of(const std::vector<std::string>& commands) { return run_and_get_error(commands); }

}  // namespace setup
