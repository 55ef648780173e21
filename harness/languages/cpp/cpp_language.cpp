// Describes C and C++, and their benchmarking tools.
#include <iterator>

#include "harness/process/language.h"
#include "harness/support/c_files.h"

namespace harness {

Language describe_cpp() {
  return {
      .name = "C, C++",
      .tools = {{.kind = SuiteKind::benchmark,
                 .title = "Google Benchmark",
                 .measures_as_long_as_asked = true,
                 .texts_in_executable = {"benchmark_list_tests", "libbenchmark.so"}},
                {.kind = SuiteKind::catch2,
                 .title = "Catch2",
                 .is_test_framework = true,
                 .texts_in_executable = {"benchmark-samples"}},
                {.kind = SuiteKind::nanobench,
                 .title = "nanobench",
                 .texts_in_executable = {"9nanobench"},  // the mangled form of ankerl::nanobench
                 .is_recognised_by_output = true}},
      .source_endings = std::vector(std::begin(c_source_endings), std::end(c_source_endings)),
      .header_endings = std::vector(std::begin(c_header_endings), std::end(c_header_endings)),
      .marker = R"(^[[:space:]]*BENCHMARK[A-Z0-9_]* *\(|benchmark::(State|RegisterBenchmark)|nanobench::|^BENCH[ {(])",
      .declaration = {.words = {"BENCHMARK"}, .name = R"(\bBENCHMARK(?:_F|_CAPTURE|_TEMPLATE)?\(\s*(\w+))"},
      .takes_compiler_flags = true,
      .library_paths = {"/usr/include/", "/usr/lib/", "/usr/local/include/", "/include/c++/", "/_deps/", "/sysdeps/"}};
}

}  // namespace harness
