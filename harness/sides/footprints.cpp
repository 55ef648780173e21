#include "harness/sides/footprints.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <limits>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>

#include "harness/hash_text.h"
#include "harness/launches/groups.h"
#include "harness/launches/side_by_side.h"
#include "harness/refs/artefacts.h"
#include "harness/suite/adapter.h"
#include "harness/suite/opened_files.h"
#include "harness/suite/own_folders.h"
#include "harness/suite/started_program.h"
#include "harness/suite/temporary.h"
#include "harness/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr double traced_s = 0.06;             // A process of a pair measures for as long.
constexpr double whole_program_limit_s = 10;  // Tracing a longer run would cost more than it can save.

// Returns the adapter of a tool that runs each benchmark of a file, or of the whole suite, once if it's given no time.
const Adapter* adapter_with_parts(const SuiteSpec& suite) {
  if (suite.kind == SuiteKind::benchmark || is_whole_program(suite.kind)) return nullptr;
  const Adapter& adapter = adapter_of(suite.kind);
  return adapter.part_of ? &adapter : nullptr;
}

// These tools exit with 0 even if a benchmark throws.
bool has_all_results(const Adapter& adapter, const std::string& answer, std::set<std::string> names) {
  try {
    for (const Sample& sample : adapter.read({.answer = answer}, {})) names.erase(sample.series.benchmark);
  } catch (const std::runtime_error&) {
    return false;
  }
  return names.empty();
}

WatchedRun traced_run(const Arm& arm, const std::vector<Benchmark>& benchmarks, const VersionFolders& folders,
                      Footprint& footprint) {
  const TemporaryFolder temporary;
  const std::string functions = temporary.path + "/functions", answer = temporary.path + "/answer";
  const Adapter* const adapter = adapter_with_parts(arm.suite);
  std::optional<PreparedLaunch> prepared;
  Command command;
  if (adapter != nullptr) {
    command.arguments = arm.suite.command;
    command.folder = arm.suite.folder;
    use_own_folders(command, arm.suite);
    run_prepare(arm.suite, command);  // If it fails, the measurement will say so.
    adapter->ask({.benchmarks = benchmarks, .answer = answer}, command);
  } else {
    LaunchRequest request;
    request.benchmarks = benchmarks;
    request.lane_arguments = arm.lane_arguments;
    request.min_time_s = traced_s;
    command = prepared.emplace(arm.suite, arm.listing, std::move(request)).command();
  }
  record_functions(command, functions, folders.root);
  std::vector<std::string> watched = {folders.root, folders.cache, folders.checkout};
  std::erase(watched, "");
  const bool is_whole = is_whole_program(arm.suite.kind);
  WatchedRun run =
      watched_run(command, is_whole ? std::min(whole_program_limit_s, arm.suite.limit_s) : arm.suite.limit_s, watched);
  if (adapter != nullptr && !has_all_results(*adapter, answer, footprint.benchmarks)) run.has_succeeded = false;
  footprint.functions = whole_file(functions).value_or("");
  return run;
}

// Splits benchmarks into the groups that share a process.
std::vector<std::vector<Benchmark>> traced_together(const Arm& arm, const std::vector<Benchmark>& benchmarks) {
  std::vector<std::vector<Benchmark>> groups;
  if (const Adapter* const adapter = adapter_with_parts(arm.suite)) {
    std::map<std::string, std::vector<Benchmark>> parts;
    for (const Benchmark& benchmark : benchmarks) parts[adapter->part_of(benchmark.suite_name)].push_back(benchmark);
    for (auto& [name, part] : parts) groups.push_back(std::move(part));
    return groups;
  }
  std::vector<Task> tasks(benchmarks.size());
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    tasks[i].base = benchmarks[i];
    tasks[i].base_arm = &arm;
  }
  for (const std::vector<std::size_t>& members : groups_of(tasks, std::identity())) {
    groups.emplace_back();
    for (const std::size_t i : members) groups.back().push_back(benchmarks[i]);
  }
  return groups;
}

// Any variable may decide what a benchmark reads. These only describe the shell or the job, and differ each time.
std::string lasting_variables() {
  constexpr std::string_view passing[] = {"_=",        "ACTIONS_", "CI_",       "COLUMNS=", "GITHUB_",
                                          "HOSTNAME=", "LINES=",   "OLDPWD=",   "PWD=",     "RUNNER_",
                                          "SHLVL=",    "SSH_",     "SWARMPERF_"};
  std::set<std::string_view> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable = *entry;
    if (std::ranges::none_of(passing, [&](std::string_view start) { return variable.starts_with(start); }))
      variables.insert(variable);
  }
  return fmt::format("{}", fmt::join(variables, "\n"));
}

// Installing or removing a Python package changes this, and may change which copy of the project is imported.
std::string state_of_installed_packages(const Footprint& footprint) {
  std::set<std::string> folders;
  for (const std::string& file : footprint.outside) {
    if (const std::string inside = path_in_packages(file); !inside.empty())
      folders.insert(file.substr(0, file.size() - inside.size()));
  }
  std::string state;
  for (const std::string& folder : folders) {
    std::error_code none;
    state += fmt::format("{} {}\n", folder, fs::last_write_time(folder, none).time_since_epoch().count());
  }
  return hash_text(state);
}

// CBOR, unlike JSON's text, takes paths that aren't UTF-8.
void store_footprint(const Footprint& footprint, const fs::path& file) {
  const nlohmann::json stored = {{"benchmarks", footprint.benchmarks},
                                 {"read", footprint.read},
                                 {"listed", footprint.listed},
                                 {"probed", footprint.probed},
                                 {"outside", footprint.outside},
                                 {"functions", footprint.functions},
                                 {"packages", state_of_installed_packages(footprint)}};
  std::error_code none;
  fs::create_directories(file.parent_path(), none);
  std::ofstream stream(file, std::ios::binary);
  nlohmann::json::to_cbor(stored, stream);
}

std::optional<Footprint> load_footprint(const fs::path& file) {
  const auto stored = nlohmann::json::from_cbor(whole_file(file).value_or(""), true, false);
  if (!stored.is_object()) return std::nullopt;  // Another process may be writing it.
  Footprint footprint;
  stored.at("benchmarks").get_to(footprint.benchmarks);
  stored.at("read").get_to(footprint.read);
  stored.at("listed").get_to(footprint.listed);
  stored.at("probed").get_to(footprint.probed);
  stored.at("outside").get_to(footprint.outside);
  stored.at("functions").get_to(footprint.functions);
  if (stored.at("packages") != state_of_installed_packages(footprint)) return std::nullopt;
  return footprint;
}

}  // namespace

Footprint trace_benchmarks(const Arm& arm, const std::vector<Benchmark>& benchmarks, const VersionFolders& folders) {
  Footprint footprint;
  for (const Benchmark& benchmark : benchmarks) footprint.benchmarks.insert(benchmark.suite_name);
  if (!can_trace_files()) {
    footprint.blind_spot = "this system doesn't allow ptrace, so the files that benchmarks read are unknown";
    return footprint;
  }
  const WatchedRun run = traced_run(arm, benchmarks, folders, footprint);
  const auto sort_in = [&](const std::string& path, std::set<std::string>& inside) {
    for (const std::string& own : {folders.root, folders.own_build}) {
      if (own.empty() || !lies_in(own, path)) continue;
      inside.insert(path.substr(std::min(own.size() + 1, path.size())));
      return;
    }
    if (!folders.cache.empty() && path.starts_with(folders.cache + "/source/")) {
      // Tools also look for their settings in the folders above their own, where they find nothing.
      if (fs::path(path).parent_path() != folders.cache + "/source" || fs::is_directory(path))
        footprint.reaches_build_folder = true;
    } else if (&inside == &footprint.read) {
      footprint.outside.insert(path);
    }
  };
  for (const std::string& file : run.files) sort_in(source_of(file), footprint.read);
  for (const std::string& folder : run.folders) sort_in(folder, footprint.listed);
  for (const std::string& path : run.probed) sort_in(source_of(path), footprint.probed);
  if (arm.suite.kind == SuiteKind::criterion || arm.suite.kind == SuiteKind::divan) {
    // We read these in cargo's place, for their table [env] (config/cargo_variables.h).
    fs::path folder = (arm.suite.folder / behind_env(arm.suite.command).entered).lexically_normal();
    for (; lies_in(folders.root, folder / ".cargo"); folder = folder.parent_path()) {
      for (const char* name : {".cargo/config.toml", ".cargo/config"})
        sort_in(folder / name, fs::exists(folder / name) ? footprint.read : footprint.probed);
    }
  }
  footprint.has_timed_out = run.has_timed_out;
  footprint.has_failed = !run.has_succeeded && !run.has_timed_out;
  if (footprint.has_timed_out) {
    footprint.blind_spot = "it runs too long for a trial that shows which files it reads";
  } else if (footprint.has_failed) {
    footprint.blind_spot = "the trial that shows which files it reads failed";
  } else if (!arm.suite.prepare.empty()) {
    footprint.blind_spot = "the suite's prepare command may read changed files";
  } else if (run.has_connected && is_whole_program(arm.suite.kind)) {
    footprint.blind_spot = "it connects to a server, which may read changed files";
  }
  return footprint;
}

std::string Footprints::key_of(const Arm& arm) const {
  static const std::string variables = lasting_variables();
  return hash_text(fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n{}", SWARMPERF_VERSION, int(SuiteKind(arm.suite.kind)),
                               arm.suite.folder, arm.suite.command, arm.suite.prepare, arm.lane_arguments, variables));
}

Footprints::Known& Footprints::known_for(const Arm& arm) {
  const auto [found, is_new] = known_.try_emplace(key_of(arm));
  if (!is_new) return found->second;
  std::error_code none;
  for (const fs::directory_entry& file : fs::directory_iterator(folders_.root + ".traces/" + found->first, none)) {
    std::optional<Footprint> loaded = load_footprint(file.path());
    if (!loaded) continue;
    const auto footprint = std::make_shared<const Footprint>(std::move(*loaded));
    for (const std::string& name : footprint->benchmarks) found->second.try_emplace(name, footprint);
  }
  return found->second;
}

void Footprints::add(const Arm& arm, Footprint footprint) {
  Known& known = known_for(arm);
  if (footprint.blind_spot.empty() && !footprint.reaches_build_folder) {
    const std::string name = hash_text(fmt::format("{}", footprint.benchmarks));
    store_footprint(footprint, folders_.root + ".traces/" + key_of(arm) + "/" + name);
  }
  const auto shared = std::make_shared<const Footprint>(std::move(footprint));
  for (const std::string& name : shared->benchmarks) known.try_emplace(name, shared);
}

const Footprint& Footprints::of(const Arm& arm, const Benchmark& benchmark) {
  Known& known = known_for(arm);
  if (!known.contains(benchmark.suite_name)) add(arm, trace_benchmarks(arm, {benchmark}, folders_));
  return *known.at(benchmark.suite_name);
}

void Footprints::trace_all(std::span<const Wanted> wanted, std::size_t cores, Listener& listener) {
  std::vector<Wanted> runs;
  std::set<std::string> names;
  for (Wanted one : wanted) {
    const Known& known = one.footprints->known_for(*one.arm);
    std::erase_if(one.benchmarks, [&](const Benchmark& benchmark) { return known.contains(benchmark.suite_name); });
    for (const Benchmark& benchmark : one.benchmarks) names.insert(benchmark.name);
    for (std::vector<Benchmark>& group : traced_together(*one.arm, one.benchmarks))
      runs.push_back({one.footprints, one.arm, std::move(group)});
  }
  if (runs.empty() || !can_trace_files()) return;
  listener.say(names.size() == 1
                   ? fmt::format("trial  running {} once, to see which files it uses", *names.begin())
                   : fmt::format("trial  running {} benchmarks once, to see which files they use", names.size()));
  const auto trace = [&](std::size_t run, std::size_t /*core*/) {
    return trace_benchmarks(*runs[run].arm, runs[run].benchmarks, runs[run].footprints->folders_);
  };
  cores = std::clamp<std::size_t>(cores, 1, runs.size());
  std::vector<std::size_t> failed;
  std::size_t done = 0;
  side_by_side<Footprint>(
      runs.size(), cores, [] { return true; }, trace,
      [&](std::size_t run, Footprint footprint) {
        listener.show(double(++done) / double(runs.size()), std::numeric_limits<double>::infinity(),
                      "trying " + runs[run].benchmarks[0].name);
        if (footprint.has_failed && cores > 1) return failed.push_back(run);
        runs[run].footprints->add(*runs[run].arm, std::move(footprint));
      });
  // Two processes may have wanted the same port or file.
  for (const std::size_t run : failed) runs[run].footprints->add(*runs[run].arm, trace(run, 0));
}

}  // namespace harness
