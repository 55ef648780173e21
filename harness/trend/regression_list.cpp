#include "harness/trend/regression_list.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>

#include "harness/runs/anchored_history.h"
#include "harness/runs/branch_history.h"
#include "harness/runs/decisions.h"
#include "harness/runs/plain_runs.h"
#include "harness/store/liveness.h"
#include "harness/trend/recoveries.h"

namespace trend {
namespace {

using namespace harness;

std::string figure_key(Series series) {
  series.lane = plain_lane(series.lane);
  return ratio_key(series) + '\n' + series.impl + series.mode.text();
}

// Orders the commits of one history: by git, or else by its points.
class CommitOrder {
 public:
  CommitOrder(const SeriesHistory& history, const BranchHistory* branch)
      : line_(branch == nullptr || branch->line().commits().empty() ? nullptr : &branch->line()), history_(history) {}

  std::optional<std::size_t> position_of(const std::string& commit) const {
    if (line_ != nullptr) return line_->position_of(commit);
    const auto point = std::ranges::find(history_.points, commit, &Point::commit);
    if (commit.empty() || point == history_.points.end()) return std::nullopt;
    return std::size_t(point - history_.points.begin());
  }

  template <class HasCommits>
  std::optional<LineRange> range_of(const HasCommits& suspects) const {
    const auto before = position_of(suspects.commit_before), after = position_of(suspects.commit_after);
    return before && after && *before < *after ? std::optional(LineRange{*before, *after}) : std::nullopt;
  }

 private:
  const BranchLine* line_;
  const SeriesHistory& history_;
};

class RegressionLister {
 public:
  RegressionLister(ScanResult& scan, History& history)
      : scan_(scan), history_(history), branch_(dynamic_cast<BranchHistory*>(&history)) {}

  void list(std::span<const HistoryFacts> facts, std::vector<Regression> stored) {
    std::vector<std::vector<Regression>> by_history(facts.size());
    for (Regression& r :
         branch_ == nullptr || facts.empty() ? std::vector<Regression>() : branch_->unproven_regressions()) {
      unproven_.insert(r.id);
      stored.push_back(std::move(r));
    }
    if (!stored.empty()) index_histories();
    for (Regression& r : stored) {
      if (r.id != 0)
        decisions_[r.id] = branch_ != nullptr ? branch_->decision_on(r.id) : last_decision(history_.events(r.id));
      const std::string bisected = r.id != 0 ? bisected_commit(history_.events(r.id)) : "";
      if (!bisected.empty()) r.culprit = bisected;
      if (const auto& decision = decisions_[r.id]; decision && decision->state == RegressionState::acknowledged)
        r.reason = decision->note;
      const std::optional<std::size_t> index = history_of(r);
      if (index) r.series = scan_.histories[*index].stored.id;
      (index ? by_history[*index] : scan_.other_regressions).push_back(std::move(r));
    }
    for (std::size_t i = 0; i < facts.size(); ++i) {
      update(by_history[i], scan_.histories[i], with_later_ratios(i, facts));
      std::ranges::move(by_history[i], std::back_inserter(scan_.regressions));
    }
    std::erase_if(scan_.other_regressions, [&](const Regression& r) { return unproven_.contains(r.id); });
    join_duplicates(scan_.other_regressions);
    number_gate_findings(scan_.other_regressions);
    for (const auto& [id, decision] : decisions_) {
      if (decision) scan_.decided.insert(id);
    }
  }

 private:
  void index_histories() {
    for (std::size_t i = 0; i < scan_.histories.size(); ++i) {
      const SeriesHistory& h = scan_.histories[i];
      for (const std::int64_t part : h.parts) by_series_.emplace(part, i);
      if (h.anchored) ratio_lines_.emplace(figure_key(h.stored.series), i);
    }
    if (ratio_lines_.empty()) return;
    for (const StoredSeries& s : history_.series()) figures_[s.id] = figure_key(s.series);
  }

  // A gate may have run on another kind of machine than the history, but ratios hold for all.
  std::optional<std::size_t> history_of(const Regression& r) {
    std::optional<std::size_t> found;
    for (auto [entry, end] = by_series_.equal_range(r.series); entry != end; ++entry) {
      const SeriesHistory& h = scan_.histories[entry->second];
      if (std::ranges::count(h.points, r.session, &Point::session) > 0) return entry->second;
      if (!has_earlier_runs_only(h)) found = entry->second;
    }
    const auto line = ratio_lines_.find(figures_[r.series]);
    const bool prefers_ratios = r.opened_by == Finder::gate && !(found && scan_.histories[*found].anchored);
    return prefers_ratios && line != ratio_lines_.end() ? line->second : found;
  }

  // The ratios that follow a line of plain runs can still fix its slowdowns.
  HistoryFacts with_later_ratios(std::size_t index, std::span<const HistoryFacts> facts) const {
    HistoryFacts own = facts[index];
    const SeriesHistory& h = scan_.histories[index];
    for (std::size_t i = 0; i < facts.size() && has_earlier_runs_only(h); ++i) {
      if (i == index || std::ranges::count(scan_.histories[i].parts, h.parts[0]) == 0) continue;
      own.changes.insert(own.changes.end(), facts[i].changes.begin(), facts[i].changes.end());
      own.removal = facts[i].removal;
    }
    return own;
  }

  // More points move a step or narrow its range, and a gate only knows the range of its change.
  static void move_to_steps(std::vector<Regression>& known, std::span<const ChangePoint> changes,
                            const CommitOrder& order) {
    std::set<const Regression*> moved;
    std::set<const ChangePoint*> taken;
    for (const bool is_exact : {true, false}) {
      for (Regression& r : known) {
        if (r.kind == ChangeKind::drift || moved.contains(&r)) continue;
        const std::optional<LineRange> own = order.range_of(r);
        const ChangePoint* best = nullptr;
        const auto rank = [&](const ChangePoint* c) { return std::pair(!taken.contains(c), c->change); };
        for (const ChangePoint& c : changes) {
          if (c.kind != ChangeKind::step || c.change <= 0 || c.series != r.series) continue;
          const std::optional<LineRange> range = is_exact || !own ? std::nullopt : order.range_of(c);
          const bool fits = is_exact ? c.session == r.session : range && range->overlaps(*own);
          if (fits && (best == nullptr || rank(&c) > rank(best))) best = &c;
        }
        if (best == nullptr) continue;
        moved.insert(&r);
        taken.insert(best);
        r.session = best->session;
        const std::optional<LineRange> range = order.range_of(*best);
        if (r.opened_by != Finder::gate || !own || !range || !range->contains(*own))
          std::tie(r.commit_before, r.commit_after) = std::tie(best->commit_before, best->commit_after);
      }
    }
  }

  // One slowdown has several entries if a gate and a history both found it, or two databases that were merged.
  void join_duplicates(std::vector<Regression>& known) {
    std::ranges::stable_sort(known, {}, [&](const Regression& r) {
      const bool is_unseen = r.opened_by == Finder::gate && (branch_ == nullptr || !branch_->was_listed(r.id));
      return std::tuple(r.id == 0, is_unseen, r.id);
    });
    std::vector<Regression> kept;
    for (Regression& r : known) {
      const auto first = std::ranges::find_if(kept, [&](const Regression& other) {
        return other.series == r.series && (other.kind == ChangeKind::drift) == (r.kind == ChangeKind::drift) &&
               (other.session == r.session || r.kind == ChangeKind::drift);
      });
      first == kept.end() ? kept.push_back(std::move(r)) : absorb(*first, r);
    }
    known = std::move(kept);
  }

  void absorb(Regression& kept, const Regression& other) {
    if (kept.owner.empty()) kept.owner = other.owner;
    if (kept.note.empty()) kept.note = other.note;
    if (kept.reason.empty()) kept.reason = other.reason;
    if (kept.culprit.empty()) kept.culprit = other.culprit;
    std::optional<RegressionEvent>& decision = decisions_[kept.id];
    const std::optional<RegressionEvent>& theirs = decisions_[other.id];
    if (theirs && (!decision || decision->at_ns < theirs->at_ns)) {
      decision = theirs;
      if (kept.state != RegressionState::fixed) kept.state = decision->state;
    } else if (!decision && other.opened_by == Finder::gate && other.state == RegressionState::acknowledged &&
               kept.state != RegressionState::fixed) {
      kept.state = other.state;
    }
  }

  // A gate of uncommitted files stores no regression, so its finding gets a number once they're committed.
  void number_gate_findings(const std::vector<Regression>& known) {
    for (const Regression& r : known) {
      if (r.id == 0 && r.opened_by == Finder::gate) add_turn({r, {0, r.changed_ns, r.state, r.session, "gate", ""}});
    }
  }

  // Returns whether ratios on both sides of the regression's commits show that they cost next to nothing.
  static bool is_refuted(const Regression& r, const SeriesHistory& h, const HistoryFacts& facts,
                         const CommitOrder& order) {
    const std::optional<LineRange> range = order.range_of(r);
    if (!h.anchored || !range || facts.levels.empty()) return false;
    std::optional<std::size_t> before;
    for (std::size_t i = 0; i < h.points.size(); ++i) {
      const std::optional<std::size_t> position = order.position_of(h.points[i].commit);
      if (position && *position <= range->before) {
        before = i;
      } else if (!before || !h.anchored->points[i] || h.anchored->points[i]->is_unlinked) {
        return false;
      } else if (position >= range->after) {
        return facts.levels[i] - facts.levels[*before] < facts.limit / 2;
      }
    }
    return false;
  }

  void add_turn(Turn turn) {
    std::erase_if(scan_.turns, [&](const Turn& earlier) { return is_same_entry(earlier.regression, turn.regression); });
    scan_.turns.push_back(std::move(turn));
  }

  // A regression that a person closed stays closed, and one that a person accepted comes back as accepted.
  void apply(std::vector<Regression>& known, Turn turn) {
    const std::optional<RegressionEvent>& decision = decisions_[turn.regression.id];
    if (decision && decision->state == RegressionState::fixed) return;
    if (decision && turn.regression.state != RegressionState::fixed)
      turn.regression.state = turn.event.state = decision->state;
    std::erase_if(known, [&](const Regression& r) { return is_same_entry(r, turn.regression); });
    known.push_back(turn.regression);
    add_turn(std::move(turn));
  }

  void update(std::vector<Regression>& known, const SeriesHistory& h, const HistoryFacts& facts) {
    const CommitOrder order(h, branch_);
    move_to_steps(known, facts.changes, order);
    std::erase_if(known, [&](const Regression& r) {
      return unproven_.contains(r.id) && std::ranges::count(facts.changes, r.session, &ChangePoint::session) == 0;
    });
    join_duplicates(known);
    number_gate_findings(known);
    std::vector<std::int64_t> sessions;
    for (const Point& point : h.points) sessions.push_back(point.session);
    std::vector<Turn> turns;
    if (facts.removal) {
      turns = after_removal(known, *facts.removal, now_ns_);
    } else {
      // A history that's too short to show a change doesn't end one either.
      turns = after_trend(known, facts.changes, facts.is_short ? std::span<std::int64_t>() : sessions, facts.limit,
                          now_ns_, facts.levels);
      for (Regression r : known) {
        if (r.state == RegressionState::fixed || std::ranges::count(sessions, r.session) > 0 ||
            !is_refuted(r, h, facts, order))
          continue;
        r.state = RegressionState::fixed;
        r.changed_ns = now_ns_;
        turns.push_back({r, {r.id, now_ns_, r.state, sessions.back(), "trend", "the history shows no slowdown there"}});
      }
    }
    for (Turn& turn : turns) {
      if (turn.regression.series == h.stored.id) apply(known, std::move(turn));
    }
    if (facts.has_confirmed_step) add_fixed_slowdowns(known, facts);
  }

  // A confirmed slowdown is listed as fixed even if it was over before anybody looked.
  void add_fixed_slowdowns(std::vector<Regression>& known, const HistoryFacts& facts) {
    const std::vector<Recovery> recoveries = recoveries_of(facts.changes);
    for (std::size_t i = 0; i < facts.changes.size(); ++i) {
      const ChangePoint& c = facts.changes[i];
      const bool is_back = recoveries[i].last != nullptr && recoveries[i].remaining < facts.limit;
      if (c.kind != ChangeKind::step || c.change < facts.limit || (!is_back && !facts.removal) ||
          std::ranges::count(known, c.session, &Regression::session) > 0)
        continue;
      for (Turn& turn : after_trend({}, {&c, 1}, {}, facts.limit, now_ns_, {})) {
        turn.regression.state = turn.event.state = RegressionState::fixed;
        turn.event.session = is_back ? recoveries[i].last->session : *facts.removal;
        turn.event.note = is_back ? "the level is back" : "the benchmark was removed";
        apply(known, std::move(turn));
      }
    }
  }

  ScanResult& scan_;
  History& history_;
  BranchHistory* const branch_;
  const std::int64_t now_ns_ = now_ns();
  std::multimap<std::int64_t, std::size_t> by_series_;  // the indices of the histories
  std::map<std::string, std::size_t> ratio_lines_;      // the same, by figure_key()
  std::map<std::int64_t, std::string> figures_;         // by series
  std::map<std::int64_t, std::optional<RegressionEvent>> decisions_;
  std::set<std::int64_t> unproven_;  // These entries are only listed if they belong to a step.
};

}  // namespace

void list_regressions(ScanResult& scan, std::span<const HistoryFacts> facts, std::vector<Regression> stored,
                      History& history) {
  RegressionLister(scan, history).list(facts, std::move(stored));
}

}  // namespace trend
