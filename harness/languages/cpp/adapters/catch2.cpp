// The adapter for Catch2, versions 2 and 3. Only whole test cases can be selected, so a launch also measures the other
// benchmarks of a test case.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <numeric>
#include <pugixml.hpp>
#include <set>
#include <span>

#include "harness/formats/adapters/tool_results.h"
#include "harness/formats/adapters/users_options.h"
#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/process/adapter.h"
#include "harness/process/clocks/fair_clock/clock_readings.h"
#include "harness/support/whole_file.h"

namespace harness::catch2_suite {
namespace {

constexpr double shortest_catch2_sample_s = 50e-6;  // Catch2's shortest sample, if the clock takes 50 ns
constexpr std::int64_t min_catch2_samples = 3, max_catch2_samples = 10'000;
constexpr const char* no_benchmark_message =
    "no test case that ran has a BENCHMARK; if others have, name their tag in the command, as in ./tests '[bench]'";

std::string escape_test_name(const std::string& name) {
  std::string out;
  for (const char c : name) {
    if (std::string_view("\\,[]\"*~").find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return out;
}

// Both names may contain slashes, so any prefix that ends at a slash could be the name of the test case.
std::string test_cases_of(const std::vector<Benchmark>& benchmarks) {
  std::vector<std::string> names;
  for (const Benchmark& b : benchmarks) {
    for (std::size_t slash = b.suite_name.find('/'); slash != std::string::npos;
         slash = b.suite_name.find('/', slash + 1)) {
      const std::string name = escape_test_name(b.suite_name.substr(0, slash));
      if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
    }
  }
  std::string all;
  for (const std::string& name : names) all += (all.empty() ? "" : ",") + name;
  return all;
}

constexpr const char* usual_benchmark_tags = "[!benchmark],[benchmark]";

// Returns true if no test case has one of the usual benchmark tags. In that case, all test cases that aren't hidden are
// listed.
bool lacks_benchmark_tags(const Command& command) {
  std::vector<std::string> arguments = command.arguments;
  arguments.insert(arguments.end(), {usual_benchmark_tags, "--list-tags"});
  return !match_command_output(arguments, command, R"(\b(0 tags))").empty();
}

bool is_tag(const std::string& argument) { return argument.starts_with('['); }
bool is_exclusion(const std::string& argument) { return argument.starts_with('~') || argument.starts_with("exclude:"); }

// Adds the usual tags, unless the command selects test cases itself. Only Catch2 knows which arguments are names.
void select_benchmark_tests(Command& command) {
  auto& arguments = command.arguments;
  if (std::ranges::any_of(arguments, is_tag)) return;
  std::vector<std::string> exclusions, others;
  for (const std::string& argument : arguments) (is_exclusion(argument) ? exclusions : others).push_back(argument);
  others.emplace_back("--list-tags");
  if (others.size() > 2 && !match_command_output(others, command, "(Tags for matching)").empty()) return;
  if (lacks_benchmark_tags(command)) return;
  arguments.emplace_back(usual_benchmark_tags);
  arguments.insert(arguments.end(), exclusions.begin(), exclusions.end());  // The earlier ones end at the tags' comma.
}

// An exclusion only applies to the last of the alternatives that commas separate, so each of them gets its own.
void leave_out_tests(const std::vector<std::string>& parts, Command& command) {
  std::string exclusions;
  for (const std::string& part : parts) exclusions += "~\"" + escape_test_name(part.substr(0, part.size() - 1)) + "\"";
  if (exclusions.empty()) return;
  for (std::string& argument : command.arguments) {
    for (std::size_t at = 0; is_tag(argument) && (at = argument.find("],", at)) != std::string::npos;
         at += exclusions.size() + 2)
      argument.insert(at + 1, exclusions);
  }
  command.arguments.push_back(exclusions);
}

// Returns the duration of a sample for each benchmark that the launch measures, whether requested or not.
std::vector<double> sample_lengths_s(const AdapterRequest& request) {
  std::set<std::string> tests;
  const auto test_of = [](const Benchmark& b) { return b.suite_name.substr(0, b.suite_name.find('/')); };
  for (const Benchmark& b : request.benchmarks) tests.insert(test_of(b));
  std::vector<double> lengths_s;
  for (const Benchmark& b : request.all.empty() ? std::span(request.benchmarks) : request.all) {
    if (tests.contains(test_of(b))) lengths_s.push_back(std::max(shortest_catch2_sample_s, b.about_s));
  }
  if (lengths_s.empty()) lengths_s.push_back(shortest_catch2_sample_s);
  return lengths_s;
}

struct SampleOptions {
  std::int64_t samples = 2;  // A listing needs two, to see how long the setup between them takes.
  // Catch2 spends about six times this long on each benchmark: it doubles the number of calls until one run lasts this
  // long, first for the benchmark, and then for the clock.
  std::int64_t warm_up_ms = 1;
};

// All benchmarks of a process get the same number of samples. A plain run has to be long for quick benchmarks, too, so
// its sample count makes the average benchmark last the requested time. In other runs, the slowest benchmark lasts that
// long, or less if most benchmarks only run because they share a test case with a requested benchmark.
SampleOptions sample_options(const AdapterRequest& request) {
  constexpr std::int64_t plain_warm_up_ms = 3, max_warm_up_ms = 10;
  constexpr double min_share = 0.25;
  constexpr double max_plain_runs = 20;  // a test case can't be divided, and its process has a time limit
  const std::vector<double> lengths_s = sample_lengths_s(request);
  const double count = double(lengths_s.size());
  if (request.is_plain) {
    const double mean_s = std::accumulate(lengths_s.begin(), lengths_s.end(), 0.0) / count;
    constexpr double default_samples = 100;
    const double own_s = std::min(default_samples * mean_s, request.own_length_limit_s);
    const double seconds = std::max(own_s, request.seconds * std::min(1.0, max_plain_runs / count));
    return {std::max<std::int64_t>(min_catch2_samples, std::llround(seconds / mean_s)), plain_warm_up_ms};
  }
  const double seconds = request.seconds * std::clamp(double(request.benchmarks.size()) / count, min_share, 1.0);
  return {std::clamp<std::int64_t>(std::llround(seconds / std::ranges::max(lengths_s)), min_catch2_samples,
                                   max_catch2_samples),
          std::min<std::int64_t>(max_warm_up_ms, std::llround(1000 * seconds) / 6)};
}

// Catch2 reports only the mean of its samples, which a single interruption spoils. On a shared core, the fair clock
// records the samples. Otherwise only the mean is available, so it's taken over the whole measuring time.
void prepare_command(const AdapterRequest& request, Command& command) {
  const bool is_listing = request.benchmarks.empty();
  const SampleOptions options = is_listing ? SampleOptions() : sample_options(request);
  auto& arguments = command.arguments;
  remove_options(command, {"-r", "--reporter", "-o", "--out"});
  remove_flags(command, {"--benchmark-no-analysis"});
  if (is_listing) {
    select_benchmark_tests(command);
    leave_out_tests(request.left_out, command);
  } else {
    // Tags and shards only select what is listed, and some of our names match no test case.
    std::erase_if(arguments, is_tag);
    remove_options(command, {"--shard-count", "--shard-index", "-w", "--warn"});
    arguments.push_back(test_cases_of(request.benchmarks));
  }
  add_option(command, "--reporter", "xml", ' ');
  add_option(command, "--benchmark-samples", std::to_string(options.samples), ' ');
  add_option(command, "--benchmark-warmup-time", std::to_string(options.warm_up_ms), ' ');
  add_option(command, "--order", "decl", ' ');  // newer versions shuffle test cases, differently in each process
  arguments.emplace_back("--benchmark-no-analysis");
  if (request.shares_core || is_listing) command.added[fair_clock::readings_variable] = request.answer;
}

// Reads the intervals that the fair clock recorded (clock_readings.h), in seconds. Each gap starts a new list.
std::vector<std::vector<double>> intervals_in(const std::string& path) {
  const std::string bytes = whole_file(path).value_or("");
  std::vector<std::vector<double>> lists(1);
  std::int64_t ns = 0;
  for (std::size_t at = 0; at + sizeof ns <= bytes.size(); at += sizeof ns) {
    std::memcpy(&ns, bytes.data() + at, sizeof ns);
    if (ns < 0) lists.emplace_back();
    lists.back().push_back(1e-9 * double(std::abs(ns)));
  }
  return lists;
}

struct RecordedSamples {
  std::vector<double> samples_s;
  double setup_s = 0;  // BENCHMARK_ADVANCED runs its setup for each sample.
};

// Extracts `count` samples with the given mean from one of the lists of intervals_in(), if it contains them. Every
// other interval is the time between two samples. If preparing the first sample takes long, the list begins with that
// preparation time.
RecordedSamples extract_samples(const std::vector<double>& intervals, std::size_t count, double mean_s) {
  double max_error_s = 0.01 * mean_s;  // Catch2 subtracts the cost of a clock read, about 0.1 % of a sample
  RecordedSamples found;
  for (std::size_t first = 0; first < 2 && count <= (intervals.size() + 1 - first) / 2; ++first) {
    std::vector<double> samples;
    for (std::size_t i = 0; i < count; ++i) samples.push_back(intervals[first + 2 * i]);
    const double candidate_mean_s = std::accumulate(samples.begin(), samples.end(), 0.0) / double(count);
    if (std::abs(candidate_mean_s - mean_s) >= max_error_s) continue;
    max_error_s = std::abs(candidate_mean_s - mean_s);
    found = {std::move(samples), count > 1 ? intervals[first + 1] : 0};
  }
  return found;
}

// Returns what the clock recorded for each of the means. It may have recorded nothing.
std::vector<RecordedSamples> recorded_samples(const std::vector<Sample>& means, const std::string& xml,
                                              const std::string& readings) {
  constexpr std::string_view attribute = " samples=\"";
  std::vector<RecordedSamples> recorded(means.size());
  const std::size_t at = xml.find(attribute);
  if (at == std::string::npos) return recorded;
  const std::size_t count = std::strtoul(xml.c_str() + at + attribute.size(), nullptr, 10);
  const std::vector<std::vector<double>> lists = intervals_in(readings);
  auto next = lists.begin();  // benchmarks are in the order in which they ran
  for (std::size_t i = 0; i < means.size(); ++i) {
    for (auto list = next; list != lists.end() && recorded[i].samples_s.empty(); ++list) {
      recorded[i] = extract_samples(*list, count, double(means[i].iterations) * means[i].values.at(0));
      if (!recorded[i].samples_s.empty()) next = list + 1;
    }
  }
  return recorded;
}

std::vector<Sample> parse_results(const AdapterRequest& request, const Outcome& outcome) {
  std::vector<Sample> means = samples_in(outcome.output, "catch2");
  if (means.empty() && request.benchmarks.empty()) throw std::runtime_error(no_benchmark_message);
  if (request.is_plain) return means;
  std::vector<RecordedSamples> recorded = recorded_samples(means, outcome.output, request.answer);
  for (std::size_t i = 0; i < means.size(); ++i) {
    auto& [samples_s, setup_s] = recorded[i];
    if (samples_s.empty()) continue;
    if (request.shares_core) {
      for (double& sample_s : samples_s) sample_s /= double(means[i].iterations);
      means[i].values = in_batches(samples_s);
    } else if (setup_s > shortest_catch2_sample_s) {
      // A listing's times decide the number of samples. This lets the setups take at most twice the requested time.
      means[i].values = {std::max(means[i].values.at(0), setup_s / 2)};
    }
  }
  return means;
}

// Describes the first failed assertion or exception with its location, or returns "".
std::string failure_in(const pugi::xml_document& document) {
  const pugi::xml_node failure =
      document.select_node("//Exception | //Failure | //FatalErrorCondition | //*[@success='false']/Original").node();
  if (!failure) return "";
  const bool is_assertion = std::string_view(failure.name()) == "Original";
  const pugi::xml_node place = is_assertion ? failure.parent() : failure;
  const std::string what = is_assertion ? fmt::format("{}({})", place.attribute("type").value(), failure.child_value())
                                        : failure.child_value();
  return fmt::format("{} at {}:{}", what, place.attribute("filename").value(), place.attribute("line").value());
}

// The last lines of output are only the end of the XML, so the reason has to be parsed from the whole document.
std::string why_failed(const Outcome& outcome) {
  pugi::xml_document document;
  if (!document.load_string(outcome.output.c_str(), pugi::parse_default | pugi::parse_trim_pcdata)) return "";
  return outcome.output.find("<TestCase") == std::string::npos ? no_benchmark_message : failure_in(document);
}

// Returns the test cases that failed or never ended, each with the slash that follows it in a benchmark's name. After a
// crash, the XML is incomplete, so this searches its text.
std::vector<std::string> failed_tests(const AdapterRequest&, const Outcome& outcome) {
  constexpr std::string_view start = "<TestCase name=\"";
  const std::string& xml = outcome.output;
  std::vector<std::string> parts;
  for (std::size_t at = xml.find(start); at != std::string::npos;) {
    const std::size_t next = xml.find(start, at + 1), name_end = xml.find('"', at + start.size());
    if (name_end != std::string::npos && xml.find("<OverallResult success=\"true\"", at) >= next) {
      pugi::xml_document tag;
      tag.load_string((xml.substr(at, name_end - at) + "\"/>").c_str());
      parts.push_back(tag.first_child().attribute("name").value() + std::string("/"));
    }
    at = next;
  }
  return parts;
}

std::string version(const Command& command) {
  std::vector<std::string> arguments = command.arguments;
  arguments.emplace_back("--libidentify");
  return match_command_output(arguments, command, R"(version:\s*([\d.]+))");
}

ADAPTER({.kind = SuiteKind::catch2,
         .lane = "native",
         .takes_several = true,
         .ask = prepare_command,
         .read = parse_results,
         .reason = why_failed,
         .tested = {{"Catch2", "2.13", "3.16", version}},
         .failed = failed_tests});

}  // namespace
}  // namespace harness::catch2_suite
