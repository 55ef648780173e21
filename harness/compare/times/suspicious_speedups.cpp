#include "harness/compare/times/suspicious_speedups.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <set>
#include <sstream>
#include <string>

#include "harness/compare/times/unawaited_work.h"
#include "harness/impact/entered_functions.h"
#include "harness/model/notice.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {
namespace {

constexpr double suspicious_speedup = 5;

constexpr Notice<double, std::string> enters_fewer_functions{
    "W132",
    "it's {:.0f} times as fast, and no longer enters {}; check that it still does its work",
    {"suspicious_speedup", "functions"}};
constexpr Notice<double, std::string> prints_new_warning{
    "W133", "it's {:.0f} times as fast, and only the new version prints: {}", {"suspicious_speedup", "warning"}};

// Removes numbers and paths from a warning, because they differ between any two runs.
std::string normalised_warning(const std::string& warning) {
  std::istringstream words(warning);
  std::string wording;
  for (std::string word; words >> word;) {
    const bool varies = std::ranges::any_of(word, [](unsigned char c) { return c == '/' || std::isdigit(c) != 0; });
    if (!varies) wording += word + ' ';
  }
  return wording;
}

std::vector<std::string> warnings_only_in(const std::string& head_output, const std::string& base_output) {
  std::set<std::string> known;
  std::istringstream old_lines(base_output), new_lines(head_output);
  for (std::string line; std::getline(old_lines, line);) known.insert(normalised_warning(line));
  std::vector<std::string> added;
  for (std::string line; std::getline(new_lines, line);) {
    if (known.insert(normalised_warning(line)).second) added.push_back(line);
  }
  return added;
}

std::vector<std::string> new_warnings(const Task& task, std::span<const std::array<Launch, 2>> pairs,
                                      Launcher& launcher) {
  std::string base_output, head_output;
  for (const auto& [base, head] : pairs) {
    base_output += base.printed_errors;
    head_output += head.printed_errors;
  }
  if (warnings_only_in(head_output, base_output).empty() || !launcher.measures()) return {};
  // The pairs' processes may have run other benchmarks, too, so launch this benchmark alone.
  Task alone;
  alone.base = task.head;
  alone.base_arm = task.head_arm;
  Random random;
  return warnings_only_in(launcher.alone(alone, -1, random, {}).printed_errors, base_output);
}

}  // namespace

bool is_suspicious_speedup(const Finding& finding) {
  return finding.code == enters_fewer_functions.code || finding.code == prints_new_warning.code;
}

std::vector<Finding> check_suspicious_speedup(gate::Evidence& evidence, const Task& task,
                                              std::span<const std::array<Launch, 2>> pairs, const VersionPair& sides,
                                              const Policy& policy, Launcher& launcher) {
  constexpr std::size_t max_listed = 3;
  const Verdict verdict = gate::decide(evidence, policy, today());
  if (verdict.verdict != VerdictKind::faster || verdict.series.kind != MetricKind::time || !verdict.change) return {};
  const double speedup = std::exp(-*verdict.change);
  const double gain_s = verdict.base_median.value_or(0) * (1 - 1 / speedup);
  if (const std::string why = find_unawaited_work(task, gain_s, launcher); !why.empty()) {
    evidence = unmeasured(task, {VerdictKind::incomparable, why});
    return {};
  }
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
  if (std::vector<std::string> skipped_functions = functions_no_longer_entered(task, sides.base, sides.head);
      !skipped_functions.empty()) {
    const std::string others =
        skipped_functions.size() > max_listed ? fmt::format(" and {} more", skipped_functions.size() - max_listed) : "";
    skipped_functions.resize(std::min(skipped_functions.size(), max_listed));
    findings.push_back(enters_fewer_functions(task.base.name, speedup,
                                              fmt::format("{}{}", fmt::join(skipped_functions, ", "), others)));
  }
  warnings.resize(std::min(warnings.size(), max_listed));
  for (const std::string& warning : warnings) findings.push_back(prints_new_warning(task.base.name, speedup, warning));
  return findings;
}

}  // namespace harness
