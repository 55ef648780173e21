// Adds the relevant command-line flag to error messages. The engine doesn't know about flags: its errors only identify
// a setting of the request.
#pragma once

#include <string>

#include "harness/support/error.h"

namespace cli {

// Returns the error's message with the flag that it concerns.
std::string with_flag(const harness::Error& error);

// Returns the message for an exception that swarmperf should never have thrown.
std::string internal_error_text(const std::exception& error);

}  // namespace cli
