#include "harness/compare/conclusion.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/gate/unsure.h"
#include "harness/gate/verdict.h"
#include "harness/model/notices.h"
#include "harness/model/uncompared.h"
#include "harness/text/headline.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace harness {
namespace {

constexpr std::size_t max_grounds_bytes = 300;  // an error may be a compiler's whole output
// If other programs use more than this fraction of the CPU time, a gate without a verdict mentions the load.
constexpr double busy_machine_cpu_fraction = 0.25;

constexpr Notice<std::string> shards_are_absent{
    "P410",
    "there's no result of part {}; measure it, merge its database, and join again",
    {"parts"},
    Urgency::withholds};
constexpr Notice<std::string, std::string> only_runs_since_release{"P407", "{}: {}", {"benchmark", "why"}};

bool any_shown_as(const std::vector<Verdict>& verdicts, Shown status) {
  return std::any_of(verdicts.begin(), verdicts.end(), [&](const Verdict& v) { return shown_as(v) == status; });
}

bool is_signal(Exit exit) { return exit == Exit::interrupted || exit == Exit::terminated; }
bool was_compared(const Verdict& v) { return v.verdict != VerdictKind::added && v.verdict != VerdictKind::skipped; }

// Returns why there is no verdict. The cause may be in either comparison: against base, or against the release.
Result why_no_verdict(const ComparisonResult& comparison) {
  const Result release =
      comparison.since_release.empty() ? Result::unmeasured : why_no_verdict(comparison.since_release[0]);
  if (comparison.session.conclusion.self_check == SelfCheck::failed || release == Result::unchecked)
    return Result::unchecked;
  return std::ranges::any_of(comparison.verdicts, &Verdict::withholds) ? Result::unsure : release;
}

Result result_of(const ComparisonResult& comparison) {
  const std::vector<Verdict>& verdicts = comparison.verdicts;
  switch (comparison.exits.front()) {
    case Exit::ok:
      if (any_shown_as(verdicts, Shown::acknowledged)) return Result::accepted;
      return any_shown_as(verdicts, Shown::added) && !std::any_of(verdicts.begin(), verdicts.end(), was_compared)
                 ? Result::only_new
                 : Result::passed;
    case Exit::regression:
      return any_shown_as(verdicts, Shown::slower) ? Result::slower : Result::slower_than_release;
    case Exit::benchmark:
      return Result::not_run;
    case Exit::incomparable:
      return any_shown_as(verdicts, Shown::missing) || any_shown_as(verdicts, Shown::incomparable) ||
                     std::ranges::count(comparison.doubts, shards_are_absent.code, &Finding::code) > 0
                 ? Result::incomparable
                 : Result::release_lost;
    case Exit::no_verdict:
      return why_no_verdict(comparison);
    default:  // The comparison with base did finish, unless a signal came.
      return is_signal(comparison.exits.front()) ? Result::stopped : Result::release_lost;
  }
}

std::string change_of(const Verdict& v) {
  if (v.change) return change_text(*v.change, v) + " " + interval_text(v);
  return fmt::format("from {} to {}", with_unit(v.base_median.value_or(0), shown_unit(v.series)),
                     with_unit(v.head_median.value_or(0), shown_unit(v.series)));
}

bool is_in_both(const Verdict& v) {
  return v.verdict != VerdictKind::added && v.verdict != VerdictKind::missing && v.verdict != VerdictKind::incomparable;
}

ComparisonResult judge_alone(const MeasuredComparison& measured) {
  ComparisonResult result = measured.result;
  std::vector<Verdict>& verdicts = result.verdicts;
  const bool is_trustworthy = result.session.conclusion.self_check != SelfCheck::failed;
  std::vector<Finding> blocking;
  if (measured.is_unfinished) {
    const auto fails = [](const Verdict& v) { return shown_as(v) == Shown::slower && v.confirmed.value_or(false); };
    if (result.session.conclusion.self_check == SelfCheck::passed && std::ranges::any_of(verdicts, fails))
      result.exits = {Exit::regression};
  } else {
    gate::fail_if_nothing_was_measured(verdicts);
    if (is_trustworthy && !measured.has_failed_fast) {
      const std::vector<bool> withholds = gate::withholding(verdicts, measured.is_strict);
      for (std::size_t i = 0; i < verdicts.size(); ++i) verdicts[i].withholds = withholds[i];
      blocking = gate::withheld_by(verdicts, measured.is_strict, result.session.kind == SessionKind::gate);
      if (!blocking.empty() && measured.others_share >= busy_machine_cpu_fraction)
        result.findings.push_back(notices::busy_machine("", 100 * measured.others_share));
    }
    result.exits = exits_for(verdicts, measured.is_strict, is_trustworthy);
  }
  if (!measured.absent_shards.empty() && measured.release.empty()) {
    blocking.push_back(shards_are_absent("", fmt::format("{}", fmt::join(measured.absent_shards, ", "))));
    add_exit(result.exits, Exit::incomparable);
  }
  for (const Finding& finding : blocking) {
    if (std::ranges::count(result.findings, finding) == 0) result.findings.push_back(finding);
    result.doubts.push_back(finding);
  }
  result.findings.insert(result.findings.end(), measured.causes.begin(), measured.causes.end());
  if (measured.signal) result.exits.push_back(measured.signal->exit);
  result.session.conclusion = conclusion_of(result);
  return result;
}

}  // namespace

ComparisonResult conclude(std::span<const MeasuredComparison> comparisons) {
  const auto release = std::ranges::find_if(
      comparisons, [&](const MeasuredComparison& one) { return one.release != comparisons.front().release; });
  ComparisonResult result = judge_alone(*std::find_if_not(comparisons.begin(), release - 1, passes));
  if (release == comparisons.end()) return result;
  const MeasuredComparison& since = *std::find_if_not(release, comparisons.end() - 1, passes);
  if (!since.result.verdicts.empty()) add_release_result(judge_alone(since), since.release, result);
  if (comparisons.back().problem) add_release_error(since.release, *comparisons.back().problem, result);
  if (comparisons.back().signal) add_exit(result.exits, comparisons.back().signal->exit);
  result.session.conclusion = conclusion_of(result);
  return result;
}

bool passes(const MeasuredComparison& comparison) {
  const auto is_harmless = [&](Exit e) {
    return e == Exit::ok || (e == Exit::incomparable && !comparison.release.empty());
  };
  return std::ranges::all_of(judge_alone(comparison).exits, is_harmless);
}

std::vector<Exit> exits_for(std::span<const Verdict> verdicts, bool is_strict, bool is_trustworthy) {
  std::vector<Exit> exits = {Exit::ok};
  if (!is_trustworthy || verdicts.empty() || !gate::withheld_by(verdicts, is_strict).empty())
    add_exit(exits, Exit::no_verdict);
  for (const Verdict& v : verdicts) {
    const Shown word = shown_as(v);
    if (word == Shown::failed) add_exit(exits, Exit::benchmark);
    if (word == Shown::slower && is_trustworthy) add_exit(exits, Exit::regression);
    if (word == Shown::missing || word == Shown::incomparable) add_exit(exits, Exit::incomparable);
  }
  return exits;
}

void add_exit(std::vector<Exit>& exits, Exit exit) {
  if (std::ranges::count(exits, exit) > 0) return;
  std::erase(exits, Exit::ok);
  exits.push_back(exit);
  // An error that prevented judging is worse than any verdict. A signal comes last, so that it doesn't hide one.
  constexpr Exit mildest_first[] = {Exit::interrupted,  Exit::terminated, Exit::no_verdict,
                                    Exit::incomparable, Exit::regression, Exit::benchmark};
  std::ranges::stable_sort(exits, std::greater(), [&](Exit e) { return std::ranges::find(mildest_first, e); });
}

void add_release_result(ComparisonResult against_release, const std::string& release, ComparisonResult& result) {
  for (const Verdict& v : against_release.verdicts) {
    const auto& [benchmark, lane] = std::tie(v.series.benchmark, v.series.lane);
    if (v.verdict == VerdictKind::failed)
      result.findings.push_back(notices::not_run_in_release(release, benchmark, lane, v.note));
    if (is_repaired(v)) result.findings.push_back(only_runs_since_release(release, benchmark, v.note));
    if (v.verdict != VerdictKind::slower) continue;
    result.findings.push_back(
        v.accepted.empty()
            ? notices::slower_than_release(benchmark, change_of(v), release, lane, v.pairs)
            : notices::accepted_since_release(benchmark, change_of(v), release, lane, v.pairs, v.accepted.text()));
  }
  for (Finding f : against_release.doubts) {
    f.text = "against " + release + ": " + f.text;
    result.findings.push_back(std::move(f));
  }
  for (const Exit exit : against_release.exits) {
    if (exit != Exit::ok && exit != Exit::incomparable) add_exit(result.exits, exit);
  }
  if (std::ranges::any_of(against_release.verdicts, is_in_both))
    return result.since_release.push_back(std::move(against_release));
  add_release_error(release, {Exit::incomparable, "none of its benchmarks can be compared with the new version's"},
                    result);
}

void add_release_error(const std::string& release, const Error& error, ComparisonResult& result) {
  result.findings.push_back(notices::release_lost(release, error.what()));
  add_exit(result.exits, error.exit);
}

std::vector<Exit> command_exits(const ComparisonResult& comparison) {
  std::vector<Exit> exits = comparison.exits;
  // An interrupt after the verdict doesn't change the result, but the shell and scripts still need to see it in the
  // exit code.
  std::stable_partition(exits.begin(), exits.end(), is_signal);
  if (comparison.session.kind != SessionKind::ab) return exits;
  std::erase_if(exits, [](Exit exit) { return exit == Exit::regression || exit == Exit::no_verdict; });
  if (exits.empty()) exits.push_back(Exit::ok);
  return exits;
}

Conclusion conclusion_of(const ComparisonResult& comparison) {
  const Result result = result_of(comparison);
  std::span<const Verdict> since_release;
  if (!comparison.since_release.empty()) since_release = comparison.since_release[0].verdicts;
  return {.result = result,
          .exit = int(command_exits(comparison).front()),
          .self_check = comparison.session.conclusion.self_check,
          .headline = comparison.session.kind == SessionKind::gate
                          ? headline(result, comparison.verdicts, since_release)
                          : summary(comparison.verdicts),
          .grounds = grounds(comparison.verdicts)};
}

Result result_of(Exit exit) {
  if (exit == Exit::benchmark) return Result::not_run;
  if (exit == Exit::incomparable) return Result::incomparable;
  if (exit == Exit::no_verdict) return Result::unmeasured;
  if (exit == Exit::build) return Result::unbuilt;
  return is_signal(exit) ? Result::stopped : Result::error;
}

Conclusion conclusion_of(const Error& error) {
  std::string why = error.what();
  std::replace(why.begin(), why.end(), '\n', ' ');
  return {.result = result_of(error.exit),
          .exit = int(error.exit),
          .headline = headline(result_of(error.exit), {}),
          .grounds = why.size() <= max_grounds_bytes ? why : why.substr(0, why.rfind(' ', max_grounds_bytes)) + " ..."};
}

void store_failed_gate(Store& store, const NewSession& gate, const Error& error) {
  if (gate.kind != SessionKind::gate || error.exit == Exit::usage || error.exit == Exit::store) return;
  try {
    OpenSession session(store, gate);
    store.conclude(session.id(), conclusion_of(error));
    session.done();
  } catch (const Error&) {
    // The original error is more useful than one from the store.
  }
}

}  // namespace harness
