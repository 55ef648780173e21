// Picks the warnings out of what a process printed.
#pragma once

#include <string>

#include "harness/process/process.h"

namespace harness {

// Returns the first few different ones, a line each, without the file and line in front of them. pytest prints them on
// stdout, so that's searched, too.
std::string printed_warnings(const Outcome& outcome);

}  // namespace harness
