// Makes a benchmark's C library keep freed memory instead of returning it to the kernel.
//
// By default, glibc trims the heap once 128 KiB at its end are free. A benchmark that frees that much in each iteration
// faults the same pages in again in the next one. Whether that happens depends on what else is at the end of the heap:
// BenchmarkStyle/7/190 of FTXUI takes 0.56 ms in some processes, and 2.7 ms in others.
#pragma once

#include "harness/process/process.h"

namespace harness {

// Sets glibc's two thresholds, except for any that is already set in the harness's environment.
void keep_freed_memory(Command& command);

}  // namespace harness
