// Decides what belongs to a branch; every view of a history goes through it. It has the points of the branch's first
// parents, in git's order, and the findings of the gates whose changes have reached it. A regression only has the state
// that those and people gave it. Each configuration gets series of its own.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/git/branch_line.h"
#include "harness/git/change_tracker.h"
#include "harness/runs/configuration.h"
#include "harness/runs/gate_findings.h"
#include "harness/store/anchor_history.h"
#include "harness/store/code_history.h"
#include "harness/store/store.h"

namespace harness {

class BranchHistory final : public History, public CodeHistory, public AnchorHistory {
 public:
  // An empty line selects all points, in the order of their times.
  BranchHistory(Store& store, BranchLine line);
  // Follows `branch` in the repository around `folder`, or HEAD if it's "". Without a branch, all points are selected
  // if the repository has none of their commits. Throws Error(usage) if there's no such branch.
  BranchHistory(Store& store, const std::string& folder, const std::string& branch);
  BranchHistory(const BranchHistory&) = delete;
  BranchHistory& operator=(const BranchHistory&) = delete;

  const BranchLine& line() const { return line_; }
  ChangeTracker& changes() { return changes_; }
  bool has_run(std::int64_t session) const { return runs_.contains(session); }
  // Runs of uncommitted files are left out, unless the branch has no others.
  std::size_t count_uncommitted_runs() const { return uncommitted_runs_; }
  // Returns the measured commits that the line lacks, the most recently measured first.
  const std::vector<std::string>& other_commits() const { return other_commits_; }
  // Returns a later run that shows that the benchmark was removed after the last of its points.
  std::optional<std::int64_t> removal_of(const StoredSeries& series, std::span<const Point> points);
  // Returns all names that the benchmark has had.
  std::vector<std::string> names_of(const std::string& benchmark) const;
  // Returns whether a series of this history is the same figure as `other`, on whichever kind of machine.
  bool is_same_figure(Series other, std::int64_t series);
  // Returns the id that the database has for a series of this history.
  static std::int64_t stored_id(std::int64_t series);
  const std::string& configuration_of(std::int64_t series) const;
  bool is_backfill(std::int64_t session) const {
    return runs_.contains(session) && !runs_.at(session).backfill.empty();
  }
  // Returns false if the line went on in another configuration between these runs.
  bool have_one_configuration(std::int64_t session, std::int64_t other) const;
  const std::vector<GateFinding>& gate_findings();
  // Returns the entries that people have seen, and whose change landed with another diff than their gate judged. They
  // aren't regressions of the branch, but if the history finds a slowdown there, it takes their number.
  std::vector<Regression> unproven_regressions();
  std::optional<RegressionEvent> decision_on(std::int64_t regression);
  // A gate's entry only keeps its number against a history's entry for the same slowdown once people have seen it.
  // Earlier versions hid it in that case, and people know the other number.
  bool was_listed(std::int64_t regression);
  void mark_as_listed(std::int64_t regression);
  std::size_t count_regressions_elsewhere();

  std::vector<StoredSeries> series() override;
  std::int64_t id_of(const Series& series) override { return all_.id_of(series); }
  std::vector<Point> points(std::int64_t series) override;
  std::optional<Point> newest(std::int64_t series) override { return all_.newest(stored_id(series)); }
  std::vector<FailedLaunch> failures(const std::string& machine_class) override { return all_.failures(machine_class); }
  void replace(std::span<const std::int64_t> series, std::span<const ChangePoint> changes) override;
  std::vector<ChangePoint> change_points() override;
  void trend_looked(std::int64_t series, std::int64_t session, std::int64_t at_ns) override;
  void trend_looked(std::span<const TrendLook> looks, std::int64_t at_ns) override;
  std::vector<Judged> judged(const std::string& machine_class) override { return all_.judged(machine_class); }
  std::int64_t save(const Regression& regression, const RegressionEvent& event) override;
  std::vector<Regression> regressions() override;
  std::vector<RegressionEvent> events(std::int64_t regression) override;
  std::int64_t add(const Scorecard& card) override { return all_.add(card); }
  std::vector<Scorecard> scorecards() override { return all_.scorecards(); }

  void keep_code(const Build& build, std::span<const CodeIdentity> code) override;
  std::vector<CodeIdentity> code_of(const std::string& build) override { return code_history(all_).code_of(build); }
  std::map<std::int64_t, std::string> codes(std::int64_t series) override;

  std::vector<HistoryComparison> history_comparisons() override;
  std::map<std::string, std::set<std::string>> editing_commits() override;

 private:
  // A run or an import on the line.
  struct Run {
    std::int64_t configuration = 0;  // an index into configurations_
    std::string backfill = {};
    // Commits may have equal or wrong times, so these are raised until they're in git's order.
    std::optional<std::int64_t> time_s = {};
    std::string machine = {}, file = {};  // only for an import; see history_file_of()
  };
  // The newest run of a configuration that timed all benchmarks.
  struct WholeRun {
    std::int64_t session = 0, time_s = 0;
    std::string build = {};
    std::optional<std::set<std::string>> benchmarks = {};  // read on first use; empty if they're unknown
  };

  void select(const std::string& folder);
  void order_imports();
  std::optional<std::int64_t> removal_from_imports(const StoredSeries& series, std::span<const Point> points);
  const std::set<std::string>& benchmarks_of(std::int64_t session);
  std::vector<Regression> regressions_of(const GateFinding& finding, const std::vector<Regression>& stored);
  void assign_entries(const std::vector<Regression>& entries, const std::vector<GateVerdict>& verdicts);
  void apply_events(Regression& regression, std::int64_t known_ns);
  void follow_renames(const std::string& folder);
  void follow_renames_of(std::vector<GateVerdict>& verdicts);
  void follow_configurations(const std::vector<Session>& sessions, std::map<std::int64_t, RunPurpose>& purposes);
  std::vector<std::int64_t> stored_parts(std::int64_t series) const;
  const std::string& current_name(const std::string& name) const {
    return new_names_.contains(name) ? new_names_.at(name) : name;
  }
  std::int64_t series_in(std::int64_t stored, std::int64_t session) const;
  std::string shown_lane(const std::string& lane, std::int64_t configuration) const;

  Store& store_;
  History& all_;
  const std::vector<Session> sessions_;
  BranchLine line_;
  ChangeTracker changes_;
  std::optional<std::vector<GateFinding>> gate_findings_;  // found on first use
  std::map<std::int64_t, std::size_t> findings_by_entry_;  // indices into gate_findings_
  std::set<std::int64_t> arrived_gates_, uncommitted_sessions_;
  std::size_t uncommitted_runs_ = 0;
  std::vector<std::int64_t> imports_;  // in the order of the history
  std::map<std::int64_t, std::set<std::string>> benchmarks_by_session_;
  std::map<std::int64_t, Series> stored_series_;  // read on first use
  std::map<std::int64_t, Run> runs_;              // by session
  std::set<std::int64_t> other_sessions_;         // Their commits aren't on the line.
  std::vector<std::string> other_commits_, configurations_;
  std::map<std::int64_t, WholeRun> whole_runs_;  // by configuration
  std::map<std::string, std::string> new_names_;
  std::map<std::int64_t, std::int64_t> continued_by_;  // the series with the new name, by that with the old one
  std::map<std::int64_t, int> configuration_ages_;     // how often each run's configuration was replaced since
  std::set<std::string> retired_;                      // configurations that are no longer measured
};

}  // namespace harness
