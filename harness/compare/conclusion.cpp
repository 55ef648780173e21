#include "harness/compare/conclusion.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/gate/policy.h"
#include "harness/gate/unsure.h"
#include "harness/gate/verdict.h"
#include "harness/model/noisy.h"
#include "harness/model/notices.h"
#include "harness/model/review_notices.h"
#include "harness/model/uncompared.h"
#include "harness/text/cause_finding.h"
#include "harness/text/command_pair.h"
#include "harness/text/headline.h"
#include "harness/text/metric_direction.h"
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
constexpr Notice<std::string> nothing_was_compared{"P418", "nothing was compared: {}", {"why"}, Urgency::urgent};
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
  const bool is_report = comparison.exits.front() == Exit::ok && !comparison.reported.empty();
  const Exit worst = is_report ? comparison.reported.front() : comparison.exits.front();
  if (is_report && verdicts.empty()) return harness::result_of(worst);
  switch (worst) {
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

bool has_failed_self_check(const ComparisonResult& result) {
  return result.session.conclusion.self_check == SelfCheck::failed;
}

bool blocks_nothing(const Policy& policy) {
  const auto blocks = [](const Override& one) { return one.fail_on && !one.fail_on->empty(); };
  return policy.fail_on && policy.fail_on->empty() && !policy.strict && std::ranges::none_of(policy.overrides, blocks);
}

void add_exit_or_report(ComparisonResult& result, Exit exit, bool blocks) {
  add_exit(blocks ? result.exits : result.reported, exit);
}

bool is_unjudged(const Verdict& v) {
  if (is_unattributed(v) || !v.accepted.empty()) return false;
  // A noisy figure near zero has no bound as a ratio.
  const bool is_noise_near_zero =
      is_secondary_metric(v.series) && !v.hi && !v.lacks_pairs && v.pairs >= std::int64_t(gate::looks.front().pairs);
  return v.verdict == VerdictKind::unsure && !is_too_noisy(v) && !is_noise_near_zero;
}

// Noise only withholds the verdict if the project wants that. Other reasons do unless the gate only reports.
std::vector<bool> withholding(std::span<const Verdict> verdicts, const Policy& policy) {
  std::vector<Verdict> settled(verdicts.begin(), verdicts.end());
  for (Verdict& v : settled) {
    if (!v.accepted.empty()) v.verdict = VerdictKind::slower;
  }
  std::vector<bool> withholds = gate::withholding(settled, policy.strict);
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    const Verdict& v = verdicts[i];
    if (const std::optional<FailOn> fail_on = gate::fail_on_of(policy, v.series))
      withholds[i] =
          (withholds[i] && gate::fails_on(policy, v.series, Shown::unsure)) || (is_unjudged(v) && !fail_on->empty());
    if (is_unattributed(v)) withholds[i] = gate::fails_on(policy, v.series, Shown::unsure);
  }
  return withholds;
}

void add_exits_of_verdicts(ComparisonResult& result, const Policy& policy, bool is_trustworthy) {
  const std::vector<Verdict>& verdicts = result.verdicts;
  result.exits = {Exit::ok};
  if (!is_trustworthy || std::ranges::all_of(verdicts, [](auto& v) { return v.verdict == VerdictKind::skipped; }))
    add_exit_or_report(result, Exit::no_verdict, !blocks_nothing(policy));
  // A benchmark that goes while another comes may be the same one, and slower.
  const bool is_removal_clear = std::ranges::any_of(verdicts, is_in_both) && !any_shown_as(verdicts, Shown::added);
  const std::vector<bool> withholds = withholding(verdicts, policy);
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    const Verdict& v = verdicts[i];
    const Shown word = shown_as(v);
    const bool has_list = gate::fail_on_of(policy, v.series).has_value();
    // The author isn't to blame if the old version fails, too.
    const bool fails_in_base = !v.base_failure.empty() || v.unmeasured == Unmeasured::failed_in_both;
    const bool blocks =
        gate::fails_on(policy, v.series, word == Shown::failed && fails_in_base ? Shown::incomparable : word);
    if (withholds[i] || (has_list && is_unjudged(v))) add_exit_or_report(result, Exit::no_verdict, withholds[i]);
    if (lacks_shard(v)) add_exit_or_report(result, Exit::incomparable, !blocks_nothing(policy));
    if (word == Shown::failed) add_exit_or_report(result, Exit::benchmark, blocks);
    if (word == Shown::slower && is_trustworthy) add_exit_or_report(result, Exit::regression, blocks);
    if (word == Shown::incomparable || (word == Shown::missing && (blocks || !is_removal_clear)))
      add_exit_or_report(result, Exit::incomparable, blocks);
  }
}

// Whether the verdicts would pass with the list that `init` writes.
bool passes_with_usual_list(ComparisonResult result, Policy policy) {
  policy.fail_on = {Shown::slower, Shown::failed};
  add_exits_of_verdicts(result, policy, !has_failed_self_check(result));
  return result.exits.front() == Exit::ok;
}

ComparisonResult judge_alone(const MeasuredComparison& measured) {
  ComparisonResult result = measured.result;
  const Policy& policy = measured.policy;
  std::vector<Verdict>& verdicts = result.verdicts;
  const bool is_trustworthy = !has_failed_self_check(result), is_gate = result.session.kind == SessionKind::gate;
  std::vector<Finding> blocking;
  if (measured.problem && verdicts.empty()) {
    const std::string why = measured.problem->what();
    result.findings.push_back(nothing_was_compared("", why.substr(0, why.find('\n'))));
    result.exits = {Exit::ok};
    add_exit_or_report(result, measured.problem->exit, !only_reports(policy, *measured.problem));
  } else if (measured.is_unfinished) {
    const auto fails = [&](const Verdict& v) {
      return shown_as(v) == Shown::slower && v.confirmed.value_or(false) &&
             gate::fails_on(policy, v.series, Shown::slower);
    };
    if (result.session.conclusion.self_check == SelfCheck::passed && std::ranges::any_of(verdicts, fails))
      result.exits = {Exit::regression};
  } else {
    gate::fail_if_nothing_was_measured(verdicts);
    if (is_trustworthy && !measured.has_failed_fast) {
      const std::vector<bool> withholds = withholding(verdicts, policy);
      for (std::size_t i = 0; i < verdicts.size(); ++i) verdicts[i].withholds = withholds[i];
      blocking = gate::advice_for_unsure(verdicts, withholds, is_gate);
      if (!blocking.empty() && measured.others_share >= busy_machine_cpu_fraction)
        result.findings.push_back(notices::busy_machine("", 100 * measured.others_share));
    }
    add_exits_of_verdicts(result, policy, is_trustworthy);
    const Exit worst = result.exits.front();
    if (const std::string noise = noise_text(verdicts); worst == Exit::ok && policy.fail_on && !noise.empty())
      result.findings.push_back(notices::noise_does_not_block("", noise));
    result.needs_fail_on = is_gate && !policy.fail_on && (worst == Exit::no_verdict || worst == Exit::incomparable) &&
                           measured.absent_shards.empty() && passes_with_usual_list(result, policy);
  }
  if (!measured.absent_shards.empty() && measured.release.empty()) {
    blocking.push_back(shards_are_absent("", fmt::format("{}", fmt::join(measured.absent_shards, ", "))));
    add_exit_or_report(result, Exit::incomparable, !blocks_nothing(policy));
  }
  for (const Finding& finding : blocking) {
    if (std::ranges::count(result.findings, finding) == 0) result.findings.push_back(finding);
    result.doubts.push_back(finding);
  }
  std::erase_if(result.findings, is_cause_finding);  // Shards have stored theirs.
  for (const Cause& cause : causes_of(verdicts)) result.findings.push_back(finding_of(cause));
  if (measured.signal) result.exits.push_back(measured.signal->exit);
  return result;
}

// A benchmark that one comparison left in doubt isn't cleared by the other.
void keep_doubts(const std::vector<Verdict>& from, std::vector<Verdict>& verdicts) {
  for (const Verdict& doubt : from) {
    if (doubt.verdict != VerdictKind::unsure || !gate::may_be_slower(doubt)) continue;
    for (Verdict& v : verdicts) {
      const bool is_same_row = v.series.benchmark == doubt.series.benchmark && v.series.lane == doubt.series.lane &&
                               v.series.metric == doubt.series.metric && v.series.impl == doubt.series.impl;
      if (is_same_row && (v.verdict == VerdictKind::same || v.verdict == VerdictKind::faster)) v = doubt;
    }
  }
}

// Takes the comparisons with one old version.
MeasuredComparison deciding(std::span<const MeasuredComparison> comparisons) {
  const auto failed = std::ranges::find_if_not(comparisons, passes);
  if (failed != comparisons.end()) return *failed;
  MeasuredComparison chosen =
      *std::find_if(comparisons.begin(), comparisons.end() - 1,
                    [](const MeasuredComparison& one) { return any_shown_as(one.result.verdicts, Shown::slower); });
  for (const MeasuredComparison& other : comparisons) keep_doubts(other.result.verdicts, chosen.result.verdicts);
  return chosen;
}

void add_release_error(const std::string& release, const Error& error, ComparisonResult& result) {
  result.findings.push_back(notices::release_lost(release, error.what()));
  add_exit(result.exits, error.exit);
}

// Adds the exit codes, and a finding for each benchmark that is slower than the release or withholds a verdict.
// Releases lack new benchmarks, so those that only one version has aren't reported, unless there are no others.
void add_release_result(ComparisonResult against_release, const std::string& release, ComparisonResult& result) {
  for (const Verdict& v : against_release.verdicts) {
    const auto& [benchmark, lane] = std::tie(v.series.benchmark, v.series.lane);
    if (v.verdict == VerdictKind::failed)
      result.findings.push_back(notices::not_run_in_release(release, benchmark, lane, v.note.text()));
    if (is_repaired(v)) result.findings.push_back(only_runs_since_release(release, benchmark, v.note.text()));
    if (v.verdict != VerdictKind::slower) continue;
    const std::string name = name_with_metric(v.series), change = change_of(v);
    const std::int64_t pairs = std::ssize(v.values.base);
    result.findings.push_back(
        v.accepted.empty() ? notices::slower_than_release(name, change, release, lane, pairs)
                           : notices::accepted_since_release(name, change, release, lane, pairs, v.accepted.text()));
  }
  for (Finding f : against_release.doubts) {
    f.text = "against " + release + ": " + f.text;
    result.findings.push_back(std::move(f));
  }
  for (const Exit exit : against_release.exits) {
    if (exit != Exit::ok && exit != Exit::incomparable) add_exit(result.exits, exit);
  }
  for (const Exit exit : against_release.reported) {
    if (exit != Exit::incomparable) add_exit(result.reported, exit);
  }
  if (std::ranges::none_of(against_release.verdicts, is_in_both)) {
    add_release_error(release, {Exit::incomparable, "none of its benchmarks can be compared with the new version's"},
                      result);
    return;
  }
  result.release_session = against_release.session.uuid;
  result.since_release.push_back(std::move(against_release));
}

}  // namespace

ComparisonResult conclude(std::span<const MeasuredComparison> comparisons) {
  const auto release = std::ranges::find_if(
      comparisons, [&](const MeasuredComparison& one) { return one.release != comparisons.front().release; });
  ComparisonResult result = judge_alone(deciding({comparisons.begin(), release}));
  if (release == comparisons.end()) return with_conclusion(std::move(result));
  const Policy& policy = comparisons.front().policy;
  const MeasuredComparison since = deciding({release, comparisons.end()});
  const std::vector<Exit> against_base = result.exits;
  if (!since.result.verdicts.empty()) add_release_result(with_conclusion(judge_alone(since)), since.release, result);
  const auto has_lost_rows = [](const MeasuredComparison& one) {
    return std::ranges::any_of(one.result.verdicts, lacks_shard);
  };
  if (const std::optional<Error>& problem = comparisons.back().problem) {
    result.findings.push_back(notices::release_lost(since.release, problem->what()));
    // No change can mend a release that no longer builds.
    const bool is_excused = problem->setting == Setting::old_version &&
                            only_reports(policy, {Exit::incomparable, "", Setting::old_version});
    add_exit_or_report(result, problem->exit, !is_excused);
  } else if (comparisons.front().absent_shards.empty() && std::any_of(release, comparisons.end(), has_lost_rows)) {
    add_release_error(since.release, {Exit::incomparable, "no part measured some of its benchmarks"}, result);
  }
  if (blocks_nothing(policy)) {
    for (const Exit exit : std::exchange(result.exits, against_base)) {
      if (exit != Exit::ok && !is_signal(exit)) add_exit(result.reported, exit);
    }
  }
  if (comparisons.back().signal) add_exit(result.exits, comparisons.back().signal->exit);
  return with_conclusion(std::move(result));
}

bool passes(const MeasuredComparison& comparison) {
  const auto is_harmless = [&](Exit e) {
    return e == Exit::ok || (e == Exit::incomparable && !comparison.release.empty());
  };
  return std::ranges::all_of(judge_alone(comparison).exits, is_harmless);
}

std::vector<Exit> exits_for(std::span<const Verdict> verdicts, bool is_strict, bool is_trustworthy) {
  ComparisonResult result;
  result.verdicts = {verdicts.begin(), verdicts.end()};
  add_exits_of_verdicts(result, {.strict = is_strict}, is_trustworthy);
  return result.exits;
}

bool only_reports(const Policy& policy, const Error& error) {
  if (!policy.fail_on) return false;
  if (error.exit == Exit::incomparable && error.setting == Setting::old_version)
    return std::ranges::count(*policy.fail_on, Word<Shown>(Shown::incomparable)) == 0;
  constexpr Exit of_a_version[] = {Exit::no_verdict, Exit::incomparable, Exit::benchmark, Exit::build};
  return blocks_nothing(policy) && std::ranges::count(of_a_version, error.exit) > 0;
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

ComparisonResult with_conclusion(ComparisonResult comparison) {
  const Result result = result_of(comparison);
  std::span<const Verdict> since_release;
  if (!comparison.since_release.empty()) since_release = comparison.since_release[0].verdicts;
  const bool is_report = comparison.exits.front() == Exit::ok && !comparison.reported.empty();
  comparison.session.conclusion = {
      .result = result,
      .exit = int(command_exits(comparison).front()),
      .self_check = comparison.session.conclusion.self_check,
      .headline =
          comparison.session.kind != SessionKind::gate
              ? command_pair_headline(comparison.verdicts, comparison.session).value_or(summary(comparison.verdicts))
          : is_report ? "Not blocking: " + reason(result, comparison.verdicts, since_release)
                      : headline(result, comparison.verdicts, since_release),
      .grounds = grounds(comparison.verdicts)};
  return comparison;
}

Result result_of(Exit exit) {
  if (exit == Exit::benchmark) return Result::not_run;
  if (exit == Exit::incomparable) return Result::incomparable;
  if (exit == Exit::no_verdict) return Result::unmeasured;
  if (exit == Exit::build) return Result::unbuilt;
  return is_signal(exit) ? Result::stopped : Result::error;
}

Conclusion conclusion_of(const Error& error, const Policy& policy) {
  std::string why = error.what();
  std::replace(why.begin(), why.end(), '\n', ' ');
  return {.result = result_of(error.exit),
          .exit = only_reports(policy, error) ? 0 : int(error.exit),
          .headline = headline(result_of(error.exit), {}),
          .grounds = why.size() <= max_grounds_bytes ? why : why.substr(0, why.rfind(' ', max_grounds_bytes)) + " ..."};
}

void store_failed_gate(Store& store, const NewSession& gate, const Error& error, const Policy& policy) {
  if (gate.kind != SessionKind::gate || error.exit == Exit::usage || error.exit == Exit::store) return;
  try {
    OpenSession session(store, gate);
    store.conclude(session.id(), conclusion_of(error, policy));
    session.done();
  } catch (const Error&) {
    // The original error is more useful than one from the store.
  }
}

}  // namespace harness
