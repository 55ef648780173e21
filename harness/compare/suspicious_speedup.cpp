#include "harness/compare/suspicious_speedup.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <set>
#include <sstream>
#include <string>

#include "harness/impact/entered_functions.h"
#include "harness/notice.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {
namespace {

constexpr double suspicious_speedup = 5;

// The referee of `try` looks for the fact "suspicious_speedup".
constexpr Notice<double, std::string> enters_fewer_functions{
    "W132",
    "it's {:.0f} times as fast, and no longer enters {}; check that it still does its work",
    {"suspicious_speedup", "functions"}};
constexpr Notice<double, std::string> prints_new_warning{
    "W133", "it's {:.0f} times as fast, and only the new version prints: {}", {"suspicious_speedup", "warning"}};

// Numbers and paths differ between any two runs.
std::string wording_of(const std::string& warning) {
  std::istringstream words(warning);
  std::string wording;
  for (std::string word; words >> word;) {
    const bool varies = std::ranges::any_of(word, [](unsigned char c) { return c == '/' || std::isdigit(c) != 0; });
    if (!varies) wording += word + ' ';
  }
  return wording;
}

std::vector<std::string> warnings_only_in(const std::string& now, const std::string& before) {
  std::set<std::string> known;
  std::istringstream old_lines(before), new_lines(now);
  for (std::string line; std::getline(old_lines, line);) known.insert(wording_of(line));
  std::vector<std::string> fresh;
  for (std::string line; std::getline(new_lines, line);) {
    if (known.insert(wording_of(line)).second) fresh.push_back(line);
  }
  return fresh;
}

std::vector<std::string> new_warnings(const Task& task, std::span<const std::array<Launch, 2>> pairs,
                                      Launcher& launcher) {
  std::string before, now;
  for (const auto& [base, head] : pairs) {
    before += base.printed_errors;
    now += head.printed_errors;
  }
  if (warnings_only_in(now, before).empty() || !launcher.measures()) return {};
  // Those processes may have run other benchmarks, too.
  Task alone;
  alone.base = task.head;
  alone.base_arm = task.head_arm;
  Random random;
  return warnings_only_in(launcher.alone(alone, -1, random, {}).printed_errors, before);
}

}  // namespace

std::vector<Finding> check_suspicious_speedup(gate::Evidence& evidence, const Task& task,
                                              std::span<const std::array<Launch, 2>> pairs, const VersionPair& sides,
                                              const Policy& policy, Launcher& launcher) {
  constexpr std::size_t most_named = 3;
  const Verdict verdict = gate::decide(evidence, policy, today());
  if (verdict.verdict != VerdictKind::faster || verdict.series.kind != MetricKind::time || !verdict.change) return {};
  const double speedup = std::exp(-*verdict.change);
  std::vector<std::string> warnings = new_warnings(task, pairs, launcher);
  const auto unawaited = std::ranges::find_if(
      warnings, [](const std::string& warning) { return warning.find("was never awaited") != std::string::npos; });
  const bool skips_work = unawaited != warnings.end();
  if (skips_work) {
    evidence = unmeasured(task, {VerdictKind::incomparable, "the new version doesn't do the work: " + *unawaited});
    warnings = {*unawaited};
  }
  if (speedup < suspicious_speedup && !skips_work) return {};
  std::vector<Finding> findings;
  if (std::vector<std::string> lost = functions_no_longer_entered(task, sides.base, sides.head); !lost.empty()) {
    const std::string others = lost.size() > most_named ? fmt::format(" and {} more", lost.size() - most_named) : "";
    lost.resize(std::min(lost.size(), most_named));
    findings.push_back(
        enters_fewer_functions(task.base.name, speedup, fmt::format("{}{}", fmt::join(lost, ", "), others)));
  }
  warnings.resize(std::min(warnings.size(), most_named));
  for (const std::string& warning : warnings) findings.push_back(prints_new_warning(task.base.name, speedup, warning));
  return findings;
}

}  // namespace harness
