#include "harness/suite/adapter.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <regex>
#include <set>
#include <sstream>

#include "harness/error.h"
#include "harness/suite/last_words.h"
#include "harness/suite/own_folders.h"
#include "harness/suite/shared_core.h"
#include "harness/suite/temporary.h"

namespace harness {
namespace {

std::vector<Adapter>& all() {
  static std::vector<Adapter> adapters;
  return adapters;
}

// Of a tool that says nothing on stderr, as most do that run tests.
std::string why_ended(const Adapter& adapter, const Outcome& outcome) {
  std::string why = how_it_ended(outcome);
  if (why.empty()) return why;
  const std::string reason = adapter.reason && outcome.exit > 0 ? adapter.reason(outcome) : "";
  if (!reason.empty()) return fmt::format("it ended with exit code {}: {}", outcome.exit, reason);
  if (!last_words(outcome.errors).empty()) return why;
  const std::string said = last_words(outcome.output);
  return said.empty() || !outcome.failure.empty() ? why : why + ": " + said;
}

std::string why_unknown(const Adapter& adapter, const Command& command) {
  for (const Tested& tested : adapter.tested) {
    const std::string why = why_untested(tested, tested.version(command));
    if (!why.empty()) return why + "; ";
  }
  return "";
}

std::vector<int> numbers_of(const std::string& version) {
  std::vector<int> numbers;
  std::istringstream parts(version);
  for (std::string part; std::getline(parts, part, '.');) numbers.push_back(std::atoi(part.c_str()));
  return numbers;
}

// The benchmarks of a process are finished one by one, and reading all of its results for each would take quadratic
// time. Returns none if one of them failed, because only a question for that one alone tells which.
const std::vector<Sample>& all_results(const Adapter& adapter, const Question& question, const Outcome& outcome) {
  thread_local std::pair<std::string, std::int64_t> last_process;
  thread_local std::vector<Sample> results;
  const std::pair<std::string, std::int64_t> process(question.answer, outcome.started_ns);
  if (process == last_process) return results;
  last_process = {};
  try {
    results = adapter.read(question, outcome);
  } catch (const std::runtime_error&) {
    results.clear();
  }
  last_process = process;
  return results;
}

// Returns results that include those of `benchmarks`, which may be only some of those in the question.
std::vector<Sample> results_for(const Adapter& adapter, const Question& question, std::span<const Benchmark> benchmarks,
                                const Outcome& outcome) {
  if (benchmarks.size() == 1 && question.benchmarks.size() > 1) {
    std::vector<Sample> own;
    std::ranges::copy_if(all_results(adapter, question, outcome), std::back_inserter(own),
                         [&](const Sample& sample) { return sample.series.benchmark == benchmarks[0].suite_name; });
    if (!own.empty()) return own;
  }
  Question asked = question;
  asked.benchmarks = {benchmarks.begin(), benchmarks.end()};
  return adapter.read(asked, outcome);
}

}  // namespace

AdapterRegistration::AdapterRegistration(Adapter adapter) { all().push_back(std::move(adapter)); }

const Adapter& adapter_of(SuiteKind kind) {
  for (const Adapter& adapter : all()) {
    if (adapter.kind == kind) return adapter;
  }
  throw Error(Exit::usage, fmt::format("kind = \"{}\": this program was linked without its adapter", text_of(kind)));
}

std::string why_untested(const Tested& tested, const std::string& version) {
  if (std::atoi(version.c_str()) == 0 && !version.starts_with("0.")) return "";  // it can't be told
  for (const std::string& limit : {tested.oldest, tested.newest}) {
    std::vector<int> own = numbers_of(version);
    const std::vector<int> known = numbers_of(limit);
    own.resize(known.size());
    if (limit == tested.oldest ? own >= known : own <= known) continue;
    const std::string known_ones =
        tested.oldest == tested.newest ? tested.newest + " is" : tested.oldest + " to " + tested.newest + " are";
    return fmt::format("this is {0} {1}, and only {0} {2} known to work", tested.tool, fmt::join(own, "."), known_ones);
  }
  return "";
}

void add_option(Command& command, const std::string& name, const std::string& value, char joint) {
  const auto& given = command.arguments;
  const bool is_there = std::any_of(given.begin(), given.end(), [&](const std::string& argument) {
    return argument == name || argument.starts_with(name + "=");
  });
  if (is_there) return;
  if (joint == ' ') {
    command.arguments.insert(command.arguments.end(), {name, value});
  } else {
    command.arguments.push_back(name + joint + value);
  }
}

std::string told_by(const std::vector<std::string>& arguments, const Command& like, const char* expression) {
  Command command;
  command.arguments = arguments;
  command.folder = like.folder;
  command.output = Command::Keep::whole;
  Limits limits;
  limits.seconds = 10;
  const Outcome outcome = run(command, limits);
  const std::string said = outcome.output + outcome.errors;
  std::smatch found;
  return std::regex_search(said, found, std::regex(expression)) ? found[1].str() : "";
}

Listing list_adapted(const SuiteSpec& suite) {
  const Adapter& adapter = adapter_of(suite.kind);
  const TemporaryFolder folder;
  const Question question{.answer = folder.path + "/answer"};
  Command command;
  command.arguments = suite.command;
  command.folder = suite.folder;
  command.output = Command::Keep::whole;
  use_own_folders(command, suite);
  const Command given = command;
  adapter.ask(question, command);
  Limits limits;
  limits.seconds = suite.limit_s;
  limits.from = suite.limit_from;
  const RunWithClock listed = run_with_clock(command, limits);
  const Outcome& outcome = listed.outcome;
  const auto fail = [&](const std::string& what) {
    const std::string failed =
        fmt::format("{} did not list its benchmarks (kind = \"{}\"): {}", fmt::join(suite.command, " "),
                    suite.kind.text(), why_unknown(adapter, given) + what);
    refuse_full_disk(failed);
    throw Error(Exit::benchmark, failed, outcome.took_too_long ? Setting::launch_limit : Setting::none);
  };
  if (const std::string ended = why_ended(adapter, outcome); !ended.empty()) fail(ended);
  Listing listing;
  listing.lane = adapter.lane;
  listing.loads_libraries = listed.loads_clock;
  listing.start_s = double(outcome.elapsed_ns) * 1e-9;
  listing.takes_several = adapter.takes_several;
  listing.measures_all = adapter.measures_all;
  std::set<std::string> seen;
  const auto add = [&](const std::string& name, double about_s) {
    if (!seen.insert(name).second) return;  // criterion lists one in each group that has it
    Benchmark b;
    b.name = b.suite_name = name;
    b.tags = suite.tags;
    b.version = adapter.version;
    b.clock = wall_clock;
    b.twin = listed.loads_clock;
    b.about_s = about_s;
    listing.benchmarks.push_back(std::move(b));
  };
  try {
    if (adapter.names) {
      for (const std::string& name : adapter.names(outcome.output)) add(name, 0);
    } else {
      for (const Sample& sample : adapter.read(question, outcome))
        add(sample.series.benchmark, sample.series.kind == MetricKind::time ? sample.values.at(0) : 0);
    }
  } catch (const std::runtime_error& error) {
    fail(error.what());
  }
  if (listing.benchmarks.empty()) fail("it has none");
  if (adapter.can_select_several && listing.benchmarks.size() > 1)
    listing.takes_several = adapter.can_select_several(command, limits);
  return listing;
}

std::vector<Sample> adapted_samples(const Adapter& adapter, const Question& question,
                                    std::span<const Benchmark> benchmarks, const Outcome& outcome) {
  if (const std::string ended = why_ended(adapter, outcome); !ended.empty()) throw std::runtime_error(ended);
  const std::vector<Sample> found = results_for(adapter, question, benchmarks, outcome);
  std::vector<Sample> samples;
  for (const Benchmark& b : benchmarks) {
    bool is_first = true;  // of the benchmark: the one that is judged
    for (const Sample& sample : found) {
      if (sample.series.benchmark != b.suite_name) continue;
      Sample& own = samples.emplace_back(sample);
      own.series.benchmark = b.name;
      own.series.lane = adapter.lane;
      own.series.clock = b.clock;
      own.series.version = b.version;
      own.series.primary = own.series.judged = is_first;
      is_first = false;
    }
    if (is_first) throw std::runtime_error("the suite did not report " + b.suite_name);
  }
  return samples;
}

}  // namespace harness
