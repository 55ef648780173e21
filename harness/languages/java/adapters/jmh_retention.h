// Measures the memory that a JMH benchmark retains. JMH collects the garbage before each iteration, and the JVM logs
// the size of all live objects. That needs Java 9 or later.
#pragma once

#include "harness/process/memory/allocation_counter.h"

namespace harness {

// Changes JMH's options, and returns those that the JVM needs.
std::string prepare_jmh_retention(const CountingJob& job, Command& command);
AllocationCount read_jmh_retention(const CountingJob& job);

}  // namespace harness
