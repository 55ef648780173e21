// Compares two benchmark executables and prints a line for each benchmark: compare ./old_bench ./new_bench
#include <cstdio>
#include <string>

#include "harness/engine.h"

int main(int argc, char** argv) {
  if (argc != 3) {
    std::fprintf(stderr, "usage: %s OLD NEW\n", argv[0]);
    return 2;
  }
  using harness::Source;
  try {
    const auto store = harness::open_sqlite("compare.db", harness::Access::write);
    const harness::ComparisonResult compared =
        harness::Engine(*store).compare({.base = {Source::Kind::command, argv[1]},
                                         .head = {Source::Kind::command, argv[2]},
                                         .measuring = {.time_limit_s = 60}});
    for (const harness::Verdict& v : compared.verdicts) {
      const std::string& verdict = v.verdict.text();  // slower, faster, same, unsure ...
      std::printf("%-8s %s\n", verdict.c_str(), v.series.benchmark.c_str());
    }
    return compared.exits.front() == harness::Exit::ok ? 0 : 1;
  } catch (const harness::Error& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return int(error.exit);
  }
}
