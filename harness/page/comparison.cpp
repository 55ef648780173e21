#include "harness/page/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "harness/output/better.h"
#include "harness/output/command_line.h"
#include "harness/output/effect.h"
#include "harness/output/quantity.h"
#include "harness/output/rate.h"
#include "harness/output/text.h"
#include "harness/output/visible.h"
#include "harness/page/cells.h"
#include "harness/page/digits.h"
#include "harness/page/pairs.h"
#include "harness/screens/next_steps.h"
#include "harness/session/control_session.h"
#include "harness/stats/contrast.h"

namespace page {
namespace {

using namespace harness;

// A change as the number that a chart shows: per cent for what is told so, else in the unit of the values.
double shown(double change, const Series& series, double base) {
  const double turned = series.better == Better::more ? -change : change;
  if (const auto rate = ratio_of_rate(change, series, base)) return 100 * (*rate - 1);
  if (has_ratios(series.kind)) return 100 * std::expm1(turned);
  return series.kind == MetricKind::share ? 100 * turned : turned;
}

bool is_in_percent(const Series& series, double base) {
  return has_ratios(series.kind) || series.kind == MetricKind::share || ratio_of_rate(0, series, base);
}

const char* tone_of(Shown word) {
  return word == Shown::slower || word == Shown::failed ? worse : word == Shown::faster ? better : "";
}

json ends_of(const Verdict& v, double base) {
  const auto end = [&](const std::optional<double>& value) {
    return value && std::isfinite(*value) ? rounded(shown(*value, v.series, base)) : json(nullptr);
  };
  const bool is_turned = v.series.better == Better::more;
  return {{"middle", end(v.change)}, {"low", end(is_turned ? v.hi : v.lo)}, {"high", end(is_turned ? v.lo : v.hi)}};
}

json result_of(const Verdict& v, const Subject& subject) {
  const Shown word = shown_as(v);
  const std::string sign = verdict_word(word, true);
  const double base = v.base_median.value_or(0);
  const bool is_percent = is_in_percent(v.series, base),
             is_changed = word == Shown::slower || word == Shown::faster || word == Shown::acknowledged;
  const auto value = [&](const std::optional<double>& x) { return x ? value_text(*x, shown_unit(v.series)) : ""; };
  json out = named(v.series, subject);
  out.update({{"word", word == Shown::acknowledged ? "accepted" : text_of(word)},
              {"sign", sign.substr(0, sign.find(' '))},
              {"tone", tone_of(word)},
              {"text", is_changed ? effect_text(v) : ""},
              {"change", v.change && std::isfinite(*v.change) ? change_text(*v.change, v) : ""},
              {"interval", range_text(v)},
              {"before", value(v.base_median)},
              {"after", value(v.head_median)},
              {"count", v.pairs},
              {"note", visible(v.note)},
              {"unit", is_percent             ? " %"
                       : v.series.unit == "1" ? ""
                                              : " " + visible(v.series.unit)},
              {"better", direction_of(v.series) ? json(v.series.better) : json("")},
              {"tolerance", rounded(is_percent ? 100 * v.tolerance : v.tolerance * std::abs(base))},
              {"functions", json::array()},
              {"pairs", json::array()},
              {"steps", json::array()}});
  for (const std::string& function : v.changed_functions) out["functions"].push_back(visible(function));
  out.update(ends_of(v, base));
  return out;
}

void add_pairs(const Verdict& v, const Pairs& pairs, json& out) {
  const auto contrast = pairs.of(v);
  if (!contrast) return;
  const double base = v.base_median.value_or(stats::median(contrast->base));
  for (std::size_t i = 0; i < contrast->base.size(); ++i) {
    const auto [first, second] =
        contrast->compared.empty() ? std::array{contrast->base[i], contrast->head[i]} : contrast->compared[i];
    const double change =
        stats::difference(first, second, stats::scale_of(v.series.kind), v.series.better == Better::more);
    const double size = shown(change, v.series, base);
    if (std::isfinite(size)) out["pairs"].push_back(rounded(size));  // a rise from 0 has no percentage
  }
  if (v.confirmed.value_or(false)) out["count"] = contrast->base.size();
  std::vector<double> both = contrast->base;
  both.insert(both.end(), contrast->head.begin(), contrast->head.end());
  const Digits digits(both, shown_unit(v.series));
  json launches = {{"before", digits.all(contrast->base)}, {"after", digits.all(contrast->head)}};
  digits.describe(launches);
  out["launches"] = std::move(launches);
  out["metrics"] = pairs.metrics(v);
}

json side_of(const std::optional<Build>& build, const Subject& subject) {
  if (!build) return {{"name", ""}, {"commit", ""}, {"url", ""}};
  return {{"name", visible(build->label)},
          {"commit", short_commit(build->commit, build->dirty)},
          {"url", commit_address(subject, build->commit)}};
}

json sides_of(const std::optional<Build>& base, const std::optional<Build>& head, const Subject& subject) {
  const std::string& repository = subject.wanted.repository;
  const bool are_two = base && head && !base->commit.empty() && !head->commit.empty() && base->commit != head->commit;
  return {
      {"before", side_of(base, subject)},
      {"after", side_of(head, subject)},
      {"url", are_two && !repository.empty() ? repository + "/compare/" + base->commit + "..." + head->commit : ""}};
}

// "98 % interval", if it's the same for all.
std::string chance_of(const std::vector<Verdict>& verdicts) {
  std::optional<double> error;
  for (const Verdict& v : verdicts) {
    if (v.error.value_or(0) == 0) continue;
    if (error && std::abs(*error - *v.error) > 1e-4) return "interval";
    error = v.error;
  }
  return error ? fmt::format("{:.3g} % interval", 100 - 200 * *error) : "interval";
}

json steps_of(const Compared& compared, const std::vector<Verdict>& verdicts) {
  json out = json::array();
  for (const screens::NextStep& s : screens::next_steps(compared, verdicts, true))
    out.push_back(pair(s.title, s.command));
  return out;
}

Compared compared_of(const Session& session, std::vector<Verdict> verdicts) {
  return {.session = session,
          .base = session.base.value_or(Build{}),
          .head = session.head.value_or(Build{}),
          .verdicts = std::move(verdicts),
          .findings = {},
          .doubts = {},
          .exits = {}};
}

// That measures the same again, if both versions can be built again.
std::string again(const Session& session, const Verdict& v) {
  if (!session.base || !session.head || session.base->commit.empty() || session.head->commit.empty()) return "";
  std::string command = "swarmperf ab --base " + short_commit(session.base->commit);
  if (!session.head->dirty) command += " --head " + short_commit(session.head->commit);
  return command + fmt::format(" --filter {} --seed {}", typed("is:" + v.series.benchmark), session.seed);
}

}  // namespace

void add_comparison(const Subject& subject, json& page) {
  const Session& session = subject.measured.session;
  const Pairs pairs(subject);
  Compared compared = compared_of(session, subject.verdicts);
  json results = json::array();
  for (const Verdict& v : subject.verdicts) {
    if (is_control(v.series.benchmark)) continue;
    json one = result_of(v, subject);
    add_pairs(v, pairs, one);
    if (shown_as(v) == Shown::slower && session.base && session.head) one["steps"] = steps_of(compared, {v});
    if (const std::string command = again(session, v); !command.empty())
      one["steps"].push_back(pair("Measure it again", command));
    results.push_back(std::move(one));
  }
  for (const Session& s : subject.sessions) {
    if (s.parent != session.id || s.kind != SessionKind::gate) continue;
    compared.since_release.push_back(compared_of(s, subject.store->verdicts(s.id)));
    for (const Verdict& v : compared.since_release.back().verdicts) {
      if (shown_as(v) != Shown::slower) continue;  // the others say nothing that the first comparison doesn't
      json one = result_of(v, subject);
      one["about"] = one["about"].get<std::string>() + (one["about"] == "" ? "" : ", ") + "since " +
                     visible(s.base ? s.base->label : "the last release");
      results.insert(std::find_if(results.begin(), results.end(), [](const json& r) { return r["tone"] != worse; }),
                     std::move(one));
    }
  }
  page["results"] = std::move(results);
  page["chance"] = chance_of(subject.verdicts);
  page["sides"] = sides_of(session.base, session.head, subject);
  if (session.base && session.head) page["steps"] = steps_of(compared, subject.verdicts);
}

std::vector<Verdict> add_runs(const ComparedRuns& c, const Subject& subject, json& page) {
  std::vector<Verdict> verdicts;
  page["results"] = json::array();
  for (const ComparedSeries& row : c.rows) {
    Verdict v;
    v.series = row.head.series;
    v.verdict = row.verdict;
    v.base_median = row.base.median;
    v.head_median = row.head.median;
    v.change = row.change.estimate;
    if (std::isfinite(row.change.lo)) v.lo = row.change.lo;
    if (std::isfinite(row.change.hi)) v.hi = row.change.hi;
    v.error = 0.025;  // of the intervals of compare_runs()
    v.pairs = std::int64_t(std::min(row.base.per_launch.size(), row.head.per_launch.size()));
    page["results"].push_back(result_of(v, subject));
    verdicts.push_back(std::move(v));
  }
  const auto build = [](const StoredRun& run) {
    return Build{.key = "", .label = run.label, .commit = run.commit, .commit_time_s = {}};
  };
  page["chance"] = chance_of(verdicts);
  page["sides"] = sides_of(build(c.base), build(c.head), subject);
  return verdicts;
}

}  // namespace page
