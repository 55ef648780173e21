#include "harness/runs/compare_runs.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>
#include <tuple>
#include <unordered_map>
#include <unordered_set>

#include "harness/gate/peak_memory.h"
#include "harness/gate/verdict.h"
#include "harness/model/figure.h"
#include "harness/model/notices.h"
#include "harness/model/platforms.h"
#include "harness/model/shown_series.h"
#include "harness/runs/conditions.h"
#include "harness/runs/failed_runs.h"
#include "harness/runs/known_names.h"
#include "harness/runs/same_machine.h"
#include "harness/runs/work_normalisation.h"
#include "harness/stats/contrast.h"
#include "harness/stats/rank_sum.h"
#include "harness/stats/small_sample_intervals.h"
#include "harness/text/metric_direction.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace harness {
namespace {

constexpr double interval_error = 0.025;  // 95 %, two-sided
// Represents the logarithm of zero bytes. It's below every real value, but finite, so that differences are defined.
constexpr double log_of_zero = -1e4;

std::string key_of(const Series& s) {
  return s.benchmark + "\n" + s.impl + "\n" + s.lane + "\n" + s.metric + "\n" + s.clock;
}

// Returns whether a benchmark is judged by this metric: the primary one, counts, or a whole program's peak memory.
bool is_main_metric(const Series& s) {
  const bool is_peak = s.lane == process_platform && s.metric == text_of(Metric::memory);
  return s.primary || is_peak || s.mode == Mode::insn;
}

// Returns whether the metric only restates the time, by another clock or as a rate.
bool restates_time(const Series& s) {
  return !is_main_metric(s) &&
         (s.metric == "time" || s.metric == "MB/s" || s.metric == "items_per_second" || s.metric == "bytes_per_second");
}

void add_peaks(std::vector<Launch>& launches) {
  for (Launch& launch : launches) {
    if (const std::optional<Sample> peak = gate::peak_of(launch)) launch.samples.push_back(*peak);
  }
}

// Applies the gate's rule to values that are the same in every launch. Returns false if the values vary.
bool compare_exactly(const gate::Tolerance& tolerance, ComparedSeries& row) {
  gate::Contrast c{row.head.series, row.base.per_launch, row.head.per_launch};
  if (!c.series.exact) return false;
  const std::size_t pairs = std::max({c.base.size(), c.head.size(), std::size_t(2)});
  c.base.resize(pairs, c.base.back());
  c.head.resize(pairs, c.head.back());
  const gate::Judged judged = gate::judge(c, tolerance, true);
  if (judged.judgement.error != 0) return false;
  row.change = {judged.judgement.lo, judged.judgement.estimate, judged.judgement.hi};
  row.verdict = gate::decide({.contrast = c, .judged = judged, .tolerance = tolerance.share}, {}, today()).verdict;
  return true;
}

ComparedSeries compare_series_summaries(const SeriesSummary& base, const SeriesSummary& head,
                                        const gate::Tolerance& tolerance, double error) {
  ComparedSeries row{base, head, {}, VerdictKind::unsure};
  if (compare_exactly(tolerance, row)) return row;
  const auto is_zero = [](double value) { return value == 0; };
  // A tolerance is a fraction of the old value, so no interval could ever fit into it.
  if (std::ranges::all_of(base.per_launch, is_zero) && std::ranges::all_of(head.per_launch, is_zero))
    return {base, head, {0, 0, 0}, VerdictKind::same};
  const bool ratio = stats::scale_of(base.series.kind) == stats::Scale::ratio;
  const auto scaled = [&](std::vector<double> values) {
    for (double& x : values)
      x = (base.series.better == Better::more ? -1 : 1) * (!ratio ? x : x > 0 ? std::log(x) : log_of_zero);
    return values;
  };
  // If each process reported several values, even a few processes give a usable estimate of the variance.
  const auto has_repeated_values = [](const SeriesSummary& s) { return s.values > s.per_launch.size(); };
  row.change = (has_repeated_values(base) && has_repeated_values(head) ? stats::level_shift : stats::shift_interval)(
      scaled(base.per_launch), scaled(head.per_launch), error);
  // Without pairs, nothing ties a value to one of the other version, so the change is that of the medians.
  const std::vector<double> medians = scaled({base.median, head.median});
  const double estimate = medians[1] - medians[0];
  row.change = {std::min(row.change.lo, estimate), estimate, std::max(row.change.hi, estimate)};
  for (double* x : {&row.change.lo, &row.change.estimate, &row.change.hi}) {
    if (ratio && std::abs(*x) > -log_of_zero / 4) *x = std::copysign(std::numeric_limits<double>::infinity(), *x);
  }
  const double limit = stats::tolerance_on_scale(tolerance.share, base.series.kind, base.median);
  const gate::Call call = gate::call_of(row.change.lo, row.change.estimate, row.change.hi, limit);
  if (call == gate::Call::same) row.verdict = VerdictKind::same;
  if (call == gate::Call::suspect) row.verdict = VerdictKind::slower;
  if (call == gate::Call::faster) row.verdict = VerdictKind::faster;
  return row;
}

// If only one process measured a series, treats each of its values as a launch. Returns the number of such series.
// Failed launches are removed first, or their values would turn into successful launches.
std::size_t split_single_process_series(std::vector<Launch>& launches, Metrics metrics) {
  std::erase_if(launches, [](const Launch& launch) { return !launch.failure.empty(); });
  std::map<std::string, std::size_t> processes;
  for (const Launch& launch : launches) {
    for (const Sample& sample : launch.samples) ++processes[key_of(sample.series)];
  }
  // Series share the extra launches, keyed by lane and value index. One launch for each value would take gigabytes.
  std::map<std::pair<std::string, std::size_t>, Launch> extra_launches;
  std::size_t split = 0;
  for (Launch& launch : launches) {
    for (Sample& sample : launch.samples) {
      const bool is_wanted = sample.series.primary || metrics != Metrics::main;
      if (processes[key_of(sample.series)] > 1 || sample.values.size() < 2 || !is_wanted) continue;
      split += sample.series.primary;
      for (std::size_t i = 1; i < sample.values.size(); ++i) {
        Launch& extra = extra_launches[{launch.lane, i}];
        extra.lane = launch.lane;
        extra.samples.push_back({sample.series, sample.iterations, {sample.values[i]}});
      }
      sample.values.resize(1);
    }
  }
  for (auto& [key, launch] : extra_launches) launches.push_back(std::move(launch));
  return split;
}

// Summarises each series that matches. A series isn't `judged` if it's unknown whether more or less is better.
std::vector<SeriesSummary> summarise_matching(std::vector<Launch> launches, const Filter& filter, Metrics metrics) {
  std::unordered_set<std::string> unjudged;
  for (Launch& launch : launches) {
    for (Sample& sample : launch.samples) {
      if (sample.series.judged) continue;
      unjudged.insert(key_of(sample.series));
      sample.series.judged = true;
    }
  }
  std::vector<SeriesSummary> all = summarise(launches);
  std::erase_if(all, [&](SeriesSummary& s) {
    s.series.judged = !unjudged.contains(key_of(s.series));
    const std::optional<Better> direction = direction_of(s.series);
    s.series.judged = direction.has_value();
    s.series.better = direction.value_or(s.series.better);
    return !filter.matches(s.series.benchmark) || (metrics == Metrics::main && !is_main_metric(s.series));
  });
  return all;
}

// Returns whether a secondary metric deserves a row. With too few processes for an interval, the estimate alone
// decides.
bool has_changed(const ComparedSeries& row, const gate::Tolerance& tolerance) {
  if (row.verdict != VerdictKind::unsure) return row.verdict != VerdictKind::same;
  return std::isinf(row.change.lo) && std::isinf(row.change.hi) &&
         std::abs(row.change.estimate) >=
             stats::tolerance_on_scale(tolerance.share, row.base.series.kind, row.base.median);
}

// Puts slower rows first, then those that may be slower, and secondary metrics last. Within each of these groups, the
// largest change comes first, and rows with nothing but zeros come last.
std::tuple<int, bool, double, bool> sort_key_of_row(const ComparedSeries& row, const gate::Tolerance& tolerance) {
  const Figure figure(row.head.series);
  const double change = row.change.estimate,
               size = figure.is_ratio() ? change : figure.fraction(change, row.base.median);
  const bool may_be_slower = row.verdict == VerdictKind::unsure && row.head.series.judged && size >= tolerance.share;
  const int group = row.verdict == VerdictKind::slower ? 0 : may_be_slower ? 1 : 2;
  return {group, !is_main_metric(row.head.series), std::isnan(size) ? 0 : -std::abs(size), row.head.median == 0};
}

// Times and rates depend on the machine. Sizes and counts depend only on the program.
bool depends_on_machine(const Series& s) { return s.kind == MetricKind::time || is_rate(s.unit); }

// Returns a label such as "time", "ops/s" or "B/op".
std::string metric_label(const Series& s) {
  if (s.kind == MetricKind::time) return shown_metric(s);
  return s.unit == "1/s" ? "ops/s" : s.unit == "1" || s.kind == MetricKind::bytes ? s.metric : s.unit;
}

std::string benchmark_and_lane(const Series& s) { return s.benchmark + "\n" + s.lane; }

std::optional<Finding> other_metric_finding(const std::vector<Series>& only_base,
                                            const std::vector<Series>& only_head) {
  static constexpr Notice<std::string, std::string> other_metric{
      "W175",
      "its metric is {} in base, but {} in head, so it isn't compared; measure both in one mode",
      {"base", "head"}};
  std::unordered_map<std::string, std::string> base_metrics;
  for (const Series& series : only_base) base_metrics.emplace(benchmark_and_lane(series), metric_label(series));
  for (const Series& series : only_head) {
    const auto base = base_metrics.find(benchmark_and_lane(series));
    if (base != base_metrics.end() && base->second != metric_label(series))
      return other_metric(series.benchmark, base->second, metric_label(series));
  }
  return std::nullopt;
}

// Names the series that only one side has. If the other side has the same benchmark, the name includes the part that
// differs: metric, clock or implementation.
std::vector<std::string> unmatched_names(const std::vector<Series>& only, const std::vector<Series>& other_side,
                                         const std::vector<ComparedSeries>& rows) {
  std::unordered_multimap<std::string, const Series*> others;
  for (const Series& s : other_side) others.emplace(benchmark_and_lane(s), &s);
  std::unordered_set<std::string> compared, listed;
  for (const ComparedSeries& row : rows) compared.insert(benchmark_and_lane(row.head.series));
  std::vector<std::string> out;
  for (const Series& s : only) {
    std::string& name = out.emplace_back(s.benchmark + " " + s.lane);
    const auto [begin, end] = others.equal_range(benchmark_and_lane(s));
    const auto differs = [&, begin = begin, end = end](const auto& part) {
      return begin != end && std::all_of(begin, end, [&](const auto& other) { return part(*other.second) != part(s); });
    };
    if (differs([](const Series& series) { return series.impl; })) name += ", " + s.impl;
    if (compared.contains(benchmark_and_lane(s)) || differs([](const Series& series) { return series.metric; }))
      name += ", " + metric_label(s);
    if (differs([](const Series& series) { return series.clock; })) name += ", " + s.clock + " clock";
    if (!listed.insert(name + "\n" + s.impl).second) out.pop_back();  // A new benchmark may have several metrics.
  }
  return out;
}

}  // namespace

ComparedRuns compare_runs(StoredRun base, StoredRun head, const Filter& filter, const gate::Tolerance& tolerance,
                          std::size_t versions, Metrics metrics) {
  ComparedRuns c;
  KnownNames known;
  known.add(base.launches);
  known.add(base.packages);
  known.rename(head.launches, head.packages);
  const std::vector<Finding> base_failures = failed_runs(base.launches), head_failures = failed_runs(head.launches);
  gate::Work work;
  for (const Launch& launch : base.launches) gate::add_work(launch, work);
  const std::vector<Finding> converted = normalise_to_base_work(work, head.launches);
  std::size_t split = split_single_process_series(base.launches, metrics);
  add_peaks(base.launches);
  std::map<std::string, SeriesSummary> base_by_key;
  std::vector<Series> only_base, only_head;
  for (SeriesSummary& s : summarise_matching(std::move(base.launches), filter, metrics))
    base_by_key.emplace(key_of(s.series), s);
  const bool is_other_machine = are_different_machines(base.machine_class, head.machine_class);
  const std::vector<ConditionDifference> others = other_conditions(base.conditions, head.conditions);
  const bool are_times_incomparable =
      is_other_machine || std::any_of(others.begin(), others.end(),
                                      [](const ConditionDifference& condition) { return condition.withholds; });
  base.launches = {};  // frees memory, so that only one large file is expanded at a time
  split += split_single_process_series(head.launches, metrics);
  add_peaks(head.launches);
  std::set<std::string> unlisted;
  for (const SeriesSummary& s : summarise_matching(std::move(head.launches), filter, metrics)) {
    const auto found = base_by_key.find(key_of(s.series));
    if (found == base_by_key.end()) {
      if (is_main_metric(s.series)) only_head.push_back(s.series);
      continue;
    }
    ComparedSeries row = compare_series_summaries(found->second, s, tolerance, interval_error / double(versions));
    const Series &before = row.base.series, &after = row.head.series;
    const bool gets_row =
        is_main_metric(after) || metrics == Metrics::all || (!restates_time(after) && has_changed(row, tolerance));
    const bool is_decided = row.verdict == VerdictKind::slower || row.verdict == VerdictKind::faster;
    // Times from different machines prove nothing, and neither does a metric whose better direction is unknown.
    if (is_decided && ((are_times_incomparable && depends_on_machine(after)) || !before.judged || !after.judged))
      row.verdict = VerdictKind::unsure;
    if (before.version != after.version || before.unit != after.unit || before.better != after.better)
      row.verdict = VerdictKind::incomparable;
    if (gets_row) {
      c.rows.push_back(std::move(row));
    } else {
      unlisted.insert(after.metric == "time" ? after.clock + " time" : after.metric);
    }
    base_by_key.erase(found);
  }
  c.unlisted.assign(unlisted.begin(), unlisted.end());
  for (const auto& [key, s] : base_by_key) {
    if (is_main_metric(s.series)) only_base.push_back(s.series);
  }
  if (const auto finding = other_metric_finding(only_base, only_head)) c.findings.push_back(*finding);
  c.only_base = unmatched_names(only_base, only_head, c.rows);
  c.only_head = unmatched_names(only_head, only_base, c.rows);
  std::ranges::stable_sort(c.rows, {}, [&](const ComparedSeries& row) { return sort_key_of_row(row, tolerance); });
  if (base.started_ns != 0 && head.started_ns != 0) {
    c.findings.push_back(
        notices::measured_apart("", duration_text(std::abs(double(head.started_ns - base.started_ns)) / 1e9)));
  } else {
    const bool are_machines_known = !base.machine_class.empty() && !head.machine_class.empty();
    c.findings.push_back(notices::measured_anywhere("", are_machines_known ? "when" : "when and where"));
  }
  if (is_other_machine) c.findings.push_back(notices::two_machines("", base.machine_class, head.machine_class));
  for (const ConditionDifference& condition : others)
    c.findings.push_back(condition.withholds
                             ? notices::other_conditions("", condition.what, condition.base, condition.head)
                             : notices::other_runtime("", condition.what, condition.base, condition.head));
  std::copy_if(converted.begin(), converted.end(), std::back_inserter(c.findings),
               [&](const Finding& finding) { return filter.matches(finding.subject); });
  if (split > 0) c.findings.push_back(notices::one_process(""));
  const auto has_no_interval = [](const ComparedSeries& r) {
    return std::isinf(r.change.lo) && r.change.lo < 0 && std::isinf(r.change.hi) && r.change.hi > 0;
  };
  if (const auto count = std::count_if(c.rows.begin(), c.rows.end(), has_no_interval); count > 0)
    c.findings.push_back(notices::too_few_processes("", std::size_t(count), c.rows.size()));
  for (const auto& [side, failures] : {std::pair{"base", &base_failures}, {"head", &head_failures}}) {
    for (Finding f : *failures) {
      f.text += std::string(", in ") + side;
      c.findings.push_back(std::move(f));
    }
  }
  for (const StoredRun* run : {&base, &head})
    c.findings.insert(c.findings.end(), run->findings.begin(), run->findings.end());
  c.base = std::move(base);
  c.head = std::move(head);
  return c;
}

}  // namespace harness
