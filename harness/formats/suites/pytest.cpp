// Tests that use the fixture of pytest-benchmark: `pytest benchmarks/`. With --codspeed, pytest-codspeed measures in
// its place, and also tests that are only marked.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <numeric>
#include <sstream>

#include "harness/formats/convert.h"
#include "harness/formats/json_records.h"
#include "harness/formats/suites/answer.h"
#include "harness/formats/suites/hook_question.h"
#include "harness/formats/suites/python/sources.h"
#include "harness/suite/adapter.h"
#include "harness/whole_file.h"

namespace harness::pytest_suite {
namespace {

constexpr double warm_up_share = 0.3;  // of the time to measure for

// An expression for -k takes no other characters: up to them the name selects a few tests more, which the plugin drops.
std::string expression_of(const std::string& full_name) {
  const std::size_t colons = full_name.rfind("::", full_name.find('['));  // a parameter may have them, too
  const std::string name = colons == std::string::npos ? full_name : full_name.substr(colons + 2);
  const auto is_taken = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("_+-.[]").find(char(c)) != std::string_view::npos;
  };
  return {name.begin(), std::find_if_not(name.begin(), name.end(), is_taken)};
}

// Has pytest load python/swarmperf_pytest.py.
void load_plugin(const std::string& folder, Command& command) {
  // An isolated Python does not look there.
  for (const char* flag : {"-I", "-E"}) {
    if (std::count(command.arguments.begin(), command.arguments.end(), flag) > 0) return;
  }
  write_python_hooks(folder);
  const char* const before = std::getenv("PYTHONPATH");
  command.added["PYTHONPATH"] = folder + (before == nullptr ? "" : std::string(":") + before);
  for (std::string& argument : command.arguments) {  // of env, which goes before it
    if (argument.starts_with("PYTHONPATH=")) argument += ":" + folder;
  }
  command.arguments.insert(command.arguments.end(), {"-p", "swarmperf_pytest"});
}

void ask_codspeed(const Question& question, Command& command) {
  const bool lists = question.benchmarks.empty();
  command.added["CODSPEED_PROFILE_FOLDER"] = std::filesystem::path(question.answer).parent_path();  // for its own file
  add_option(command, "--codspeed-mode", "walltime");
  add_option(command, "--codspeed-warmup-time", fmt::format("{:.6f}", lists ? 0 : warm_up_share * question.seconds));
  add_option(command, "--codspeed-max-time", fmt::format("{:.6f}", lists ? 1e-6 : question.seconds));
}

void ask(const Question& question, Command& command) {
  load_plugin(std::filesystem::path(question.answer).parent_path().string(), command);
  command.removed.emplace_back("PYTEST_XDIST_WORKER");  // pytest-benchmark measures nothing in a worker of pytest-xdist
  command.added["SWARMPERF_QUESTION"] = write_question(question);
  // Without cached bytecode, rewriting assertions takes a fifth of pytest's start. The pilot has shown what fails.
  if (question.seed && is_short_run(question)) add_option(command, "--assert", "plain");
  const bool lists = question.benchmarks.empty();
  std::string selected;
  for (const Benchmark& b : question.benchmarks)
    selected += (selected.empty() ? "" : " or ") + expression_of(b.suite_name);
  if (!lists) command.arguments.insert(command.arguments.end(), {"-k", selected});
  if (std::count(command.arguments.begin(), command.arguments.end(), "--codspeed") > 0)
    return ask_codspeed(question, command);
  command.arguments.insert(command.arguments.end(),
                           {"--benchmark-enable", "--benchmark-only", "--benchmark-json=" + question.answer});
  add_option(command, "--benchmark-max-time", fmt::format("{:.6f}", lists ? 1e-6 : question.seconds));
  add_option(command, "--benchmark-min-rounds", lists || question.is_plain ? "1" : "3");
}

// The importer would take medians of the rounds, which drop rare costs.
std::vector<Sample> mean_samples(const Question& question) {
  std::vector<Sample> samples;
  const json document = parse_json(whole_file(question.answer).value_or(""));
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

std::vector<Sample> read(const Question& question, const Outcome&) {
  if (question.is_plain) return mean_samples(question);
  return samples_at(question.answer, "pytest-benchmark");
}

// The first exception, which pytest marks with an E.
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
  return told_by(arguments, command, expression);
}
constexpr char of_benchmark[] = R"(pytest-benchmark-([\d.]+))", of_codspeed[] = R"(pytest-codspeed-([\d.]+))";

ADAPTER({.kind = SuiteKind::pytest,
         .lane = "python",
         .takes_several = true,
         .ask = ask,
         .read = read,
         .reason = first_error,
         .tested = {{"pytest-benchmark", "3", "5", version<of_benchmark>},
                    {"pytest-codspeed", "3", "5", version<of_codspeed>}}});

}  // namespace
}  // namespace harness::pytest_suite
