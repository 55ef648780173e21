// Describes Rust and its benchmarking tools.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>
#include <string>

#include "harness/config/toml_reader.h"
#include "harness/git/repository.h"
#include "harness/languages/rust/cargo_bench.h"
#include "harness/process/language.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/error.h"
#include "harness/versions/version_pair.h"

namespace harness {
namespace {

// `cargo bench` starts a benchmark through the runner that its settings name. A suite that starts the executable
// directly bypasses the runner, so it would miss a change to the runner.

// Returns Cargo's settings files in both commits, relative to the project's folder. A build command may change its
// folder, so the files of all folders count.
std::set<std::string> settings_files(Repository& repository, const Checkout& base, const Checkout& head) {
  std::set<std::string> files;
  for (const Checkout* checkout : {&base, &head}) {
    for (const std::string& file : repository.files_of(*checkout)) {
      const std::filesystem::path path = "/" + file;
      if (path.parent_path().filename() == ".cargo" && path.stem() == "config")
        files.insert(path.lexically_relative("/" + repository.inside()));
    }
  }
  return files;
}

// Serialises the runner settings, so that they can be compared. If the file can't be parsed, returns its whole text.
std::string runners_in(const std::string& settings, const std::string& file) {
  try {
    const toml::table table = parse_toml(settings, file);
    std::ostringstream runners;
    if (const toml::table* const targets = table["target"].as_table()) {
      for (const auto& [name, target] : *targets) {
        const auto runner = toml::node_view<const toml::node>(target)["runner"];
        if (runner) runners << name.str() << '=' << runner << '\n';
      }
    }
    return runners.str();
  } catch (const Error&) {
    return settings;
  }
}

// Throws Error(no_verdict) if the two commits name different runners, and the new version has such a suite.
void refuse_changed_cargo_runner(VersionPair& sides, Repository& repository, const Checkout& base,
                                 const Checkout& head) {
  const Version& version = sides.head;
  const auto suite = std::ranges::find_if(version.suites, [](const SuiteSpec& one) {
    return (one.kind == SuiteKind::criterion || one.kind == SuiteKind::divan) && program_path(one.command) != "cargo";
  });
  if (suite == version.suites.end()) return;
  for (const std::string& file : settings_files(repository, base, head)) {
    const auto runners_of = [&](const Checkout& checkout) {
      return runners_in(repository.file_of(checkout, file).value_or(""), file);
    };
    if (runners_of(base) == runners_of(head)) continue;
    throw Error(
        Exit::no_verdict,
        fmt::format(
            "this change alters the runner in {}, but suite {} starts its executable without cargo; "
            "instead of built_by, write this into the suite in bench.toml: command = \"cargo bench --bench NAME\"",
            file, suite->name));
  }
}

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
