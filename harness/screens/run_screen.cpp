#include "harness/screens/run_screen.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <span>

#include "harness/model/notices.h"
#include "harness/model/shown_series.h"
#include "harness/screens/advice.h"
#include "harness/screens/summary_table.h"
#include "harness/targets/budget.h"
#include "harness/targets/skipped_benchmarks.h"
#include "harness/targets/target.h"
#include "harness/targets/target_tally.h"
#include "harness/text/command_line.h"
#include "harness/text/json.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_values.h"
#include "harness/text/text.h"

namespace screens {
namespace {

using namespace harness;

constexpr std::size_t max_screen_lines = 19, max_list_rows = 8;  // scripts/bench adds a line

// The maximum number of rows in each list, and whether the table of values is shown.
struct ScreenLimits {
  std::size_t rows = max_list_rows;
  bool has_values = true;
};

std::string omitted_rows_text(std::size_t count, std::size_t shown) {
  return count > shown ? fmt::format("    and {} more\n", count - shown) : "";
}

std::string failures_text(const std::vector<BenchmarkFailure>& failures, const ScreenLimits& limits) {
  std::string out;
  for (std::size_t i = 0; i < std::min(limits.rows, failures.size()); ++i) {
    const BenchmarkFailure& f = failures[i];
    out += fmt::format("{}  {}  {}: {}\n", verdict_word(f.skipped ? Shown::skipped : Shown::failed), f.suite_name,
                       f.lane, f.why);
  }
  return out + omitted_rows_text(failures.size(), limits.rows);
}

std::string findings_text(std::vector<Finding> findings, const ScreenLimits& limits) {
  std::erase_if(findings, [](const Finding& f) { return f.code == budget::skipped_code; });  // listed with the failures
  std::stable_partition(findings.begin(), findings.end(), [](const Finding& f) { return f.urgency != Urgency::note; });
  std::string out;
  for (std::size_t i = 0; i < std::min(limits.rows, findings.size()); ++i) out += finding_line(findings[i]);
  return out + omitted_rows_text(findings.size(), limits.rows);
}

// Returns the factor by which a result misses its target.
double miss_factor(const BudgetResult* r) {
  const budget::Target target = budget::in_unit(budget::parse_target(r->target, r->title), r->unit);
  if (target.hi && *r->value > *target.hi) return *r->value / *target.hi;
  return target.lo ? *target.lo / *r->value : 1;
}

// Lists the missed must-have targets, the worst miss first.
std::string missed_must_haves_text(const RunContext& context, const ScreenLimits& limits) {
  if (!context.card) return "";
  std::vector<const BudgetResult*> missed = budget::missed_must_haves(*context.card);
  std::erase_if(missed, [](const BudgetResult* r) { return !r->value; });
  if (missed.empty()) return "";
  std::ranges::stable_sort(missed, std::greater<>(), miss_factor);
  std::vector<std::vector<std::string>> rows;
  for (const BudgetResult* r : std::span(missed).first(std::min(missed.size(), limits.rows))) {
    rows.push_back({r->title, coloured(value_text(*r->value, r->unit), Direction::worse), r->target,
                    r->limited_by.empty() ? r->benchmark : r->limited_by + "; " + r->benchmark});
  }
  return table({{"missed must-have"}, {"measured", true}, {"target", true}, {"by"}}, rows) +
         omitted_rows_text(missed.size(), limits.rows) + "\n";
}

std::string paired_changes_text(const std::vector<Verdict>& changed, const ScreenLimits& limits) {
  std::vector<std::vector<std::string>> rows;
  for (const Verdict& v : std::span(changed).first(std::min(changed.size(), limits.rows))) {
    rows.push_back({coloured(verdict_word(shown_as(v)), *v.change > 0 ? Direction::worse : Direction::better),
                    v.series.benchmark, v.series.lane, change_text(*v.change, v)});
  }
  if (rows.empty()) return "";
  return table({{"verdict"}, {"benchmark"}, {"platform", false, true}, {"change", true}}, rows) +
         omitted_rows_text(changed.size(), limits.rows) + "\n";
}

std::string changes_text(const RunContext& context, const ScreenLimits& limits) {
  if (context.paired) return paired_changes_text(context.paired->changed, limits);
  if (!context.earlier) return "";
  std::vector<std::vector<std::string>> rows;
  std::size_t left_out = 0;
  for (const VerdictKind kind : {VerdictKind::slower, VerdictKind::faster}) {
    const std::vector<const ComparedSeries*> found = rows_with(kind, *context.earlier);
    const Direction direction = kind == VerdictKind::slower ? Direction::worse : Direction::better;
    left_out += found.size() - std::min(found.size(), limits.rows);
    for (const ComparedSeries* row : std::span(found).first(std::min(found.size(), limits.rows))) {
      const Series& s = row->head.series;
      const RowValues values = row_values(row->base.median, row->head.median, row->change.estimate, s);
      rows.push_back({coloured(verdict_word(text_of(kind)), direction), s.benchmark, s.impl == own_impl ? "" : s.impl,
                      s.lane, values.base.text(), values.head.text(),
                      change_text(row->change.estimate, s, row->base.median)});
    }
  }
  if (rows.empty()) return "";
  return table({{"looks"},
                {"benchmark"},
                {"implementation", false, true},
                {"platform", false, true},
                {"before", true},
                {"now", true},
                {"change", true}},
               rows) +
         omitted_rows_text(left_out, 0) + "\n";
}

// Runs at different times can't prove a change, so this suggests measuring the two commits side by side.
std::string ab_hint_text(const RunContext& context) {
  const std::vector<const ComparedSeries*> slower = rows_with(VerdictKind::slower, *context.earlier);
  if (slower.empty()) return "";
  const std::string &before = context.earlier->base.commit, &now = context.earlier->head.commit;
  if (before.empty() || now.empty() || before == now) return "";
  return "Measure both side by side: " +
         command_line({"swarmperf", "ab", "--base", short_commit(before), "--head", short_commit(now), "--filter",
                       "is:" + slower[0]->head.series.benchmark}) +
         "\n";
}

// Returns a text such as "stored session #4: 212 benchmarks, 3 to 6 processes each, 1 failed".
std::string session_text(const RunResult& result, const ScreenLimits& limits) {
  const auto failed = std::count_if(result.failures.begin(), result.failures.end(),
                                    [](const BenchmarkFailure& f) { return !f.skipped; });
  std::set<std::string> benchmarks;
  std::set<std::size_t> processes;
  bool has_intervals = true;  // only the project's own code counts
  for (const SeriesSummary& s : result.summaries) {
    benchmarks.insert(s.series.benchmark);
    if (s.series.impl != own_impl) continue;
    processes.insert(s.per_launch.size());
    has_intervals = has_intervals && (!s.series.primary || s.series.exact || s.interval);
  }
  std::string process_count;
  if (!processes.empty()) {
    process_count = ", " + (processes.size() == 1 ? "" : fmt::format("{} to ", *processes.begin())) +
                    number_of(*processes.rbegin(), "process") + " each";
  }
  std::string out =
      fmt::format("stored session #{}: {}{}{}\n", result.session.id, number_of(benchmarks.size(), "benchmark"),
                  process_count, failed == 0 ? "" : fmt::format(", {} failed", failed));
  if (!has_intervals && limits.has_values) out += "too few processes for a 95 % interval; raise --processes\n";
  if (!limits.has_values) out += "See every value: swarmperf report\n";
  return out;
}

std::string text_of(const RunResult& result, const RunContext& context, const ScreenLimits& limits) {
  std::string out;
  if (limits.has_values && !result.summaries.empty()) out = summary_table(result.summaries) + "\n";
  out += failures_text(result.failures, limits) + findings_text(result.findings, limits);
  out += missed_must_haves_text(context, limits) + changes_text(context, limits);
  const std::optional<budget::TargetTally> tally = context.card ? budget::reached(*context.card) : std::nullopt;
  if (tally) out += tally->text() + coloured(tally->rest(), Direction::worse) + "\n";
  if (context.paired) {
    const bool is_slower = !context.paired->changed.empty() && *context.paired->changed[0].change > 0;
    out += coloured(context.paired->summary, is_slower ? Direction::worse : Direction::none) + "\n";
  } else if (context.earlier) {
    const bool is_slower = !rows_with(VerdictKind::slower, *context.earlier).empty();
    out += coloured(changes_since(*context.earlier), is_slower ? Direction::worse : Direction::none) + "\n" +
           ab_hint_text(context);
  } else if (std::ranges::count(result.findings, notices::stale_program.code, &Finding::code) > 0) {
    out += "These times may be those of your old code. To build your change and compare it: swarmperf ab\n";
  }
  return out + session_text(result, limits);
}

// Counts lines as a terminal shows them, with long lines wrapped.
std::size_t count_screen_lines(const std::string& text) {
  const std::size_t columns = screen_width();
  std::size_t lines = 0;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    lines += std::max<std::size_t>(1, (width(text.substr(begin, end - begin)) + columns - 1) / columns);
    begin = end + 1;
  }
  return lines;
}

}  // namespace

RunContext context_of(const Session& run, Store& store, const std::string& project) {
  RunContext context;
  if (!project.empty()) {
    if (const auto targets = budget::targets_of(project))
      context.card = budget::scorecard(*targets, store, run.machine.machine_class);
  }
  if (is_of_outdated_build(run, store)) return context;
  context.paired = kept_build_changes(run, store);
  context.earlier = compare_with_earlier(run, store);
  return context;
}

std::string run_text(const RunResult& result, const RunContext& context, bool all) {
  if (all) return text_of(result, context, {std::string::npos, true});
  std::string text;
  for (const bool has_values : {true, false}) {
    if (has_values && result.summaries.size() >= max_screen_lines * 4) continue;  // several metrics may share a row
    for (std::size_t rows = max_list_rows; rows > 0; --rows) {
      text = text_of(result, context, {rows, has_values});
      if (count_screen_lines(text) <= max_screen_lines) return text;
    }
  }
  return text;
}

nlohmann::json json_of(const RunContext& context) {
  nlohmann::json out = {{"targets", nullptr}, {"earlier", nullptr}};
  if (const auto tally = context.card ? budget::reached(*context.card) : std::nullopt) {
    nlohmann::json missed = nlohmann::json::array();
    for (const BudgetResult* r : budget::missed_must_haves(*context.card)) {
      if (!r->value) continue;
      missed.push_back({{"budget", r->budget},
                        {"title", r->title},
                        {"target", r->target},
                        {"value", *r->value},
                        {"unit", r->unit},
                        {"benchmark", r->benchmark},
                        {"limited_by", r->limited_by}});
    }
    out["targets"] = {{"met", tally->met}, {"measured", tally->measured}, {"missed_must_haves", std::move(missed)}};
  }
  if (context.paired) {
    out["paired"] = {{"summary", context.paired->summary}, {"changes", nlohmann::json::array()}};
    for (const Verdict& v : context.paired->changed) {
      out["paired"]["changes"].push_back({{"benchmark", v.series.benchmark},
                                          {"lane", v.series.lane},
                                          {"verdict", v.verdict},
                                          {"change", change_value(*v.change, v.series)}});
    }
  }
  if (context.earlier) {
    nlohmann::json changes = nlohmann::json::array();
    for (const VerdictKind kind : {VerdictKind::slower, VerdictKind::faster}) {
      for (const ComparedSeries* row : rows_with(kind, *context.earlier)) {
        const Series& s = row->head.series;
        changes.push_back({{"benchmark", s.benchmark},
                           {"impl", s.impl},
                           {"lane", s.lane},
                           {"metric", shown_metric(s)},
                           {"unit", s.unit},
                           {"verdict", text_of(kind)},
                           {"before", row->base.median},
                           {"now", row->head.median}});
      }
    }
    out["earlier"] = {{"run", context.earlier->base.label}, {"changes", std::move(changes)}};
  }
  return out;
}

}  // namespace screens
