// Parses the lines of `go test -bench`: "BenchmarkX/n=10-8  100000  993 ns/op  512 B/op  3 allocs/op". Output of the
// code under test can appear between these lines, and in the middle of them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/formats/settings_in_names.h"
#include "harness/model/model.h"

namespace harness {

struct GoLine {
  std::string package, name;
  std::size_t number = 0;
  std::int64_t iterations = 0;
  std::vector<std::pair<double, std::string>> values;  // with their units
  Settings settings = {};                              // from earlier lines such as "commit: aaaaaaa"
};

// The properties of a metric from a line such as "Unit hits/op better=higher", as benchstat reads it.
struct GoUnit {
  std::optional<Better> better = {};
  bool is_exact = false;
};

struct GoOutput {
  std::vector<GoLine> lines;
  std::map<std::string, GoUnit> units;
  Settings settings = {};  // the last value of each setting
  int processors = 0;      // GOMAXPROCS, if there is a line such as "gomaxprocs: 8"
  std::vector<Finding> findings;
};

GoOutput read_go_lines(const std::string& text);

// Extracts the plain output from the events of `go test -json`, package by package.
std::string unwrapped_go_output(const std::string& text);
bool is_wrapped_go_output(const std::string& text);

}  // namespace harness
