// Provides main() for suites that link swarmperf::bench_main.
#include <string>

#include "harness/bench/native_host.h"

int main(int argc, char** argv) {
  const auto force_isa = [](const std::string& isa) { return isa == "default"; };
  return bench::native_main(argc, argv, {{"default"}, force_isa, [] { return std::string("default"); }});
}
