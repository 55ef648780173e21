// The adapter for JMH: `java -jar target/benchmarks.jar`. Each benchmark is measured as the average time of an
// operation, whichever modes it declares, unless its only mode is the single shot.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <regex>
#include <sstream>

#include "harness/formats/adapters/tool_results.h"
#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/languages/java/adapters/gradle_settings.h"
#include "harness/languages/java/adapters/jmh_hook.h"
#include "harness/languages/java/adapters/jmh_retention.h"
#include "harness/process/adapter.h"
#include "harness/process/clocks/fair_clock/summary.h"
#include "harness/process/memory/allocation_counter.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/starting/shell.h"

namespace harness::jmh_suite {
namespace {

constexpr double min_jmh_iteration_s = 0.1;  // the compiler's threads make shorter iterations noisy
constexpr int measured_iterations = 5;

// Returns the position of JMH's first option. The words before it are for the JVM.
std::size_t first_jmh_option(const std::vector<std::string>& words) {
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (words[i - 1] == "-jar" || words[i] == "org.openjdk.jmh.Main") return i + 1;
  }
  return 1;
}

// JMH also accepts "-f1", "-f=1" and "--f 1". This rewrites them as "-f 1", and returns the options' names.
std::vector<std::string> normalise_options(Command& command) {
  static const std::regex option(R"(--?(bm|f|foe|i|jvmArgsPrepend|o|p|r|rf|rff|tu|v|w|wf|wi)(?:=(.*)|(\d.*))?)");
  std::vector<std::string>& words = command.arguments;
  std::vector<std::string> names;
  for (std::size_t i = first_jmh_option(words); i < words.size(); ++i) {
    const std::string word = words[i];
    std::smatch parts;
    if (!std::regex_match(word, parts, option)) continue;
    names.push_back(words[i] = "-" + parts.str(1));
    if (parts[2].matched || parts[3].matched)
      words.insert(words.begin() + std::ptrdiff_t(i + 1), parts.str(2) + parts.str(3));
    ++i;
  }
  return names;
}

// Removes an option wherever it occurs, and returns its last value, or "".
std::string take_option(Command& command, std::string_view name) {
  std::vector<std::string>& words = command.arguments;
  std::string value;
  for (std::size_t i = first_jmh_option(words); i + 1 < words.size(); ++i) {
    if (words[i] != name) continue;
    value = words[i + 1];
    words.erase(words.begin() + std::ptrdiff_t(i), words.begin() + std::ptrdiff_t(i + 2));
    --i;
  }
  return value;
}

// Selects the method and parameters of a name like "a.B.c/size=10/kind=x". JMH splits values at commas, so without the
// hook, all values of such a parameter are measured, and only one is used.
void select_jmh_benchmark(const std::string& name, bool has_hook, Command& command) {
  static const std::regex begin(R"(/(?=[A-Za-z_$][\w$]*=))");
  std::sregex_token_iterator part(name.begin(), name.end(), begin, -1);
  const std::string method = *part;
  take_option(command, "-p");
  for (++part; part != std::sregex_token_iterator(); ++part) {
    std::string parameter = *part;
    const std::size_t value_at = parameter.find('=') + 1;
    const auto needs_encoding = [](unsigned char c) { return c == ',' || c > '~'; };
    if (has_hook && std::ranges::any_of(parameter.substr(value_at), needs_encoding))
      parameter = parameter.substr(0, value_at) + encoded_for_hook(parameter.substr(value_at));
    if (parameter.find(',') == std::string::npos) command.arguments.insert(command.arguments.end(), {"-p", parameter});
  }
  // The user's command may select more benchmarks, so all others are excluded.
  command.arguments.insert(command.arguments.end(),
                           {"-e", "^(?!" + escaped(method) + "$)", "^" + escaped(method) + "$"});
  command.added[fair_clock::thread_variable] = method + "-jmh-worker-1";
}

// JMH's own list can't distinguish the values "a" and "b" from "a, b", and running each benchmark may take minutes. But
// JMH prints a benchmark's name before it forks, and continues if the fork fails on an invalid option.
void prepare_listing(Command& command) {
  using Option = std::pair<const char*, const char*>;
  for (const auto& [option, value] : {Option("-jvmArgsPrepend", "-XX:+OnlyListed"),
                                      {"-foe", "false"},
                                      {"-f", "1"},
                                      {"-wf", "0"},
                                      {"-wi", "0"},
                                      {"-i", "1"},
                                      {"-r", "1ms"},
                                      {"-bm", "avgt"}}) {
    take_option(command, option);
    command.arguments.insert(command.arguments.end(), {option, value});
  }
  // In a container's locale, the names would have question marks.
  add_jvm_option(command, "-Dfile.encoding=UTF-8 -Dsun.stdout.encoding=UTF-8 -Dstdout.encoding=UTF-8");
}

void prepare_measurement(const AdapterRequest& request, const std::vector<std::string>& users_options,
                         Command& command) {
  // The mode `sample` has the same mean as `avgt`, and only one of several modes would be judged.
  static const std::regex kept_modes("thrpt|Throughput|ss|SingleShotTime");
  std::string mode = take_option(command, "-bm");
  if (!std::regex_match(mode, kept_modes)) mode = "avgt";
  const std::string forks = take_option(command, "-f");
  const bool has_hook = forks != "0" && load_hook(request, users_options, command);
  // JMH times an iteration by the wall clock, so on a shared core the benchmark only runs for half of the iteration.
  // The hook shortens a plain run if the benchmark declares less time.
  const double plain_s = std::max(request.seconds, request.own_length_limit_s);
  const double iteration_s = request.is_plain ? plain_s * (request.shares_core ? 2 : 1)
                                              : std::max(min_jmh_iteration_s, request.seconds / measured_iterations);
  add_option(command, "-f", forks.empty() ? "1" : forks, ' ');
  add_option(command, "-wf", "0", ' ');
  add_option(command, "-wi", "5", ' ');  // The hook adds more of them.
  add_option(command, "-w", request.shares_core ? "400ms" : "200ms", ' ');
  add_option(command, "-i", std::to_string(request.is_plain ? 1 : measured_iterations), ' ');
  add_option(command, "-r", fmt::format("{:.0f}ms", 1000 * iteration_s), ' ');
  add_option(command, "-bm", mode, ' ');
  select_jmh_benchmark(request.benchmarks[0].suite_name, has_hook, command);
}

void prepare_command(const AdapterRequest& request, Command& command) {
  add_gradle_settings(command);
  const std::vector<std::string> users_options = normalise_options(command);
  // swarmperf reads both what JMH prints and its results.
  for (const char* option : {"-o", "-v", "-rf", "-rff"}) take_option(command, option);
  const bool is_listing = request.benchmarks.empty();
  // Without this, JMH refuses to run twice at once on a machine, as it does in pairs and in trials.
  add_jvm_option(command, "-Djmh.ignoreLock=true");
  if (is_listing) {
    prepare_listing(command);
  } else {
    prepare_measurement(request, users_options, command);
  }
  add_option(command, "-tu", "ns", ' ');
  command.arguments.insert(command.arguments.end(), {"-rf", "json", "-rff", request.answer});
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

// Returns whether the timed part was much quicker than every iteration of the warm-up. This also works without the
// hook.
bool has_fallen_after_warm_up(const std::string& output, const Sample& timed) {
  static const std::regex iteration(R"(# Warmup Iteration +\d+: (\d+).* ns/op)");
  constexpr double much_quicker = 0.7;
  std::vector<double> warm_up_s;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    if (std::smatch found; line.size() < 200 && std::regex_match(line, found, iteration))
      warm_up_s.push_back(1e-9 * std::stod(found.str(1)));
  }
  return !warm_up_s.empty() && timed.values.back() < much_quicker * std::ranges::min(warm_up_s);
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
    const std::string& name = request.benchmarks[0].suite_name;
    if (!failure.empty() && !has_result(name)) throw std::runtime_error(failure);
    // Single shots may differ on purpose, as when the first one is cold.
    const bool is_single_shot = !samples.empty() && samples[0].series.metric == "single_shot_time";
    const bool has_fallen =
        samples.size() == 1 && !is_single_shot && has_fallen_after_warm_up(outcome.output, samples[0]);
    if (has_fallen || hook_saw_unsteady_times(request))
      samples.push_back({foreign_series(name, unsteady_times, foreign_unit("1"), "jvm"), 1, {1}});
    return request.is_plain || is_single_shot ? with_mean_values(samples) : samples;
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

// Optimised code allocates less, so there's a warm-up. It's a single iteration, because the profiler in older JMH
// versions sleeps for half a second after each.
std::string prepare_counting(const CountingJob& job, Command& command) {
  if (unload_hook(command) && job.retention_s > 0)
    command.arguments.insert(command.arguments.end(), {"-prof", "swarmperf.HandleCounter:" + job.folder + "/handles"});
  if (job.retention_s > 0) return add_jvm_option(command, prepare_jmh_retention(job, command)), "";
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
  if (job.retention_s > 0) return {read_jmh_retention(job)};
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

ALLOCATION_COUNTER({.kind = SuiteKind::jmh,
                    .seconds = counted_iteration_s,
                    .prepare = prepare_counting,
                    .read = read_allocations,
                    .has_peaks = false});
ADAPTER({.kind = SuiteKind::jmh,
         .lane = "jvm",
         .takes_several = false,
         .ask = prepare_command,
         .read = parse_results,
         .version = 2,
         .tested = {{"Java", "8", "25", version}}});
// Starting and warming up Java takes far longer than measuring, so shorter pairs would save nothing.
RUNTIME_HABITS({.kind = SuiteKind::jmh, .first_share = 1, .default_run_s = 5});

}  // namespace
}  // namespace harness::jmh_suite
