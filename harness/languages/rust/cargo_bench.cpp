#include "harness/languages/rust/cargo_bench.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "harness/process/language.h"
#include "harness/process/starting/shell.h"
#include "harness/support/error.h"

namespace harness {
namespace {

constexpr const char* copied_benches_folder = "target/swarmperf";  // Every package that cargo creates ignores target/.

}  // namespace

std::string cargo_bench_executable(std::string suite) {
  std::ranges::replace(suite, '/', '+');  // Cargo allows no + in names, so the result is still unique.
  return fmt::format("{}/{}", copied_benches_folder, suite);
}

SuiteCommands cargo_bench_commands(const std::vector<std::string>& words, const std::string& folder,
                                   const std::string& suite) {
  const auto selects_bench = [](const std::string& word) { return word == "--bench" || word.starts_with("--bench="); };
  if (!names_program(words, "cargo") || std::ranges::count(words, "bench") == 0 ||
      std::ranges::count_if(words, selects_bench) != 1)
    throw Error(Exit::usage, "built_by has to select one bench, such as \"cargo bench --bench parse\"");
  std::string cargo = folder == "." ? "" : "cd " + harness::quoted(folder) + " && ";
  for (const std::string& word : words) {
    if (word != "--no-run") cargo += harness::quoted(word) + " ";
  }
  // Cargo also reports the package's own programs. If it reports several benches, cp fails instead of guessing.
  constexpr const char* find_executable = R"sh(sed -n '/"kind":\["bench"/s/.*"executable":"\([^"]*\)".*/\1/p')sh";
  const std::string executable = cargo_bench_executable(suite);
  return {{fmt::format("mkdir -p {} && cp \"$({}--no-run --message-format=json-render-diagnostics | {})\" {}",
                       copied_benches_folder, cargo, find_executable, harness::quoted(executable))},
          harness::quoted(std::filesystem::path(executable).lexically_relative(folder).string()),
          executable};
}

}  // namespace harness
