// Conventions of third-party Google Benchmark executables: the meaning of suffixes in benchmark names, and the
// environment variables that act as flags.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

// Returns the clock that a name's suffixes select. Several threads need the wall clock; /threads:1 changes nothing.
std::string_view clock_named_in(const std::string& benchmark);
bool names_several_threads(std::string_view benchmark, std::string_view key = "/threads:");

// Returns the value of --benchmark_min_time with which one repetition lasts as long as all those of this command,
// within the two limits. A number of iterations stays as it is.
std::string own_min_time(const std::vector<std::string>& command, double min_s, double max_s);

// Google Benchmark also reads each flag from the environment. Values that users set for their own runs would change
// what it lists, measures and writes when swarmperf runs it.
const std::vector<std::string>& flags_in_environment();

}  // namespace harness
