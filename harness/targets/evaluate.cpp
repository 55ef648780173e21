// What the newest launches say of one budget: met or missed only where the whole interval is, and of several benchmarks
// the worst counts: a proven miss before one that may be, and that before what is met. What is not of the newest run
// says so, and a value whose benchmark failed since meets nothing.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <tuple>

#include "harness/model/platforms.h"
#include "harness/stats/signed_rank.h"
#include "harness/stats/small_sample_intervals.h"
#include "harness/stats/summary.h"
#include "harness/targets/budget.h"
#include "harness/targets/places.h"
#include "harness/targets/target.h"
#include "harness/targets/target_platforms.h"
#include "harness/targets/undecided_places.h"
#include "harness/text/command_line.h"
#include "harness/text/metric_direction.h"
#include "harness/text/quantity.h"
#include "harness/text/text.h"

namespace budget {
namespace {

using harness::BudgetResult;
using harness::FailedLaunch;
using harness::Origin;
using harness::Point;
using harness::Series;
using harness::StoredSeries;

constexpr double interval_error = 0.025;  // at either end

Place place_of(const Series& s) { return {s.benchmark, s.impl, s.lane}; }

bool fits(const Budget& b, const Series& s) {
  return s.mode == harness::Mode::time && fits(b, place_of(s)) && (b.metric.empty() ? s.primary : s.metric == b.metric);
}

Series arm_of(Series wanted, const std::string& arm) {
  const Place place = arm_of(place_of(wanted), arm);
  wanted.benchmark = place.benchmark;
  wanted.impl = place.impl;
  wanted.lane = place.lane;
  return wanted;
}

// Prefers the same clock. A browser has only the wall clock, so its primary time stands in for CPU time.
const StoredSeries* find_series(const std::vector<StoredSeries>& all, const Series& wanted) {
  const StoredSeries* by_other_clock = nullptr;
  for (const StoredSeries& s : all) {
    if (s.series.benchmark != wanted.benchmark) continue;
    Series other = s.series;
    other.primary = wanted.primary;
    other.judged = wanted.judged;
    if (other == wanted) return &s;
    other.clock = wanted.clock;
    if (other == wanted && s.series.primary == wanted.primary) by_other_clock = &s;
  }
  return by_other_clock;
}

// Another version of a benchmark measures something else, and only the newest is what the project has.
bool is_outdated(const std::vector<StoredSeries>& all, const Series& series) {
  return std::any_of(all.begin(), all.end(), [&](const StoredSeries& other) {
    return other.series.version > series.version && other.series.mode == series.mode &&
           place_of(other.series) == place_of(series);
  });
}

std::optional<double> finite(double x) { return std::isfinite(x) ? std::optional(x) : std::nullopt; }

bool is_known_exactly(const Point& point, const Series& series) {
  return series.exact && std::ranges::adjacent_find(point.launches, std::not_equal_to()) == point.launches.end();
}

// A single value, as in an imported history, has no interval of its own. The runs before it show how far off it may be.
void add_run_noise(Measured& m, std::initializer_list<const Series*> parts, const Sources& sources) {
  if (m.lo || !sources.run_noise) return;
  double noise = 0;
  for (const Series* series : parts) {
    const std::optional<double> own = sources.run_noise(*series);
    if (!own) return;
    noise = std::hypot(noise, *own);
  }
  m.lo = m.value - noise * std::abs(m.value);
  m.hi = m.value + noise * std::abs(m.value);
}

Measured direct(const Point& point, const Series& series, const Sources& sources) {
  Measured m;
  m.value = stats::median(point.launches);
  if (is_known_exactly(point, series)) {
    m.lo = m.hi = m.value;
    return m;
  }
  if (const auto interval = stats::level_interval(point.launches, 1 - 2 * interval_error)) {
    m.lo = interval->lo;
    m.hi = interval->hi;
  }
  add_run_noise(m, {&series}, sources);
  return m;
}

// How many times less ours takes: that arm's launches over ours, on the log scale.
std::optional<Measured> ratio(const Point& ours, const Point& theirs, bool more_is_better) {
  const auto positive = [](const Point& p) {
    return std::all_of(p.launches.begin(), p.launches.end(), [](double v) { return v > 0; });
  };
  if (!positive(ours) || !positive(theirs)) return std::nullopt;
  std::vector<double> a, b;
  for (const double v : ours.launches) a.push_back(std::log(v));
  for (const double v : theirs.launches) b.push_back(std::log(v));
  const stats::Interval shift =
      more_is_better ? stats::level_shift(b, a, interval_error) : stats::level_shift(a, b, interval_error);
  Measured m;
  m.value = std::exp(shift.estimate);
  if (std::isfinite(shift.lo) && std::isfinite(shift.hi)) {
    m.lo = std::exp(shift.lo);
    m.hi = std::exp(shift.hi);
  }
  return m;
}

// The newest values of a series.
struct Newest {
  const Series& series;
  const Point& point;
};

// Returns the logarithm of theirs over ours for each pair of launches, or nothing if there are too few pairs.
std::vector<double> paired_log_ratios(const Newest& ours, const Newest& theirs, const Sources& sources) {
  constexpr std::size_t fewest_pairs = 3;
  if (!sources.pairs || ours.point.session != theirs.point.session) return {};
  const ValuesByRound their_values = sources.pairs(theirs.series, theirs.point.session);
  std::vector<double> logs;
  for (const auto& [round, value] : sources.pairs(ours.series, ours.point.session)) {
    const auto other = their_values.find(round);
    if (other == their_values.end()) continue;
    if (value <= 0 || other->second <= 0) return {};
    logs.push_back(std::log(other->second / value));
  }
  return logs.size() < fewest_pairs ? std::vector<double>() : logs;
}

struct Ratio {
  Measured measured;
  std::size_t launches;  // the number of pairs, or of launches on the side that has fewer
};

// Returns how many times as good ours is. Both halves of a pair met the same machine, so its noise cancels. The
// interval is that of a comparison (docs/judging.md), or Student's if there are too few pairs for that.
std::optional<Ratio> ratio_of(const Newest& ours, const Newest& theirs, const Sources& sources) {
  const bool more_is_better = harness::with_direction(ours.series).better == harness::Better::more;
  std::vector<double> logs = paired_log_ratios(ours, theirs, sources);
  const bool is_exact = is_known_exactly(ours.point, ours.series) && is_known_exactly(theirs.point, theirs.series);
  if (logs.empty() || is_exact) {
    std::optional<Measured> unpaired = ratio(ours.point, theirs.point, more_is_better);
    if (!unpaired) return std::nullopt;
    if (is_exact) unpaired->lo = unpaired->hi = unpaired->value;
    add_run_noise(*unpaired, {&ours.series, &theirs.series}, sources);
    return Ratio{*unpaired, std::min(ours.point.launches.size(), theirs.point.launches.size())};
  }
  for (double& log : logs) log = more_is_better ? -log : log;
  const stats::Interval ranked = stats::signed_rank_interval(logs, interval_error);
  Measured m;
  m.value = std::exp(ranked.estimate);
  if (std::isfinite(ranked.lo) && std::isfinite(ranked.hi)) {
    m.lo = std::exp(ranked.lo);
    m.hi = std::exp(ranked.hi);
    return Ratio{m, logs.size()};
  }
  std::vector<double> ratios = logs;
  for (double& value : ratios) value = std::exp(value);
  if (const auto interval = stats::level_interval(ratios, 1 - 2 * interval_error)) {
    m.lo = std::min(interval->lo, m.value);
    m.hi = std::max(interval->hi, m.value);
  }
  return Ratio{m, logs.size()};
}

// Widens the interval by the margin of undecided_places(). On a virtual machine, one process can be off by half.
void add_margin(Measured& m, std::size_t launches) {
  if (!m.lo || !m.hi || *m.lo == *m.hi) return;
  const double margin = launches < 2 ? 1.5 : launches < 3 ? 1.25 : launches < 6 ? 1.1 : 1.02;
  m.lo = std::min(*m.lo * margin, *m.lo / margin);
  m.hi = std::max(*m.hi * margin, *m.hi / margin);
}

// The value and its interval by a function that only rises or only falls.
Measured mapped(Measured m, const std::function<double(double)>& f) {
  m.value = f(m.value);
  if (m.lo && m.hi) std::tie(m.lo, m.hi) = std::minmax({f(*m.lo), f(*m.hi)});
  return m;
}

// 1 - the smaller over the larger; or what is left of 1.
Measured difference(Measured m, bool of_agreement) {
  const auto share = [&](double ratio) {
    const double agreement = std::min(ratio, 1 / ratio);
    return of_agreement ? agreement : 1 - agreement;
  };
  if (m.lo) {
    const auto [least, most] = std::minmax({share(*m.lo), share(*m.hi)});
    const bool reaches_one = *m.lo <= 1 && *m.hi >= 1;
    m.lo = reaches_one && !of_agreement ? 0 : least;
    m.hi = reaches_one && of_agreement ? 1 : most;
  }
  m.value = share(m.value);
  return m;
}

std::string base_unit(const Budget& b, const Series& s) {
  if (!b.versus.empty()) return "x";
  if (!b.reduction_of.empty() || !b.differs_from.empty() || !b.overhead_over.empty() ||
      s.kind == harness::MetricKind::share)
    return "share";
  if (b.reach && b.reach->unit == s.unit) return "share";
  return s.unit;
}

// What is missing of the target, as a number to sort by: positive is missed.
double shortfall(const Target& t, const Measured& m) {
  double worst = -1;
  if (t.hi) worst = std::max(worst, *t.hi == 0 ? m.value : (m.value - *t.hi) / std::abs(*t.hi));
  if (t.lo) worst = std::max(worst, *t.lo == 0 ? -m.value : (*t.lo - m.value) / std::abs(*t.lo));
  return worst;
}

harness::TargetStatus status_of(const Target& t, const Measured& m) {
  const double lo = m.lo.value_or(-HUGE_VAL), hi = m.hi.value_or(HUGE_VAL);
  if ((t.hi && lo > *t.hi) || (t.lo && hi < *t.lo)) return harness::TargetStatus::missed;
  if ((!t.hi || hi <= *t.hi) && (!t.lo || lo >= *t.lo))
    return m.doubt.empty() ? harness::TargetStatus::met : harness::TargetStatus::unsure;
  return harness::TargetStatus::unsure;
}

// Ranks what was measured, the worst highest.
std::pair<int, double> badness(const Target& t, const Measured& m) {
  const harness::TargetStatus status = status_of(t, m);
  return {status == harness::TargetStatus::missed   ? 2
          : status == harness::TargetStatus::unsure ? 1
                                                    : 0,
          shortfall(t, m)};
}

// Benchmarks that fit and cannot be compared. Many have no such arm by design, and nothing in the store tells these
// from arms that nobody measured yet. A hole is what is known to exist: an arm of another version or without a run.
struct Incomparable {
  std::size_t count = 0;
  bool has_hole = false;
  std::string why;  // of one of them, of a hole rather than of others

  void add(const std::string& reason, bool is_hole) {
    ++count;
    if (why.empty() || is_hole) why = reason;
    has_hole = has_hole || is_hole;
  }
};

const Series* any_version(const std::vector<StoredSeries>& all, const Series& wanted) {
  const auto found = std::find_if(all.begin(), all.end(), [&](const StoredSeries& s) {
    return s.series.mode == wanted.mode && s.series.metric == wanted.metric && place_of(s.series) == place_of(wanted) &&
           !is_outdated(all, s.series);
  });
  return found == all.end() ? nullptr : &found->series;
}

// Its newest failure, where that is not older than `since`.
const FailedLaunch* failed_since(const Sources& sources, const Place& place, std::int64_t since) {
  const auto found = std::find_if(sources.failures.begin(), sources.failures.end(), [&](const FailedLaunch& f) {
    return Place{f.benchmark, f.impl, f.lane} == place && f.session >= since;
  });
  return found == sources.failures.end() ? nullptr : &*found;
}

// Whether what has no value at all would have one now: of another commit it may have been taken away since.
bool is_current(const Sources& sources, const FailedLaunch& failed) {
  const Origin& run = sources.newest_run;
  return failed.session == run.session || (!failed.commit.empty() && failed.commit == run.commit);
}

std::string text_of(const FailedLaunch& failed) {
  return fmt::format("{}{} failed in session #{}: {}", failed.benchmark,
                     failed.impl == harness::own_impl ? "" : " impl=" + failed.impl, failed.session, failed.why);
}

// Returns why the newest run has no value for a benchmark that `matches`, if its suite skipped it, or else "".
std::string skip_text(const Sources& sources, const std::function<bool(const Place&)>& matches) {
  for (const FailedLaunch& skipped : sources.skipped) {
    if (matches({skipped.benchmark, skipped.impl, skipped.lane}))
      return fmt::format("{} was skipped: {}", skipped.benchmark, skipped.why);
  }
  return "";
}

void add_origin(Measured& m, const Sources& sources, const Place& place, const Point& point) {
  const Origin origin{point.session, point.commit};
  if (m.origins.empty() || m.origins.back() != origin) m.origins.push_back(origin);
  const FailedLaunch* failed = failed_since(sources, place, point.session);
  if (failed != nullptr && m.doubt.empty()) m.doubt = text_of(*failed);
}

// "of session #3, commit 0123456789", where that is not the newest run.
std::string origins_text(const std::vector<Origin>& origins, const Origin& newest_run) {
  if (origins.empty() || (origins.size() == 1 && origins[0] == newest_run)) return "";
  std::string out = origins.size() == 1 ? "of session " : "of sessions ";
  for (const Origin& o : origins) {
    const bool same = o.commit == newest_run.commit;
    const std::string commit = same ? "" : o.commit.empty() ? ", no commit" : ", commit " + o.commit.substr(0, 10);
    out += fmt::format("{}#{}{}", &o == origins.data() ? "" : " and ", o.session, commit);
  }
  return out;
}

// Others who used the cores can be the whole reason why a time is so long. The other way round they change nothing.
double slowed_by_others(const Sources& sources, const Series& series, const Point& point, Measured& m) {
  // A thread's CPU time stands still while others have its core. The benchmark's own metrics may read any clock.
  const bool is_cpu_time = series.clock == harness::cpu_clock && series.metric == Series().metric;
  const bool minds = !series.exact && series.kind != harness::MetricKind::bytes && !is_cpu_time;
  const double share = minds && sources.others ? sources.others(series, point.session) : 0;
  if (share > 0)
    m.note =
        fmt::format("other programs took {:.0f} % of the cores while {} was measured", 100 * share, series.benchmark);
  return 1 / (1 - std::min(share, 0.95));
}

// Turns a benchmark's value, or a ratio, into the quantity that the target limits.
Measured as_target_value(const Budget& b, Measured m) {
  if (!b.differs_from.empty()) return difference(std::move(m), b.target.lo.has_value());
  // 1 - ours / theirs, and ours / theirs - 1, which turns the interval round.
  if (!b.reduction_of.empty()) return mapped(std::move(m), [](double times) { return 1 - 1 / times; });
  if (!b.overhead_over.empty()) return mapped(std::move(m), [](double times) { return 1 / times - 1; });
  if (b.reach) return mapped(std::move(m), [&b](double value) { return std::min(1.0, *b.reach->hi / value); });
  return m;
}

// Adds the best value that the machine allows, and the reason if even that misses the target. `m` is still the
// benchmark's value, or the ratio.
void add_bound(Measured& m, const Budget& b, const Newest& ours, const Sources& sources) {
  constexpr double as_fast = 1.15;  // ours takes at most this many times as long
  if (b.bound.find('=') == std::string::npos) {
    m.limited_by = b.limited_by.empty() || b.bound.empty() ? b.bound : "limited by " + b.limited_by + ": " + b.bound;
    return;
  }
  const StoredSeries* limit = find_series(sources.series, arm_of(ours.series, b.bound));
  const std::optional<Point> point = limit == nullptr ? std::nullopt : sources.newest(limit->id);
  const std::optional<Ratio> gain = point ? ratio_of({limit->series, *point}, ours, sources) : std::nullopt;
  if (!gain) return;
  const bool compares = !compared_with(b).empty();
  // Pairs run next to other work, and our own value doesn't. Scaling it by their ratio could give an impossible time.
  const double alone = stats::median(point->launches);
  const bool more_is_better = harness::with_direction(ours.series).better == harness::Better::more;
  const double factor = std::max(1.0, compares         ? gain->measured.value
                                      : more_is_better ? alone / m.value
                                                       : m.value / alone);
  Measured best;
  best.value = compares || more_is_better ? m.value * factor : m.value / factor;
  m.bound = fmt::format("this machine allows {} at best, as {} shows",
                        compares ? fmt::format("{:.1f} times", best.value)
                                 : harness::with_unit(best.value, harness::shown_unit(ours.series)),
                        b.bound);
  if (shortfall(b.target, as_target_value(b, best)) <= 0) return;
  const std::string& title = b.bound_title.empty() ? b.bound : b.bound_title;
  m.limited_by = fmt::format("limited by {}: {}", b.limited_by.empty() ? "this machine" : b.limited_by,
                             factor <= as_fast ? "as fast as " + title : "even " + title + " is too slow");
}

enum class Margin { none, for_stopping };

std::optional<Measured> measure(const Budget& b, const StoredSeries& s, const Point& ours, const Sources& sources,
                                Incomparable& left, Margin margin) {
  const bool more_is_better = harness::with_direction(s.series).better == harness::Better::more;
  std::optional<Measured> m = direct(ours, s.series, sources);
  std::size_t launches = ours.launches.size();
  const double slowed = slowed_by_others(sources, s.series, ours, *m);
  if (m->lo) *(more_is_better ? m->hi : m->lo) *= more_is_better ? slowed : 1 / slowed;
  add_origin(*m, sources, place_of(s.series), ours);
  const std::string arm = compared_with(b);
  if (!arm.empty()) {
    const Series wanted = arm_of(s.series, arm);
    if (wanted == s.series) return std::nullopt;
    const StoredSeries* other = find_series(sources.series, wanted);
    const std::optional<Point> theirs = other == nullptr ? std::nullopt : sources.newest(other->id);
    if (!theirs) {
      std::string why = fmt::format("{} is measured, {} is not", s.series.benchmark, arm);
      // A lane of another engine is another suite's.
      const std::string engine = harness::platform_family(wanted.lane);
      if (wanted.lane != s.series.lane && s.series.lane.starts_with(engine + "/")) {
        why += fmt::format("; one run of {} on both platforms, {} and {}, measures it", b.benchmark, s.series.lane,
                           wanted.lane);
      }
      const FailedLaunch* failed = failed_since(sources, place_of(wanted), 0);
      const bool fails = failed != nullptr && is_current(sources, *failed);
      const Series* known = any_version(sources.series, wanted);
      if (known != nullptr && known->version != wanted.version) {
        why = fmt::format("{} is measured in version {}, {} in another version: {}", s.series.benchmark, wanted.version,
                          arm, known->version);
      }
      const std::string skip = skip_text(sources, [&](const Place& place) { return place == place_of(wanted); });
      left.add(fails ? text_of(*failed) : skip.empty() ? why : skip, fails || known != nullptr);
      return std::nullopt;
    }
    const std::string note = m->note;
    const std::optional<Ratio> times = ratio_of({s.series, ours}, {other->series, *theirs}, sources);
    if (!times) {
      left.add(s.series.benchmark + ": one of the values is 0 or less, so there is no ratio", true);
      return std::nullopt;
    }
    m = times->measured;
    launches = times->launches;
    m->note = note;
    const double other_slowed = slowed_by_others(sources, other->series, *theirs, *m);
    if (m->lo) m->hi = *m->hi * slowed, m->lo = *m->lo / other_slowed;
    add_origin(*m, sources, place_of(s.series), ours);
    add_origin(*m, sources, place_of(wanted), *theirs);
  }
  add_bound(*m, b, {s.series, ours}, sources);
  if (margin == Margin::for_stopping) add_margin(*m, launches);
  m = as_target_value(b, *m);
  m->benchmark = s.series.benchmark + " " + s.series.lane;
  if (!m->lo && m->origins.size() == 1 && m->note.empty()) m->note = "one process is too few for an interval";
  return m;
}

std::string joined(std::vector<std::string> parts) {
  std::erase(parts, "");
  return fmt::format("{}", fmt::join(parts, "; "));
}

void fill(BudgetResult& r, const Budget& b, const Measured& m, const Origin& newest_run) {
  r.status = status_of(b.target, m);
  r.value = finite(m.value);
  r.lo = m.lo;
  r.hi = m.hi;
  r.benchmark = m.benchmark;
  r.origins = m.origins;
  r.doubt = r.status == harness::TargetStatus::unsure ? m.doubt : "";
  const bool is_bound = r.status == harness::TargetStatus::missed;
  r.limited_by = is_bound ? m.limited_by : "";
  r.note = joined({is_bound ? m.bound : "", m.note, origins_text(m.origins, newest_run), m.doubt});
}

// What fits and never had a value, for it fails.
void add_what_only_fails(const Budget& b, const Sources& sources, const std::set<Place>& measured, Incomparable& left) {
  for (const FailedLaunch& failed : sources.failures) {
    const Place place{failed.benchmark, failed.impl, failed.lane};
    if (fits(b, place) && !measured.contains(place) && is_current(sources, failed)) left.add(text_of(failed), true);
  }
}

// Times, sizes and shares are stored in base units. Other numbers keep the unit that their suite gave them.
Budget in_unit_of_benchmark(Budget b, const Sources& sources) {
  const auto first = std::find_if(sources.series.begin(), sources.series.end(), [&](const StoredSeries& s) {
    return fits(b, s.series) && !is_outdated(sources.series, s.series);
  });
  if (first == sources.series.end() || first->series.kind != harness::MetricKind::count) return b;
  if (b.reach) b.reach = in_unit(*b.reach, first->series.unit);
  if (!b.reach && compared_with(b).empty()) b.target = in_unit(b.target, first->series.unit);
  return b;
}

// Resolves platforms such as "node/relaxed or node/simd" to the first choice that has a result.
Budget on_preferred_platform(Budget b, const Sources& sources) {
  constexpr std::string_view separator = " or ";
  for (std::size_t at = 0; (at = b.lane.find(separator)) != std::string::npos;) {
    const std::string rest = b.lane.substr(at + separator.size());
    b.lane.resize(at);
    if (std::ranges::none_of(sources.series, [&](const StoredSeries& s) { return fits(b, s.series); })) b.lane = rest;
  }
  return b;
}

std::string unit_name(const std::string& unit) {
  return unit == "1" ? "plain numbers" : unit == harness::share_unit ? "%" : unit;
}

}  // namespace

BudgetResult evaluate(const Budget& written, const Sources& sources) {
  const Budget b = in_unit_of_benchmark(on_preferred_platform(written, sources), sources);
  BudgetResult r;
  r.budget = b.id;
  r.section = b.section;
  r.tier = b.tier;
  r.title = b.title;
  r.target = b.target.text;
  r.unit = b.target.unit;
  r.benchmark = b.benchmark;
  if (!b.unmeasurable.empty()) {
    r.status = harness::TargetStatus::unmeasurable;
    r.note = b.unmeasurable;
    return r;
  }
  r.status = harness::TargetStatus::unmeasured;
  r.note = b.missing;
  if (!b.missing.empty()) return r;
  if (!b.source.empty()) {
    const std::optional<Measured> m = sources.other(b.source);
    if (m) fill(r, b, *m, sources.newest_run);
    if (!m)
      r.note = b.source == "open_regressions" ? "no benchmark was checked for slowdowns on this machine yet; check "
                                                "them: swarmperf gate, or if there are enough runs, swarmperf trend"
                                              : "no stored run on this machine; measure one: swarmperf run";
    return r;
  }
  std::optional<Measured> worst, farthest;
  std::size_t measured = 0, elsewhere = 0;
  std::set<Place> places;
  std::set<std::string> platforms;
  Incomparable left;
  for (const StoredSeries& s : sources.series) {
    if (!fits(b, s.series) || is_outdated(sources.series, s.series)) continue;
    if (base_unit(b, s.series) != b.target.unit) {
      r.note = fmt::format("{} is measured in {}, the target is in {}; correct the target's unit", s.series.benchmark,
                           unit_name(base_unit(b, s.series)), unit_name(b.target.unit));
      return r;
    }
    const std::optional<Point> point = sources.newest(s.id);
    if (!point) continue;
    places.insert(place_of(s.series));
    const std::optional<Measured> m = measure(b, s, *point, sources, left, Margin::none);
    if (!m) continue;
    ++measured;
    platforms.insert(harness::platform_family(s.series.lane));
    ++r.cases[status_of(b.target, *m)];
    elsewhere += m->origins != std::vector{sources.newest_run};
    if (!worst || badness(b.target, *m) > badness(b.target, *worst)) worst = m;
    if (!farthest || shortfall(b.target, *m) > shortfall(b.target, *farthest)) farthest = m;
  }
  add_what_only_fails(b, sources, places, left);
  if (!worst) {
    if (left.why.empty()) left.why = skip_text(sources, [&](const Place& place) { return fits(b, place); });
    r.note = !left.why.empty() ? left.why
                               : fmt::format("{} was never measured on this machine: {}", b.benchmark,
                                             harness::command_line({"swarmperf", "run", "-f", b.benchmark}));
    return r;
  }
  for (const std::string& platform : named_platforms(b)) {
    if (!platforms.contains(platform) && !left.has_hole) left.add("not measured on " + platform, true);
  }
  fill(r, b, *worst, sources.newest_run);
  if (sources.cores > 0 && b.cores > sources.cores && r.status != harness::TargetStatus::met) {
    r.needs_more_cores = true;
    const std::string few_cores =
        fmt::format("it takes {} cores or more, and this machine has {}", b.cores, sources.cores);
    if (r.status == harness::TargetStatus::missed) {
      r.limited_by = few_cores;
    } else {
      r.note = joined({few_cores, r.note});
    }
  }
  r.farthest = finite(farthest->value);
  std::string of_many = measured > 1 ? fmt::format("worst of {}", measured) : "";
  if (measured > 1 && elsewhere > 0) of_many += fmt::format(", {} of other sessions", elsewhere);
  const std::string others = left.count == 0 ? ""
                             : left.has_hole ? left.why
                                             : fmt::format("{} more without {}", left.count, compared_with(b));
  r.note = joined({r.limited_by, b.caveat, of_many, r.note, others});
  if (left.has_hole && r.status == harness::TargetStatus::met) {
    r.status = harness::TargetStatus::unsure;
    r.doubt = left.why;
  }
  return r;
}

std::vector<Place> undecided_places(const Budget& budget, const Sources& sources) {
  const Budget b = in_unit_of_benchmark(on_preferred_platform(budget, sources), sources);
  std::vector<Place> undecided;
  Incomparable left;
  for (const StoredSeries& s : sources.series) {
    if (!fits(b, s.series) || base_unit(b, s.series) != b.target.unit) continue;
    const std::optional<Point> point = sources.newest(s.id);
    const std::optional<Measured> m = point ? measure(b, s, *point, sources, left, Margin::for_stopping) : std::nullopt;
    if (!m) continue;
    const harness::TargetStatus status = status_of(b.target, *m);
    if (status == harness::TargetStatus::missed) return {};
    if (status == harness::TargetStatus::unsure) undecided.push_back(place_of(s.series));
  }
  return undecided;
}

}  // namespace budget
