// Benchmarks of Go's package testing: `go test ./parse`, or an executable that `go test -c` made, which can be kept
// with a build.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>

#include "harness/formats/suites/answer.h"
#include "harness/suite/adapter.h"
#include "harness/suite/go_clock.h"
#include "harness/suite/last_words.h"
#include "harness/suite/machine.h"
#include "harness/suite/runtime_habits.h"
#include "harness/whole_file.h"

namespace harness::go_suite {
namespace {

// Whatever allocates needs some tens of milliseconds in each process until its collector has settled. Between two equal
// versions, 20 ms for each repetition left differences of 20 %, and 60 ms those of 4 % (Go 1.19).
constexpr double least_s = 0.06;
// That's three times as long as other tools get, so the first pairs take a smaller share of it.
constexpr double first_pairs_share = 1.0 / 12;
constexpr double overshoot = 1.2;  // Go aims at this multiple of -benchtime

// Each part between slashes is matched by itself. Where two packages have the name, the reader puts theirs before it.
std::string pattern_of(std::string name) {
  if (const std::size_t package = name.find(".Benchmark"); package != std::string::npos) name.erase(0, package + 1);
  std::string pattern;
  std::istringstream parts(name);
  for (std::string part; std::getline(parts, part, '/');)
    pattern += (pattern.empty() ? "^" : "/^") + escaped(part) + "$";
  return pattern;
}

// For -cpu=1,2,4, Go adds the number to the names that it prints, and not to those that it selects by.
std::string without_processors(const std::string& pattern) {
  static const std::regex number(R"((-\d+)\$$)");
  return std::regex_replace(pattern, number, "($1)?$$");
}

// Go tries the alternatives in turn. If the first that fits "A/x" is that of "A/x/y", it only looks for benchmarks
// inside of "A/x", and doesn't measure it. So the longer one is left out: the shorter one selects both.
std::string pattern_of_all(const std::vector<Benchmark>& benchmarks, bool has_processor_list) {
  std::vector<std::string> patterns;
  for (const Benchmark& b : benchmarks) {
    const std::string pattern = pattern_of(b.suite_name);
    patterns.push_back(has_processor_list ? without_processors(pattern) : pattern);
  }
  std::string all;
  for (const std::string& pattern : patterns) {
    const auto is_parent = [&](const std::string& other) { return pattern.starts_with(other + "/"); };
    if (std::ranges::none_of(patterns, is_parent)) all += (all.empty() ? "" : "|") + pattern;
  }
  return all;
}

// Before 1.18, Go splits a pattern at slashes first, so "A/x|B/y" can't select two benchmarks. Newer versions name the
// alternative when they refuse a pattern. Asking works for any command, while a script hides the version.
bool takes_alternatives(Command command, const Limits& limits) {
  std::ranges::replace(command.arguments, std::string("-test.bench=."), std::string("-test.bench=^$|("));
  const Outcome outcome = run(command, limits);
  return (outcome.errors + outcome.output).find("alternation 1 of") != std::string::npos;
}

// As the command has it, or the environment; else "".
std::string given_processors(const Command& command) {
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

std::string all_processors() { return std::to_string(allowed_cores().size()); }

// On a core that two versions share, the threads of a collector that believes in more cores only get in the way of the
// one that measures: allocating took twice as long, and its times scattered three times as much. Plain runs
// have one processor, too, because with more, the clock takes most of a sleep for waiting (own_time.go).
std::string processors_of(const Command& command, bool shares_core) {
  const std::string given = given_processors(command);
  return !given.empty() ? given : shares_core ? "1" : all_processors();
}

constexpr const char* answer_variable = "SWARMPERF_ANSWER";

// Go adds the number of processors to the names, so read() has to know it.
void set_processors(Command& command, const std::string& processors) {
  if (processors.find(',') == std::string::npos) command.added["GOMAXPROCS"] = processors;
  std::ofstream(command.added[answer_variable]) << "gomaxprocs: " << processors << "\n";
}

void give_all_processors(Command& command) { set_processors(command, processors_of(command, false)); }

void ask(const Question& question, Command& command) {
  const bool lists = question.benchmarks.empty();
  const std::string processors = processors_of(command, question.shares_core);
  const bool has_list = processors.find(',') != std::string::npos;
  const std::string pattern = lists ? "." : pattern_of_all(question.benchmarks, has_list);
  command.arguments.push_back("-test.run=^$");
  command.arguments.push_back("-test.bench=" + pattern);
  if (lists) {
    // Not once: Go leaves out the time of a benchmark that took none by our clock, and then the line has no result.
    command.arguments.push_back("-test.benchtime=1ms");
  } else {
    const double run_s = question.seconds / (question.is_plain ? overshoot : double(question.repetitions));
    add_option(command, "-test.benchtime", fmt::format("{:.0f}us", std::max(1.0, 1e6 * run_s)));
    add_option(command, "-test.count", std::to_string(question.is_plain ? 1 : question.repetitions));
  }
  // An executable was built before: then it has the clock, or not.
  const auto is_go = [](const std::string& word) { return std::filesystem::path(word).filename() == "go"; };
  if (std::any_of(command.arguments.begin(), command.arguments.end(), is_go)) {
    if (const std::string flags = go_flags(command.folder); !flags.empty()) command.added["GOFLAGS"] = flags;
  }
  command.added[answer_variable] = question.answer;
  set_processors(command, processors);
}

// Names end with the number of processors unless that is 1, and what stands there may as well belong to the name.
std::vector<Sample> read(const Question& question, const Outcome& outcome) {
  const std::vector<Sample> samples = samples_in(whole_file(question.answer).value_or("") + outcome.output, "go");
  return question.is_plain ? with_mean_values(samples) : samples;
}

// Go prints FAIL last. What the benchmark logged is indented below its name, and ends with the error.
std::string why_failed(const Outcome& outcome) {
  if (std::string panic = panic_in(outcome.errors + outcome.output); !panic.empty()) return panic;
  const std::string_view failed = "--- FAIL: ";
  const std::size_t at = outcome.output.find(failed);
  if (at == std::string::npos) return "";
  static const std::regex place(R"(^\s+\S+\.go:\d+: )");
  std::istringstream lines(outcome.output.substr(at));
  std::string line, error;
  std::getline(lines, line);
  while (std::getline(lines, line) && (line.starts_with(' ') || line.starts_with('\t'))) {
    line = without_escapes(line);
    if (std::regex_search(line, place)) error = line.substr(line.find_first_not_of(" \t"));
  }
  return error;
}

std::string version(const Command& command) { return told_by({"go", "env", "GOVERSION"}, command, R"(go([\d.]+))"); }

ADAPTER({.kind = SuiteKind::go,
         .lane = "native",
         .takes_several = true,
         .ask = ask,
         .read = read,
         .reason = why_failed,
         .tested = {{"Go", "1.15", "1.27", version}},
         .can_select_several = takes_alternatives});
RUNTIME_HABITS({.kind = SuiteKind::go,
                .least_repetition_s = least_s,
                .let_spread = give_all_processors,
                .first_share = first_pairs_share,
                .has_random_alignment = true});

}  // namespace
}  // namespace harness::go_suite
