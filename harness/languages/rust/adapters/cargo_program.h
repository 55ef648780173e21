// Helpers for Rust benchmarks, which run as `cargo bench --bench parse`, or as an executable that is kept with a build.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "harness/process/starting/started_program.h"

namespace harness {

// The program that a suite starts: either cargo or the benchmark executable.
struct CargoProgram : StartedProgram {
  bool is_cargo() const { return program.filename() == "cargo"; }
  // Returns the file that names the program's crates: the executable, or Cargo.lock. The file might not exist.
  std::string source() const;
  // Returns the version of the first of these crates that the program was built with, such as "0.5.1", or "" if that's
  // unknown.
  std::string version_of(std::initializer_list<std::string_view> crates) const;
};

CargoProgram cargo_program(const Command& command);

// Prepares a command for benchmark options. cargo only passes on the options after "--". An executable gets --bench,
// without which it only tests that its benchmarks run, and the environment variables that cargo would set.
void begin_benchmark_options(Command& command);

}  // namespace harness
