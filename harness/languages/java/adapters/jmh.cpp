// The adapter for JMH: `java -jar target/benchmarks.jar`. Each benchmark is measured as the average time of an
// operation, whichever modes it declares.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <regex>
#include <sstream>

#include "harness/formats/adapters/tool_results.h"
#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/process/adapter.h"
#include "harness/process/allocation_counter.h"
#include "harness/process/fair_clock/summary.h"
#include "harness/process/runtime_traits.h"
#include "harness/process/shell.h"

namespace harness::jmh_suite {
namespace {

constexpr double min_jmh_iteration_s = 0.1;  // the compiler's threads make shorter iterations noisy
constexpr int measured_iterations = 5;

// Selects the method and parameters of a name like "a.B.c/size=10/kind=x". JMH splits values at commas, so if a value
// contains one, all values of that parameter are measured, and only one is used.
void select_jmh_benchmark(const std::string& name, Command& command) {
  static const std::regex begin(R"(/(?=[A-Za-z_$][\w$]*=))");
  std::sregex_token_iterator part(name.begin(), name.end(), begin, -1);
  const std::string method = *part;
  for (++part; part != std::sregex_token_iterator(); ++part) {
    if (part->str().find(',') == std::string::npos) command.arguments.insert(command.arguments.end(), {"-p", *part});
  }
  command.arguments.push_back("^" + escaped(method) + "$");
  command.added[fair_clock::thread_variable] = method + "-jmh-worker-1";
}

// JMH refuses to run twice at once on a machine, unless this system property is set.
void allow_concurrent_runs(Command& command) {
  constexpr const char* variable = "JAVA_TOOL_OPTIONS";
  const char* const inherited = std::getenv(variable);
  command.added[variable] = (inherited == nullptr ? "" : std::string(inherited) + " ") + "-Djmh.ignoreLock=true";
}

void prepare_command(const AdapterRequest& request, Command& command) {
  const bool is_listing = request.benchmarks.empty();
  if (is_listing || request.shares_core) allow_concurrent_runs(command);
  if (is_listing) {
    // JMH's own list can't distinguish the values "a" and "b" from "a, b", and running each benchmark may take minutes.
    // But JMH prints a benchmark's name before it forks, and continues if the fork fails on an invalid option.
    const bool ends_on_error =
        std::ranges::any_of(command.arguments, [](const auto& a) { return a.starts_with("-foe"); });
    if (!ends_on_error) add_option(command, "-jvmArgsPrepend", "-XX:+OnlyListed", ' ');
    for (const auto& [option, value] :
         {std::pair("-f", ends_on_error ? "0" : "1"), {"-wi", "0"}, {"-i", "1"}, {"-r", "1ms"}})
      add_option(command, option, value, ' ');
  } else {
    // JMH times an iteration by the wall clock, so on a shared core the benchmark only runs for half of the iteration.
    const double iteration_s = request.is_plain ? request.seconds * (request.shares_core ? 2 : 1)
                                                : std::max(min_jmh_iteration_s, request.seconds / measured_iterations);
    add_option(command, "-f", "1", ' ');
    add_option(command, "-wi", "5", ' ');
    add_option(command, "-w", request.shares_core ? "400ms" : "200ms", ' ');
    add_option(command, "-i", std::to_string(request.is_plain ? 1 : measured_iterations), ' ');
    add_option(command, "-r", fmt::format("{:.0f}ms", 1000 * iteration_s), ' ');
  }
  add_option(command, "-bm", "avgt", ' ');
  add_option(command, "-tu", "ns", ' ');
  command.arguments.insert(command.arguments.end(), {"-rf", "json", "-rff", request.answer});
  if (!is_listing) select_jmh_benchmark(request.benchmarks[0].suite_name, command);
}

// Returns the names of the benchmarks that JMH started, in the importer's format. Parameters are read from lines such
// as "# Parameters: (kind = x, n = 1)".
std::vector<std::string> names_in(const std::string& output) {
  static const std::regex parameter(R"(, ([A-Za-z_$][\w$]*) = )");
  constexpr std::string_view benchmark = "# Benchmark: ", parameters = "# Parameters: (";
  std::vector<std::string> names;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(benchmark)) names.push_back(line.substr(benchmark.size()));
    if (!line.starts_with(parameters) || names.empty()) continue;
    const std::string all = ", " + line.substr(parameters.size(), line.size() - parameters.size() - 1);
    names.back() += std::regex_replace(all, parameter, "/$1=");
  }
  return names;
}

// Returns the exception that a benchmark threw, or the reason why its process didn't start.
std::string failure_in(const std::string& output) {
  bool is_in_failure = false;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with("<failure>") || line.starts_with("<stderr ")) {
      is_in_failure = true;
    } else if (line.starts_with("</")) {
      is_in_failure = false;
    } else if (is_in_failure && !line.empty() && !line.starts_with("Picked up ")) {
      return line;
    }
  }
  return "";
}

// JMH exits with 0 if a benchmark fails, and omits it from the results. During listing, all benchmarks fail.
std::vector<Sample> parse_results(const AdapterRequest& request, const Outcome& outcome) {
  const std::string failure = failure_in(outcome.output);
  std::vector<Sample> samples;
  try {
    samples = samples_at(request.answer, "jmh");
  } catch (const BadFormat&) {
    if (failure.empty()) throw;  // after a failure, there may be no results
  }
  const auto has_result = [&](const std::string& name) {
    return std::any_of(samples.begin(), samples.end(), [&](const Sample& s) { return s.series.benchmark == name; });
  };
  if (!request.benchmarks.empty()) {
    if (!failure.empty() && !has_result(request.benchmarks[0].suite_name)) throw std::runtime_error(failure);
    return request.is_plain ? with_mean_values(samples) : samples;
  }
  const ForeignUnit unit = foreign_unit("s");
  for (const std::string& name : names_in(outcome.output)) {
    if (!has_result(name)) samples.push_back({foreign_series(name, "time", unit, "jvm"), 1, {1}});
  }
  return samples;
}

std::string version(const Command& command) {
  return match_command_output({command.arguments[0], "-version"}, command, R"re(version "(?:1\.)?(\d+))re");
}

constexpr double counted_iteration_s = 0.2;

// Optimised code allocates less, so the warm-up is as long as that of timed runs. The warm-up is a single iteration,
// because the profiler in older JMH versions sleeps for half a second after each iteration.
std::string prepare_counting(const CountingJob& job, Command& command) {
  const auto is_given = [&](const char* word) { return std::ranges::count(job.suite.command, word) > 0; };
  if (!is_given("-wi") && !is_given("-w")) {
    replace_option(command, "-wi", "1", ' ');
    replace_option(command, "-w", "1s", ' ');
  }
  replace_option(command, "-f", "1", ' ');
  replace_option(command, "-i", "1", ' ');
  replace_option(command, "-r", fmt::format("{:.0f}ms", 1000 * counted_iteration_s), ' ');
  if (!is_given("gc")) command.arguments.insert(command.arguments.end(), {"-prof", "gc"});
  return "";
}

// Returns whether the benchmark's source names a class with a fixture that runs in each iteration or call. JMH's
// profiler divides what those allocate among the operations, so a change of speed would look like one of allocations.
bool has_repeated_fixture(const std::string& benchmark, const std::string& folder) {
  std::istringstream files(shell(R"(git grep -lzE --untracked '@(Setup|TearDown) *\([^)]*(Iteration|Invocation)' -- )"
                                 "':/*.java' ':/*.kt' ':/*.scala'",
                                 folder, {}, 60, Command::Keep::whole)
                               .output);
  std::string classes, sources;
  for (std::string file; std::getline(files, file, '\0');)
    classes += " -e " + harness::quoted(std::filesystem::path(file).stem().string());
  if (classes.empty()) return false;
  // The class may be nested, so any part of the name may be that of its file.
  std::istringstream parts(benchmark.substr(0, benchmark.rfind('.', benchmark.find('/'))));
  for (std::string part; std::getline(parts, part, '.');)
    sources += " " + harness::quoted(":(top,glob)**/" + part + ".*");
  return shell("git grep -qwF --untracked" + classes + " --" + sources, folder).exit == 0;
}

std::vector<AllocationCount> read_allocations(const CountingJob& job, const Command& /*command*/,
                                              std::span<const Launch> launches) {
  constexpr double overhead_bytes = 1000;  // JMH itself allocates about half this much in each iteration
  const std::vector<Sample>& samples = launches[0].samples;
  const auto bytes =
      std::ranges::find_if(samples, [](const Sample& sample) { return sample.series.metric == "gc.alloc.rate.norm"; });
  if (bytes == samples.end())
    return {AllocationCount::none_because(AllocationCount::Problem::failed, "JMH's profiler gc didn't report them")};
  const double operations = std::max(1.0, counted_iteration_s / samples[0].values.at(0));
  if (has_repeated_fixture(job.benchmarks[0].suite_name, job.suite.folder)) {
    return {AllocationCount::none_because(
        AllocationCount::Problem::unsupported,
        "JMH also counts what @Setup and @TearDown allocate; use Level.Trial instead of Iteration or Invocation")};
  }
  return {{.bytes = bytes->values.at(0), .operations = operations, .bytes_error = overhead_bytes / operations}};
}

ALLOCATION_COUNTER(
    {.kind = SuiteKind::jmh, .seconds = counted_iteration_s, .prepare = prepare_counting, .read = read_allocations});
ADAPTER({.kind = SuiteKind::jmh,
         .lane = "jvm",
         .takes_several = false,
         .ask = prepare_command,
         .read = parse_results,
         .tested = {{"Java", "8", "25", version}}});
// Starting and warming up Java takes far longer than measuring, so shorter pairs would save nothing.
RUNTIME_HABITS({.kind = SuiteKind::jmh, .first_share = 1});

}  // namespace
}  // namespace harness::jmh_suite
