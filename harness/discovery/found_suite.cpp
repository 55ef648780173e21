#include "harness/discovery/found_suite.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/process/protocol/strict_listing.h"
#include "harness/process/starting/built_by.h"
#include "harness/process/starting/typed_command.h"
#include "harness/support/error.h"

namespace setup {

using namespace harness;

SuiteSpec spec_of(const FoundSuite& suite) {
  SuiteSpec spec;
  spec.name = suite.name;
  spec.kind = suite.kind;
  spec.command = command_arguments(suite.command, !is_whole_program(suite.kind));
  spec.prefix = suite.prefix;
  spec.numbers.figures = suite.figures;
  spec.numbers.file = suite.result_file;
  if (suite.limit_s > 0) spec.limit_s = suite.limit_s;
  return spec;
}

void set_built_by(FoundSuite& suite, const std::string& built_by, const std::string& folder) {
  const SuiteCommands commands = expand_built_by(suite.kind, {suite.name, built_by, folder});
  suite.built_by = built_by;
  suite.folder = folder;
  suite.command = commands.start;
  suite.build = commands.build;
}

std::string failed_attempt_line(const std::string& problem) {
  const std::string line = problem.substr(0, problem.find('\n'));
  // A listing's error begins with the command, which the previous progress line already showed.
  const std::size_t reason_at = line.find("\"): ", line.find("(kind = \""));
  return "  that failed: " + (reason_at == std::string::npos ? line : line.substr(reason_at + 4));
}

void try_listing(std::vector<FoundSuite>& suites, const std::function<void(const std::string&)>& say) {
  for (FoundSuite& suite : suites) {
    if (!suite.problem.empty()) continue;
    say("listing the benchmarks: " + suite.command);
    std::vector<FoundSuite> single_suite = {suite};
    list_benchmarks_of(single_suite);
    suite = single_suite[0];
    if (!suite.problem.empty()) say(failed_attempt_line(suite.problem));
  }
}

void list_benchmarks_of(std::vector<FoundSuite>& suites) {
  for (FoundSuite& suite : suites) {
    if (!suite.problem.empty()) continue;
    try {
      const Listing listing = list_suite_strictly(spec_of(suite));
      if (listing.benchmarks.empty()) suite.problem = "it has no benchmark";
      for (const Benchmark& b : listing.benchmarks) suite.benchmarks.emplace(listing.lane, b.name);
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
      suite.problem = error.what();
    }
  }
}

void reserve_names(std::vector<FoundSuite>& suites, TakenNames& taken) {
  for (FoundSuite& suite : suites) {
    const auto is_taken = [&](const auto& benchmark) {
      return taken.contains({benchmark.first, suite.prefix + benchmark.second});
    };
    // A whole-program benchmark is named after its suite, and suite names are already unique.
    while (!is_whole_program(suite.kind) && std::ranges::any_of(suite.benchmarks, is_taken))
      suite.prefix.insert(0, suite.name + "/");
    for (const auto& [lane, name] : suite.benchmarks) taken.emplace(lane, suite.prefix + name);
  }
}

void list_benchmarks_of(std::vector<FoundSuite>& suites, TakenNames& taken) {
  list_benchmarks_of(suites);
  reserve_names(suites, taken);
}

void remove_redundant_suites(std::vector<FoundSuite>& suites,
                             const std::function<bool(const FoundSuite& whole, const FoundSuite& part)>& runs) {
  for (std::size_t i = suites.size(); i-- > 0;) {
    const FoundSuite& part = suites[i];
    const auto contains_part = [&](const FoundSuite& whole) {
      return &whole != &part && std::ranges::includes(whole.benchmarks, part.benchmarks) && runs(whole, part);
    };
    if (part.problem.empty() && std::ranges::any_of(suites, contains_part))
      suites.erase(suites.begin() + std::ptrdiff_t(i));
  }
}

void make_names_unique(std::vector<FoundSuite>& suites, const std::vector<FoundSuite>& others,
                       const std::string& folder) {
  for (FoundSuite& suite : suites) {
    const std::string name = suite.name;
    if (std::none_of(others.begin(), others.end(), [&](const FoundSuite& other) { return other.name == name; }))
      continue;
    suite.name = fmt::format("{}/{}", folder, name);
    if (!suite.prefix.empty()) suite.prefix = suite.name + "/";
  }
}

}  // namespace setup
