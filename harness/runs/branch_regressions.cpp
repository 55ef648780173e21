// The part of BranchHistory that decides which regressions a branch has, and in which state.
#include <algorithm>
#include <limits>

#include "harness/runs/branch_history.h"
#include "harness/runs/decisions.h"
#include "harness/store/liveness.h"

namespace harness {
namespace {

// Events by this author only keep the books, so nobody sees them.
constexpr const char* bookkeeper = "branch";

}  // namespace

const std::vector<GateFinding>& BranchHistory::gate_findings() {
  if (gate_findings_) return *gate_findings_;
  auto* const gates = dynamic_cast<GateHistory*>(&all_);
  std::vector<GateVerdict> verdicts = gates == nullptr ? std::vector<GateVerdict>() : gates->gate_verdicts();
  follow_renames_of(verdicts);
  std::vector<Regression> entries = all_.regressions(), vouched;
  std::erase_if(entries, [&](const Regression& r) {
    return r.opened_by != Finder::gate || gate_among(sessions_, r.session) == nullptr;
  });
  std::ranges::copy_if(entries, std::back_inserter(vouched), [&](const Regression& r) {
    return std::ranges::any_of(all_.events(r.id), [](const RegressionEvent& e) { return !e.session; });
  });
  gate_findings_ = harness::gate_findings(sessions_, verdicts, vouched, changes_);
  assign_entries(entries, verdicts);
  for (const GateFinding& finding : *gate_findings_) arrived_gates_.insert(finding.gates.begin(), finding.gates.end());
  return *gate_findings_;
}

// A gate stores no new entry if an earlier gate of its change has one, so a finding also gets the entries of those.
void BranchHistory::assign_entries(const std::vector<Regression>& entries, const std::vector<GateVerdict>& verdicts) {
  std::map<std::int64_t, std::string> figures;  // by series
  for (const GateVerdict& v : verdicts) {
    if (!figures.contains(v.series)) figures[v.series] = gate_figure_key(v.verdict.series);
  }
  std::set<std::size_t> numbered;
  const auto assign = [&](const auto& belongs) {
    for (auto r = entries.rbegin(); r != entries.rend(); ++r) {
      for (std::size_t i = 0; i < gate_findings_->size() && !findings_by_entry_.contains(r->id); ++i) {
        GateFinding& finding = (*gate_findings_)[i];
        if (figures[r->series] != figures[finding.slowdown.series]) continue;
        if (!belongs(*gate_among(sessions_, r->session), finding, numbered.contains(i))) continue;
        findings_by_entry_[r->id] = i;
        numbered.insert(i);
        arrived_gates_.insert(r->session);
      }
    }
  };
  assign([](const Session& gate, const GateFinding& finding, bool) {
    return std::ranges::count(finding.gates, gate.id) > 0;
  });
  assign([&](const Session& gate, const GateFinding& finding, bool) {
    return is_same_change(gate, *gate_among(sessions_, finding.slowdown.session), changes_);
  });
  // Earlier versions also stored no new entry after a commit was amended.
  assign([&](const Session& gate, const GateFinding& finding, bool is_numbered) {
    const Session& later = *gate_among(sessions_, finding.slowdown.session);
    return !is_numbered && !later.head->dirty && gate.base->commit == later.base->commit &&
           gate.started_ns < later.started_ns;
  });
}

std::vector<Regression> BranchHistory::unproven_regressions() {
  gate_findings();
  std::vector<Regression> unproven;
  for (Regression r : all_.regressions()) {
    const Session* const gate = r.opened_by == Finder::gate ? gate_among(sessions_, r.session) : nullptr;
    if (gate == nullptr || findings_by_entry_.contains(r.id) || !was_listed(r.id)) continue;
    const std::vector<RegressionEvent> all = all_.events(r.id);
    const auto last_gate = std::ranges::find(all.rbegin(), all.rend(), "gate", &RegressionEvent::who);
    if (last_gate != all.rend() && last_gate->state == RegressionState::fixed) continue;  // It was repaired.
    std::optional<LineRange> range = range_on(line_, r.commit_before, r.commit_after);
    if (!range) range = changes_.inexact_landing_of(change_judged_by(*gate));
    if (!range) continue;
    r.series = series_in(r.series, 0);
    r.commit_before = line_.commits()[range->before].id;
    r.commit_after = line_.commits()[range->after].id;
    r.state = RegressionState::open;
    apply_events(r, 0);
    unproven.push_back(std::move(r));
  }
  return unproven;
}

std::optional<RegressionEvent> BranchHistory::decision_on(std::int64_t regression) {
  return last_decision(all_.events(regression));
}

// The stored state is that of the branch that changed it last. `known_ns` is when the regression got the state that it
// has now, so that earlier events don't count.
void BranchHistory::apply_events(Regression& regression, std::int64_t known_ns) {
  for (const RegressionEvent& event : events(regression.id)) {
    if (!event.session || event.who == "gate" || event.who == "bisect" || event.at_ns < known_ns) continue;
    regression.state = event.state;
    known_ns = event.at_ns;
  }
  const std::optional<RegressionEvent> decision = decision_on(regression.id);
  if (decision && (regression.state != RegressionState::fixed || decision->at_ns >= known_ns))
    regression.state = decision->state;
}

// Each stored entry of the finding is returned, because any of them may have an owner. A scan joins them.
std::vector<Regression> BranchHistory::regressions_of(const GateFinding& finding,
                                                      const std::vector<Regression>& stored) {
  std::vector<Regression> entries;
  for (const Regression& regression : stored) {
    // This object may have numbered the finding since it looked for its entries.
    const bool is_numbered_since =
        regression.session == finding.gates[0] && regression.series == finding.slowdown.series;
    const auto assigned = findings_by_entry_.find(regression.id);
    if (assigned == findings_by_entry_.end() ? is_numbered_since : &(*gate_findings_)[assigned->second] == &finding)
      entries.push_back(regression);
  }
  if (entries.empty()) {
    Regression& entry = entries.emplace_back();
    entry.opened_by = Finder::gate;
    entry.opened_ns = entry.changed_ns = finding.changed_ns;
  }
  for (Regression& entry : entries) {
    entry.series = series_in(finding.slowdown.series, 0);
    entry.session = finding.gates[0];
    entry.state = finding.state;
    entry.reason = finding.slowdown.verdict.accepted.reason;
    entry.commit_before = line_.commits()[finding.range.before].id;
    entry.commit_after = line_.commits()[finding.range.after].id;
    const bool came_with_one_commit = finding.range.after == finding.range.before + 1;
    if (came_with_one_commit) entry.culprit = entry.commit_after;
    entry.change = finding.slowdown.verdict.change.value_or(std::numeric_limits<double>::infinity());
    if (entry.id != 0) apply_events(entry, finding.changed_ns);
  }
  return entries;
}

std::vector<Regression> BranchHistory::regressions() {
  const std::vector<Regression> stored = all_.regressions();
  std::vector<Regression> own;
  for (const GateFinding& finding : gate_findings())
    std::ranges::move(regressions_of(finding, stored), std::back_inserter(own));
  for (Regression regression : stored) {
    if (other_sessions_.contains(regression.session) || uncommitted_sessions_.contains(regression.session)) continue;
    if (regression.opened_by == Finder::gate) {
      // Without git's word, as for a gate of two programs, only the stored state is known.
      const auto gate = std::ranges::lower_bound(sessions_, regression.session, {}, &Session::id);
      if (!line_.commits().empty() && (gate == sessions_.end() || (gate->head && !gate->head->commit.empty())))
        continue;
    } else {
      apply_events(regression, 0);
    }
    regression.series = series_in(regression.series, regression.session);
    own.push_back(std::move(regression));
  }
  std::ranges::stable_sort(own, {}, [](const Regression& r) { return std::pair(r.id == 0, r.id); });
  return own;
}

std::size_t BranchHistory::count_regressions_elsewhere() {
  std::vector<Regression> own = regressions();
  std::ranges::move(unproven_regressions(), std::back_inserter(own));
  return std::size_t(std::ranges::count_if(all_.regressions(), [&](const Regression& r) {
    return other_sessions_.contains(r.session) && !uncommitted_sessions_.contains(r.session) &&
           r.state != RegressionState::fixed && std::ranges::count(own, r.id, &Regression::id) == 0;
  }));
}

std::vector<RegressionEvent> BranchHistory::events(std::int64_t regression) {
  gate_findings();
  std::vector<RegressionEvent> all = all_.events(regression);
  std::erase_if(all, [&](const RegressionEvent& e) {
    return e.session &&
           (e.who == bookkeeper || (other_sessions_.contains(*e.session) && !arrived_gates_.contains(*e.session)));
  });
  return all;
}

bool BranchHistory::was_listed(std::int64_t regression) {
  return std::ranges::any_of(all_.events(regression),
                             [](const RegressionEvent& e) { return e.session && e.who == bookkeeper; });
}

void BranchHistory::mark_as_listed(std::int64_t regression) {
  if (was_listed(regression)) return;
  for (const Regression& r : all_.regressions()) {
    if (r.id == regression) all_.save(r, {r.id, now_ns(), r.state, r.session, bookkeeper, "listed"});
  }
}

std::int64_t BranchHistory::save(const Regression& regression, const RegressionEvent& event) {
  Regression stored = regression;
  stored.series = stored_id(stored.series);
  // A decision is recognised by its change of the state, and another branch may have left another state behind.
  if (const std::vector<RegressionEvent> earlier = all_.events(regression.id); !event.session && !earlier.empty()) {
    const std::vector<Regression> own = regressions();
    const auto shown = std::ranges::find(own, regression.id, &Regression::id);
    if (shown != own.end() && shown->state != earlier.back().state)
      all_.save(stored,
                {regression.id, event.at_ns, shown->state, shown->session, bookkeeper, "its state on this branch"});
  }
  return all_.save(stored, event);
}

}  // namespace harness
