// Turns the verdicts of a comparison into the answer of `swarmperf try`, and defines the stopping rules that it uses.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <string_view>

#include "harness/model/figure.h"
#include "harness/optimise/referee.h"
#include "harness/stats/signed_rank.h"
#include "harness/stats/summary.h"

namespace referee {

using harness::Answer;
using harness::Verdict;
using harness::VerdictKind;

namespace {

constexpr std::size_t total_pairs = 16;
constexpr std::size_t usual_pairs = 12;  // typical for a kept idea, on any machine

// Returns the largest gain that the confidence interval allows.
double highest_gain(const Verdict& v) {
  constexpr double infinite = std::numeric_limits<double>::infinity();
  if (v.lo) return -*relative_change(v.lo, v);
  return v.verdict == VerdictKind::slower ? -infinite : infinite;  // slower: a size grew from 0
}

bool was_measured(const Verdict& v) { return v.pairs > 0 || runs_unchanged_code(v); }

// Removes the prefix "head: ". Verdicts call the idea "head", which users would confuse with git's HEAD.
std::string without_head_prefix(const std::string& failure) {
  constexpr std::string_view prefix = "head: ";
  return failure.starts_with(prefix) ? failure.substr(prefix.size()) : failure;
}

}  // namespace

std::optional<double> relative_change(const std::optional<double>& change, const Verdict& v) {
  if (!change) return std::nullopt;
  if (harness::Figure(v.series).is_ratio() || *change == 0) return std::expm1(*change);
  return *change / std::abs(v.base_median.value_or(0));
}

std::string failure_caused_by_idea(const Verdict& v) {
  if (v.verdict == VerdictKind::missing) return v.series.benchmark + " was removed";
  if (v.verdict != VerdictKind::failed || !v.base_failure.empty()) return "";
  return v.series.benchmark + ": " + without_head_prefix(v.note.text());
}

std::string failure_of_best_version(const Verdict& v) {
  if (v.base_failure.empty() || v.verdict == VerdictKind::skipped) return "";
  return fmt::format(
      "{} failed in the best version so far, so your idea couldn't be compared: {}; if that happens again, commit a "
      "version that works, and begin anew: swarmperf try --new",
      v.series.benchmark, v.base_failure);
}

harness::StoppingRule stopping_rule_for_idea(double min_gain, double error) {
  return {.judge =
              [=](std::span<const double> differences, std::size_t benchmarks, bool final) {
                return judge(differences, {.least = min_gain, .error = error / double(benchmarks)}, final);
              },
          .tolerance = min_gain,
          .usual_pairs = usual_pairs};
}

harness::StoppingRule stopping_rule_for_total() {
  return {.judge =
              [](std::span<const double> differences, std::size_t, bool) {
                const stats::Interval interval = stats::signed_rank_interval(differences, interval_error);
                gate::Judgement j;
                j.lo = interval.lo, j.estimate = interval.estimate, j.hi = interval.hi;
                j.error = interval_error;
                j.spread = stats::robust_spread(differences);
                j.call = j.hi < 0 ? gate::Call::faster : j.lo > 0 ? gate::Call::suspect : gate::Call::same;
                return j;
              },
          .fewest_pairs = total_pairs};
}

Decision decide(const std::vector<Verdict>& verdicts, double least) {
  const auto best_of = [](std::vector<Verdict> candidates) {
    return *std::ranges::min_element(candidates, {}, [](const Verdict& v) { return v.change.value_or(0); });
  };
  std::vector<Verdict> faster, measured, inconclusive;
  for (const Verdict& v : verdicts) {
    if (const std::string failure = failure_caused_by_idea(v); !failure.empty()) return {Answer::broken, v, failure};
    if (v.verdict == VerdictKind::faster) faster.push_back(v);
    if (was_measured(v)) measured.push_back(v);
    if (was_measured(v) && highest_gain(v) >= least) inconclusive.push_back(v);
  }
  if (!faster.empty()) return {Answer::kept, best_of(faster)};
  for (const Verdict& v : verdicts) {
    if (const std::string failure = failure_of_best_version(v); !failure.empty())
      return {Answer::undecided, v, failure};
  }
  if (measured.empty()) {
    return {Answer::undecided, verdicts.empty() ? Verdict() : verdicts[0],
            verdicts.empty()
                ? "there is no benchmark to compare"
                : "nothing was measured; " + verdicts[0].series.benchmark + ": " + verdicts[0].note.text()};
  }
  if (!inconclusive.empty()) return {Answer::undecided, best_of(inconclusive), "still unclear"};
  const bool is_same_code = std::ranges::all_of(measured, harness::runs_unchanged_code);
  return {Answer::dropped, best_of(measured), is_same_code ? "the benchmarks run the same code as before" : ""};
}

}  // namespace referee
