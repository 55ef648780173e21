// Reads measurements, in any unit, from a program's output: lines such as "METRIC loss=2.31", which optimisation loops
// print, or a line that matches a pattern in bench.toml. If a number appears several times, the last one counts.
#pragma once

#include <string>
#include <vector>

#include "harness/process/process.h"
#include "harness/process/suite.h"

namespace harness {

// Returns a benchmark for each number: "train/loss", or "train" if the suite has only one.
std::vector<Benchmark> benchmarks_of_numbers(const SuiteSpec& suite);

// Returns the benchmark's number in its base unit. Throws std::runtime_error if the program didn't print it, or printed
// something else instead.
double printed_number(const SuiteSpec& suite, const Benchmark& benchmark, const Outcome& outcome);

// Returns the name under which the program prints that number, or "" if the benchmark's name includes it or a pattern
// finds it.
std::string printed_name(const SuiteSpec& suite, const Benchmark& benchmark, const Outcome& outcome);

// Parses "less" or "more", or one of them for each number, as in "loss=less". Throws Error(usage).
std::vector<PrintedNumbers::Number> parse_number_directions(const std::vector<std::string>& words);

// Returns the names in METRIC lines, in order.
std::vector<std::string> metric_names(const Outcome& outcome);

}  // namespace harness
