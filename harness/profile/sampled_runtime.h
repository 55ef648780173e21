// Recognises the language runtime in which a whole program's samples were taken.
#pragma once

#include <optional>
#include <string>

#include "harness/profile/sampler.h"

namespace harness {

// A language runtime in which the samples were taken. Its own functions reveal little about the program that it runs.
struct Runtime {
  std::string name;                 // "Python 3.11"
  bool has_profiler_hook = false;   // ProgramStackSampler can look into it.
  bool has_function_names = false;  // The runtime wrote a perf map with the program's functions.
};
std::optional<Runtime> runtime_of(const Watched& watched);

}  // namespace harness
