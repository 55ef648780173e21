// Guesses from names alone which benchmarks a change reaches. The guess only decides what is tried or measured first.
#pragma once

#include <string>
#include <vector>

namespace harness {

// Returns a value from 0 to below 1 for each benchmark. It's high if the benchmark's name shares words with the names
// of the changed files and functions, and few other benchmarks have these words.
std::vector<double> name_likeness(const std::vector<std::string>& benchmarks, const std::vector<std::string>& changed);

// Returns a benchmark's name without its parameters: "BM_parse" for "BM_parse/100", and "a/b.py::test_c" for
// "a/b.py::test_c[1]".
std::string family_of_benchmark(const std::string& name);

}  // namespace harness
