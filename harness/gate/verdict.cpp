#include "harness/gate/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "harness/config/accepted_file.h"
#include "harness/gate/notes.h"
#include "harness/gate/policy.h"
#include "harness/gate/settle.h"
#include "harness/gate/unsure.h"
#include "harness/model/figure.h"
#include "harness/model/memory_metrics.h"
#include "harness/stats/pair_values.h"
#include "harness/stats/signed_rank.h"
#include "harness/stats/summary.h"

namespace gate {
namespace {

using namespace harness;

// The store holds only finite numbers, so an infinite bound is stored as absent.
std::optional<double> finite(double value) { return std::isfinite(value) ? std::optional(value) : std::nullopt; }
// A counter may be infinite, and its row has to show that.
std::optional<double> known(double value) { return std::isnan(value) ? std::nullopt : std::optional(value); }

std::string change_text(double difference, const Verdict& v) {
  const double base = v.base_median.value_or(0);
  difference = Figure(v.series).turned(difference);
  if (!stats::has_shares(v.series.kind, base)) return fmt::format("{:+.3g}", difference);
  return fmt::format("{:+.1f} %", 100 * stats::tolerance_of_scale(difference, v.series.kind, base));
}

std::size_t planned_pairs(const Judged& first) { return confirmation_pairs(first.judgement.spread / first.unit); }

const char* direction_word(const Series& series, bool is_worse) {
  if (is_secondary_metric(series)) return is_worse ? "worse" : "better";
  return is_worse ? "slower" : "faster";
}

// Whether the confirmation failed only because it had too few pairs, and not because they disagreed.
bool lacks_pairs(const Confirmation& c, std::size_t pairs, const Judged& first) {
  const bool agrees = confirmed(c, 0, first.tolerance) && (c.estimate > 0) == (first.judgement.estimate > 0);
  return pairs == 0 || (agrees && pairs < planned_pairs(first));
}

// Returns the fewest pairs that could confirm the change if all of them agree. Each pair halves the probability of an
// accidental agreement. That probability is multiplied by the number of benchmarks to confirm, which is inferred from
// `adjusted_p`.
std::size_t min_pairs_to_confirm(const Confirmation& c, double adjusted_p, std::size_t pairs, const Judged& first) {
  const double comparisons = c.p > 0 ? std::max(1.0, adjusted_p / c.p) : 1;
  const auto min_pairs = std::size_t(std::ceil(std::log2(comparisons / confirmation_error)));
  return std::clamp(min_pairs, pairs + 1, std::max(pairs + 1, planned_pairs(first)));
}

// `first_look` is a text such as "looked slower (+8.0 %)".
Note why_unconfirmed(const Verdict& v, const std::string& first_look, std::size_t pairs, std::size_t min_pairs,
                     const std::string& new_change) {
  if (pairs == 0) return time_ran_out(first_look + ", but time ran out before it was confirmed");
  if (v.lacks_pairs) {
    return time_ran_out(fmt::format("{}, {} more pairs agree ({}), and at least {} are needed", first_look, pairs,
                                    new_change, min_pairs));
  }
  return {Reason::not_confirmed,
          fmt::format("{}, but {} more pairs did not confirm it ({})", first_look, pairs, new_change)};
}

std::string first_look_text(const Verdict& v, bool is_worse, const Judged& first) {
  return fmt::format("looked {} ({})", direction_word(v.series, is_worse), change_text(first.judgement.estimate, v));
}

Severity severity(double change, const Verdict& v) {
  return change >= critical_from(v) ? Severity::critical : Severity::warning;
}

// Returns the change as a fraction of base, or in points if the metric is itself a fraction. It's infinite for a count
// that was 0, and if the verdict has no change because base or head was zero.
double change_as_fraction(const Verdict& v) {
  constexpr double infinity = std::numeric_limits<double>::infinity();
  if (!v.change) return v.verdict == VerdictKind::slower ? infinity : v.verdict == VerdictKind::faster ? -infinity : 0;
  return Figure(v.series).fraction(*v.change, v.base_median.value_or(0));
}

std::string percent(double share) { return fmt::format("{:g} %", 100 * share); }

void ignore_change_below_minimum(const Policy& policy, Verdict& v) {
  const Override o = in_force(policy, v.series);
  if (!o.minimum || !v.base_median) return;
  const double base = *v.base_median;
  const double head =
      v.change && base != 0 ? Figure(v.series).value_after(base, *v.change) : v.head_median.value_or(HUGE_VAL);
  if (std::abs(head - base) >= o.minimum->value) return;
  v.verdict = VerdictKind::same;
  v.severity = Severity::none;
  v.note =
      Note(Reason::below_minimum, "smaller than the least change that counts, " + minimum_text(*o.minimum)) + v.note;
}

void apply_critical_threshold(const Policy& policy, Verdict& v) {
  const Override o = in_force(policy, v.series);
  if (o.critical) v.severity = change_as_fraction(v) >= *o.critical ? Severity::critical : Severity::warning;
}

std::optional<Acceptance> acceptance_by_file(const Policy& policy, Date today, const Series& series, bool is_removal) {
  std::optional<Acceptance> last;
  for (const Acknowledgement& a : policy.acknowledgements) {
    if (a.is_removal == is_removal && name_matches(a.benchmarks, a.is_exact, series.benchmark) &&
        glob_matches(a.lane, series.lane) && today <= a.until)
      last = {a.owner, date_text(a.until), a.limit, a.reason};
  }
  return last;
}

// Returns whether the files that the change adds accept the slowdown.
bool accept_by_new_files(const Policy& policy, Verdict& v) {
  const auto first =
      std::ranges::find_if(policy.accepted_slowdowns, [&](const auto& a) { return covers(a, v.series); });
  if (first == policy.accepted_slowdowns.end()) return false;
  SlowdownLimit limit = total_limit(policy.accepted_slowdowns, v.series);
  const double base = v.base_median.value_or(0);
  if (policy.is_since_release && base != 0) limit.fraction += (1 + limit.fraction) * v.tolerance;
  const bool is_within = v.change
                             ? *v.change <= allowed_change(limit, v.series, base)
                             : v.head_median && std::abs(*v.head_median - base) <= limit.amount * (1 + limit.fraction);
  if (!is_within) {
    v.note = Note(Reason::beyond_accepted_limit, "more than the " + slowdown_limit_text(limit) + " that was accepted") +
             v.note;
    return false;
  }
  v.accepted = {first->file, "", limit.amount > 0 ? 0 : limit.fraction, first->reason};
  v.note = Note(Reason::accepted, "accepted " + v.accepted.text()) + v.note;
  return true;
}

// An accepted slowdown may be too close to the tolerance to be confirmed, and that mustn't withhold the verdict.
void accept_if_bounded(const Policy& policy, Verdict& v) {
  if (v.verdict != VerdictKind::unsure || !v.hi || !(v.change > 0)) return;
  const double base = v.base_median.value_or(0);
  const double allowed = allowed_change(total_limit(policy.accepted_slowdowns, v.series), v.series, base);
  if (*v.change <= allowed && *v.hi <= allowed + stats::tolerance_on_scale(v.tolerance, v.series.kind, base))
    accept_by_new_files(policy, v);
}

void acknowledge(const Policy& policy, Date today, Verdict& v) {
  if (accept_by_new_files(policy, v)) return;
  const std::optional<Acceptance> entry = acceptance_by_file(policy, today, v.series, false);
  if (!entry) return;
  if (change_as_fraction(v) > entry->limit) {
    const std::string excess = fmt::format("more than the +{} that {} accepted", percent(entry->limit), entry->owner);
    v.note = Note(Reason::beyond_accepted_limit, excess) + v.note;
    return;
  }
  v.accepted = *entry;
  v.note = Note(Reason::accepted, "accepted " + v.accepted.text()) + v.note;
}

// Imported pairs can't be measured again, so later rounds of the same file serve as the confirmation.
Note recorded_note(const Verdict& v, const ConfirmationResult& recheck, const char* direction) {
  if (v.confirmed.value_or(false))
    return {Reason::confirmed, fmt::format("confirmed by the last {} rounds", recheck.pairs)};
  return {Reason::not_confirmed,
          fmt::format("looks {}, but the last {} rounds do not confirm it", direction, recheck.pairs)};
}

Unmeasured reason_of(const Obstacle& obstacle) {
  switch (obstacle.kind) {
    case VerdictKind::missing:
      return obstacle.reason == Unmeasured::no_time ? Unmeasured::no_time : Unmeasured::only_in_base;
    case VerdictKind::added:
      return obstacle.reason == Unmeasured::none ? Unmeasured::only_in_head : obstacle.reason;
    case VerdictKind::incomparable:
      return Unmeasured::incomparable;
    case VerdictKind::skipped:
      return obstacle.reason == Unmeasured::none ? Unmeasured::skipped : obstacle.reason;
    case VerdictKind::failed:
      return Unmeasured::failed;
    default:
      return obstacle.reason;
  }
}

// Returns the verdict for a benchmark that has no pairs.
Verdict verdict_without_pairs(const Series& series, const Obstacle& obstacle) {
  Verdict v;
  v.series = series;
  v.verdict = obstacle.kind;
  v.note = {obstacle.kind == VerdictKind::failed ? Reason::failed : Reason::not_measured, obstacle.why};
  v.unmeasured = reason_of(obstacle);
  v.base_failure = obstacle.base_failure;
  return v;
}

// Both versions run the same code, so any difference would be noise.
Verdict verdict_for_unchanged_code(const Evidence& e) {
  Verdict v;
  v.series = e.contrast.series;
  v.verdict = VerdictKind::same;
  v.change = v.lo = v.hi = 0;
  v.tolerance = e.tolerance;
  v.note = {Reason::not_measured, "runs unchanged code"};
  v.source = e.source;
  v.unmeasured = Unmeasured::unchanged_code;
  return v;
}

void apply_slow_runs(const Evidence& e, Verdict& v) {
  const SlowRuns& runs = e.slow_runs;
  const bool has_passed = v.verdict != VerdictKind::slower && v.verdict != VerdictKind::failed;
  if (runs.pairs == 0 || !has_passed) return;
  const std::string count = fmt::format("{} of {} runs of the new version {} far slower", runs.count.in_head,
                                        runs.pairs, runs.count.in_head == 1 ? "was" : "were");
  v.lacks_pairs = !e.is_slower_by_mean;
  v.fresh_pairs.reset();
  if (v.lacks_pairs) {
    v.verdict = VerdictKind::unsure;
    v.hi.reset();
    v.confirmed.reset();
    v.note = time_ran_out(count + ", and time ran out before more could settle it") + e.remark;
    return;
  }
  v.verdict = VerdictKind::slower;
  v.severity = severity(runs.change, v);
  v.confirmed = true;
  v.base_median = runs.base_mean, v.head_median = runs.head_mean;
  v.lo = runs.lo, v.change = runs.change, v.hi = runs.hi;
  v.error = confirmation_error;
  v.p = 1 / runs.evidence;
  v.note = Note(Reason::slow_runs, "judged by the mean, because " + count) + e.remark;
  Contrast all{v.series, e.contrast.base, e.contrast.head};
  if (runs.pairs > all.base.size()) {  // The confirmation's pairs count, too.
    all.base.append_range(e.fresh.base);
    all.head.append_range(e.fresh.head);
  }
  v.values = stats::pair_values(all);
}

}  // namespace

void set_deciding_pairs(const Contrast& pairs, Verdict& v) {
  v.values = stats::pair_values(pairs);
  v.base_median = known(stats::median(pairs.base));
  v.head_median = known(stats::median(pairs.head));
}

Verdict verdict_of(const Contrast& c, const Judged& judged, double tolerance) {
  const Judgement& j = judged.judgement;
  Verdict v;
  v.series = c.series;
  v.pairs = std::int64_t(c.base.size());
  set_deciding_pairs(c, v);
  v.change = finite(j.estimate);
  v.lo = finite(j.lo);
  v.hi = finite(j.hi);
  v.error = j.error;
  v.tolerance =
      j.error == 0 ? stats::tolerance_of_scale(judged.tolerance, c.series.kind, v.base_median.value_or(0)) : tolerance;
  // With fewer pairs than the first look needs, no change is detectable. That mustn't be stored as a limit of 0.
  if (j.error == 0 || j.call == Call::same || c.base.size() >= looks.front().pairs) v.detectable = finite(j.detectable);
  v.note = j.note;
  const bool exact = j.error == 0 && j.call != Call::unsure && j.call != Call::open;
  switch (j.call) {
    case Call::same:
      v.verdict = VerdictKind::same;
      break;
    case Call::faster:
      v.verdict = exact ? VerdictKind::faster : VerdictKind::unsure;
      break;
    case Call::suspect:
      v.verdict = exact ? VerdictKind::slower : VerdictKind::unsure;
      if (exact) v.severity = severity(j.estimate, v);
      break;
    case Call::open:
    case Call::unsure:
      v.verdict = VerdictKind::unsure;
      break;
  }
  if (exact) v.confirmed = true;
  if (!exact && !judged.differences.empty()) {
    v.p = look_adjusted(stats::signed_rank_p_greater(judged.differences), j.error);
  }
  return v;
}

void apply(const Confirmation& c, double adjusted_p, std::size_t pairs, const Judged& first, Verdict& v) {
  const bool worse = first.judgement.call == Call::suspect;
  v.confirmed = confirmed(c, adjusted_p, first.tolerance) && (c.estimate > 0) == worse;
  v.fresh_pairs = std::int64_t(pairs);
  const bool is_same = pairs > 0 && is_within_tolerance(c, first.tolerance);
  if (!*v.confirmed && !is_same) {
    v.verdict = VerdictKind::unsure;
    v.lacks_pairs = lacks_pairs(c, pairs, first);
    // A benchmark that looked faster may be slower after all, so the upper bound has to cover the new pairs.
    if (!worse && pairs > 0) v.hi = finite(std::max(first.judgement.hi, std::isfinite(c.hi) ? c.hi : c.estimate));
    v.note = why_unconfirmed(v, first_look_text(v, worse, first), pairs,
                             min_pairs_to_confirm(c, adjusted_p, pairs, first), change_text(c.estimate, v));
    return;
  }
  v.verdict = is_same ? VerdictKind::same : worse ? VerdictKind::slower : VerdictKind::faster;
  v.change = finite(c.estimate);
  v.lo = finite(c.lo);
  v.hi = finite(c.hi);
  v.p = adjusted_p;
  v.error = 0.01;
  v.note = is_same && (c.lo > 0 || c.hi < 0) ? small_change_note() : Note();
  if (worse && !is_same) v.severity = severity(c.estimate, v);
}

void apply_policy(const Policy& policy, Date today, Verdict& v) {
  if (v.verdict == VerdictKind::slower || v.verdict == VerdictKind::faster) ignore_change_below_minimum(policy, v);
  if (v.verdict == VerdictKind::slower) apply_critical_threshold(policy, v);
  if (v.verdict == VerdictKind::slower) acknowledge(policy, today, v);
}

Verdict decide(const Evidence& e, const Policy& policy, Date today) {
  if (e.runs_unchanged_code) return verdict_for_unchanged_code(e);
  Verdict v;
  if (e.obstacle) {
    v = verdict_without_pairs(e.contrast.series, *e.obstacle);
    v.source = e.source;
    const bool is_removed = v.verdict == VerdictKind::missing && e.obstacle->reason == Unmeasured::none;
    if (const auto accepted = is_removed ? acceptance_by_file(policy, today, v.series, true) : std::nullopt) {
      v.verdict = VerdictKind::skipped;
      v.note = {Reason::accepted, "removed, as accepted " + accepted->text()};
    }
    return v;
  }
  v = verdict_of(e.contrast, e.judged, e.tolerance);
  if (is_heap_metric(v.series)) v.tolerance = e.tolerance;  // It can't be derived from a base of 0.
  v.note += e.remark;
  v.other_metrics = e.other_metrics;
  v.source = e.source;
  v.pairing = e.pairing;
  if (!e.fresh.base.empty()) v.fresh_pairs = std::ssize(e.fresh.base);  // A confirmation may have been abandoned.
  v.lacks_pairs = e.lacks_pairs;
  v.layout_spread = e.layout_spread;
  if (e.pairing != Pairing::none) v.spread = e.judged.judgement.spread;  // counts have no spread
  const char* const direction = direction_word(v.series, e.judged.judgement.call == Call::suspect);
  if (e.recheck && !e.recheck->failure.empty()) {
    v.verdict = VerdictKind::failed;
    v.note = {Reason::failed, e.recheck->failure};
    v.base_failure = e.recheck->base_failure;
  } else if (e.recheck) {
    apply(e.recheck->confirmation, e.recheck->adjusted_p, e.recheck->pairs, e.judged, v);
    const bool is_settled = v.verdict != VerdictKind::unsure;
    if (e.recheck->recorded && v.verdict != VerdictKind::same) v.note = recorded_note(v, *e.recheck, direction);
    if (e.recheck->is_first_look) {
      v.fresh_pairs.reset();
      v.error = e.judged.judgement.error;
      const std::string doubt = fmt::format("looks {}, but {} pairs are too few to tell", direction, e.recheck->pairs);
      v.note = is_settled ? Note() : Note(Reason::not_confirmed, doubt);
    }
    if (is_settled && !e.recheck->recorded && !e.recheck->is_first_look) set_deciding_pairs(e.fresh, v);
    if (is_settled) v.note += e.remark;
  } else if (!e.long_run_contradiction.empty()) {
    v.note = time_ran_out(
        fmt::format("short runs show {}, but {}", change_text(v.change.value_or(0), v), e.long_run_contradiction));
    v.lacks_pairs = true;
  } else if (e.lacks_pairs && v.pairs >= std::int64_t(looks.front().pairs)) {
    v.note = why_unconfirmed(v, first_look_text(v, true, e.judged), 0, 0, "");
    v.confirmed = false;
  } else if (needs_confirmation(e.judged)) {
    v.note = {Reason::not_confirmed, fmt::format("looks {}, but was not confirmed", direction)};
    v.lacks_pairs |= e.judged.judgement.call == Call::suspect;
  }
  if (v.verdict == VerdictKind::unsure && e.far_slower_pairs > 0) {
    v.verdict = VerdictKind::slower;
    v.severity = severity(e.judged.judgement.estimate, v);
    v.confirmed = false;
    v.lacks_pairs = false;
    const char* const proof = e.far_slower_pairs < looks.front().pairs
                                  ? "time ran out, but it was far slower in every pair"
                                  : "time ran out, but its pairs so far prove the change";
    v.note = Note(Reason::needs_time, proof) + e.remark;
  }
  apply_slow_runs(e, v);
  apply_policy(policy, today, v);
  if (e.lacks_long_run && (v.verdict == VerdictKind::same || v.verdict == VerdictKind::faster)) {
    const std::string short_runs = "short runs show " + change_text(v.change.value_or(0), v);
    v.note = e.has_open_plain_pair
                 ? Note(Reason::stopped,
                        short_runs + ", but a plain run was slower; the gate was red already, so it wasn't repeated")
                 : time_ran_out(short_runs + ", but time ran out before a long run could rule out rare costs");
    v.note += e.remark;
    v.verdict = VerdictKind::unsure;
    v.lacks_pairs = true;
    v.confirmed.reset();
  }
  if (e.lacks_long_run && v.verdict == VerdictKind::slower && e.far_slower_pairs == 0)
    v.note += {Reason::needs_time, "time ran out before long runs could check its size"};
  if (e.lacks_long_run && v.verdict == VerdictKind::unsure) {
    v.hi.reset();
    v.lacks_pairs = true;
  }
  accept_if_bounded(policy, v);
  v.changed_functions = e.changed_functions;
  return v;
}

void fail_if_nothing_was_measured(std::span<Verdict> verdicts) {
  if (std::ranges::any_of(verdicts, [](const Verdict& v) { return v.pairs > 0; })) return;
  for (Verdict& v : verdicts) {
    if (v.unmeasured == Unmeasured::failed_in_both) v.verdict = VerdictKind::failed;
    const bool is_unreadable = v.verdict == VerdictKind::skipped && v.unmeasured == Unmeasured::not_counted &&
                               v.series.primary && v.series.mode == Mode::time;
    if (is_unreadable) v.verdict = VerdictKind::unsure;
  }
}

}  // namespace gate
