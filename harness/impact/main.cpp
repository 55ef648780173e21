// Prints each benchmark whose code differs, followed by the changed functions that it reaches, separated by tabs.
// Usage: same_code BEFORE AFTER BENCHMARK..., where BEFORE and AFTER are comma-separated object files of an executable.
// This tool is for studies; `swarmperf gate` does the same for commits.
#include <cstdio>
#include <exception>
#include <sstream>
#include <string>

#include "harness/impact/reachability.h"
#include "harness/support/whole_file.h"

namespace {

using namespace harness;

Reachability analyse_object_files(const std::string& objects) {
  CodeGraph graph;
  std::istringstream names(objects);
  for (std::string name; std::getline(names, name, ',');) {
    const std::string problem = graph.add(name, whole_file(name).value_or(""));
    if (!problem.empty()) throw std::runtime_error(problem);
  }
  graph.join();
  return Reachability(std::move(graph));
}

}  // namespace

int main(int count, char** arguments) {
  if (count < 4) {
    std::fprintf(stderr, "usage: same_code BEFORE.o[,...] AFTER.o[,...] BENCHMARK...\n");
    return 2;
  }
  try {
    const Reachability before = analyse_object_files(arguments[1]), after = analyse_object_files(arguments[2]);
    for (int i = 3; i < count; ++i) {
      const std::vector<std::uint32_t> entry_points = after.beginnings_of(arguments[i]);
      if (before.identity(before.beginnings_of(arguments[i])) == after.identity(entry_points)) continue;
      std::string line = arguments[i];
      for (const std::string& function : after.changed_since(before, entry_points)) line += '\t' + function;
      std::puts(line.c_str());
    }
  } catch (const std::exception& error) {
    std::fprintf(stderr, "same_code: %s\n", error.what());
    return 1;
  }
}
