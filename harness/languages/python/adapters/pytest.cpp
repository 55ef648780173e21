// The adapter for tests that use pytest-benchmark's fixture: `pytest benchmarks/`. With --codspeed, pytest-codspeed
// measures instead, and includes tests that are only marked.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <numeric>
#include <sstream>

#include "harness/formats/adapters/hook_request.h"
#include "harness/formats/adapters/tool_results.h"
#include "harness/formats/convert.h"
#include "harness/formats/json_records.h"
#include "harness/languages/python/adapters/python_allocations.h"
#include "harness/languages/python/hooks/sources.h"
#include "harness/process/adapter.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/starting/same_seed.h"
#include "harness/support/whole_file.h"

namespace harness::pytest_suite {
namespace {

// Cuts the name at the first character that -k doesn't accept. That may select extra tests, which the plugin drops.
std::string keyword_expression_of(const std::string& full_name) {
  const std::size_t colons = full_name.rfind("::", full_name.find('['));  // a parameter may contain "::", too
  const std::string name = colons == std::string::npos ? full_name : full_name.substr(colons + 2);
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("_+-.[]").find(char(c)) != std::string_view::npos;
  };
  return {name.begin(), std::find_if_not(name.begin(), name.end(), is_allowed)};
}

// Makes pytest load swarmperf_pytest.py.
void load_plugin(const std::string& folder, Command& command) {
  // An isolated Python ignores PYTHONPATH.
  for (const char* flag : {"-I", "-E"}) {
    if (std::count(command.arguments.begin(), command.arguments.end(), flag) > 0) return;
  }
  write_python_hooks(folder);
  const char* const inherited = std::getenv("PYTHONPATH");
  command.added["PYTHONPATH"] = folder + (inherited == nullptr ? "" : std::string(":") + inherited);
  for (std::string& argument : command.arguments) {  // `env PYTHONPATH=...` would override ours
    if (argument.starts_with("PYTHONPATH=")) argument += ":" + folder;
  }
  command.arguments.insert(command.arguments.end(), {"-p", "swarmperf_pytest"});
}

void prepare_command(const AdapterRequest& request, Command& command) {
  const std::size_t suite_id = std::hash<std::string>()(fmt::format("{}", fmt::join(command.arguments, " ")));
  load_plugin(std::filesystem::path(request.answer).parent_path().string(), command);
  command.removed.emplace_back("PYTEST_XDIST_WORKER");  // pytest-benchmark measures nothing in a worker of pytest-xdist
  command.added["SWARMPERF_QUESTION"] = write_hook_request(request);
  // pytest would otherwise replace the user's record of failed tests.
  const std::string folder = std::filesystem::path(request.answer).parent_path();
  const auto own_cache = command.added.find("XDG_CACHE_HOME");
  const std::string cache = own_cache == command.added.end() ? folder : own_cache->second;
  command.arguments.push_back(fmt::format("--override-ini=cache_dir={}/pytest", cache));
  command.added["SWARMPERF_TEST_NAMES"] = fmt::format("{}/pytest-names-{}", cache, suite_id);
  // Without cached bytecode, rewriting assertions takes a fifth of pytest's startup. Calibration already shows errors.
  if (request.seed && is_short_run(request)) add_option(command, "--assert", "plain");
  const bool is_listing = request.benchmarks.empty();
  if (is_listing) set_hash_seeds(command, 1);  // Both versions then give the same names to parameters from a set.
  std::string selected;
  for (const Benchmark& b : request.benchmarks)
    selected += (selected.empty() ? "" : " or ") + keyword_expression_of(b.suite_name);
  constexpr std::size_t max_keywords = 50;  // pytest parses them recursively, and the plugin selects the tests anyway.
  if (!is_listing && request.benchmarks.size() <= max_keywords)
    command.arguments.insert(command.arguments.end(), {"-k", selected});
  command.arguments.insert(command.arguments.end(),
                           {"--benchmark-enable", "--benchmark-only", "--benchmark-json=" + request.answer,
                            "--benchmark-storage=" + folder});
  if (request.own_length_limit_s > 0) return;
  add_option(command, "--benchmark-max-time", fmt::format("{:.6f}", is_listing ? 1e-6 : request.seconds));
  add_option(command, "--benchmark-min-rounds", is_listing || request.is_plain ? "1" : "3");
}

// Computes the mean of the rounds, because the importer would take medians, which hide rare costs.
std::vector<Sample> mean_samples(const json& document) {
  std::vector<Sample> samples;
  for (const json& benchmark : member(document, "benchmarks", "")) {
    const std::string name = name_of(benchmark, "fullname", ""), where = name + ": ";
    const json& stats = member(benchmark, "stats", where);
    const auto rounds = stats.value("data", std::vector<double>());
    if (rounds.empty()) continue;
    const double mean = std::accumulate(rounds.begin(), rounds.end(), 0.0) / double(rounds.size());
    const ForeignUnit unit = foreign_unit("s");
    samples.push_back(foreign_sample(foreign_series(name, "time", unit, "python"), {mean}, unit, where,
                                     stats.value("iterations", std::int64_t{1}) * std::int64_t(rounds.size())));
  }
  return samples;
}

// The numbers that a test puts into benchmark.extra_info are its metrics.
void add_extra_info(const json& document, std::vector<Sample>& samples) {
  for (const json& benchmark : member(document, "benchmarks", "")) {
    const json extra_info = benchmark.value("extra_info", json::object());
    if (!extra_info.is_object()) continue;
    for (const auto& [key, value] : extra_info.items()) {
      if (!value.is_number()) continue;
      Series series{.benchmark = name_of(benchmark, "fullname", ""),
                    .metric = key == "time" ? "time (counter)" : key,
                    .unit = "1",
                    .better = Better::more,
                    .kind = MetricKind::count};
      samples.push_back({std::move(series), 1, {value.get<double>()}});
    }
  }
}

std::vector<Sample> parse_results(const AdapterRequest& request, const Outcome&) {
  std::vector<Sample> samples;
  if (!request.is_plain) samples = samples_at(request.answer, "pytest-benchmark");
  const json document = parse_json(whole_file(request.answer).value_or(""));
  if (request.is_plain) samples = mean_samples(document);
  add_extra_info(document, samples);
  std::istringstream unsteady(whole_file(request.answer + ".unsteady").value_or(""));
  for (std::string line; std::getline(unsteady, line);) {
    const ForeignUnit unit = foreign_unit("1");
    samples.push_back(
        foreign_sample(foreign_series(parse_json(line), unsteady_times, unit, "python"), {1}, unit, "", 1));
  }
  return samples;
}

std::vector<ListedSkip> skipped_tests(const AdapterRequest& request, const Outcome&) {
  std::vector<ListedSkip> skipped;
  std::istringstream lines(whole_file(request.answer + ".skipped").value_or(""));
  for (std::string line; std::getline(lines, line);) {
    const json test = parse_json(line);
    skipped.push_back({test.at("name"), test.at("reason")});
  }
  return skipped;
}

// Returns the first exception, which pytest marks with an E.
std::string first_error(const Outcome& outcome) {
  std::istringstream lines(outcome.output);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("E  ")) return line.substr(std::min(line.find_first_not_of(' ', 1), line.size()));
  }
  return "";
}

template <const char* expression>
std::string version(const Command& command) {
  std::vector<std::string> arguments = command.arguments;
  arguments.insert(arguments.end(), {"--version", "--version"});
  return match_command_output(arguments, command, expression);
}
constexpr char benchmark_version_pattern[] = R"(pytest-benchmark-([\d.]+))",
               codspeed_version_pattern[] = R"(pytest-codspeed-([\d.]+))";

ALLOCATION_COUNTER(python_allocation_counter(SuiteKind::pytest));
ADAPTER({.kind = SuiteKind::pytest,
         .lane = "python",
         .takes_several = true,
         .ask = prepare_command,
         .read = parse_results,
         .reason = first_error,
         .tested = {{"pytest-benchmark", "3", "5", version<benchmark_version_pattern>},
                    {"pytest-codspeed", "3", "5", version<codspeed_version_pattern>}},
         .skipped = skipped_tests,
         .failed = [](const AdapterRequest& request, const Outcome&) { return unfinished_benchmarks(request); },
         .reports_unawaited_work = true});
RUNTIME_HABITS({.kind = SuiteKind::pytest, .stays_in_step = true, .default_run_s = 1});

}  // namespace
}  // namespace harness::pytest_suite
