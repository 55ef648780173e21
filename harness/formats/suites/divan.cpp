// Benchmarks of divan, and of CodSpeed's crate in its place. Names are paths, as in "benches::parse::1000".
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "harness/formats/means.h"
#include "harness/formats/suites/answer.h"
#include "harness/formats/suites/cargo_program.h"
#include "harness/suite/adapter.h"

namespace harness::divan_suite {
namespace {

constexpr std::string_view threads_begin = "::t=";
// divan measures its own overhead once in each process, for about this long, and takes it from the first benchmark.
constexpr double calibration_s = 0.02;

// The number of threads in "benches::parse::t=2", or "".
std::string threads_in(const std::string& name) {
  const std::size_t at = name.rfind(threads_begin);
  if (at == std::string::npos) return "";
  const std::string number = name.substr(at + threads_begin.size());
  const bool is_number = !number.empty() && number.find_first_not_of("0123456789") == std::string::npos;
  return is_number ? number : "";
}

std::string suffix_of(const std::string& threads) {
  return threads.empty() ? "" : std::string(threads_begin) + threads;
}

// If its time were fixed, the first benchmark of a short run would end after a single call. So it may take longer,
// until it has as many samples as the slowest benchmark can have in that time.
void limit_time(const Question& question, Command& command) {
  constexpr double fewest_samples = 3, most_samples = 100;  // the latter is divan's default
  double slowest_s = question.seconds / most_samples;
  for (const Benchmark& b : question.benchmarks) slowest_s = std::max(slowest_s, b.about_s);
  const double least_s = question.seconds + (question.benchmarks.size() == 1 ? calibration_s : 0);
  add_option(command, "--min-time", fmt::format("{:.4f}", least_s));
  add_option(command, "--max-time", fmt::format("{:.4f}", question.seconds + 3 * calibration_s));
  add_option(command, "--sample-count", fmt::format("{:.0f}", std::max(fewest_samples, question.seconds / slowest_s)));
}

// Threads are no part of a path, and --threads holds for all benchmarks. If a name doesn't give their number, that
// benchmark needs its own setting, so the others run with each number that they declare.
void select(const std::vector<Benchmark>& benchmarks, Command& command) {
  std::set<std::string> paths, threads;
  for (const Benchmark& b : benchmarks) {
    const std::string number = threads_in(b.suite_name);
    threads.insert(number);
    paths.insert(b.suite_name.substr(0, b.suite_name.size() - suffix_of(number).size()));
  }
  if (!threads.contains("")) add_option(command, "--threads", fmt::format("{}", fmt::join(threads, ",")));
  // divan only sorts its benchmarks, so a random order becomes one of two.
  const auto sorts = [](const std::string& argument) { return argument.starts_with("--sort"); };
  if (benchmarks.front().suite_name > benchmarks.back().suite_name && std::ranges::none_of(command.arguments, sorts))
    command.arguments.emplace_back("--sortr=kind");
  command.arguments.emplace_back("--exact");
  command.arguments.insert(command.arguments.end(), paths.begin(), paths.end());
}

void ask(const Question& question, Command& command) {
  begin_options(command);
  // Of the processor's counter, which the clock of a shared core can't hold.
  add_option(command, "--timer", "os");
  if (question.benchmarks.empty()) {
    // --list has neither arguments nor threads, so each benchmark runs once.
    add_option(command, "--sample-count", "1");
    add_option(command, "--sample-size", "1");
    return;
  }
  limit_time(question, command);
  select(question.benchmarks, command);
}

// If a benchmark runs with only one number of threads, divan doesn't name it.
std::vector<Sample> read(const Question& question, const Outcome& outcome) {
  std::vector<Sample> samples = question.is_plain
                                    ? joined_samples(read_divan_means({"what it printed", outcome.output}))
                                    : samples_in(outcome.output, "divan");
  for (Sample& sample : samples) {
    const auto asked = std::ranges::find_if(question.benchmarks, [&](const Benchmark& b) {
      return sample.series.benchmark + suffix_of(threads_in(b.suite_name)) == b.suite_name;
    });
    if (asked != question.benchmarks.end()) sample.series.benchmark = asked->suite_name;
  }
  return samples;
}

std::string version(const Command& command) { return cargo_program(command).version_of({"divan"}); }

ADAPTER({.kind = SuiteKind::divan,
         .lane = "native",
         .takes_several = true,
         .ask = ask,
         .read = read,
         .tested = {{"divan", "0.1.20", "0.1.21", version}}});

}  // namespace
}  // namespace harness::divan_suite
