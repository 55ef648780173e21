// Reads the names of code that is generated at run time. On request, Python 3.12 and Java 17 or newer write them to
// /tmp/perf-PID.map, in the format of Linux perf.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/process/process.h"

namespace harness {

class PerfMap {
 public:
  PerfMap() = default;
  explicit PerfMap(const std::string& text);

  struct Function {
    std::uint64_t start, end;
    std::string name;        // "parse (parse.py)" or "com.example.Parser.parse"; runtime internals are in brackets
    bool is_python = false;  // If so, the code is only a trampoline into the interpreter.
  };
  const Function* at(std::uint64_t address) const;  // nullptr if none is known
  bool empty() const { return functions_.empty(); }

 private:
  std::vector<Function> functions_;  // sorted by start
};

// Sets the variables that enable the map. Other programs and older runtimes ignore them.
void ask_for_perf_map(Command& command);

// Reads the map of a process that has exited, and removes the file.
PerfMap take_perf_map(int process);

}  // namespace harness
