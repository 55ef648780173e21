// A minimal benchmark framework for reach_edits.py: the type that identifies a benchmark, and a checksum of its work.
#pragma once

#include <cstdint>
#include <cstdio>
#include <cstring>
#include <string_view>

namespace benchmark {

class State {
 public:
  void take(std::uint64_t value) { sum = (sum ^ value) * 0x100000001b3; }
  void take(std::string_view text) {
    for (const char c : text) take(std::uint64_t(c));
  }
  std::uint64_t sum = 0xcbf29ce484222325;
};

}  // namespace benchmark

struct Named {
  const char* name;
  void (*run)(benchmark::State&);
};

// Runs the benchmark that the first argument names, and prints its checksum.
template <std::size_t count>
int run_named(const Named (&all)[count], int arguments, char** values) {
  for (const Named& one : all) {
    if (arguments < 2 || std::strcmp(values[1], one.name) != 0) continue;
    benchmark::State state;
    one.run(state);
    std::printf("%016llx\n", static_cast<unsigned long long>(state.sum));
    return 0;
  }
  return 1;
}
