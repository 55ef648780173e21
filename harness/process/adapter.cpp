#include "harness/process/adapter.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <regex>
#include <set>
#include <sstream>

#include "harness/process/clocks/shared_core.h"
#include "harness/process/errors/last_words.h"
#include "harness/process/language.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/protocol/strict_listing.h"
#include "harness/process/starting/private_folders.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/support/bad_format.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

std::vector<Adapter>& registered_adapters() {
  static std::vector<Adapter> adapters;
  return adapters;
}

// A hook may print "swarmperf: running NAME" before each benchmark. Returns the last such name, or "".
std::string last_started_benchmark(const std::string& output) {
  constexpr std::string_view marker = "\nswarmperf: running ";
  const std::size_t at = output.rfind(marker);
  if (at == std::string::npos) return "";
  const std::size_t begin = at + marker.size();
  return output.substr(begin, output.find('\n', begin) - begin);
}

// Falls back to stdout if the tool printed nothing on stderr, which is usual for test runners.
std::string tool_failure_reason(const Adapter& adapter, const Outcome& outcome) {
  std::string why = how_it_ended(outcome);
  if (why.empty()) return why;
  if (const std::string name = last_started_benchmark(outcome.output); !outcome.failure.empty() && !name.empty())
    return fmt::format("{}; it was running {}", why, name);
  const std::string reason = adapter.reason && outcome.exit > 0 ? adapter.reason(outcome) : "";
  if (!reason.empty()) return fmt::format("it ended with exit code {}: {}", outcome.exit, reason);
  if (!last_words(outcome.errors).empty()) return why;
  const std::string stdout_tail = last_words(outcome.output);
  return stdout_tail.empty() || !outcome.failure.empty() ? why : why + ": " + stdout_tail;
}

std::string untested_version_prefix(const Adapter& adapter, const Command& command) {
  for (const TestedVersions& tested : adapter.tested) {
    const std::string why = why_untested(tested, tested.version(command));
    if (!why.empty()) return why + "; ";
  }
  return "";
}

std::vector<int> version_components(const std::string& version) {
  std::vector<int> numbers;
  std::istringstream parts(version);
  for (std::string part; std::getline(parts, part, '.');) numbers.push_back(std::atoi(part.c_str()));
  return numbers;
}

// Caches the results of the last process. Its benchmarks are finished one by one, and parsing all results for each
// benchmark would take quadratic time. Returns no results if a benchmark failed, because only a separate request for
// each benchmark can show which one it was.
const std::vector<Sample>& cached_process_results(const Adapter& adapter, const AdapterRequest& request,
                                                  const Outcome& outcome) {
  thread_local std::pair<std::string, std::int64_t> last_process;
  thread_local std::vector<Sample> results;
  const std::pair<std::string, std::int64_t> process(request.answer, outcome.started_ns);
  if (process == last_process) return results;
  last_process = {};
  try {
    results = adapter.read(request, outcome);
  } catch (const std::runtime_error&) {
    results.clear();
  }
  last_process = process;
  return results;
}

// Returns at least the results of `benchmarks`, which may be a subset of the request's benchmarks.
std::vector<Sample> results_for(const Adapter& adapter, const AdapterRequest& request,
                                std::span<const Benchmark> benchmarks, const Outcome& outcome) {
  if (benchmarks.size() == 1 && request.benchmarks.size() > 1) {
    std::vector<Sample> matching;
    std::ranges::copy_if(cached_process_results(adapter, request, outcome), std::back_inserter(matching),
                         [&](const Sample& sample) { return sample.series.benchmark == benchmarks[0].suite_name; });
    if (!matching.empty()) return matching;
  }
  AdapterRequest subset = request;
  subset.benchmarks = {benchmarks.begin(), benchmarks.end()};
  try {
    return adapter.read(subset, outcome);
  } catch (const BadFormat& error) {
    throw UnreadableResults(error.what());
  }
}

Command suite_command(const SuiteSpec& suite) {
  Command command;
  command.arguments = suite.command;
  command.folder = suite.folder;
  command.output = Command::Keep::whole;
  use_own_folders(command, suite);
  return command;
}

Limits suite_limits(const SuiteSpec& suite) {
  Limits limits;
  limits.seconds = suite.limit_s;
  limits.from = suite.limit_from;
  return limits;
}

bool works_alone(const SuiteSpec& suite, const std::string& name) {
  const Adapter& adapter = adapter_of(suite.kind);
  const TemporaryFolder folder;
  Benchmark benchmark;
  benchmark.name = benchmark.suite_name = name;
  const AdapterRequest request{.benchmarks = {benchmark}, .seconds = 0.003, .answer = folder.path + "/answer"};
  Command command = suite_command(suite);
  adapter.ask(request, command);
  const Outcome outcome = run(command, suite_limits(suite));
  try {
    return how_it_ended(outcome).empty() && !adapter.read(request, outcome).empty();
  } catch (const std::runtime_error&) {
    return false;
  }
}

// Returns the benchmarks that failed in a listing, apart from those that it was meant to leave out.
std::vector<std::string> newly_failed(const Adapter& adapter, const AdapterRequest& request, const Outcome& outcome) {
  if (!adapter.failed || !outcome.failure.empty()) return {};  // After a hang, there's no time for more attempts.
  std::vector<std::string> names;
  try {
    names = adapter.failed(request, outcome);
  } catch (const std::runtime_error&) {
    return {};
  }
  std::erase_if(names, [&](const std::string& name) { return std::ranges::count(request.left_out, name) > 0; });
  return names;
}

// The failures of a listing's earlier attempts.
struct ListingFailures {
  std::vector<std::string> names = {};
  int attempts = 0;
  std::string first_reason = {};
  bool are_fatal = false;
};

Listing list_without(const SuiteSpec& suite, ListingFailures failures);

}  // namespace

bool reports_unawaited_work(SuiteKind kind) {
  return std::ranges::any_of(registered_adapters(), [&](const Adapter& adapter) {
    return adapter.kind == kind && adapter.reports_unawaited_work;
  });
}

AdapterRegistration::AdapterRegistration(Adapter adapter) { registered_adapters().push_back(std::move(adapter)); }

const Adapter& adapter_of(SuiteKind kind) {
  for (const Adapter& adapter : registered_adapters()) {
    if (adapter.kind == kind) return adapter;
  }
  throw Error(Exit::usage, fmt::format("kind = \"{}\": this program was linked without its adapter", text_of(kind)));
}

std::string why_untested(const TestedVersions& tested, const std::string& version) {
  if (std::atoi(version.c_str()) == 0 && !version.starts_with("0.")) return "";  // the version is unknown
  for (const std::string& bound : {tested.oldest, tested.newest}) {
    std::vector<int> actual = version_components(version);
    const std::vector<int> bound_components = version_components(bound);
    actual.resize(bound_components.size());
    if (bound == tested.oldest ? actual >= bound_components : actual <= bound_components) continue;
    const std::string tested_range =
        tested.oldest == tested.newest ? tested.newest + " is" : tested.oldest + " to " + tested.newest + " are";
    return fmt::format("this is {0} {1}, and only {0} {2} known to work", tested.tool, fmt::join(actual, "."),
                       tested_range);
  }
  return "";
}

void add_option(Command& command, const std::string& name, const std::string& value, char joint) {
  const auto& arguments = command.arguments;
  const bool is_present = std::any_of(arguments.begin(), arguments.end(), [&](const std::string& argument) {
    return argument == name || argument.starts_with(name + "=");
  });
  if (is_present) return;
  if (joint == ' ') {
    command.arguments.insert(command.arguments.end(), {name, value});
  } else {
    command.arguments.push_back(name + joint + value);
  }
}

std::string match_command_output(const std::vector<std::string>& arguments, const Command& like,
                                 const char* expression) {
  Command command;
  command.arguments = arguments;
  command.folder = like.folder;
  command.output = Command::Keep::whole;
  Limits limits;
  limits.seconds = 10;
  const Outcome outcome = run(command, limits);
  const std::string printed = outcome.output + outcome.errors;
  std::smatch found;
  return std::regex_search(printed, found, std::regex(expression)) ? found[1].str() : "";
}

Listing list_adapted(const SuiteSpec& suite) { return list_without(suite, {}); }

Listing list_suite_strictly(const SuiteSpec& suite) {
  Listing listing = list_suite(suite);
  if (std::ranges::none_of(listing.benchmarks, has_failed_in_listing)) return listing;
  return list_without(suite, {.are_fatal = true});
}

namespace {

Listing list_without(const SuiteSpec& suite, ListingFailures failures) {
  constexpr int max_attempts = 20;
  const Adapter& adapter = adapter_of(suite.kind);
  const TemporaryFolder folder;
  const AdapterRequest request{.answer = folder.path + "/answer", .left_out = failures.names};
  Command command = suite_command(suite);
  const Command original_command = command;
  adapter.ask(request, command);
  const Limits limits = suite_limits(suite);
  const bool is_survey = !suite.surveyed_folders.empty() && stays_in_step(suite.kind);
  if (is_survey) let_spread(suite.kind, command);
  const RunWithClock listed =
      is_survey ? trace_with_clock(command, limits, suite.surveyed_folders) : run_with_clock(command, limits);
  const Outcome& outcome = listed.outcome;
  const std::vector<std::string> failed =
      failures.are_fatal ? std::vector<std::string>() : newly_failed(adapter, request, outcome);
  // Only a run without the tracer shows why a listing fails, or how fast a benchmark is that keeps opening files.
  if (is_survey &&
      (!listed.trace || listed.trace->was_slowed || !listed.trace->blind_spot.empty() || !failed.empty())) {
    SuiteSpec untraced = suite;
    untraced.surveyed_folders.clear();
    Listing listing = list_adapted(untraced);
    if (std::ranges::none_of(listing.benchmarks, has_failed_in_listing)) listing.trace = listed.trace;
    return listing;
  }
  const std::string failure = tool_failure_reason(adapter, outcome);
  if (failures.attempts++ == 0 && !failed.empty())
    failures.first_reason = (failure.empty() ? "it failed" : failure) + "; it was running " + failed[0];
  const auto fail = [&](const std::string& reason) {
    const std::string message =
        fmt::format("{} did not list its benchmarks (kind = \"{}\"): {}{}", fmt::join(suite.command, " "),
                    suite.kind.text(), untested_version_prefix(adapter, original_command),
                    failures.first_reason.empty() ? reason : failures.first_reason);
    refuse_full_disk(message);
    throw Error(Exit::benchmark, message, outcome.took_too_long ? Setting::launch_limit : Setting::none);
  };
  // If a benchmark only fails after others, measuring it alone would hide that.
  if (!failed.empty() && !works_alone(suite, failed[0])) {
    if (failures.attempts == max_attempts) fail(failure);
    failures.names.insert(failures.names.end(), failed.begin(), failed.end());
    return list_without(suite, std::move(failures));
  }
  if (!failure.empty()) fail(failure);
  Listing listing;
  listing.lane = adapter.lane_of ? adapter.lane_of(command) : adapter.lane;
  listing.loads_libraries = listed.loads_clock;
  listing.trace = listed.trace;
  listing.start_s = double(outcome.elapsed_ns) * 1e-9;
  // A listing may also run each benchmark once, so a hook can report how much of its time was the start, or wasn't.
  std::istringstream benchmarks_s(whole_file(request.answer + ".benchmarks_s").value_or(""));
  for (double seconds = 0; benchmarks_s >> seconds;) listing.start_s = std::max(0.0, listing.start_s - seconds);
  if (const auto reported = whole_file(request.answer + ".start_s"))
    listing.start_s = std::min(listing.start_s, std::strtod(reported->c_str(), nullptr));
  listing.takes_several = adapter.takes_several;
  listing.measures_all = adapter.measures_all;
  std::set<std::string> seen;
  const auto add_benchmark = [&](const std::string& name, double estimated_s) {
    if (!seen.insert(name).second) return;  // criterion lists a benchmark once for each group that has it
    Benchmark b;
    b.name = b.suite_name = name;
    b.tags = suite.tags;
    b.version = adapter.version;
    b.clock = wall_clock;
    b.twin = listed.loads_clock;
    b.about_s = estimated_s;
    listing.benchmarks.push_back(std::move(b));
  };
  std::vector<std::pair<std::string, double>> estimates;
  try {
    if (adapter.names) {
      for (const std::string& name : adapter.names(outcome.output)) estimates.emplace_back(name, 0);
    } else {
      for (const Sample& sample : adapter.read(request, outcome))
        estimates.emplace_back(sample.series.benchmark,
                               sample.series.kind == MetricKind::time ? sample.values.at(0) : 0);
    }
    if (adapter.skipped) listing.skipped = adapter.skipped(request, outcome);
  } catch (const std::runtime_error& error) {
    if (failures.names.empty()) fail(error.what());  // Otherwise nothing may be left to report.
  }
  for (const auto& [name, estimated_s] : estimates) {
    if (std::ranges::count(failures.names, name) == 0) add_benchmark(name, estimated_s);
  }
  for (const std::string& name : failures.names) add_benchmark(name, failed_in_listing_s);
  for (const ListedSkip& skip : listing.skipped)
    std::erase_if(listing.benchmarks, [&](const Benchmark& b) { return b.suite_name == skip.name; });
  if (listing.benchmarks.empty()) {
    fail(listing.skipped.empty() ? "it has none"
                                 : fmt::format("it has none that can be measured; {}: {}", listing.skipped[0].name,
                                               listing.skipped[0].reason));
  }
  // Our hooks run each benchmark for a few milliseconds on all cores, which is all that a calibration would do.
  // A script may report its results in another order, so one benchmark with threads counts for all.
  const std::size_t count = listing.benchmarks.size();
  listing.has_run_all = listed.used_one_thread.size() == count && failures.names.empty();
  for (std::size_t i = 0; i < count && listing.has_run_all; ++i)
    listing.benchmarks[i].single_threaded =
        language_of(suite.kind).is_linked ? is_survey && listed.used_one_thread[i] : listed.single_threaded == count;
  if (adapter.can_select_several && listing.benchmarks.size() > 1)
    listing.takes_several = adapter.can_select_several(command, limits);
  return listing;
}

}  // namespace

std::vector<Sample> adapted_samples(const Adapter& adapter, const AdapterRequest& request,
                                    std::span<const Benchmark> benchmarks, const Outcome& outcome) {
  if (const std::string failure = tool_failure_reason(adapter, outcome); !failure.empty())
    throw std::runtime_error(failure);
  const std::vector<Sample> results = results_for(adapter, request, benchmarks, outcome);
  std::vector<Sample> samples;
  for (const Benchmark& b : benchmarks) {
    bool is_first = true;  // only the benchmark's first sample is judged
    for (const Sample& sample : results) {
      if (sample.series.benchmark != b.suite_name) continue;
      Sample& adapted = samples.emplace_back(sample);
      adapted.series.benchmark = b.name;
      adapted.series.clock = b.clock;
      adapted.series.version = b.version;
      adapted.series.primary = adapted.series.judged = is_first;
      is_first = false;
    }
    if (is_first) throw UnreadableResults("the suite did not report " + b.suite_name);
  }
  return samples;
}

}  // namespace harness
