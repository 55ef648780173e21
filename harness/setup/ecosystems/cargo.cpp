// Packages of Cargo whose benches use criterion or divan. Cargo names its executables by a hash of their settings, and
// leaves those of other commits beside them: it is asked which one it made.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <regex>
#include <set>

#include "harness/refs/shell.h"
#include "harness/setup/ecosystem.h"
#include "harness/setup/project_files.h"
#include "harness/setup/trial_build.h"
#include "harness/whole_file.h"

namespace setup::cargo_ecosystem {
namespace {

using namespace harness;
using nlohmann::json;
namespace fs = std::filesystem;

constexpr const char* programs = "target/swarmperf";  // target/ is ignored in every package that cargo made

struct Bench {
  std::string name, package, folder, source;  // paths from here
  std::string features;                       // without which cargo doesn't build it, with commas
  std::string workspace;                      // a folder in it, where cargo knows the package by its name
};

// Folders of packages that may have benches, this one first: not all need to be in its workspace. What `cargo vendor`
// copied belongs to other projects.
std::vector<std::string> likely_folders(const std::vector<std::string>& files) {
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

// The benches of one workspace. Adds the folders of its packages to `seen`.
std::vector<Bench> benches_of(const json& metadata, const std::string& workspace, std::set<std::string>& seen) {
  const fs::path here = fs::canonical(".");
  std::vector<Bench> found;
  for (const json& package : metadata.value("packages", json::array())) {
    const fs::path folder =
        fs::path(package.at("manifest_path").get<std::string>()).parent_path().lexically_relative(here);
    seen.insert(folder);
    for (const json& target : package.at("targets")) {
      const auto kinds = target.at("kind").get<std::vector<std::string>>();
      if (std::find(kinds.begin(), kinds.end(), "bench") == kinds.end()) continue;
      found.push_back({target.at("name"), package.at("name"), folder,
                       fs::path(target.at("src_path").get<std::string>()).lexically_relative(here),
                       fmt::format("{}", fmt::join(target.value("required-features", std::vector<std::string>()), ",")),
                       workspace});
    }
  }
  return found;
}

// What a bench measures with; nothing for one of another kind. It may stand in its modules, too. CodSpeed's crates have
// names such as codspeed_divan_compat, and work as those that they replace.
std::optional<SuiteKind> kind_of(const Bench& bench, const std::vector<std::string>& files) {
  static const std::regex criterion("criterion(_compat)?(::|;|_main)"), divan("divan(_compat)?(::|;)");
  std::string text = whole_file(bench.source).value_or("");
  const std::string folder = folder_of(bench.source);
  for (const bool has_modules : {false, true}) {
    if (std::regex_search(text, criterion)) return SuiteKind::criterion;
    if (std::regex_search(text, divan)) return SuiteKind::divan;
    if (has_modules || text.find("#[bench]") != std::string::npos) break;
    for (const std::string& file : files) {
      if (file.ends_with(".rs") && file.starts_with(folder + "/")) text += whole_file(file).value_or("");
    }
  }
  return std::nullopt;
}

// If a group of benchmarks sets its own times, criterion ignores those of the command line, and they are often several
// seconds for each benchmark. The quick mode, which criterion has since version 0.4, ends once the result is steady.
bool needs_quick_mode(const Bench& bench, const std::string& program) {
  const std::string all_groups = "Criterion::default()";  // the command line can change their times
  std::string source = whole_file(bench.source).value_or("");
  for (std::size_t at = source.find(all_groups); at != std::string::npos; at = source.find(all_groups, at))
    source.erase(at, source.find(';', at) - at);
  const bool has_own_times =
      source.find(".measurement_time(") != std::string::npos || source.find(".warm_up_time(") != std::string::npos;
  return has_own_times &&
         whole_file(program).value_or("").find("until the significance level has been reached") != std::string::npos;
}

std::string obstacle_of(const Bench& bench) {
  const bool is_nightly = whole_file(bench.source).value_or("").find("#[bench]") != std::string::npos;
  return is_nightly ? "it measures with #[bench], which only nightly Rust has; swarmperf runs benchmarks of criterion "
                      "and divan"
                    : "it uses neither criterion nor divan, and swarmperf runs only benchmarks of these";
}

// Of a suite, whose name may be "package/bench".
std::string program_of(std::string suite) {
  std::replace(suite.begin(), suite.end(), '/', '-');
  return fmt::format("{}/{}", programs, suite);
}

// A dependency may have the name of the package, which then needs its place, too.
enum class Named { by_name, by_place };

// cargo also builds the package's own program, and names the two in the order in which they were ready.
std::string build_command(const Bench& bench, const std::string& program, Named named) {
  const std::string enter = bench.workspace == "." ? "" : "cd " + harness::quoted(bench.workspace) + " && ";
  const std::string way = fs::path(bench.folder).lexically_relative(bench.workspace);
  const std::string package = named == Named::by_name ? harness::quoted(bench.package)
                                                      : fmt::format("\"path+file://$(cd {} && pwd -P)#{}\"",
                                                                    harness::quoted(way), bench.package);
  std::string features = bench.features.empty() ? "" : " --features " + harness::quoted(bench.features);
  // Before the 2021 edition, features are those of the package where cargo starts, whichever one it builds.
  if (!features.empty() && way != ".") features.insert(0, " --manifest-path " + harness::quoted(way + "/Cargo.toml"));
  return fmt::format(
      "mkdir -p {0} && cp \"$({5}cargo bench --no-run --package {1} --bench {2}{4} "
      "--message-format=json-render-diagnostics "
      "| sed -n '/\"kind\":\\[\"bench\"/s/.*\"executable\":\"\\([^\"]*\\)\".*/\\1/p' | tail -n 1)\" {3}",
      programs, package, harness::quoted(bench.name), harness::quoted(program), features, enter);
}

// cargo starts a bench in the folder of its package.
std::string command_of(const Bench& bench, const std::string& program) {
  if (bench.folder == ".") return harness::quoted(program);
  const std::string way = fs::path(program).lexically_relative(bench.folder);
  return fmt::format("env -C {} {}", harness::quoted(bench.folder), harness::quoted(way));
}

// Returns how to build a program that the user named. Its path shows which target it is.
Recipe recipe_for(const std::string& named) {
  static const std::regex place("target/release/(examples/)?([^/]+)");
  std::smatch found;
  if (!fs::exists("Cargo.toml") || !std::regex_match(named, found, place)) return {};
  const char* const kind = found[1].matched ? "example" : "bin";
  return {.what = "a Rust package",
          .commands = {fmt::format("cargo build --release --{} {}", kind, harness::quoted(found[2].str()))},
          .preparation = {.packages = {"gcc", "libc6-dev"}, .image = "rust:latest"}};
}

Recipe find(Search& search) {
  if (!search.may_build) return recipe_for(search.program);
  const std::vector<std::string> files = project_files(), folders = likely_folders(files);
  if (folders.empty()) return {};
  Recipe recipe;
  recipe.what = "a Rust package";
  recipe.preparation = {.packages = {"gcc", "libc6-dev"}, .image = "rust:latest"};
  if (!is_installed("cargo")) {
    recipe.obstacle = "cargo is not installed: https://rustup.rs, or apt-get install cargo";
    return recipe;
  }
  std::vector<Bench> benches;
  std::set<std::string> seen;
  for (const std::string& folder : folders) {
    if (seen.contains(folder)) continue;  // its workspace has it
    const ShellResult answer =
        shell("cargo metadata --no-deps --format-version 1", folder, {}, 600, Command::Keep::whole);
    if (answer.exit != 0) {
      recipe.suites.push_back({folder == "." ? "cargo" : folder, "env -C " + harness::quoted(folder) + " cargo bench",
                               "cargo cannot describe the package: " + error_in(answer.errors), SuiteKind::criterion});
      continue;
    }
    const std::vector<Bench> more = benches_of(json::parse(answer.output, nullptr, false), folder, seen);
    benches.insert(benches.end(), more.begin(), more.end());
  }
  if (benches.empty() && recipe.suites.empty()) return {};
  for (const Bench& bench : benches) {
    const bool is_alone = std::count_if(benches.begin(), benches.end(),
                                        [&](const Bench& other) { return other.name == bench.name; }) == 1;
    const std::optional<SuiteKind> kind = kind_of(bench, files);
    std::vector<FoundSuite> suite = {{is_alone ? bench.name : bench.package + "/" + bench.name, "",
                                      kind ? "" : obstacle_of(bench), kind.value_or(SuiteKind::criterion)}};
    name_apart(suite, recipe.suites, bench.folder);
    const std::string program = program_of(suite[0].name);
    suite[0].command = command_of(bench, program);
    std::string build = build_command(bench, program, Named::by_name);
    if (suite[0].problem.empty()) {
      search.say("building " + suite[0].name);
      const auto try_build = [&] { return search.build_shared({build}, {program}) ? "" : error_of({build}); };
      std::string error = try_build();
      if (error.find("ambiguous") != std::string::npos) {
        build = build_command(bench, program, Named::by_place);
        error = try_build();
      }
      if (!error.empty()) suite[0].problem = "it does not build: " + error;
    }
    if (kind == SuiteKind::criterion && needs_quick_mode(bench, program)) suite[0].command += " --quick";
    suite[0].build = {build};
    list_each(suite, search.taken);
    recipe.suites.push_back(suite[0]);
    if (suite[0].problem.empty()) recipe.commands.push_back(build);
  }
  return recipe;
}

ECOSYSTEM({.rank = 30, .find = find});

}  // namespace
}  // namespace setup::cargo_ecosystem
