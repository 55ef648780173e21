// Describes Go and `go test`.
#include "harness/languages/language.h"

namespace harness {
namespace {

bool starts_go_test(const std::vector<std::string>& words) {
  return names_program(words, "go") && names_program(words, "test");
}

}  // namespace

Language describe_go() {
  return {.name = "Go",
          .tools = {{.kind = SuiteKind::go,
                     .title = "`func BenchmarkX`",
                     .measures_as_long_as_asked = true,
                     .is_started_by = starts_go_test,
                     .command_compiles = true,
                     .files = {.data_folder = "testdata", .startup_code = {"func init(", "func TestMain("}}}},
          .source_endings = {".go"},
          .benchmark_ending = "_test.go",
          .marker = R"(\*testing\.B[,)])",
          .declaration = {.words = {"func Benchmark"}, .name = R"(\bfunc (Benchmark(?:[^a-z(]\w*)?)\()"}};
}

}  // namespace harness
