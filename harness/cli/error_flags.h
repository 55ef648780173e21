// Adds the relevant command-line flag to error messages. The engine doesn't know about flags: its errors only identify
// a setting of the request.
#pragma once

#include <string>

#include "harness/support/error.h"

namespace cli {

// Returns the error's message with the flag that it concerns.
std::string with_flag(const harness::Error& error);

}  // namespace cli
