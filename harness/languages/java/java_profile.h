// Samples the stacks of a JMH benchmark with the JDK's Flight Recorder, which sees through inlining.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/profile/stack_sampler.h"

namespace harness {

// JMH's own JVM and those that it starts to probe Java's features write recordings, too. Returns the path of one that
// has samples of a benchmark, or else of any. Throws Error(no_verdict) if the folder is empty.
std::string find_benchmark_recording(const std::string& folder);

std::unique_ptr<StackSampler> make_java_stack_sampler();

// Parses the output of `jfr print`, and keeps the stacks that are inside JMH's loop. A frame's file is derived from its
// class, as in "org/example/Parser.java".
std::vector<StackSample> parse_flight_samples(const std::string& printed);

}  // namespace harness
