#include "harness/report/history.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <map>

#include "harness/compare/regression_tracker.h"
#include "harness/model/platforms.h"
#include "harness/report/cause.h"
#include "harness/report/history_chart.h"
#include "harness/report/json_helpers.h"
#include "harness/runs/across_machines.h"
#include "harness/text/command_line.h"
#include "harness/text/effect_text.h"
#include "harness/text/metric_direction.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/trend/anchored_changes.h"
#include "harness/trend/changed_functions.h"

namespace page {
namespace {

using namespace harness;
using trend::Block;
using trend::CurrentChange;

constexpr std::size_t max_charted_benchmarks = 2000, max_blocks = 40;
constexpr std::size_t max_searched_blocks = 3;  // changed functions are looked up in git for this many blocks

std::string change_size_text(const CurrentChange& current, double size) {
  const double base = current.history->reference.empty() ? current.before.value_or(0) : 0;
  return change_text(size, current.history->stored.series, base);
}

// Returns a phrase such as "is 47 % slower", in the wording of a comparison.
std::string effect_of(const CurrentChange& current) {
  Verdict v;
  v.series = current.history->stored.series;
  if (!direction_of(v.series)) return "changed by " + change_size_text(current, current.size);
  v.verdict = current.size > 0 ? VerdictKind::slower : VerdictKind::faster;
  v.change = current.size;
  if (current.history->reference.empty()) v.base_median = current.before;
  return effect_text(v);
}

// Suggests commands. `bisect` is omitted if the commit is already known.
json steps_of(const Block& block, const trend::BlockName& name, const CurrentChange& current) {
  json steps = json::array();
  const Series& series = current.history->stored.series;
  const std::string before = short_commit(block.commit_before), after = short_commit(block.commit_after);
  if (!block.is_drift && !before.empty() && !after.empty() && before != after) {
    const std::string version_options = command_line({"--base", before, "--head", after});
    const bool knows_function = !trend::cause_of(current).value_or(Cause()).function.empty();
    if (is_native_platform(series.lane) && series.mode == Mode::time && !knows_function)
      steps.push_back(
          pair("Find the function", command_line("swarmperf profile", {series.benchmark}, version_options)));
    if (name.commit.id.empty())
      steps.push_back(pair("Find the commit", command_line("swarmperf bisect", {series.benchmark, before, after}, "")));
    steps.push_back(pair("Measure both side by side", "swarmperf ab " + version_options + " " +
                                                          command_line({"--filter", "is:" + series.benchmark})));
  }
  if (current.regression != 0)
    steps.push_back(
        pair("If intended", fmt::format("swarmperf regressions accept {} --note 'WHY'", current.regression)));
  return steps;
}

json cause_of_step(const CurrentChange& current, const ReportData& report) {
  const ConfirmedStep* const step = confirmed_step_at(*current.history, current.session);
  if (step == nullptr) return nullptr;
  for (const Verdict& verdict : report.store->verdicts(step->session)) {
    if (has_anchored_ratio(verdict.series) && ratio_key(verdict.series) == ratio_key(current.history->stored.series))
      return cause_json(verdict, step->findings, report);
  }
  return nullptr;
}

class BenchmarkCharts {
 public:
  BenchmarkCharts(const ReportData& report, const TimeAxis& axis) : report_(report) {
    std::map<std::string, std::vector<const SeriesHistory*>> found;
    for (const SeriesHistory& h : report.trends.histories)
      found[machine_independent_key(h.stored.series)].push_back(&h);
    for (auto& [name, histories] : found) {
      json benchmark = named(histories[0]->stored.series, report);
      benchmark.update(chart_of(histories, report, axis));
      benchmark.update(
          {{"change", ""}, {"tone", ""}, {"since", ""}, {"steps", json::array()}, {"events", json::array()}});
      benchmarks_.emplace(name, std::move(benchmark));
    }
  }

  // Records a change that still persists. The first call for a benchmark wins, and callers pass the largest change
  // first.
  void record_change(const CurrentChange& current, const Block& block, const std::string& tone, const json& steps) {
    json& benchmark = benchmarks_.at(machine_independent_key(current.history->stored.series));
    if (benchmark["change"] != "") return;
    benchmark["change"] = change_size_text(current, current.size);
    benchmark["tone"] = tone;
    benchmark["since"] = trend::day_text(block.since_ns);
    benchmark["steps"] = steps;
    benchmark["cause"] = cause_of_step(current, report_);
    if (current.regression == 0) return;
    for (const RegressionEvent& e : report_.store->history().events(current.regression))
      benchmark["events"].push_back(event_text(e));
  }

  // Lists the changed benchmarks first, then the rest by name. Stores the index of each one in `positions`.
  json list(std::map<std::string, std::size_t>& positions) {
    std::vector<std::pair<const std::string*, json*>> order;
    for (auto& [name, benchmark] : benchmarks_) order.emplace_back(&name, &benchmark);
    std::stable_sort(order.begin(), order.end(), [](const auto& a, const auto& b) {
      const auto rank = [](const json& benchmark) {
        return benchmark["tone"] == worse ? 0 : benchmark["change"] != "" ? 1 : 2;
      };
      if (rank(*a.second) != rank(*b.second)) return rank(*a.second) < rank(*b.second);
      return strverscmp(a.first->c_str(), b.first->c_str()) < 0;  // natural order: 5 before 10
    });
    json out = json::array();
    for (const auto& [name, benchmark] : order) {
      if (out.size() == max_charted_benchmarks) break;
      positions[*name] = out.size();
      out.push_back(std::move(*benchmark));
    }
    return out;
  }

 private:
  const ReportData& report_;
  std::map<std::string, json> benchmarks_;
};

std::string level_text_of(const CurrentChange& current, const std::optional<double>& level) {
  return level ? level_text(*level, current.history->reference, shown_unit(current.history->stored.series)) : "";
}

trend::BlockName name_of(const Block& block, const ReportData& report) {
  trend::BlockName name = trend::name_of(block, report.commits);
  for (const CurrentChange& current : block.entries) {
    const std::string cause =
        current.regression == 0 || block.is_drift ? "" : cause_of(*report.store, current.regression);
    if (cause.empty()) continue;  // only known if `bisect` has found it
    const auto known = report.commits.names.find(cause);
    name.commit = known == report.commits.names.end() ? CommitName{cause, "", ""} : known->second;
    name.title = name.commit.subject.empty() ? "Commit " + short_commit(cause) : name.commit.subject;
    break;
  }
  return name;
}

// Returns a text such as "changed function: spelling" for the commit that caused the change, or "".
std::string edited_functions_text(const Block& block, const trend::BlockName& name, const ReportData& report) {
  if (block.is_drift || name.commit.id.empty()) return "";
  return trend::edited_text(trend::edited_functions(report.options.project, block.commit_before, block.commit_after,
                                                    block.entries[0].history->stored.series.benchmark));
}

// Omits slowdowns that this comparison found itself: the page begins with them, and the history may lack their commits.
std::vector<Block> earlier_slowdowns(const ReportData& report) {
  std::vector<Block> blocks = trend::slower(report.trends);
  if (!report.is_comparison()) return blocks;
  for (Block& block : blocks)
    std::erase_if(block.entries,
                  [&](const CurrentChange& current) { return current.session == report.measured.session.id; });
  std::erase_if(blocks, [](const Block& block) { return block.entries.empty(); });
  return blocks;
}

}  // namespace

void add_history(const ReportData& report, json& page) {
  if (!report.has_history()) return;
  const TimeAxis axis(report);
  BenchmarkCharts charts(report, axis);
  const std::vector<Block> slower = earlier_slowdowns(report), faster = trend::faster(report.trends),
                           changed = trend::changed(report.trends);
  struct Section {
    const char* key;
    const Block* block;
    trend::BlockName name;
    std::vector<json> steps;
  };
  std::vector<Section> sections;
  for (const auto& [key, blocks, tone] :
       {std::tuple{"slower", &slower, worse}, {"faster", &faster, better}, {"changed", &changed, ""}}) {
    for (const Block& block : std::span(*blocks).first(std::min(max_blocks, blocks->size()))) {
      Section& section = sections.emplace_back(Section{key, &block, name_of(block, report), {}});
      for (const CurrentChange& current : block.entries) {
        section.steps.push_back(steps_of(block, section.name, current));
        charts.record_change(current, block, tone, section.steps.back());
      }
    }
  }
  std::map<std::string, std::size_t> positions;
  page["runs"] = axis.columns(report);
  page["benchmarks"] = charts.list(positions);
  for (const Section& section : sections) {
    const Block& block = *section.block;
    json entries = json::array();
    std::string owner;
    for (std::size_t i = 0; i < block.entries.size(); ++i) {
      const CurrentChange& current = block.entries[i];
      const auto position = positions.find(machine_independent_key(current.history->stored.series));
      if (position == positions.end()) continue;
      if (owner.empty()) owner = current.owner;
      const std::string current_size = change_size_text(current, current.size),
                        original_size = change_size_text(current, current.was);
      entries.push_back({{"benchmark", position->second},
                         {"text", effect_of(current)},
                         {"change", current_size},
                         {"was", original_size == current_size ? "" : original_size},
                         {"before", level_text_of(current, current.before)},
                         {"after", level_text_of(current, current.after)},
                         {"cause", i == 0 ? cause_of_step(current, report) : nullptr},
                         {"steps", section.steps[i]}});
    }
    if (entries.empty()) continue;  // none of its benchmarks has a chart
    const bool has_range = !block.is_drift && !block.commit_after.empty() && block.commit_before != block.commit_after;
    page[section.key].push_back(
        {{"title", visible(section.name.title)},
         {"author", visible(section.name.commit.author)},
         {"day", trend::day_text(block.since_ns)},
         {"age", trend::age_text(report.now_ns - block.since_ns)},
         {"owner", visible(owner)},
         {"edited", std::size_t(&section - sections.data()) < max_searched_blocks
                        ? visible(edited_functions_text(block, section.name, report))
                        : ""},
         {"commit", short_commit(section.name.commit.id)},
         {"url", commit_address(report, section.name.commit.id)},
         {"range", has_range ? json::array({short_commit(block.commit_before), short_commit(block.commit_after)})
                             : json::array()},
         {"entries", std::move(entries)}});
  }
}

}  // namespace page
