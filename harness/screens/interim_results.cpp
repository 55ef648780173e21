#include "harness/screens/interim_results.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/compare/times/control_session.h"
#include "harness/gate/rule.h"
#include "harness/gate/verdict.h"
#include "harness/stats/summary.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_values.h"
#include "harness/text/text.h"

namespace screens {
namespace {

using namespace harness;

struct Rounds {
  Series series;
  std::map<std::int64_t, double> base, head;  // by round
};

bool is_usable_launch(const Launch& launch) {
  return launch.side != Side::solo && launch.mode == Mode::time && launch.failure.empty() && !set_aside(launch);
}

Shown interim_verdict_of(gate::Call call) {
  switch (call) {
    case gate::Call::suspect:
      return Shown::slower;
    case gate::Call::faster:
      return Shown::faster;
    case gate::Call::same:
      return Shown::same;
    default:
      return Shown::unsure;
  }
}

}  // namespace

bool is_self_check(const Launch& launch) { return !launch.benchmarks.empty() && is_control(launch.benchmarks[0]); }

std::vector<InterimResult> interim_results(std::span<const Launch> launches, double tolerance) {
  std::map<std::tuple<std::string, std::string, std::string>, Rounds> by_series;
  for (const Launch& launch : launches) {
    if (!is_usable_launch(launch)) continue;
    for (const Sample& sample : launch.samples) {
      const Series& s = sample.series;
      if (!s.primary || sample.values.empty() || is_control(s.benchmark)) continue;
      Rounds& rounds = by_series[{s.benchmark, s.impl, s.lane}];
      rounds.series = s;
      (launch.side == Side::base ? rounds.base : rounds.head)[launch.round] = stats::median(sample.values);
    }
  }
  std::vector<InterimResult> rows;
  for (const auto& [key, rounds] : by_series) {
    gate::Contrast contrast{rounds.series, {}, {}};
    for (const auto& [round, base] : rounds.base) {
      const auto head = rounds.head.find(round);
      if (head == rounds.head.end()) continue;
      contrast.base.push_back(base);
      contrast.head.push_back(head->second);
    }
    if (contrast.base.empty()) continue;
    gate::Judged judged = gate::judge(contrast, tolerance, false);
    const double large_change = gate::large_change({.judged = judged});
    if (large_change != 0 && contrast.base.size() >= gate::thresholds.early_pairs)
      judged.judgement.call = large_change > 0 ? gate::Call::suspect : gate::Call::faster;
    InterimResult row{gate::verdict_of(contrast, judged, tolerance), judged.judgement.call == gate::Call::open};
    row.seen.verdict = text_of(interim_verdict_of(judged.judgement.call));
    rows.push_back(std::move(row));
  }
  std::stable_sort(rows.begin(), rows.end(), [](const InterimResult& a, const InterimResult& b) {
    return a.seen.change.value_or(0) > b.seen.change.value_or(0);
  });
  return rows;
}

std::string interim_table(const std::vector<InterimResult>& rows) {
  std::vector<std::vector<std::string>> cells;
  for (const InterimResult& row : rows) {
    const Verdict& v = row.seen;
    const auto direction = v.verdict == VerdictKind::slower   ? Direction::worse
                           : v.verdict == VerdictKind::faster ? Direction::better
                                                              : Direction::none;
    const RowValues values = row_values(v, "-");
    cells.push_back({row.is_open ? "..." : coloured(verdict_word(shown_as(v)), direction),
                     v.series.benchmark + (v.series.impl == own_impl ? "" : " (" + v.series.impl + ")"), v.series.lane,
                     values.base.text(), values.head.text(),
                     v.change ? coloured(change_text(*v.change, v), direction) : "-", std::to_string(v.pairs)});
  }
  return table({{"so far"},
                {"benchmark"},
                {"platform", false, true},
                {"base", true},
                {"head", true},
                {"change", true},
                {"pairs", true}},
               cells);
}

}  // namespace screens
