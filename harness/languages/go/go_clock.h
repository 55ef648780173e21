// Gives Go benchmarks the clock of fair_clock/ and the offset of process/memory/heap_offset.h. Go programs can't
// preload libraries, so the go tool replaces and adds files in the "testing" package at build time (`go help build`,
// -overlay). No installed or checked-in file changes.
#pragma once

#include <map>
#include <string>

namespace harness {

// Adds the overlay to GOFLAGS, for builds in this folder. If Go has downloaded a toolchain for the project, it also
// sets GOROOT and PATH. It changes nothing without the go tool, before Go 1.16, if the user has an -overlay already, or
// if the source of "testing" isn't as expected.
void add_go_variables(const std::string& folder, std::map<std::string, std::string>& variables);

// Returns the text of all files that these flags add.
std::string go_additions();

// Rewrites a file of "testing" to use the new clock. Returns "" if the file doesn't read the clock.
std::string with_own_time(const std::string& source);

// Changes benchmark.go so that overlay/own_rounds.go chooses the number of iterations, and benchmarks run in the order
// of -test.bench. Changes nothing unless all of the expected text is there.
std::string with_own_schedule(std::string source);

}  // namespace harness
