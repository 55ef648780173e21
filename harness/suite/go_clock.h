// Gives benchmarks of Go the clock of fair_clock/ and the offset of heap_offset.h, which their programs cannot load:
// the go tool replaces and adds files of Go's own package "testing" while it builds (`go help build`, -overlay).
// Nothing that is installed or checked in changes.
#pragma once

#include <string>

namespace harness {

// The value of GOFLAGS for builds in this folder: what holds there already, and the files to replace. "" where that
// cannot be had: without the go tool, before Go 1.16, with one that it fetched for the project, with an -overlay of
// somebody's own, and where "testing" is not written as expected.
std::string go_flags(const std::string& folder);

// The text of all files that these flags add.
std::string go_additions();

// What times benchmarks in a file of "testing", by the new clock; "" where nothing does.
std::string with_own_time(const std::string& source);

// Changes benchmark.go so that benchmarks run in the order of -test.bench, less time goes into finding b.N, a slow
// first call isn't taken for the result, and the clock sums up each benchmark. Leaves out each change whose place isn't
// written as expected.
std::string with_own_schedule(std::string source);

}  // namespace harness
