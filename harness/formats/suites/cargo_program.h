// Benchmarks that cargo builds: `cargo bench --bench parse`, or the executable itself, which can be kept with a build.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "harness/suite/started_program.h"

namespace harness {

// cargo or the executable.
struct CargoProgram : StartedProgram {
  bool is_cargo() const { return program.filename() == "cargo"; }
  // The executable and cargo's lock file name its crates. Either may be missing.
  std::string source() const;
  // Of the first of these crates that it was built with, such as "0.5.1"; "" if that can't be told.
  std::string version_of(std::initializer_list<std::string_view> crates) const;
};

CargoProgram cargo_program(const Command& command);

// Makes room for options of the benchmarks, which cargo keeps for itself unless they stand behind "--". Executables get
// the option that cargo gives them: without it, they only test that their benchmarks run. They also get cargo's
// variables.
void begin_options(Command& command);

}  // namespace harness
