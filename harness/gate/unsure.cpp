#include "harness/gate/unsure.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>

#include "harness/gate/judge.h"
#include "harness/gate/pairs_to_decide.h"
#include "harness/model/notice.h"
#include "harness/model/notices.h"
#include "harness/model/uncompared.h"
#include "harness/stats/contrast.h"
#include "harness/text/metric_direction.h"

namespace gate {
namespace {

using harness::Verdict;

constexpr std::size_t plan_per_unsure = 10;  // benchmarks of which one may stay unsure, begun tens included
constexpr std::size_t most_alone = 3;        // benchmarks with the same remedy that are told one by one

// What would settle an unsure benchmark.
enum class Remedy { as_noted, more_time, measure_again, wider_tolerance, less_noise };
constexpr std::array<std::string_view, 5> words_of(Remedy) {
  return {"see its note", "more time", "measure it again", "a wider tolerance", "less noise"};
}

// Of a small plan one may be, as long as something else was settled.
bool too_many_unsure(std::span<const Verdict> verdicts) {
  std::size_t plan = 0, unsure = 0, settled = 0;
  for (const Verdict& v : verdicts) {
    plan += v.verdict != harness::VerdictKind::skipped;
    const bool is_unsure = v.verdict == harness::VerdictKind::unsure, is_open = is_unsure && may_be_slower(v);
    unsure += is_open;
    settled += (is_unsure && !is_open) || v.verdict == harness::VerdictKind::same ||
               v.verdict == harness::VerdictKind::slower || v.verdict == harness::VerdictKind::faster;
  }
  return (unsure > 0 && settled == 0) || unsure > (plan + plan_per_unsure - 1) / plan_per_unsure;
}

// Whether a call took less than a nanosecond, and can't have slowed down by a whole one. Alignment alone can change the
// time of such a short loop by as much. A much shorter time isn't that of a call, but of a byte or a pixel.
bool is_below_a_nanosecond(const Verdict& v) {
  constexpr double least_call_s = 0.2e-9, nanosecond_s = 1e-9;
  const double base_s = v.series.kind == harness::MetricKind::time ? v.base_median.value_or(0) : 0;
  return base_s >= least_call_s && base_s < nanosecond_s && v.hi && base_s * std::expm1(*v.hi) < nanosecond_s;
}

bool could_be_critical(const Verdict& v) { return !v.hi || (*v.hi >= critical_from(v) && !is_below_a_nanosecond(v)); }

// Whether its whole interval is above the tolerance, and time ran out before new pairs could confirm or refute that.
bool awaits_confirmation(const Verdict& v) {
  return v.lacks_pairs && v.lo &&
         *v.lo > stats::tolerance_on_scale(v.tolerance, v.series.kind, v.base_median.value_or(0));
}

std::string share_text(double on_scale, const Verdict& v) {
  const double base = v.base_median.value_or(0);
  if (!stats::has_shares(v.series.kind, base)) return fmt::format("{:.3g}", on_scale);
  return fmt::format("{:.1f} %", 100 * stats::tolerance_of_scale(on_scale, v.series.kind, base));
}

// How far its pairs lie apart. Times that jump between two levels can have a robust spread near 0, if more than half of
// them are on one level; the interval of all pairs still spans both.
double scatter(const Verdict& v) {
  const double spread = v.spread.value_or(0);
  const bool spans_zero = v.lo && v.hi && *v.lo < 0 && *v.hi > 0;
  if (v.pairs < std::int64_t(looks.back().pairs) || !spans_zero) return spread;
  return std::max({spread, -*v.lo, *v.hi});
}

// The tolerance at which it could be settled, as a share; 0 where there are no shares.
double workable_share(const Verdict& v) {
  const double base = v.base_median.value_or(0);
  return stats::has_shares(v.series.kind, base)
             ? stats::tolerance_of_scale(workable_tolerance(scatter(v)), v.series.kind, base)
             : 0;
}

// Whether as many pairs as are ever taken could decide it.
bool may_be_decided(const Verdict& v) {
  if (!v.lo || !v.hi || !v.change || !v.error) return true;
  const double tolerance = stats::tolerance_on_scale(v.tolerance, v.series.kind, v.base_median.value_or(0));
  return pairs_to_decide({*v.lo, *v.change, *v.hi, *v.error, v.spread.value_or(0)}, std::size_t(v.pairs), tolerance) >
         0;
}

Remedy remedy_of(const Verdict& v) {
  // What was counted, and what a fresh session did not confirm, says so itself.
  if (v.series.mode == harness::Mode::insn || v.confirmed.has_value() || only_runs_in_head(v)) return Remedy::as_noted;
  if (v.unmeasured == harness::Unmeasured::not_counted) return Remedy::as_noted;
  // Before the first look nothing is known of its spread either.
  if (v.pairs < std::int64_t(looks.front().pairs)) return Remedy::more_time;
  if (!v.hi) return Remedy::as_noted;
  const double works = workable_share(v);
  if (works > v.tolerance) return works > widest_tolerance ? Remedy::less_noise : Remedy::wider_tolerance;
  if (v.pairs >= std::int64_t(looks.back().pairs)) return Remedy::measure_again;
  return may_be_decided(v) ? Remedy::more_time : Remedy::as_noted;
}

// Returns a tolerance in per cent that works for all of them, so that one [[override]] is enough.
double common_tolerance_percent(std::span<const Verdict* const> verdicts) {
  double works = 0;
  for (const Verdict* v : verdicts) works = std::max(works, workable_share(*v));
  return std::ceil(100 * works);
}

// `same` are the benchmarks with this remedy.
std::string text_of(Remedy remedy, const Verdict& v, std::span<const Verdict* const> same) {
  switch (remedy) {
    case Remedy::more_time:
      return "more time would settle it";
    case Remedy::measure_again:
      return "measure it again";
    case Remedy::wider_tolerance:
      return fmt::format(
          "its results vary by {}. Set tolerance = \"{:.0f}%\" for it in an [[override]] of bench.toml, or leave it "
          "out",
          share_text(scatter(v), v), common_tolerance_percent(same));
    case Remedy::less_noise:
      return fmt::format("its results vary by {}. Make it repeatable, or leave it out", share_text(scatter(v), v));
    default:
      return v.note.text();
  }
}

std::string text_for_all(Remedy remedy, std::span<const Verdict* const> same) {
  switch (remedy) {
    case Remedy::more_time:
      return "more time would settle them";
    case Remedy::measure_again:
      return "measure them again";
    case Remedy::wider_tolerance:
      return fmt::format(
          "their results vary too much. Set tolerance = \"{:.0f}%\" for them in an [[override]] of bench.toml, or "
          "leave them out",
          common_tolerance_percent(same));
    case Remedy::less_noise:
      return "their results vary too much. Make them repeatable, or leave them out";
    default:
      return "their notes say why";
  }
}

// A short time limit or a busy machine leaves dozens of benchmarks open for one reason: they are told in one line.
std::string told_together(std::span<const Verdict* const> same, Remedy remedy, std::size_t all_unsure,
                          const char* noun) {
  std::string named;
  for (const Verdict* v : same.first(most_alone)) named += (named.empty() ? "" : ", ") + v->series.benchmark;
  const std::string how_many = same.size() == all_unsure ? fmt::format("{} {} are unsure", all_unsure, noun)
                                                         : fmt::format("{} {} are unsure, {} of them for one reason",
                                                                       all_unsure, noun, same.size());
  return fmt::format("{}; {}: {} and {} more", how_many, text_for_all(remedy, same), named, same.size() - most_alone);
}

}  // namespace

bool may_be_slower(const Verdict& v) {
  return !v.hi || *v.hi > stats::tolerance_on_scale(v.tolerance, v.series.kind, v.base_median.value_or(0));
}

bool more_time_helps(const Verdict& v) {
  return v.verdict == harness::VerdictKind::unsure && (v.lacks_pairs || remedy_of(v) == Remedy::more_time);
}

double workable_tolerance(double spread) { return spread / hopeless_ratio; }

double critical_from(const Verdict& v) {
  return stats::tolerance_on_scale(2 * v.tolerance, v.series.kind, v.base_median.value_or(0));
}

std::vector<bool> withholding(std::span<const Verdict> verdicts, bool strict) {
  const bool every = too_many_unsure(verdicts);
  std::vector<bool> found;
  found.reserve(verdicts.size());
  for (const Verdict& v : verdicts) {
    const bool is_open = may_be_slower(v) && (every || could_be_critical(v) || awaits_confirmation(v));
    found.push_back(v.verdict == harness::VerdictKind::unsure && (strict || is_open));
  }
  return found;
}

std::vector<harness::Finding> advice_for_unsure(std::span<const Verdict> verdicts, const std::vector<bool>& withholds,
                                                bool is_gate) {
  std::vector<harness::Finding> findings;
  const bool has_slowdown =
      std::ranges::any_of(verdicts, [](const Verdict& v) { return shown_as(v) == harness::Shown::slower; });
  const auto tell = [&](const std::string& subject, const std::string& text, Remedy remedy) {
    const auto& notice = is_gate && !has_slowdown ? harness::notices::undecided_gate : harness::notices::undecided;
    findings.push_back(notice(subject, std::string(harness::text_of(remedy)), text));
  };
  const bool are_skipped = std::all_of(verdicts.begin(), verdicts.end(),
                                       [](const Verdict& v) { return v.verdict == harness::VerdictKind::skipped; });
  if (are_skipped && !verdicts.empty()) tell("", "both versions skip every benchmark", Remedy::as_noted);
  std::map<Remedy, std::vector<const Verdict*>> by_remedy;
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    if (withholds[i]) by_remedy[remedy_of(verdicts[i])].push_back(&verdicts[i]);
  }
  const auto is_told_together = [&](Remedy remedy) { return by_remedy[remedy].size() > most_alone; };
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    const Verdict& v = verdicts[i];
    if (!withholds[i] || is_told_together(remedy_of(v))) continue;
    const Remedy remedy = remedy_of(v);
    const std::string open = has_own_words(v.series) ? "its metric " + v.series.metric + " may be worse"
                             : v.hi && *v.hi > 0     ? "it may be " + share_text(*v.hi, v) + " slower"
                                                     : std::string("it is unsure");
    tell(v.series.benchmark, open + "; " + text_of(remedy, v, by_remedy[remedy]), remedy);
  }
  const auto all_unsure =
      std::ranges::count_if(verdicts, [](const Verdict& v) { return v.verdict == harness::VerdictKind::unsure; });
  std::set<std::string> names;
  for (const Verdict& v : verdicts) names.insert(v.series.benchmark);
  const char* const noun = names.size() == verdicts.size() ? "benchmarks" : "results";
  for (const auto& [remedy, same] : by_remedy) {
    if (same.size() > most_alone) tell("", told_together(same, remedy, std::size_t(all_unsure), noun), remedy);
  }
  return findings;
}

}  // namespace gate
