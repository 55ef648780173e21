// Describes Rust and its benchmarking tools.
#include "harness/languages/rust/cargo_bench.h"
#include "harness/languages/rust/cargo_runner.h"
#include "harness/process/language.h"

namespace harness {
namespace {

bool starts_cargo_bench(const std::vector<std::string>& words) {
  return names_program(words, "cargo") && names_program(words, "bench");
}

}  // namespace

Language describe_rust() {
  return {.name = "Rust",
          .tools = {{.kind = SuiteKind::criterion,
                     .title = "criterion",
                     .is_started_by = starts_cargo_bench,
                     .command_compiles = true},
                    {.kind = SuiteKind::divan, .title = "divan"}},
          .source_endings = {".rs"},
          .marker = R"(criterion_(group|main)!|\.bench_(function|with_input)\(|#\[(divan::)?bench|divan::main)",
          .declaration = {.words = {"bench_"}, .name = R"re(\bbench_(?:function|with_input)\(\s*"([^"]+)")re"},
          .settings_folder = ".cargo",
          .settings_files = {"config.toml", "config"},  // for their [env] table (cargo_variables.h)
          .library_paths = {"/rustc/", "/rust/deps/", "/rustlib/", "/registry/src/", "/git/checkouts/"},
          .built_by = cargo_bench_commands,
          .check_commits = refuse_changed_cargo_runner};
}

}  // namespace harness
