// trend: where the stored history of each series changed. What it finds it stores; regressions are opened and closed by
// it, and a bisection starts from its blame ranges.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <limits>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/cli/shared_store.h"
#include "harness/cli/trend_screen.h"
#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/formats/format.h"
#include "harness/formats/input_file.h"
#include "harness/formats/json_records.h"
#include "harness/git/commits.h"
#include "harness/model/shown_series.h"
#include "harness/process/machine/machine.h"
#include "harness/process/protocol/gbench_json.h"
#include "harness/runs/across_machines.h"
#include "harness/runs/branch_history.h"
#include "harness/screens/machines_table.h"
#include "harness/store/liveness.h"
#include "harness/store/readable_file.h"
#include "harness/support/error.h"
#include "harness/text/json.h"
#include "harness/text/metric_direction.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"
#include "harness/trend/by_machine.h"
#include "harness/trend/changes.h"
#include "harness/trend/scan.h"

namespace cli::trend_verb {
namespace {

using namespace harness;
using nlohmann::json;
using SeriesByName = std::map<std::string, std::vector<double>>;

[[noreturn]] void refuse(const std::string& file, const std::string& why) {
  throw Error(
      Exit::usage,
      fmt::format(
          "cannot read {}: {}; expected {{\"name\": ..., \"values\": [...]}}, a list of these, or TCPD's series[0].raw",
          file, why));
}

void add_series(const std::string& file, const json& from, SeriesByName& series) {
  if (!from.is_object()) refuse(file, "it holds no series");
  const json* values = nullptr;
  if (const auto found = from.find("values"); found != from.end()) values = &*found;
  if (const auto found = from.find("series"); values == nullptr && found != from.end() && found->is_array()) {
    if (found->size() != 1 || !(*found)[0].is_object() || !(*found)[0].contains("raw"))
      refuse(file, fmt::format("it has {} series with values, and one was expected", found->size()));
    values = &(*found)[0]["raw"];
  }
  if (values == nullptr || !values->is_array()) refuse(file, "it has no list of values");
  const std::string name = from.contains("name") && from["name"].is_string()
                               ? from["name"].get<std::string>()
                               : std::filesystem::path(file).stem().string();
  std::vector<double> numbers;
  for (const json& value : *values) {
    if (!value.is_number() && !value.is_null()) refuse(file, fmt::format("'{}' is not a number", value.dump()));
    numbers.push_back(value.is_null() ? std::numeric_limits<double>::quiet_NaN() : value.get<double>());
  }
  if (!series.emplace(name, std::move(numbers)).second) refuse(file, fmt::format("two series are called '{}'", name));
}

SeriesByName read_series(const std::vector<std::string>& files) {
  SeriesByName series;
  for (const std::string& file : files) {
    json document;
    try {
      document = parse_json(without_bare_numbers(read_input_file(file).text));  // Python writes NaN and Infinity
    } catch (const BadFormat& error) {
      refuse(file, error.what());
    }
    if (document.is_array()) {
      for (const json& one : document) add_series(file, one, series);
    } else {
      add_series(file, document, series);
    }
  }
  return series;
}

// trend --input: bare series from files, and only their change points; nothing is stored.
// Files hold {"name", "values": [...]}, {"name", "series": [{"raw": [...]}]} or a list of such; null is a gap.
// With `as_json` prints {name: [first index of each new segment, ...]}, and with `classes` a "classes" key that holds
// {name: {"step": [...], "spike": [...], "drift": [[first, last], ...], "variance": [...]}}. Throws Error(usage).
Exit trend_of_files(const std::vector<std::string>& files, bool as_json, bool classes) {
  const SeriesByName series = read_series(files);
  json out = json::object(), all = json::object();
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, values] : series) {
    json steps = json::array();
    json of_class = {
        {"step", json::array()}, {"spike", json::array()}, {"drift", json::array()}, {"variance", json::array()}};
    for (const trend::Change& c : trend::find_changes(values)) {
      const std::string kind(trend::name_of(c.kind));
      if (c.kind == trend::Class::step) steps.push_back(c.position);
      of_class[kind].push_back(c.kind == trend::Class::drift ? json{c.position, c.end - 1} : json(c.position));
      if (!classes && c.kind != trend::Class::step) continue;
      const bool ratio = c.before > 0 && c.after > 0;
      rows.push_back({name, kind, std::to_string(c.position), fmt::format("{} .. {}", c.lo, c.hi),
                      ratio ? fmt::format("{:+.1f} %", 100 * (c.after / c.before - 1))
                            : fmt::format("{:+.4g}", c.after - c.before),
                      c.kind == trend::Class::spike ? "" : fmt::format("{:.1g}", c.p)});
    }
    out[name] = steps;
    all[name] = of_class;
  }
  if (classes) {
    if (out.contains("classes"))
      throw Error(Exit::usage, "a series is called 'classes', which --classes uses for its own output; rename it");
    out["classes"] = all;
  }
  if (as_json) {
    fmt::print("{}\n", out.dump(-1, ' ', false, json::error_handler_t::replace));
  } else if (rows.empty()) {
    fmt::print("{} series, no change found\n", series.size());
  } else {
    fmt::print(
        "{}",
        table({{"series"}, {"kind", false, true}, {"first at", true}, {"range", true}, {"change", true}, {"p", true}},
              rows));
  }
  return Exit::ok;
}

constexpr std::string_view no_reference = "none";  // the word for it

struct Options {
  Common common;
  std::vector<std::string> inputs, impls = {"own"};
  std::string reference = "naive", tolerance, branch;
  bool classes = false, secondary = false, dry = false, all = false;
};

// By the number of the series.
class Named {
 public:
  explicit Named(const trend::ScanResult& looked) {
    for (const SeriesHistory& h : looked.histories) by_series_.emplace(h.stored.id, &h.stored.series);
  }
  const Series& operator[](std::int64_t series) const { return *by_series_.at(series); }
  bool has(std::int64_t series) const { return by_series_.contains(series); }

 private:
  std::unordered_map<std::int64_t, const Series*> by_series_;
};

std::string p_text(const ChangePoint& c) { return c.kind == ChangeKind::spike ? "" : fmt::format("{:.1g}", c.p); }

// The command that measures earlier commits of the project here; "" where there are none.
std::string backfill_command(const std::string& project, std::size_t points = 0) {
  if (project.empty()) return "";
  for (const int commits : {20, 10, 5, 2, 1}) {
    // A history that has begun only gains from new commits, and from enough of them to show a trend.
    if (points > 0 && std::size_t(commits) + 1 < std::max(points + 1, trend::fewest_points)) break;
    const std::string first = fmt::format("HEAD~{}", commits);
    if (!named_commit(project, first).id.empty()) return fmt::format("swarmperf backfill {}..HEAD", first);
  }
  return "";
}

// Whether some benchmark was measured often enough, but not on one machine.
bool are_apart(const trend::ScanResult& looked) {
  std::map<std::string, std::size_t> points;
  for (const SeriesHistory& h : looked.histories) points[machine_independent_key(h.stored.series)] += h.points.size();
  return std::any_of(points.begin(), points.end(), [](const auto& of) { return of.second >= trend::fewest_points; });
}

// How much history there was to look at.
std::string extent(const trend::ScanResult& looked, const std::string& project) {
  const std::size_t all = looked.histories.size(), skipped = looked.short_ones;
  std::set<std::string> commits;
  for (const SeriesHistory& h : looked.histories) {
    for (const Point& p : h.points) commits.insert(p.commit);
  }
  commits.erase("");
  std::string more = backfill_command(project, commits.size());
  if (!more.empty()) more = "; to measure earlier commits: " + more;
  if (skipped == all && are_apart(looked))
    return fmt::format(
        "too little history of each machine: all {} series have fewer than {} points, and values of "
        "different machines cannot be compared",
        all, trend::fewest_points);
  if (skipped == all)
    return fmt::format("too little history: all {} series have fewer than {} points{}", all, trend::fewest_points,
                       more);
  std::size_t points = 0, hosts = 0;
  for (const SeriesHistory& h : looked.histories) {
    points = std::max(points, h.points.size());
    hosts = std::max(hosts, h.hosts);
  }
  std::string text = fmt::format("{} series, up to {} points", all, points);
  if (hosts > 1) text += fmt::format("; {} hosts that were measured only once count as one machine", hosts);
  if (skipped == 0) return text;
  return text + fmt::format("; {} skipped with fewer than {} points{}", skipped, trend::fewest_points, more);
}

// Every change there is, also those that are small or over.
std::string changes_table(const trend::ScanResult& looked, bool classes) {
  const Named named(looked);
  std::vector<const ChangePoint*> sorted;
  for (const ChangePoint& c : looked.changes) {
    if (c.kind == ChangeKind::step || c.kind == ChangeKind::drift || classes) sorted.push_back(&c);
  }
  if (sorted.empty()) return "";
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const ChangePoint* l, const ChangePoint* r) { return l->cohort < r->cohort; });
  std::vector<std::vector<std::string>> rows;
  for (const ChangePoint* c : sorted) {
    const Series& s = named[c->series];
    const bool is_spread = c->kind == ChangeKind::variance;
    const std::string change =
        is_spread ? fmt::format("spread x{:.2f}", std::exp(c->change)) : trend::size_text(c->change, s, c->before);
    rows.push_back({std::to_string(c->cohort), name_with_metric(s), s.lane, c->kind,
                    is_spread || c->change == 0 || !direction_of(s)
                        ? ""
                        : verdict_word(c->change > 0 ? Shown::slower : Shown::faster),
                    change, fmt::format("#{}", c->session), fmt::format("#{} .. #{}", c->lo_session, c->hi_session),
                    p_text(*c), c->reference.empty() ? "" : "to " + c->reference});
  }
  return "\nEvery change; those of the same group happened together:\n\n" + table({{"group", true},
                                                                                   {"benchmark"},
                                                                                   {"platform", false, true},
                                                                                   {"kind", false, true},
                                                                                   {""},
                                                                                   {"change", true},
                                                                                   {"since"},
                                                                                   {"range"},
                                                                                   {"p", true},
                                                                                   {"ratio"}},
                                                                                  rows);
}

void print_text(const trend::ScanResult& looked, const std::vector<ResultsByMachine>& machines, const std::string& db,
                const std::string& project, const Options& options) {
  const trend::HistoryResult result = trend::history_result(looked);
  if (looked.short_ones < looked.histories.size() || !result.slower.empty() || !result.accepted.empty()) {
    const TrendScreen screen{.room = screen_width(),
                             .utf8 = verdict_word(Shown::slower) == verdict_word(Shown::slower, true),
                             .all = options.all,
                             .now_ns = now_ns(),
                             .commits = trend::commits_of(looked, db, project)};
    fmt::print("{}", trend_summary_text(looked, screen));
    if (has_several_machines(machines)) fmt::print("\n{}", screens::machines_as_text(machines));
    if (options.all || options.classes) fmt::print("{}", changes_table(looked, options.classes));
    fmt::print("\n");
  }
  const Named named(looked);
  for (const trend::Turn& t : looked.turns) {
    if (t.regression.state != RegressionState::fixed || !named.has(t.regression.series)) continue;
    const Series& s = named[t.regression.series];
    fmt::print("fixed: {} ({})\n", visible(name_with_metric(s) + " " + s.lane), visible(t.event.note));
  }
  for (const Finding& f : looked.findings) fmt::print("{}", finding_line(f));
  fmt::print("{}\n", extent(looked, project));
}

void print_json(const trend::ScanResult& looked, const std::vector<ResultsByMachine>& machines,
                const std::string& project, const std::string& not_stored) {
  const Named named(looked);
  nlohmann::json out = json_head(this_machine());
  out["results"] = nlohmann::json::array();
  for (const ChangePoint& c : looked.changes) {
    const Series& s = named[c.series];
    const std::optional<Word<Better>> better = direction_of(s);
    out["results"].push_back({{"benchmark", s.benchmark},
                              {"impl", s.impl},
                              {"lane", plain_lane(s.lane)},
                              {"configuration", configuration_in(s.lane)},
                              {"metric", shown_metric(s)},
                              {"unit", s.unit},
                              {"better", better ? nlohmann::json(*better) : nlohmann::json(nullptr)},
                              {"machine_class", s.machine_class},
                              {"class", c.kind},
                              {"session", c.session},
                              {"lo_session", c.lo_session},
                              {"hi_session", c.hi_session},
                              {"end_session", c.end_session ? nlohmann::json(*c.end_session) : nlohmann::json(nullptr)},
                              {"commit_before", c.commit_before},
                              {"commit_after", c.commit_after},
                              {"commits", commits_json(project, c.commit_before, c.commit_after)},
                              {"before", c.before},
                              {"after", c.after},
                              {"change", change_value(c.change, s)},
                              {"p", c.p},
                              {"points", c.points},
                              {"reference", c.reference},
                              {"cohort", c.cohort}});
  }
  const trend::HistoryResult result = trend::history_result(looked);
  for (const auto& [key, blocks] :
       {std::pair{"slower", &result.slower}, {"accepted", &result.accepted}, {"faster", &result.faster}}) {
    std::set<std::string> benchmarks;
    for (const trend::Block& block : *blocks) {
      for (const trend::CurrentChange& entry : block.entries) benchmarks.insert(entry.history->stored.series.benchmark);
    }
    out[key] = benchmarks;
  }
  out["series"] = looked.histories.size();
  out["too_noisy"] = looked.noisy;
  out["far_off"] = nlohmann::json::array();
  for (const auto& [benchmark, change] : looked.far_off) out["far_off"].push_back(benchmark);
  out["machines"] = screens::machines_as_json(machines);
  out["turns"] = nlohmann::json::array();
  for (const trend::Turn& t : looked.turns) {
    if (!named.has(t.regression.series)) continue;
    out["turns"].push_back({{"regression", t.regression.id},
                            {"benchmark", named[t.regression.series].benchmark},
                            {"state", t.regression.state},
                            {"note", t.event.note}});
  }
  out["not_stored"] = not_stored;
  out["findings"] = json_of(looked.findings);
  fmt::print("{}", json_text(out));
}

// What is of the store says nothing about files.
void refuse_with_input(const App& app) {
  for (const char* option :
       {"--filter", "--platforms", "--reference", "--impl", "--tolerance", "--all-metrics", "--db", "--branch"}) {
    if (app.is_given(option))
      throw Error(Exit::usage, fmt::format("--input always reads all series of the files; leave out {}", option));
  }
}

// `list` names those of the project's suites, and results may be imported.
std::string stored_names(History& history) {
  constexpr std::size_t most = 5;
  std::set<std::string> names;
  for (const StoredSeries& s : history.series()) names.insert(s.series.benchmark + " " + s.series.lane);
  if (names.empty()) return "the database has none";
  const std::size_t shown = std::min(most, names.size());
  const std::vector<std::string> some(names.begin(), std::next(names.begin(), std::ptrdiff_t(shown)));
  return fmt::format("the database has {}{}", fmt::join(some, ", "),
                     shown < names.size() ? fmt::format(" and {} more", names.size() - shown) : "");
}

std::string other_branches_text(const BranchHistory& history) {
  const std::size_t count = history.other_commits().size();
  return fmt::format("{} on other branches or on none, and left out; to see a branch: swarmperf trend --branch NAME",
                     count == 1 ? "1 measured commit is" : fmt::format("{} measured commits are", count));
}

Exit trend_verb(const Options& options) {
  if (!options.inputs.empty()) return trend_of_files(options.inputs, options.common.json, options.classes);
  add_team_history(options.common);
  const std::string path = store_path(options.common);
  const auto db = open_sqlite(path, options.dry ? Access::read : best_access(path));
  const std::string project = find_project(".");
  trend::ScanRequest request = trend::project_request(project);
  request.filter = Filter(options.common.filter);
  request.lanes = options.common.lanes;
  request.impls = options.impls;
  request.reference = options.reference == no_reference ? "" : options.reference;
  request.secondary = options.secondary;
  if (!options.tolerance.empty()) {
    request.tolerance = parse_share(options.tolerance, "--tolerance");
    request.policy.reset();
  }
  BranchHistory history(*db, project, options.branch);
  trend::ScanResult looked = trend::scan_project(request, history, project);
  if (looked.histories.empty()) {
    const bool selects = !options.common.filter.empty() || !options.common.lanes.empty();
    if (selects) throw Error(Exit::usage, "no stored benchmark matches; " + stored_names(db->history()));
    const std::string command = backfill_command(project);
    if (!history.other_commits().empty())
      throw Error(Exit::usage, "no commit of this branch was measured; " + other_branches_text(history));
    throw Error(Exit::usage,
                "there is no history yet: trend reads the results of run, backfill and import, not those of "
                "ab and gate" +
                    (command.empty() ? "" : "; measure earlier commits: " + command));
  }
  trend::find_rewritten(looked, project);
  // What was found is worth knowing also where it cannot be kept: in a copy that is read-only, or on a full disk.
  std::string not_stored;
  try {
    if (!options.dry) trend::store(looked, history);
  } catch (const Error& error) {
    if (error.exit != Exit::store) throw;
    not_stored = error.what();
  }
  const std::vector<ResultsByMachine> machines = trend::by_machine(looked, request.tolerance);
  if (options.common.json) {
    print_json(looked, machines, project, not_stored);
  } else {
    print_text(looked, machines, db->path(), project, options);
    if (!history.other_commits().empty()) fmt::print("{}\n", other_branches_text(history));
    if (const std::size_t count = history.count_uncommitted_runs(); count > 0)
      fmt::print("{} of uncommitted files {} left out\n", number_of(count, "run"), count == 1 ? "is" : "are");
    if (!not_stored.empty()) fmt::print("this result was not stored: {}\n", visible(not_stored));
  }
  return Exit::ok;
}

VERB("trend", "Find when benchmarks changed", [](App app) {
  auto options = std::make_shared<Options>();
  app.add_option("--input", options->inputs,
                 "read series from these JSON files instead of the database: {\"name\": ..., \"values\": [...]}");
  app.add_option("--branch", options->branch, "branch whose history to show (default: the one that is checked out)");
  app.add_flag("--all", options->all, "show every benchmark, and every change, also small and former ones");
  app.add_flag("--classes", options->classes, "also show spikes and changes of the noise");
  app.add_option(
      "--reference", options->reference,
      "show values relative to this implementation, if the suite has it; none turns it off (default: naive)");
  app.add_option("--impl", options->impls, "implementations to look at (default: own)").list();
  app.add_option(
      "--tolerance", options->tolerance,
      "report slowdowns from this size on as regressions (default: 5%, or the gate's tolerance if that's smaller)");
  app.add_flag("--all-metrics", options->secondary, "look at all metrics, not only the main one of each benchmark");
  app.add_flag("--dry-run", options->dry, "do not store the result");
  options->common.add_selection(app);
  options->common.add_store(app);
  options->common.add_output(app);
  return [options, app] {
    if (!options->inputs.empty()) refuse_with_input(app);
    return trend_verb(*options);
  };
});

}  // namespace
}  // namespace cli::trend_verb
