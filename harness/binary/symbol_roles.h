// Infers from a symbol's name which role a function or variable plays in a benchmark. C++ names follow the Itanium C++
// ABI, chapter 5; Go has its own scheme.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

// Classifies a function by its parameters: whether it takes a benchmark::State&, and whether it takes anything else.
// `params` denotes a factory for the work that harness/bench times.
enum class BenchmarkSignature { nothing, state, state_and_more, const_state, params };
BenchmarkSignature benchmark_signature(std::string_view symbol);

// Whether a function initialises the static variables of a file.
bool is_initialiser(std::string_view symbol);

// Whether a Go program calls this function before its benchmarks: it initialises a package, or is TestMain.
bool runs_first_in_go(std::string_view symbol);
// Whether a Go function is named like a test. Tests don't run during benchmarks.
bool is_test_in_go(std::string_view symbol);
// Go programs start other processes with this function.
inline constexpr std::string_view go_starter = "syscall.forkExec";

// Strips the return type, scope and template arguments: "void ns::BM_sort<std::vector<int>>" -> "BM_sort".
std::string plain_name(std::string name);

// Whether a function belongs to Google Benchmark itself. Its internal state isn't an input of the measured code.
bool is_google_benchmark_symbol(std::string_view symbol);

// Whether a variable is a benchmark registry, which every registration writes and no benchmark reads.
bool is_registry(std::string_view symbol);

// Whether calling this shared-library function can affect later code, other than through its result and its pointer
// arguments. Unknown functions are assumed to have such effects.
bool has_hidden_effect(std::string_view symbol);

// The parts of a Google Benchmark name: the name from the source, followed by arguments.
struct BenchmarkName {
  std::string function;             // "BM_sort" in "BM_sort<int>/100/threads:2"
  std::vector<std::string> others;  // the parts that aren't arguments: {"find"} in "Fixture/find/8"
};
BenchmarkName parsed_name(const std::string& benchmark);

}  // namespace harness
