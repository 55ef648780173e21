// Executables of Catch2, 2 or 3. A test case is the least that can be started, so a launch measures its other
// benchmarks, too.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <numeric>
#include <set>
#include <span>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/suites/answer.h"
#include "harness/formats/xml.h"
#include "harness/suite/adapter.h"
#include "harness/suite/fair_clock/readings.h"
#include "harness/whole_file.h"

namespace harness::catch2_suite {
namespace {

constexpr double least_sample_s = 50e-6;  // what Catch2 repeats a quick benchmark for, at a clock of 50 ns
constexpr std::int64_t fewest_samples = 3, most_samples = 10'000;
constexpr const char* no_benchmark =
    "no test case that ran has a BENCHMARK; if others have, name their tag in the command, as in ./tests '[bench]'";

std::string quoted_test(const std::string& name) {
  std::string out;
  for (const char c : name) {
    if (std::string_view("\\,[]\"*~").find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return out;
}

// A slash may be in either name: each beginning may be that of the test case.
std::string test_cases_of(const std::vector<Benchmark>& benchmarks) {
  std::vector<std::string> names;
  for (const Benchmark& b : benchmarks) {
    for (std::size_t slash = b.suite_name.find('/'); slash != std::string::npos;
         slash = b.suite_name.find('/', slash + 1)) {
      const std::string name = quoted_test(b.suite_name.substr(0, slash));
      if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
    }
  }
  std::string all;
  for (const std::string& name : names) all += (all.empty() ? "" : ",") + name;
  return all;
}

constexpr const char* usual_tags = "[!benchmark],[benchmark]";

// Whether no test case has one of the usual tags of benchmarks. Then all are listed that aren't hidden.
bool has_other_tags(const Command& command) {
  std::vector<std::string> arguments = command.arguments;
  arguments.insert(arguments.end(), {usual_tags, "--list-tags"});
  return !told_by(arguments, command, R"(\b(0 tags))").empty();
}

// How long a sample takes for each benchmark that the launch measures, asked for or not.
std::vector<double> sample_lengths_s(const Question& question) {
  std::set<std::string> tests;
  const auto test_of = [](const Benchmark& b) { return b.suite_name.substr(0, b.suite_name.find('/')); };
  for (const Benchmark& b : question.benchmarks) tests.insert(test_of(b));
  std::vector<double> lengths_s;
  for (const Benchmark& b : question.all.empty() ? std::span(question.benchmarks) : question.all) {
    if (tests.contains(test_of(b))) lengths_s.push_back(std::max(least_sample_s, b.about_s));
  }
  if (lengths_s.empty()) lengths_s.push_back(least_sample_s);
  return lengths_s;
}

struct SampleOptions {
  std::int64_t samples = 1;
  // Catch2 spends about six times this on each benchmark: it doubles the number of calls until one run takes as long,
  // first for the benchmark, and then for the clock.
  std::int64_t warm_up_ms = 1;
};

// All benchmarks of a process get the same number of samples. A plain run has to be long for quick ones, too, so they
// take its time on average. Otherwise the slowest one does, or less if most of them only run because they share a test
// case with one that was asked for.
SampleOptions sample_options(const Question& question) {
  constexpr std::int64_t plain_warm_up_ms = 3, most_warm_up_ms = 10;
  constexpr double least_share = 0.25;
  constexpr double most_plain_runs = 20;  // a test case can't be divided, and its process has a time limit
  const std::vector<double> lengths_s = sample_lengths_s(question);
  const double count = double(lengths_s.size());
  if (question.is_plain) {
    const double mean_s = std::accumulate(lengths_s.begin(), lengths_s.end(), 0.0) / count;
    const double seconds = question.seconds * std::min(1.0, most_plain_runs / count);
    return {std::max<std::int64_t>(fewest_samples, std::llround(seconds / mean_s)), plain_warm_up_ms};
  }
  const double seconds = question.seconds * std::clamp(double(question.benchmarks.size()) / count, least_share, 1.0);
  return {std::clamp<std::int64_t>(std::llround(seconds / std::ranges::max(lengths_s)), fewest_samples, most_samples),
          std::min<std::int64_t>(most_warm_up_ms, std::llround(1000 * seconds) / 6)};
}

// Catch2 reports only the mean of its samples, which one interruption spoils. On a shared core, the clock that it reads
// has the samples. Elsewhere the mean has to do, so it's taken over all of the time that there is.
void ask(const Question& question, Command& command) {
  const bool lists = question.benchmarks.empty();
  const SampleOptions options = lists ? SampleOptions() : sample_options(question);
  auto& arguments = command.arguments;
  const auto is_tag = [](const std::string& argument) { return argument.starts_with('['); };
  if (!lists) {
    std::erase_if(arguments, is_tag);  // they say what is listed
    arguments.push_back(test_cases_of(question.benchmarks));
  } else if (std::none_of(arguments.begin(), arguments.end(), is_tag) && !has_other_tags(command)) {
    arguments.emplace_back(usual_tags);
  }
  add_option(command, "--reporter", "xml", ' ');
  add_option(command, "--benchmark-samples", std::to_string(options.samples), ' ');
  add_option(command, "--benchmark-warmup-time", std::to_string(options.warm_up_ms), ' ');
  add_option(command, "--order", "decl", ' ');  // newer versions shuffle test cases, differently in each process
  arguments.emplace_back("--benchmark-no-analysis");
  if (question.shares_core) command.added[fair_clock::readings_variable] = question.answer;
}

// The seconds between readings of the clock, as fair_clock/readings.h keeps them. After each gap, a new list begins.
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

// The samples in such a list, if it has `count` of them with this mean. Every other interval is what the benchmark does
// between two samples. If preparing the first sample takes long, the list begins with that.
std::vector<double> samples_among(const std::vector<double>& intervals, std::size_t count, double mean_s) {
  double apart_s = 0.01 * mean_s;  // Catch2 subtracts the time of a reading, which is about a thousandth of a sample
  std::vector<double> found;
  for (std::size_t first = 0; first < 2 && count <= (intervals.size() + 1 - first) / 2; ++first) {
    std::vector<double> samples;
    for (std::size_t i = 0; i < count; ++i) samples.push_back(intervals[first + 2 * i]);
    const double own_mean_s = std::accumulate(samples.begin(), samples.end(), 0.0) / double(count);
    if (std::abs(own_mean_s - mean_s) >= apart_s) continue;
    apart_s = std::abs(own_mean_s - mean_s);
    found = std::move(samples);
  }
  return found;
}

// Replaces each mean by its samples, if the clock has them.
void replace_means(std::vector<Sample>& means, const std::string& xml, const std::string& readings) {
  constexpr std::string_view attribute = " samples=\"";
  const std::size_t at = xml.find(attribute);
  if (at == std::string::npos) return;
  const std::size_t count = std::strtoul(xml.c_str() + at + attribute.size(), nullptr, 10);
  const std::vector<std::vector<double>> lists = intervals_in(readings);
  auto next = lists.begin();  // benchmarks are in the order in which they ran
  for (Sample& mean : means) {
    const double iterations = double(mean.iterations);
    for (auto list = next; list != lists.end(); ++list) {
      std::vector<double> samples = samples_among(*list, count, iterations * mean.values.at(0));
      if (samples.empty()) continue;
      for (double& sample : samples) sample /= iterations;
      mean.values = in_batches(samples);
      next = list + 1;
      break;
    }
  }
}

std::vector<Sample> read(const Question& question, const Outcome& outcome) {
  std::vector<Sample> samples = samples_in(outcome.output, "catch2");
  if (samples.empty() && question.benchmarks.empty()) throw std::runtime_error(no_benchmark);
  if (!question.is_plain) replace_means(samples, outcome.output, question.answer);
  return samples;
}

// The first failed assertion or exception, with its place; "" for none.
std::string failure_in(const XmlElement& element) {
  for (const XmlElement& child : element.children) {
    const std::string place = fmt::format(" at {}:{}", child.attribute("filename"), child.attribute("line"));
    if (child.name == "Exception" || child.name == "Failure" || child.name == "FatalErrorCondition")
      return child.text + place;
    if (std::string inside = failure_in(child); !inside.empty()) return inside;
    const XmlElement* const original = child.child("Original");
    if (original != nullptr && child.attribute("success") == "false")
      return fmt::format("{}({}){}", child.attribute("type"), original->text, place);
  }
  return "";
}

// Its last words are the end of the XML.
std::string why_failed(const Outcome& outcome) {
  try {
    const XmlElement run = parse_xml(outcome.output);
    return outcome.output.find("<TestCase") == std::string::npos ? no_benchmark : failure_in(run);
  } catch (const BadFormat&) {
    return "";
  }
}

std::string version(const Command& command) {
  std::vector<std::string> arguments = command.arguments;
  arguments.emplace_back("--libidentify");
  return told_by(arguments, command, R"(version:\s*([\d.]+))");
}

ADAPTER({.kind = SuiteKind::catch2,
         .lane = "native",
         .takes_several = true,
         .ask = ask,
         .read = read,
         .reason = why_failed,
         .tested = {{"Catch2", "2.13", "3.16", version}}});

}  // namespace
}  // namespace harness::catch2_suite
