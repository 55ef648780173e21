// The adapter for Go's testing package. The command is `go test ./parse`, or an executable from `go test -c`, which can
// be kept with a build.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <regex>
#include <set>
#include <sstream>
#include <utility>

#include "harness/formats/adapters/tool_results.h"
#include "harness/formats/adapters/users_options.h"
#include "harness/languages/go/adapters/go_processors.h"
#include "harness/languages/go/go_clock.h"
#include "harness/model/notices.h"
#include "harness/process/adapter.h"
#include "harness/process/errors/last_words.h"
#include "harness/process/language.h"
#include "harness/process/machine/cpu_quota.h"
#include "harness/process/machine/machine.h"
#include "harness/process/memory/allocation_counter.h"
#include "harness/process/memory/allocation_log.h"
#include "harness/process/protocol/refusal.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/support/whole_file.h"

namespace harness::go_suite {
namespace {

// Code that allocates needs tens of milliseconds in each process until the garbage collector has settled. Two identical
// versions differed by 20 % with repetitions of 20 ms, and by 4 % with 60 ms (Go 1.19).
constexpr double min_repetition_s = 0.06;
constexpr double default_benchtime_s = 1;
constexpr double overshoot = 1.2;  // Go and overlay/own_rounds.go aim at this multiple of -benchtime

// Go matches each part between slashes separately. The importer prefixes the package if a name occurs in several
// packages.
std::string pattern_of(std::string name) {
  if (const std::size_t package = name.find(".Benchmark"); package != std::string::npos) name.erase(0, package + 1);
  std::string pattern;
  std::istringstream parts(name);
  for (std::string part; std::getline(parts, part, '/');)
    pattern += (pattern.empty() ? "^" : "/^") + escaped(part) + "$";
  return pattern;
}

// With -cpu=1,2,4, Go appends the number to the names that it prints, but not to the names that it matches against the
// filter.
std::string with_optional_processor_suffix(const std::string& pattern) {
  static const std::regex number(R"((-\d+)\$$)");
  return std::regex_replace(pattern, number, "($1)?$$");
}

// Go tries the alternatives in turn. If the first alternative that matches "A/x" is the pattern for "A/x/y", Go only
// looks for benchmarks inside "A/x", and doesn't measure "A/x" itself. So the longer pattern is omitted; the shorter
// pattern selects both benchmarks.
std::string pattern_of_all(const std::vector<Benchmark>& benchmarks, bool has_processor_list) {
  std::vector<std::string> patterns;
  for (const Benchmark& b : benchmarks) {
    const std::string pattern = pattern_of(b.suite_name);
    patterns.push_back(has_processor_list ? with_optional_processor_suffix(pattern) : pattern);
  }
  std::string all;
  for (const std::string& pattern : patterns) {
    const auto is_parent = [&](const std::string& other) { return pattern.starts_with(other + "/"); };
    if (std::ranges::none_of(patterns, is_parent)) all += (all.empty() ? "" : "|") + pattern;
  }
  return all;
}

// Before 1.18, Go splits a pattern at slashes first, so "A/x|B/y" can't select two benchmarks. Newer versions name the
// alternative when they reject a pattern. This probe works for any command, even a script that hides the version.
bool supports_alternation(Command command, const Limits& limits) {
  command.arguments.emplace_back("-test.bench=^$|(");
  const Outcome outcome = run(command, limits);
  return (outcome.errors + outcome.output).find("alternation 1 of") != std::string::npos;
}

bool has_setting(const Command& command, const std::string& variable, const std::string& value) {
  const char* const inherited = std::getenv(variable.c_str());
  const auto sets_it = [&](const std::string& word) { return word.contains(variable + "=" + value); };
  return (inherited != nullptr && inherited == value) || std::ranges::any_of(command.arguments, sets_it);
}

bool builds_for_webassembly(const Command& command) { return has_setting(command, "GOARCH", "wasm"); }
bool builds_for_javascript(const Command& command) { return has_setting(command, "GOOS", "js"); }

// Returns the value of -cpu in the command, or else GOMAXPROCS from the environment, or "".
std::string configured_processors(const Command& command) {
  if (builds_for_webassembly(command)) return "1";  // Go would crash when it tries to start a second thread.
  const auto& arguments = command.arguments;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    for (const std::string option : {"-cpu", "--cpu", "-test.cpu", "--test.cpu"}) {
      if (arguments[i] == option && i + 1 < arguments.size()) return arguments[i + 1];
      if (arguments[i].starts_with(option + "=")) return arguments[i].substr(option.size() + 1);
    }
  }
  const char* given = std::getenv("GOMAXPROCS");
  return given != nullptr ? given : "";
}

std::string all_processors() {
  static const std::optional<double> quota = cpu_quota();
  return std::to_string(default_go_processors(allowed_cores().size(), quota));
}

// On a shared core, a garbage collector that assumes more cores only gets in the way of the measuring thread:
// allocating took twice as long, and its times varied three times as much. The plain pair gets all of them.
std::string processors_of(const Command& command, bool shares_core) {
  const std::string given = configured_processors(command);
  return !given.empty() ? given : shares_core ? "1" : all_processors();
}

constexpr const char* listing_time = "-test.benchtime=1ms";
constexpr const char* answer_variable = "SWARMPERF_ANSWER";

// Go appends the number of processors to the names, so parse_results() has to know that number.
void set_processors(Command& command, const std::string& processors) {
  if (processors.find(',') == std::string::npos) command.added["GOMAXPROCS"] = processors;
  std::ofstream(command.added[answer_variable]) << "gomaxprocs: " << processors << "\n";
}

void prepare_thread_check(Command& command) {
  set_processors(command, processors_of(command, false));
  command.added["SWARMPERF_THREAD_CHECK"] = "1";  // overlay/own_thread_check.go
  // A listing that checks for threads runs as long as those of the other languages.
  std::ranges::replace(command.arguments, std::string(listing_time), std::string("-test.benchtime=3ms"));
}

// Returns the value that the user gave an option such as "benchtime", in any of Go's spellings, or "". The option may
// also be part of a longer argument, such as a shell's script or GOFLAGS=-count=2.
std::string users_option(const Command& command, const std::string& name) {
  const std::regex option(R"((?:^|[\s='"])--?(?:test\.)?)" + name + R"((?:=|\s+)['"]?(\d[^\s'"]*))");
  const std::string line = fmt::format("{}", fmt::join(command.arguments, " "));
  std::smatch found;
  return std::regex_search(line, found, option) ? found[1].str() : "";
}

bool has_users_pattern(const Command& command) {
  static const std::regex option(R"(--?(test\.)?bench(=.*)?)");
  return std::ranges::any_of(command.arguments, [](const std::string& word) {
    return word.starts_with('-') && std::regex_match(word, option);
  });
}

bool starts_go_tool(const Command& command) { return names_program(command.arguments, "go"); }

// The collector and the scavenger work in the background, at moments that differ between the versions. Without that,
// pairs have a quarter of the noise, but they hide the cost of write barriers, and of pages that are returned to the
// kernel and fetched again. Later settings win, so the user's own come last.
void quieten_collector(Command& command) {
  const std::string ours = "gcstoptheworld=1,madvdontneed=0", assignment = "GODEBUG=";
  const char* inherited = std::getenv("GODEBUG");
  command.added["GODEBUG"] = inherited == nullptr ? ours : ours + "," + inherited;
  for (std::string& argument : command.arguments) {
    if (argument.starts_with(assignment)) argument.insert(assignment.size(), ours + ",");
  }
}

// `go test` links without debug information unless it gets -o, and deletes the program unless it gets -work. Both
// flags have to come before -args.
void keep_test_program(Command& command, const std::string& folder) {
  std::vector<std::string>& arguments = command.arguments;
  const auto verb = std::ranges::find(arguments, "test");
  if (!starts_go_tool(command) || verb == arguments.end()) return;
  // -C has to be the first flag.
  const std::ptrdiff_t skipped = verb[1] == "-C" ? 2 : verb[1].starts_with("-C=") ? 1 : 0;
  arguments.insert(verb + 1 + skipped, {"-work", "-o=/dev/null"});
  command.added["GOTMPDIR"] = folder;
}

void prepare_command(const AdapterRequest& request, Command& command) {
  const bool is_listing = request.benchmarks.empty();
  const std::string processors = processors_of(command, request.shares_core);
  const bool has_list = processors.find(',') != std::string::npos;
  const std::string pattern = is_listing ? "." : pattern_of_all(request.benchmarks, has_list);
  const std::string users_time = users_option(command, "benchtime"), users_count = users_option(command, "count");
  if (starts_go_tool(command)) remove_flags(command, {"-json", "--json"});
  command.arguments.push_back("-test.run=^$");
  if (!is_listing || !has_users_pattern(command)) command.arguments.push_back("-test.bench=" + pattern);
  if (is_listing) {
    // A benchmark may have data for only as many iterations as the user asks for.
    if (!users_time.ends_with('x')) command.arguments.push_back(listing_time);
    if (!users_count.empty()) command.arguments.push_back("-test.count=1");
    add_option(command, "-test.v", "true");  // Go doesn't report skipped benchmarks otherwise.
    std::string skipped;  // Go has this option since 1.20. With older versions, a crash costs the whole suite.
    for (const std::string& name : request.left_out) skipped += (skipped.empty() ? "" : "|") + pattern_of(name);
    if (!skipped.empty()) command.arguments.push_back("-test.skip=" + skipped);
  } else {
    const bool has_own_length = request.own_length_limit_s > 0;
    const double run_s = has_own_length
                             ? default_benchtime_s
                             : request.seconds / (request.is_plain ? overshoot : double(request.repetitions));
    if (has_own_length) command.added["SWARMPERF_OWN_LENGTH_LIMIT"] = fmt::format("{}s", request.own_length_limit_s);
    if (users_time.empty() && request.calls > 0)
      command.arguments.push_back(fmt::format("-test.benchtime={}x", request.calls));
    if (users_time.empty() && request.calls == 0)
      command.arguments.push_back(fmt::format("-test.benchtime={:.0f}us", std::max(1.0, 1e6 * run_s)));
    if (users_count.empty())
      command.arguments.push_back(fmt::format("-test.count={}", request.is_plain ? 1 : request.repetitions));
  }
  // If the versions take turns, one long pair is too noisy to show what a quiet collector would hide.
  if (request.has_long_run && request.shares_core) quieten_collector(command);
  // The overlay only applies to builds. A prebuilt executable either has the clock already or doesn't get it.
  if (starts_go_tool(command)) add_go_variables(command.folder, command.added);
  command.added[answer_variable] = request.answer;
  set_processors(command, processors);
}

// Names end with the number of processors unless it's 1, but such a suffix could also be part of the name.
std::vector<Record> parse_records(const AdapterRequest& request, const Outcome& outcome) {
  return records_in(whole_file(request.answer).value_or("") + outcome.output, "go");
}

std::vector<Sample> parse_results(const AdapterRequest& request, const Outcome& outcome) {
  const std::vector<Sample> samples = joined_samples(parse_records(request, outcome));
  return request.is_plain ? with_mean_values(samples) : samples;
}

// Returns the benchmarks that ended with this `status`, each with its last log line. Go indents the log, and prints it
// below the status, or above it with -v.
std::vector<ListedSkip> benchmarks_with_status(const std::string& output, const std::string& status) {
  static const std::regex source_location(R"(^\s+\S+\.go:\d+: )");
  const std::string marker = "--- " + status + ": ";
  std::vector<ListedSkip> found;
  std::string last_log;
  bool is_below_status = false;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    line = without_escapes(line);
    if (const std::size_t at = line.find(marker); at != std::string::npos) {
      found.push_back({line.substr(at + marker.size()), std::exchange(last_log, "")});
      is_below_status = true;
    } else if (!line.starts_with(' ') && !line.starts_with('\t')) {
      last_log.clear();
      is_below_status = false;
    } else if (std::regex_search(line, source_location)) {
      (is_below_status ? found.back().reason : last_log) = line.substr(line.find_first_not_of(" \t"));
    }
  }
  return found;
}

// Go's last line is only FAIL.
std::string why_failed(const Outcome& outcome) {
  if (std::string panic = panic_in(outcome.errors + outcome.output); !panic.empty()) return panic;
  const std::vector<ListedSkip> failed = benchmarks_with_status(outcome.output, "FAIL");
  return failed.empty() ? "" : failed[0].reason;
}

// With -v, Go prints each benchmark's name on a line of its own before it starts. A package's output ends with PASS or
// FAIL, unless a benchmark has ended the process. `go test` then still adds its summary.
std::vector<std::string> failed_benchmarks(const AdapterRequest&, const Outcome& outcome) {
  std::vector<std::string> started, failed;
  std::string running;
  std::istringstream lines(outcome.output + "\nFAIL\t");
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("Benchmark") && line.find_first_of(" \t") == std::string::npos)
      running = started.emplace_back(line);
    if (line.starts_with("FAIL\t") && !running.empty()) failed.push_back(running);
    if (line.ends_with("PASS") || line == "FAIL" || line.starts_with("FAIL\t")) running.clear();
  }
  for (const ListedSkip& failure : benchmarks_with_status(outcome.output, "FAIL")) {
    const bool has_suffix = std::ranges::count(started, failure.name) == 0;  // It's the number of processors.
    const std::string name = failure.name.substr(0, has_suffix ? failure.name.rfind('-') : std::string::npos);
    const auto is_child = [&](const std::string& other) { return other.starts_with(name + "/"); };
    if (std::ranges::count(started, name) > 0 && std::ranges::none_of(failed, is_child)) failed.push_back(name);
  }
  return failed;
}

// ReportMetric(0, "ns/op") removes a benchmark's time. Its first other metric is then judged, if its direction is
// known.
std::vector<ListedSkip> skipped_benchmarks(const AdapterRequest& request, const Outcome& outcome) {
  std::vector<ListedSkip> skipped = benchmarks_with_status(outcome.output, "SKIP");
  const std::vector<Record> records = parse_records(request, outcome);
  std::set<std::string> reported;
  for (const Sample& sample : joined_samples(records)) {
    const Series& series = sample.series;
    if (!reported.insert(series.benchmark).second || series.judged || series.metric.ends_with("/op")) continue;
    skipped.push_back(
        refusal(series.benchmark, fmt::format("it reports {0} instead of a time, and swarmperf doesn't know which way "
                                              "is better; print the line \"Unit {0} better=higher\", or lower",
                                              series.metric)));
  }
  const std::string suffix = "-" + all_processors();
  for (const Record& record : records) {
    for (const Finding& finding : record.findings) {
      std::string name = finding.subject;
      if (name.ends_with(suffix)) name.resize(name.size() - suffix.size());
      if (finding.code == notices::torn_result.code && name.starts_with("Benchmark") && reported.insert(name).second)
        skipped.push_back(
            refusal(name, "its result has no number; keep its ns/op, and don't print while Go reports it"));
    }
  }
  return skipped;
}

std::string version(const Command& command) {
  return match_command_output({"go", "env", "GOVERSION"}, command, R"(go([\d.]+))");
}

// own_allocations.go finds benchmarks by the names that Go itself uses, which have neither a package prefix nor the
// suffixes that -cpu=1,2 adds. An executable that was built without our files doesn't have the clock either.
bool has_counting_hook(const SuiteSpec& suite, const Listing& listing) {
  Command command;
  command.arguments = suite.command;
  const auto has_package = [](const Benchmark& b) { return b.suite_name.find(".Benchmark") != std::string::npos; };
  return listing.loads_libraries && configured_processors(command).find(',') == std::string::npos &&
         std::ranges::none_of(listing.benchmarks, has_package);
}

// -benchmem rounds down, and includes a share of the setup's allocations. Both errors are the same in both versions if
// they run the same number of iterations.
std::string prepare_counting(const CountingJob& job, Command& command) {
  constexpr std::int64_t benchmem_factor = 10;
  const bool has_hook = has_counting_hook(job.suite, job.listing);
  if (job.retention_s > 0) {
    if (!job.listing.loads_libraries)
      return "swarmperf has to build it, with Go 1.16 to 1.27 and without another -overlay";
    if (!has_hook) return "each package has to be a suite of its own, without a list for -cpu";
    // Only a program with cgo loads the counter. The hook says so if one needs it and lacks it.
    if (load_allocation_counter(job, command).empty())
      command.added[allocation_log::address_variable] = std::string(16, '0');
    // Objects that are allocated during a concurrent collection would count as live.
    const char* const inherited = std::getenv("GODEBUG");
    std::string& settings = command.added.try_emplace("GODEBUG", inherited != nullptr ? inherited : "").first->second;
    settings += settings.empty() ? "gcstoptheworld=2" : ",gcstoptheworld=2";
    if (job.finds_functions) settings += ",tracebackancestors=3";  // A library may start the project's goroutine.
  }
  Command original;
  original.arguments = job.suite.command;
  const std::string users_time = users_option(original, "benchtime");
  const std::int64_t most = users_time.ends_with('x') ? std::atoll(users_time.c_str()) : INT64_MAX;
  const std::int64_t iterations =
      has_hook || job.operations[0] == 1 ? 1 : std::min(most, benchmem_factor * job.operations[0]);
  replace_option(command, "-test.benchtime", fmt::format("{}x", iterations));
  replace_option(command, "-test.count", "1");
  command.arguments.emplace_back("-test.benchmem");
  CountingJob limited = job;  // The hook also runs twice as many operations.
  for (std::int64_t& operations : limited.operations)
    operations = std::max<std::int64_t>(1, std::min(operations, most / 2));
  if (has_hook) ask_hook_to_count(limited, command);
  return "";
}

std::vector<AllocationCount> read_allocations(const CountingJob& job, const Command& /*command*/,
                                              std::span<const Launch> launches) {
  if (has_counting_hook(job.suite, job.listing)) return counts_from_hook(job);
  const std::vector<Sample>& samples = launches[0].samples;
  const auto find = [&](const char* metric) {
    return std::ranges::find_if(samples, [&](const Sample& sample) { return sample.series.metric == metric; });
  };
  const auto calls = find("allocs/op"), bytes = find("B/op");
  if (calls == samples.end() || bytes == samples.end())
    return {AllocationCount::none_because(AllocationCount::Problem::failed, "it didn't print them for -benchmem")};
  return {{.calls = calls->values.at(0), .bytes = bytes->values.at(0), .operations = double(calls->iterations)}};
}

ALLOCATION_COUNTER({.kind = SuiteKind::go,
                    .seconds = 0.003,
                    .prepare = prepare_counting,
                    .read = read_allocations,
                    .takes_several = has_counting_hook,
                    .has_peaks = false});
ADAPTER({.kind = SuiteKind::go,
         .lane = "native",
         .lane_of = [](const Command& command) { return builds_for_javascript(command) ? "node" : "native"; },
         .takes_several = true,
         .ask = prepare_command,
         .read = parse_results,
         .reason = why_failed,
         .tested = {{"Go", "1.15", "1.27", version}},
         .can_select_several = supports_alternation,
         .skipped = skipped_benchmarks,
         .failed = failed_benchmarks,
         .reports_unawaited_work = true});
RUNTIME_HABITS({.kind = SuiteKind::go,
                .least_repetition_s = min_repetition_s,
                .let_spread = prepare_thread_check,
                .has_random_alignment = true,
                .keep_program = keep_test_program,
                .why_no_clock = "swarmperf couldn't add its clock to the package \"testing\", so Go uses its own; let "
                                "swarmperf build the benchmarks, with Go 1.16 to 1.27",
                .stays_in_step = true,
                .has_sub_benchmarks = true,
                .counts_untimed_setup = true,
                .default_run_s = overshoot * default_benchtime_s});

}  // namespace
}  // namespace harness::go_suite
