// compare: two stored runs, or files of any format that is imported. It measures nothing, and says what runs that were
// not interleaved cannot prove: every change here may be the machine's. Hence no verdict fails anything. One file whose
// rounds pair base and head is judged as gate judges its pairs.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <deque>
#include <filesystem>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/compare/times/recorded_pairs.h"
#include "harness/config/config.h"
#include "harness/git/commits.h"
#include "harness/model/figure.h"
#include "harness/model/notices.h"
#include "harness/process/machine/machine.h"
#include "harness/runs/across_machines.h"
#include "harness/runs/combine_runs.h"
#include "harness/runs/compare_runs.h"
#include "harness/runs/real_time_choice.h"
#include "harness/runs/work_normalisation.h"
#include "harness/screens/machines_table.h"
#include "harness/screens/verdict_screen.h"
#include "harness/screens/versions_table.h"
#include "harness/stats/rank_sum.h"
#include "harness/text/json.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_values.h"
#include "harness/text/text.h"

namespace cli::compare_verb {
namespace {

using namespace harness;

// What one line of the table is of. Where a benchmark has several metrics, each line names its own.
std::tuple<std::string, std::string, std::string> key_of(const ComparedSeries& r) {
  return {r.head.series.benchmark, r.head.series.impl, r.head.series.lane};
}

// The time by the other clock needs another name.
std::string metric_of(const Series& s) { return s.metric == "time" && !s.primary ? s.clock + " time" : s.metric; }

// Whole counts, such as allocations, need no decimals.
std::string median_text(double median, const Series& s) {
  Quantity shown = quantity(median, shown_unit(s));
  const bool is_whole_count = s.kind == MetricKind::count && median == std::round(median) && std::abs(median) < 1000;
  if (is_whole_count) shown.number = fmt::format("{}", median);
  return shown.text();
}

// Returns the change and its interval. From or to zero, there's no percentage, so they're amounts.
std::pair<std::string, std::string> change_cells(const ComparedSeries& r) {
  const Series& s = r.head.series;
  if (std::isinf(r.change.estimate)) {
    const auto amount = [&](double x) { return (x < 0 ? "-" : "+") + with_unit(std::abs(x), shown_unit(s)); };
    const stats::Interval shift = stats::shift_interval(r.base.per_launch, r.head.per_launch, 0.025);
    return {amount(r.head.median - r.base.median),
            std::isfinite(shift.lo) ? fmt::format("[{}, {}]", amount(shift.lo), amount(shift.hi)) : unknown_interval};
  }
  const bool turned = s.better == Better::more;
  const auto bound = [&](double x) {
    return std::isfinite(x) ? change_text(x, s, r.base.median) : std::string((x < 0) != turned ? "-inf" : "inf");
  };
  const bool is_known = std::isfinite(r.change.lo) || std::isfinite(r.change.hi) || r.change.lo == r.change.hi;
  return {std::isfinite(r.change.estimate) ? change_text(r.change.estimate, s, r.base.median) : "-",
          is_known ? fmt::format("[{}, {}]", bound(turned ? r.change.hi : r.change.lo),
                                 bound(turned ? r.change.lo : r.change.hi))
                   : unknown_interval};
}

void print_text(const ComparedRuns& c) {
  fmt::print("base   {}\nhead   {}\n", visible(c.base.label), visible(c.head.label));
  for (const Finding& f : c.findings) fmt::print("{}", finding_line(f));
  std::map<std::tuple<std::string, std::string, std::string>, int> metrics;
  for (const ComparedSeries& r : c.rows) ++metrics[key_of(r)];
  std::vector<std::vector<std::string>> rows;
  for (const ComparedSeries& r : c.rows) {
    const Series& s = r.head.series;
    const auto [change, interval] = change_cells(r);
    rows.push_back(
        {s.benchmark + (metrics[key_of(r)] > 1 ? " [" + metric_of(s) + "]" : ""), s.impl == own_impl ? "" : s.impl,
         s.lane, median_text(r.base.median, s), median_text(r.head.median, s), change, interval,
         fmt::format("{} | {}", r.base.per_launch.size(), r.head.per_launch.size()),
         r.verdict == VerdictKind::slower || r.verdict == VerdictKind::faster ? text_of(r.verdict)
                                                                              : verdict_word(text_of(r.verdict))});
  }
  const bool has_one_process = std::ranges::count(c.findings, notices::one_process.code, &Finding::code) > 0;
  const std::vector<Column> columns = {{"benchmark"},
                                       {"implementation", false, true},
                                       {"platform", false, true},
                                       {"base", true},
                                       {"head", true},
                                       {"change", true},
                                       {"95 % interval", true},
                                       {has_one_process ? "values" : "processes", true, true},
                                       {"looks"}};
  fmt::print("\n{}", rows.empty() ? "" : table(columns, rows));

  for (const std::string& name : c.only_base) fmt::print("only in base  {}\n", visible(name));
  for (const std::string& name : c.only_head) fmt::print("only in head  {}\n", visible(name));
  if (!c.unlisted.empty())
    fmt::print("not listed    {}: unchanged, or derived from the time; add --all-metrics\n",
               visible(fmt::format("{}", fmt::join(c.unlisted, ", "))));
}

nlohmann::json json_of(const ComparedRuns& c) {
  nlohmann::json out = json_head(this_machine());
  out["base"] = {{"label", c.base.label}, {"commit", c.base.commit}};
  out["head"] = {{"label", c.head.label}, {"commit", c.head.commit}};
  out["interleaved"] = false;
  out["results"] = nlohmann::json::array();
  for (const ComparedSeries& r : c.rows) {
    const Series& s = r.head.series;
    const bool rate = ratio_of_rate(0, s, r.base.median).has_value();
    const bool ratios = Figure(s).is_ratio() || rate;
    const bool turned = rate && s.better == Better::more;
    const auto finite = [&](double x) {
      if (!std::isfinite(x)) return nlohmann::json(nullptr);
      return nlohmann::json(rate ? *ratio_of_rate(x, s, r.base.median) : ratios ? std::exp(x) : x);
    };
    out["results"].push_back(
        {{"benchmark", s.benchmark},
         {"impl", s.impl},
         {"lane", s.lane},
         {"metric", s.metric},
         {"unit", s.unit},
         {"base", r.base.median},
         {"head", r.head.median},
         {"head_estimate", estimated_head(r.base.median, r.change.estimate, s).value_or(r.head.median)},
         {"ratio", ratios ? finite(r.change.estimate) : nlohmann::json(nullptr)},
         {"lo", finite(turned ? r.change.hi : r.change.lo)},
         {"hi", finite(turned ? r.change.lo : r.change.hi)},
         {"n_base", r.base.per_launch.size()},
         {"n_head", r.head.per_launch.size()},
         {"verdict", text_of(r.verdict)}});
  }
  out["only_base"] = c.only_base;
  out["only_head"] = c.only_head;
  out["unlisted"] = c.unlisted;
  out["findings"] = harness::json_of(c.findings);
  return out;
}

// One file whose rounds pair base and head is judged as gate judges its pairs.
ComparisonResult judge_pairs(StoredRun run, const Filter& filter, const gate::Tolerance& tolerance) {
  const std::vector<Finding> converted = normalise_to_base_work(run.launches);
  ComparisonResult compared = judge_recorded(run.launches, run.label, filter, tolerance);
  std::vector<Finding> findings = {notices::others_pairs("")};
  findings.insert(findings.end(), run.findings.begin(), run.findings.end());
  findings.insert(findings.end(), converted.begin(), converted.end());
  compared.findings.insert(compared.findings.begin(), findings.begin(), findings.end());
  return compared;
}

Exit print_pairs(const ComparisonResult& compared, bool as_json) {
  if (!as_json) {
    fmt::print("{}", screens::as_text(compared));
    return compared.exits.front();
  }
  nlohmann::json out = screens::json_of(compared);
  out.erase("session");
  out["paired"] = true;
  fmt::print("{}", json_text(out));
  return compared.exits.front();
}

// Several files, or sessions, that measured one build.
StoredRun find_side(const std::string& db, const std::vector<std::string>& names) {
  std::vector<StoredRun> runs;
  for (const std::string& name : names) runs.push_back(find_run(db, name));
  return merge_runs(std::move(runs));
}

struct VersionsFound {
  std::vector<std::string> names;
  std::vector<ComparedRuns> compared;
};

void print_versions(const VersionsFound& found, bool as_json) {
  if (as_json) {
    nlohmann::json out = json_head(this_machine());
    out["versions"] = nlohmann::json::array();
    for (std::size_t i = 0; i < found.names.size(); ++i) {
      nlohmann::json one = json_of(found.compared[i]);
      one["name"] = found.names[i];
      out["versions"].push_back(std::move(one));
    }
    fmt::print("{}", json_text(out));
    return;
  }
  screens::VersionsTable versions(found.names);
  std::set<std::string> told;
  fmt::print("base   {}\n", visible(found.compared[0].base.label));
  for (std::size_t i = 0; i < found.names.size(); ++i) {
    for (const ComparedSeries& r : found.compared[i].rows) {
      Series named = r.head.series;
      named.metric = metric_of(named);
      versions.add(i, named, r.base.median, text_of(r.verdict), r.change.estimate);
    }
    for (const Finding& f : found.compared[i].findings) {
      if (told.insert(finding_line(f)).second) fmt::print("{}", finding_line(f));
    }
  }
  fmt::print("\n{}", versions.text());
}

// Two commits that were measured, maybe on several kinds of machines. Nothing where the names mean something else. What
// only gates have measured has no runs to compare, but verdicts.
std::optional<Exit> compare_commits(const std::string& db, const std::string& base, const std::string& head,
                                    const Filter& filter, const gate::Tolerance& tolerance, Metrics metrics,
                                    bool as_json) {
  std::error_code none;
  if (std::filesystem::exists(base, none) || std::filesystem::exists(head, none) || !std::filesystem::exists(db, none))
    return std::nullopt;
  const auto store = open_sqlite(db, Access::read);
  const auto commits = two_commits(store->sessions(), base, head);
  if (!commits) return std::nullopt;
  const std::vector<ResultsByMachine> machines = compare_on_each_machine(*store, *commits, filter, tolerance);
  if (machines.empty()) return std::nullopt;
  ComparedRuns c;
  c.base.commit = commits->base;
  c.head.commit = commits->head;
  c.base.label = short_commit(commits->base);
  c.head.label = short_commit(commits->head);
  auto runs = runs_on_same_machine(*store, *commits);
  const bool has_runs = runs.has_value();
  if (has_runs) {
    choose_real_time({&runs->first, &runs->second});
    c = compare_runs(std::move(runs->first), std::move(runs->second), filter, tolerance, 1, metrics);
  }
  if (as_json) {
    nlohmann::json out = json_of(c);
    out["machines"] = screens::machines_as_json(machines);
    fmt::print("{}", json_text(out));
    return Exit::ok;
  }
  if (has_runs) {
    print_text(c);
  } else {
    fmt::print("base   {}\nhead   {}\n", c.base.label, c.head.label);
  }
  if (!has_runs || has_several_machines(machines)) fmt::print("\n{}", screens::machines_as_text(machines));
  return Exit::ok;
}

VERB("compare", "Compare two stored runs or result files", [](App app) {
  struct Options {
    Common common;
    std::string base = "@prev", head = "@last", tolerance = "5%", pair;
    std::vector<std::string> bases, heads, more;
    bool all_metrics = false;
  };
  auto options = std::make_shared<Options>();
  // CLI11 2.4 refuses a positional argument with the name of an option, so these aren't called base and head.
  app.add_option("old", options->base,
                 "the old run: @last, @prev (the one before it on such a machine), a session number, a measured commit "
                 "or a file (default: @prev)");
  app.add_option("new", options->head, "the new run (default: @last)");
  app.add_option("more", options->more, "further runs; each is compared with the first, in one table");
  app.add_option("--base", options->bases, "several result files of the old version: --base a b --head c d");
  app.add_option("--head", options->heads, "several result files of the new version");
  app.add_option("--pair", options->pair, "compare two benchmarks, given as old,new: of one file, or one of each file");
  app.add_flag("--all-metrics", options->all_metrics, "also list metrics that did not change");
  app.add_option("--tolerance", options->tolerance,
                 "changes shown to be smaller count as same (default: 5%; 1% for exact sizes)");
  app.add_option(
         "--filter,-f", options->common.filter,
         "only benchmarks that match: part of a name, a glob, re:REGEX or is:NAME; !PATTERN excludes; repeatable")
      .repeatable();
  options->common.add_store(app);
  options->common.add_output(app);
  return [options, app] {
    const gate::Tolerance limit(parse_share(options->tolerance, "--tolerance"), app.is_given("--tolerance"));
    // The team's runs would change which run is @last.
    if (app.is_given("new") && !named_commit(".", options->base).id.empty() &&
        !named_commit(".", options->head).id.empty())
      add_team_history(options->common);
    const std::string db = store_path(options->common);
    const Filter filter(options->common.filter);
    const Metrics metrics = options->all_metrics ? Metrics::all : Metrics::changed;
    if (options->bases.empty() != options->heads.empty())
      throw Error(Exit::usage, "only one of --base and --head was given; both are needed");
    if (!options->bases.empty() && app.is_given("old"))
      throw Error(Exit::usage, "--base and --head already name all files; leave out the other files");
    if (!options->more.empty()) {
      if (!options->pair.empty()) throw Error(Exit::usage, "--pair compares two benchmarks; name one or two files");
      VersionsFound found{.names = {options->head}, .compared = {}};
      found.names.insert(found.names.end(), options->more.begin(), options->more.end());
      StoredRun first = find_run(db, options->base);  // A pipe can only be read once.
      std::deque<StoredRun> heads;
      std::vector<StoredRun*> all = {&first};
      for (const std::string& name : found.names) all.push_back(&heads.emplace_back(find_run(db, name)));
      choose_real_time(all);  // The table has one value of the first run.
      for (StoredRun& head : heads) {
        StoredRun base = first;
        match_single_benchmarks(base, head);
        found.compared.push_back(
            compare_runs(std::move(base), std::move(head), filter, limit, found.names.size(), metrics));
      }
      print_versions(found, options->common.json);
      const bool is_any = std::any_of(found.compared.begin(), found.compared.end(),
                                      [](const ComparedRuns& c) { return !c.rows.empty(); });
      return is_any ? Exit::ok : Exit::incomparable;
    }
    const bool several = !options->bases.empty();
    if (!several && app.is_given("new") && options->pair.empty()) {
      const auto exit = compare_commits(db, options->base, options->head, filter, limit, metrics, options->common.json);
      if (exit) return *exit;
    }
    StoredRun base = several ? find_side(db, options->bases) : find_run(db, options->base);
    const bool lone = !several && !app.is_given("new");
    const bool alone = lone && has_sides(base) && options->pair.empty();
    if (lone && !alone && options->pair.empty() && base.from_file && !std::filesystem::exists(db))
      throw Error(Exit::usage, fmt::format("{} holds results of one version only; give a second file, or compare two "
                                           "of its benchmarks with --pair old,new",
                                           options->base));
    if (alone && has_pairs(base)) return print_pairs(judge_pairs(base, filter, limit), options->common.json);
    std::pair<StoredRun, StoredRun> sides;
    if (!options->pair.empty() && lone) {
      sides = two_benchmarks(base, base, options->pair);
    } else if (alone) {
      sides = {side_of(base, Side::base), side_of(base, Side::head)};
    } else {
      sides = {std::move(base), several ? find_side(db, options->heads) : find_run(db, options->head)};
      if (options->pair.empty()) {
        match_single_benchmarks(sides.first, sides.second);
      } else {
        sides = two_benchmarks(sides.first, sides.second, options->pair);
      }
    }
    choose_real_time({&sides.first, &sides.second});
    const ComparedRuns c = compare_runs(std::move(sides.first), std::move(sides.second), filter, limit, 1, metrics);
    if (c.rows.empty() && c.only_base.empty() && c.only_head.empty())
      throw Error(Exit::usage, "nothing to compare: no benchmark matches --filter in either run");
    options->common.json ? fmt::print("{}", json_text(json_of(c))) : print_text(c);
    return c.rows.empty() ? Exit::incomparable : Exit::ok;
  };
});

}  // namespace
}  // namespace cli::compare_verb
