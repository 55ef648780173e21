// Picks the warnings out of what a process printed.
#pragma once

#include <string>

#include "harness/process/process.h"

namespace harness {

// Returns the first few distinct warnings, one per line, without their leading file name and line number. pytest prints
// warnings on stdout, so stdout is searched, too.
std::string printed_warnings(const Outcome& outcome);

}  // namespace harness
