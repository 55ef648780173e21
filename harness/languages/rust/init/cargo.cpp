// Detects Cargo packages whose benches use criterion or divan.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <regex>
#include <set>

#include "harness/discovery/ecosystem.h"
#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/rust/cargo_bench.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"

namespace setup::cargo_ecosystem {
namespace {

using namespace harness;
using nlohmann::json;
namespace fs = std::filesystem;

struct Bench {
  std::string name, package, folder, source;  // paths are relative to the current folder
  std::string features;                       // the required features, comma-separated
};

// Returns the folders of packages that may have benches, starting with the current folder. The packages needn't all be
// in the same workspace. Packages that `cargo vendor` copied belong to other projects.
std::vector<std::string> candidate_package_folders(const std::vector<std::string>& files) {
  const std::set<std::string> known(files.begin(), files.end());
  std::vector<std::string> folders;
  if (fs::exists("Cargo.toml")) folders.emplace_back(".");
  for (const std::string& file : files) {
    if (!file.ends_with("/Cargo.toml")) continue;
    const std::string folder = folder_of(file), benches = folder + "/benches/";
    if (known.contains(folder + "/.cargo-checksum.json")) continue;
    const auto first = known.lower_bound(benches);
    if ((first != known.end() && first->starts_with(benches)) ||
        whole_file(file).value_or("").find("[[bench]]") != std::string::npos)
      folders.push_back(folder);
  }
  return folders;
}

// Returns the benches of one workspace, and adds the folders of its packages to `seen`.
std::vector<Bench> benches_of(const json& metadata, std::set<std::string>& seen) {
  const fs::path here = fs::canonical(".");
  std::vector<Bench> found;
  for (const json& package : metadata.value("packages", json::array())) {
    const fs::path folder =
        fs::path(package.at("manifest_path").get<std::string>()).parent_path().lexically_relative(here);
    seen.insert(folder);
    if (*folder.begin() == "..") continue;  // The user started init in one member of a workspace.
    for (const json& target : package.at("targets")) {
      const auto kinds = target.at("kind").get<std::vector<std::string>>();
      if (std::find(kinds.begin(), kinds.end(), "bench") == kinds.end()) continue;
      found.push_back(
          {target.at("name"), package.at("name"), folder,
           fs::path(target.at("src_path").get<std::string>()).lexically_relative(here),
           fmt::format("{}", fmt::join(target.value("required-features", std::vector<std::string>()), ","))});
    }
  }
  return found;
}

// Returns the framework that a bench or its modules use, or nothing if it's unsupported. CodSpeed's crates have names
// such as codspeed_divan_compat, and work like the crates that they replace.
std::optional<SuiteKind> kind_of(const Bench& bench, const std::vector<std::string>& files) {
  static const std::regex criterion("criterion(_compat)?(::|;|_main)"), divan("divan(_compat)?(::|;)");
  std::string text = whole_file(bench.source).value_or("");
  const std::string folder = folder_of(bench.source);
  for (const bool includes_modules : {false, true}) {
    if (std::regex_search(text, criterion)) return SuiteKind::criterion;
    if (std::regex_search(text, divan)) return SuiteKind::divan;
    if (includes_modules || text.find("#[bench]") != std::string::npos) break;
    for (const std::string& file : files) {
      if (file.ends_with(".rs") && file.starts_with(folder + "/")) text += whole_file(file).value_or("");
    }
  }
  return std::nullopt;
}

std::string unsupported_reason(const Bench& bench) {
  const bool is_nightly = whole_file(bench.source).value_or("").find("#[bench]") != std::string::npos;
  return is_nightly ? "it measures with #[bench], which only nightly Rust has; swarmperf runs benchmarks of criterion "
                      "and divan"
                    : "it uses neither criterion nor divan, and swarmperf runs only benchmarks of these";
}

// Cargo is started in the package's folder, because the package's name is ambiguous if a dependency has the same name.
// --package is only needed in a workspace root, where "default-members" may select other packages.
std::string cargo_command(const Bench& bench) {
  const bool selects_others =
      whole_file(bench.folder + "/Cargo.toml").value_or("").find("default-members") != std::string::npos;
  return "cargo bench" + (selects_others ? " --package " + harness::quoted(bench.package) : "") + " --bench " +
         harness::quoted(bench.name) + (bench.features.empty() ? "" : " --features " + harness::quoted(bench.features));
}

Preparation newest_rust() { return {.packages = {"gcc", "libc6-dev", "lld"}, .image = "rust:latest"}; }

// Returns how to build a program that the user named. Its path shows which target it is.
Recipe recipe_for(const std::string& program_file) {
  static const std::regex pattern("target/release/(examples/)?([^/]+)");
  std::smatch found;
  if (!fs::exists("Cargo.toml") || !std::regex_match(program_file, found, pattern)) return {};
  const char* const kind = found[1].matched ? "example" : "bin";
  return {.what = "a Rust package",
          .commands = {fmt::format("cargo build --release --{} {}", kind, harness::quoted(found[2].str()))},
          .preparation = newest_rust()};
}

Recipe find(Search& search) {
  if (!search.may_build) return recipe_for(search.program);
  const std::vector<std::string> files = project_files(), folders = candidate_package_folders(files);
  if (folders.empty()) return {};
  Recipe recipe;
  recipe.what = "a Rust package";
  recipe.preparation = newest_rust();
  if (!is_installed("cargo")) {
    recipe.obstacle = "cargo is not installed: https://rustup.rs, or apt-get install cargo";
    return recipe;
  }
  std::vector<Bench> benches;
  std::set<std::string> seen;
  for (const std::string& folder : folders) {
    if (seen.contains(folder)) continue;  // already covered by its workspace
    const ShellResult metadata =
        shell("cargo metadata --no-deps --format-version 1", folder, {}, 600, Command::Keep::whole);
    if (metadata.exit != 0) {
      recipe.suites.push_back({folder == "." ? "cargo" : folder, "env -C " + harness::quoted(folder) + " cargo bench",
                               "cargo cannot describe the package: " + error_in(metadata.errors),
                               SuiteKind::criterion});
      continue;
    }
    const std::vector<Bench> more = benches_of(json::parse(metadata.output, nullptr, false), seen);
    benches.insert(benches.end(), more.begin(), more.end());
  }
  if (benches.empty() && recipe.suites.empty()) return {};
  for (const Bench& bench : benches) {
    const bool has_unique_name = std::count_if(benches.begin(), benches.end(),
                                               [&](const Bench& other) { return other.name == bench.name; }) == 1;
    const std::optional<SuiteKind> kind = kind_of(bench, files);
    std::vector<FoundSuite> suite = {{has_unique_name ? bench.name : bench.package + "/" + bench.name, "",
                                      kind ? "" : unsupported_reason(bench), kind.value_or(SuiteKind::criterion)}};
    make_names_unique(suite, recipe.suites, bench.folder);
    const std::string program = cargo_bench_executable(suite[0].name), command = cargo_command(bench);
    set_built_by(suite[0], command, bench.folder);
    if (suite[0].problem.empty()) {
      search.say("building " + suite[0].name + ": " + command);
      const std::string error = search.build_shared(suite[0].build, {program}) ? "" : run_and_get_error(suite[0].build);
      if (!error.empty()) {
        suite[0].problem = "it does not build: " + error;
        search.say(failed_attempt_line(error));
      }
    }
    try_listing(suite, search.say);
    reserve_names(suite, search.taken);
    recipe.suites.push_back(suite[0]);
    if (suite[0].problem.empty()) append_new(recipe.commands, suite[0].build);
  }
  return recipe;
}

Preparation needs(const UsedCommands& commands) { return commands.name({"cargo"}) ? newest_rust() : Preparation(); }

ECOSYSTEM({.rank = 30, .find = find, .needs = needs});

}  // namespace
}  // namespace setup::cargo_ecosystem
