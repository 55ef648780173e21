// Earlier names for the declarations of the header below.
#pragma once

#include "harness/process/adapter.h"

namespace harness {

using Question = AdapterRequest;
using Tested = TestedVersions;
inline std::string told_by(const std::vector<std::string>& arguments, const Command& like, const char* expression) {
  return match_command_output(arguments, like, expression);
}

}  // namespace harness
