#include "harness/trend/accepted_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <sstream>

#include "harness/config/accepted_file.h"
#include "harness/config/config.h"
#include "harness/git/git.h"
#include "harness/model/figure.h"
#include "harness/runs/branch_history.h"
#include "harness/store/liveness.h"
#include "harness/support/error.h"
#include "harness/trend/current_changes.h"

namespace trend {
namespace {

using namespace harness;

struct MergedAcceptance {
  AcceptedFile file;
  std::size_t after = 0, until = 0;  // It covers the positions (after, until] of the line.
};

// A stacked or rebased change has a base that isn't on the line.
std::size_t position_of_base(const std::string& base, std::size_t arrival, const std::string& project,
                             const BranchLine& line) {
  if (const auto position = line.position_of(base)) return *position;
  const ShellResult common =
      git(fmt::format("merge-base {} {}", base, line.commits()[arrival].id), project, not_fetching);
  return line.position_of(common.exit == 0 ? common.output : base).value_or(std::max<std::size_t>(arrival, 1) - 1);
}

// Returns the last version of each file, by its id. Renaming or rewording a file doesn't extend its range.
std::map<std::string, MergedAcceptance> merged_acceptances(const std::string& project, const BranchLine& line) {
  const std::string log = fmt::format(
      "log --first-parent -m --reverse --no-show-signature --format=%H --raw --no-abbrev --no-renames --diff-filter=AM "
      "{} -- '{}/*.toml'",
      line.commits().back().id, accepted_folder);
  std::istringstream lines(git(log, project, {}, 60, Command::Keep::whole).output);
  std::map<std::string, MergedAcceptance> all;
  std::size_t arrival = 0;
  for (std::string text, blob; std::getline(lines, text);) {
    if (is_hash(text)) arrival = line.position_of(text).value_or(0);
    if (!text.starts_with(':')) continue;
    std::istringstream(text) >> blob >> blob >> blob >> blob;  // It follows both modes and the old blob.
    try {
      const AcceptedFile file =
          parse_accepted_file(git("cat-file blob " + blob, project, {}, 60, Command::Keep::whole).output, "");
      MergedAcceptance& known = all[file.id];
      if (std::ranges::equal(known.file.slowdowns, file.slowdowns, {}, &AcceptedSlowdown::limit,
                             &AcceptedSlowdown::limit))
        continue;
      const std::size_t until = file.commit.empty() ? arrival : line.position_of(file.commit).value_or(0);
      known = {file, position_of_base(file.base, until, project, line), until};
    } catch (const Error& error) {
      if (error.exit != Exit::usage) throw;  // The gate has reported a malformed file.
    }
  }
  return all;
}

// A step of a history, or a gate's finding that no history shows.
struct AcceptableSlowdown {
  ChangePoint step;
  Series series;
  Regression* regression = nullptr;  // null if it has none that stands
  std::string last_measured = {};    // the commit of its history's newest point
  bool is_accepted_by_gate = false;
};

std::vector<AcceptableSlowdown> acceptable_slowdowns(ScanResult& scan, BranchHistory* branch) {
  std::map<std::int64_t, const SeriesHistory*> histories;
  for (const SeriesHistory& h : scan.histories) histories[h.stored.id] = &h;
  std::vector<AcceptableSlowdown> all;
  for (const ChangePoint& c : scan.changes) {
    if ((c.kind == ChangeKind::step || c.kind == ChangeKind::drift) && c.change > 0)
      all.push_back({c, histories.at(c.series)->stored.series, nullptr, histories.at(c.series)->points.back().commit});
  }
  for (std::vector<Regression>* regressions : {&scan.regressions, &scan.other_regressions}) {
    for (Regression& r : *regressions) {
      if (r.state == RegressionState::fixed) continue;
      const auto step = std::ranges::find_if(all, [&](const AcceptableSlowdown& s) {
        return s.step.series == r.series && s.regression == nullptr &&
               (s.step.kind == ChangeKind::drift) == (r.kind == ChangeKind::drift) &&
               remaining_slowdown(r, {&s.step, 1});
      });
      if (step != all.end()) step->regression = &r;
      if (step != all.end() || branch == nullptr) continue;
      for (const GateFinding& finding : branch->gate_findings()) {
        if (finding.gates[0] != r.session || !branch->is_same_figure(finding.slowdown.verdict.series, r.series))
          continue;
        const Verdict& v = finding.slowdown.verdict;
        all.push_back({{.series = r.series,
                        .kind = ChangeKind::step,
                        .end_session = {},
                        .commit_before = r.commit_before,
                        .commit_after = r.commit_after,
                        .before = v.base_median.value_or(0),
                        .after = v.head_median.value_or(0),
                        .change = r.change,
                        .reference = {}},
                       v.series,
                       &r,
                       "",
                       !v.accepted.empty()});
      }
    }
  }
  return all;
}

// Decides what the files of a branch accept. It must be asked about the newest slowdowns first.
class FileLimits {
 public:
  FileLimits(const std::string& project, BranchHistory& branch)
      : project_(project), branch_(branch), merged_(merged_acceptances(project, branch.line())) {}

  // Returns the reason, if what's left of the limits covers the step, and otherwise "".
  std::string use(const AcceptableSlowdown& slowdown) {
    const ChangePoint& step = slowdown.step;
    const auto before = branch_.line().position_of(step.commit_before),
               after = branch_.line().position_of(step.commit_after);
    if (!before || !after) return "";
    Series series = slowdown.series;
    series.lane = plain_lane(series.lane);
    const std::vector<std::string> names = branch_.names_of(series.benchmark);
    const bool is_from_zero = Figure(series).is_ratio() && step.before <= 0;
    const double needed = is_from_zero ? step.after : step.change;
    std::map<const AcceptedSlowdown*, double>& used = used_[step.series];
    double available = 0;
    std::vector<const AcceptedSlowdown*> entries;
    for (const auto& [id, acceptance] : merged_) {
      if (*after <= acceptance.after || *before >= acceptance.until) continue;
      for (const AcceptedSlowdown& entry : acceptance.file.slowdowns) {
        const auto covers_as = [&](const std::string& name) {
          series.benchmark = name;
          return covers(entry, series);
        };
        if (std::ranges::none_of(names, covers_as) || (used[&entry] == 0 && has_unmeasured_edits(slowdown, acceptance)))
          continue;
        available +=
            (1 - used[&entry]) * (is_from_zero ? entry.limit.amount : allowed_change(entry.limit, series, step.before));
        entries.push_back(&entry);
      }
    }
    if (entries.empty() || needed > available) return "";
    for (const AcceptedSlowdown* entry : entries) used[entry] += (1 - used[entry]) * needed / available;
    return entries.front()->reason;
  }

 private:
  // Until the change that brought a file is measured, its limit mustn't go to another change's slowdown.
  bool has_unmeasured_edits(const AcceptableSlowdown& slowdown, const MergedAcceptance& acceptance) const {
    const std::string& arrival = branch_.line().commits()[acceptance.until].id;
    if (!range_on(branch_.line(), slowdown.last_measured, arrival)) return false;
    const std::string others =
        fmt::format("diff --name-only {} {} -- . ':!{}'", slowdown.last_measured, arrival, accepted_folder);
    return !git(others, project_).output.empty();
  }

  const std::string& project_;
  BranchHistory& branch_;
  const std::map<std::string, MergedAcceptance> merged_;
  std::map<std::int64_t, std::map<const AcceptedSlowdown*, double>>
      used_;  // the share of each limit that's gone, by series
};

// An empty note takes an acceptance back. The first event of a drift has to say that it's one.
void set_acceptance(Regression& r, const std::string& note, std::vector<Turn>& turns) {
  if ((r.state == RegressionState::acknowledged) == !note.empty()) return;
  r.state = note.empty() ? RegressionState::open : RegressionState::acknowledged;
  r.note = note;
  r.changed_ns = now_ns();
  const auto earlier = std::ranges::find_if(turns, [&](const Turn& t) { return is_same_entry(t.regression, r); });
  std::string event_note = note.empty() ? "this branch doesn't accept it" : note;
  if (r.id == 0 && r.kind == ChangeKind::drift) event_note = r.kind.text();
  const Turn turn{r, {r.id, r.changed_ns, r.state, r.session, "trend", event_note}};
  earlier == turns.end() ? turns.push_back(turn) : void(*earlier = turn);
}

// A gate also knows the acceptances of baselines/acknowledged.toml, which this file can't check.
bool was_accepted_by_scan(const AcceptableSlowdown& slowdown, History& history) {
  const std::vector<RegressionEvent> events = history.events(slowdown.regression->id);
  return !slowdown.is_accepted_by_gate && std::ranges::any_of(events, [](const RegressionEvent& e) {
    return e.who == "trend" && e.state == RegressionState::acknowledged;
  });
}

}  // namespace

void apply_acceptances(ScanResult& scan, BranchHistory& history, const std::string& project) {
  const BranchLine& line = history.line();
  if (project.empty() || line.commits().empty()) return;
  std::vector<AcceptableSlowdown> slowdowns = acceptable_slowdowns(scan, &history);
  if (std::ranges::none_of(slowdowns, &AcceptableSlowdown::regression)) return;
  std::ranges::stable_sort(slowdowns, {},
                           [&](const AcceptableSlowdown& s) { return line.position_of(s.step.commit_after); });
  FileLimits files(project, history);
  for (auto slowdown = slowdowns.rbegin(); slowdown != slowdowns.rend(); ++slowdown) {
    const std::string reason = files.use(*slowdown);
    Regression* const r = slowdown->regression;
    if (r == nullptr || scan.decided.contains(r->id) || !range_on(line, r->commit_before, r->commit_after)) continue;
    if (!reason.empty()) r->reason = reason;
    const std::string note = reason.empty() ? "" : "accepted: " + reason;
    if (!note.empty() || was_accepted_by_scan(*slowdown, history)) set_acceptance(*r, note, scan.turns);
  }
}

}  // namespace trend
