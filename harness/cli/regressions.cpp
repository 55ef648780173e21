// regressions: what got slower and where it stands. Gate and trend open and close them; people own and accept them
// here.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/accepted_file_writer.h"
#include "harness/cli/shared_store.h"
#include "harness/cli/trend_screen.h"
#include "harness/cli/verb.h"
#include "harness/compare/regression_tracker.h"
#include "harness/config/config.h"
#include "harness/config/filter.h"
#include "harness/git/commits.h"
#include "harness/model/shown_series.h"
#include "harness/process/machine/machine.h"
#include "harness/runs/branch_history.h"
#include "harness/runs/plain_runs.h"
#include "harness/screens/acceptance_advice.h"
#include "harness/stats/summary.h"
#include "harness/store/liveness.h"
#include "harness/store/readable_file.h"
#include "harness/store/shared/address.h"
#include "harness/store/store.h"
#include "harness/text/json.h"
#include "harness/text/metric_direction.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"
#include "harness/trend/summary_text.h"

namespace cli::regressions_verb {
namespace {

using namespace harness;
using nlohmann::json;

struct Options {
  Common common;
  std::int64_t id = 0;
  std::string action, owner, note, branch;
  bool all = false, writes_file = false;
};

std::string shown_note(const Regression& r) {
  const bool has_reason = r.state == RegressionState::acknowledged && !r.reason.empty();
  return has_reason && r.note.empty() ? "accepted: " + r.reason : r.note;
}

Series series_of(const Regression& r, const std::vector<StoredSeries>& all) {
  const auto found = std::find_if(all.begin(), all.end(),
                                  [&](const StoredSeries& s) { return s.id == (r.series & ~earlier_runs_bit); });
  if (found != all.end()) return with_direction(found->series);
  Series gone;
  gone.benchmark = "(benchmark no longer stored)";
  return gone;
}

// What the database says of a regression beyond its own row: by how much it is slower today, and since when.
class Present {
 public:
  Present(Store& store, History& history, const trend::ScanResult& scan) {
    for (ChangePoint& c : history.change_points()) changes_[c.series].push_back(std::move(c));
    for (const SeriesHistory& h : scan.histories) changes_[h.stored.id].clear();
    for (const ChangePoint& c : scan.changes) changes_[c.series].push_back(c);
    for (const Session& s : store.sessions()) {
      const bool has_time = s.head && s.head->commit_time_s;
      when_ns_[s.id] = has_time ? *s.head->commit_time_s * 1'000'000'000 : s.started_ns;
    }
  }

  double size(const Regression& r) const {
    const auto now = of(r);
    return now ? now->size : r.change;
  }
  // The age that every screen tells: that of the first commit with it, not that of the look that found it.
  std::int64_t since_ns(const Regression& r) const {
    const auto now = of(r);
    const auto found = when_ns_.find(now ? now->change->session : r.session);
    return found == when_ns_.end() ? r.opened_ns : found->second;
  }

  bool is_drift(const Regression& r) const {
    const auto remaining = of(r);
    return remaining && remaining->change->kind == ChangeKind::drift;
  }

 private:
  std::optional<trend::RemainingSlowdown> of(const Regression& r) const {
    const auto found = changes_.find(r.series);
    return found == changes_.end() ? std::nullopt : trend::remaining_slowdown(r, found->second);
  }

  std::map<std::int64_t, std::vector<ChangePoint>> changes_;
  std::map<std::int64_t, std::int64_t> when_ns_;
};

std::string size_text(const Regression& r, const Series& what, const Present& present, double before) {
  if (!std::isfinite(r.change)) return "-";
  const std::string was = trend::size_text(r.change, what, before),
                    now = trend::size_text(present.size(r), what, before);
  if (r.state == RegressionState::fixed) return was;
  // A tenth more or less is noise.
  return now == was || std::abs(present.size(r) - r.change) < 0.1 * std::abs(r.change) ? now : now + ", was " + was;
}

json json_of(const Regression& r, const Series& what, History& history, const Present& present,
             const std::string& project) {
  json events = json::array();
  for (const RegressionEvent& e : history.events(r.id))
    events.push_back({{"at_ns", e.at_ns},
                      {"state", e.state},
                      {"session", e.session ? json(*e.session) : json(nullptr)},
                      {"who", e.who},
                      {"note", e.note}});
  return {{"regression", r.id},
          {"state", r.state},
          {"benchmark", what.benchmark},
          {"impl", what.impl},
          {"lane", plain_lane(what.lane)},
          {"configuration", configuration_in(what.lane)},
          {"metric", shown_metric(what)},
          {"machine_class", what.machine_class},
          {"change", change_value(r.change, what)},
          {"change_now", change_value(present.size(r), what)},
          {"since_ns", present.since_ns(r)},
          {"opened_by", r.opened_by},
          {"session", r.session},
          {"opened_ns", r.opened_ns},
          {"changed_ns", r.changed_ns},
          {"commit_before", r.commit_before},
          {"commit_after", r.commit_after},
          {"commits", commits_json(project, r.commit_before, r.commit_after)},
          {"owner", r.owner},
          {"note", shown_note(r)},
          {"events", events}};
}

// The file only counts in comparisons that span the regression's commit, so it can't excuse a later change.
std::string write_acceptance(const Regression& r, BranchHistory& history, const std::string& reason) {
  const std::string project = find_project(".");
  if (project.empty() || r.commit_before.empty() || r.commit_before == r.commit_after)
    throw Error(Exit::usage, "--write-file needs a bench.toml, and a regression with a range of commits; leave it out");
  Verdict v;
  v.series = series_of(r, history.series());
  for (const Point& point : history.points(r.series)) {
    if (point.commit == r.commit_before) v.base_median = stats::median(point.launches);
    if (point.commit == r.commit_after) v.head_median = stats::median(point.launches);
  }
  v.change = r.change;
  return write_accepted_file(project, {.base = r.commit_before,
                                       .commit = r.commit_after,
                                       .slowdowns = {{v.series.benchmark, plain_lane(v.series.lane),
                                                      shown_metric(v.series), screens::limit_for(v), reason}}});
}

Exit change(const Options& options) {
  const auto store = open_sqlite(store_path(options.common), Access::write);
  BranchHistory history(*store, find_project("."), options.branch);
  const trend::ScanResult scan = trend::update_regressions(history, find_project("."));
  Regression r = regression_of(*store, options.id);
  for (const Regression& on_branch : trend::all_regressions(scan)) {
    if (on_branch.id == r.id) r = on_branch;
  }
  const bool accepts = options.action == "accept", owns = options.action == "own", reopens = options.action == "reopen";
  const RegressionState state = accepts                   ? RegressionState::acknowledged
                                : options.action == "fix" ? RegressionState::fixed
                                : reopens                 ? RegressionState::reopened
                                                          : RegressionState(r.state);
  if (accepts && options.note.empty())
    throw Error(Exit::usage, "to accept a regression, give a reason: --note 'bounds checks, issue 118'");
  if (const std::string& reason = options.note; reason == placeholder_reason)
    fmt::print(stderr, "swarmperf: warning: WHY isn't a reason; give your own with --note\n");
  if (state == r.state && !owns && !options.writes_file)
    throw Error(Exit::usage, fmt::format("regression #{} is already {}", r.id, screen_word(r.state)));
  if (reopens && r.state == RegressionState::open)
    throw Error(Exit::usage, fmt::format("regression #{} is still open, so it cannot be reopened", r.id));
  if (owns && options.owner.empty()) throw Error(Exit::usage, "no owner was given: --owner NAME");
  const std::string file = options.writes_file ? write_acceptance(r, history, options.note) : "";
  r.state = state;
  r.changed_ns = now_ns();
  if (!options.owner.empty()) r.owner = options.owner;
  if (!options.note.empty()) r.note = options.note;
  history.save(
      r, {r.id, r.changed_ns, r.state, std::nullopt, options.owner.empty() ? "somebody" : options.owner, options.note});
  if (options.common.json) {
    json out = json_head(this_machine());
    out["results"] = json::array(
        {json_of(r, series_of(r, history.series()), history, Present(*store, history, scan), find_project("."))});
    if (!file.empty()) out["file"] = file;
    fmt::print("{}", json_text(out));
  } else {
    fmt::print("regression #{}: {}{}\n", r.id, screen_word(r.state), r.owner.empty() ? "" : ", owner " + r.owner);
    if (!file.empty()) {
      fmt::print("wrote {}; commit it\n", file);
    } else if (accepts && !is_shared(store_name(options.common))) {
      fmt::print("only this database knows that; to tell the team's history, add --write-file, and commit the file\n");
    }
  }
  return Exit::ok;
}

Exit show(const Options& options) {
  const std::string path = store_path(options.common);
  open_sqlite(path, Access::read);  // This refuses a missing file, which a writer would create.
  const auto store = open_sqlite(path, best_access(path));
  const Filter filter(options.common.filter);
  const std::string project = find_project(".");
  BranchHistory history(*store, project, options.branch);
  const std::vector<StoredSeries> series = history.series();
  const trend::ScanResult scan = trend::update_regressions(history, project);
  const std::vector<Regression> regressions = trend::all_regressions(scan);
  const Present present(*store, history, scan);
  json out = json_head(this_machine());
  out["results"] = json::array();
  std::vector<std::vector<std::string>> rows;
  std::size_t hidden = 0;
  bool can_bisect = false;
  for (const Regression& r : regressions) {
    const Series what = series_of(r, series);
    if (!filter.matches(what.benchmark)) continue;
    if (r.state == RegressionState::fixed && !options.all) {
      ++hidden;
      continue;
    }
    const std::string blame = r.commit_before.empty() && r.commit_after.empty()
                                  ? ""
                                  : short_commit(r.commit_before) + ".." + short_commit(r.commit_after);
    const bool is_open = r.state == RegressionState::open || r.state == RegressionState::reopened;
    can_bisect = can_bisect ||
                 (is_open && !present.is_drift(r) && can_be_bisected(what, r.commit_before, r.commit_after, project));
    rows.push_back({r.id == 0 ? "-" : fmt::format("#{}", r.id), screen_word(r.state), name_with_metric(what), what.lane,
                    size_text(r, what, present, level_before(*store, history, r, what)),
                    trend::age_text(now_ns() - present.since_ns(r)), blame, r.owner, shown_note(r)});
    if (options.common.json) out["results"].push_back(json_of(r, what, history, present, project));
  }
  if (options.common.json) {
    fmt::print("{}", json_text(out));
    return Exit::ok;
  }
  if (rows.empty()) fmt::print("no open regression\n");
  if (!rows.empty())
    fmt::print("{}", table({{"id"},
                            {"state"},
                            {"benchmark"},
                            {"platform", false, true},
                            {"change", true},
                            {"age", true},
                            {"suspect commits"},
                            {"owner"},
                            {"note"}},
                           rows));
  if (hidden > 0) fmt::print("{} fixed; show them with --all\n", hidden);
  if (const std::size_t others = history.count_regressions_elsewhere(); others > 0)
    fmt::print("{} more on other branches or on none; to see a branch: swarmperf regressions --branch NAME\n", others);
  if (can_bisect) fmt::print("to find the commit: swarmperf bisect --regression ID\n");
  return Exit::ok;
}

VERB("regressions", "List what became slower and still is", [](App app) {
  auto options = std::make_shared<Options>();
  app.add_option("action", options->action, "what to do with regression ID (default: list all)")
      .one_of({"own", "accept", "fix", "reopen"});
  app.add_option("id", options->id, "number of the regression");
  app.add_option("--owner", options->owner, "person who looks after the regression");
  app.add_option("--note", options->note, "reason, such as 'bounds checks, issue 118'");
  app.add_option("--branch", options->branch, "branch whose history to show (default: the one that is checked out)");
  app.add_flag("--write-file", options->writes_file,
               "with accept: also write a file in baselines/accepted/, for you to commit");
  app.add_flag("--all", options->all, "also list fixed regressions");
  app.add_option("--filter,-f", options->common.filter,
                 "only benchmarks that match: part of a name, a glob or re:REGEX; repeatable")
      .repeatable();
  options->common.add_store(app);
  options->common.add_output(app);
  return [options] {
    if (!options->action.empty() && options->id == 0)
      throw Error(Exit::usage, fmt::format("no regression was given: swarmperf regressions {} ID", options->action));
    if (options->writes_file && options->action != "accept")
      throw Error(Exit::usage, "--write-file belongs to: swarmperf regressions accept ID");
    add_team_history(options->common);
    return options->action.empty() ? show(*options) : change(*options);
  };
});

}  // namespace
}  // namespace cli::regressions_verb
