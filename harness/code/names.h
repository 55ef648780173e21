// Finds out from the names of functions and variables which part they play in a benchmark. C++ names follow the Itanium
// C++ ABI, chapter 5; Go has names of its own.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

// Whether a function takes a benchmark::State&, and whether it takes more than that.
// `params`: it makes what harness/bench times.
enum class Takes { nothing, state, state_and_more, const_state, params };
Takes taken_by(std::string_view symbol);

// Whether a function gives static variables of a file their first values.
bool is_initialiser(std::string_view symbol);

// Whether a Go program calls this function before its benchmarks: it initialises a package, or is TestMain.
bool runs_first_in_go(std::string_view symbol);
// Whether a function of Go is named like a test, which doesn't run while benchmarks do.
bool is_test_in_go(std::string_view symbol);
// Go programs start other processes with this function.
inline constexpr std::string_view go_starter = "syscall.forkExec";

// "void (anonymous namespace)::BM_sort<std::vector<int>>" -> "BM_sort".
std::string plain_name(std::string name);

// Functions of Google Benchmark itself: what they keep for themselves is no input of what is measured.
bool is_of_google_benchmark(std::string_view symbol);

// Lists of benchmarks, which every registration writes and no benchmark reads.
bool is_registry(std::string_view symbol);

// Of a function of a shared library: whether a call can change how later code runs, other than by what it returns and
// writes through pointers. A name that is not known may.
bool has_hidden_effect(std::string_view symbol);

// A benchmark's name as Google Benchmark makes it: what its source gives, and then arguments.
struct BenchmarkName {
  std::string function;             // "BM_sort" of "BM_sort<int>/100/threads:2"
  std::vector<std::string> others;  // parts that are no arguments: {"find"} of "Fixture/find/8"
};
BenchmarkName parsed_name(const std::string& benchmark);

}  // namespace harness
