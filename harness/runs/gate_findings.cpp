#include "harness/runs/gate_findings.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/runs/session_details.h"
#include "harness/stats/contrast.h"
#include "harness/store/anchor_history.h"

namespace harness {
namespace {

bool is_confirmed(const Verdict& v, VerdictKind kind) { return v.verdict == kind && v.confirmed.value_or(false); }

// A figure that rose from zero has no ratio.
double size_of(const Verdict& v) { return v.change.value_or(std::numeric_limits<double>::infinity()); }

std::string tree_of(const Build& build) {
  const nlohmann::json details = nlohmann::json::parse(build.details, nullptr, false);
  return details.contains("tree") && details["tree"].is_string() ? details["tree"].get<std::string>() : "";
}

class GateArrivals {
 public:
  GateArrivals(std::span<const Session> sessions, ChangeTracker& changes) : sessions_(sessions), changes_(changes) {}

  // Returns null unless the session compared two commits.
  const Session* gate(std::int64_t id) const {
    const auto found = std::ranges::lower_bound(sessions_, id, {}, &Session::id);
    return found != sessions_.end() && found->id == id && found->base && found->head ? &*found : nullptr;
  }

  const std::optional<Arrival>& of(std::int64_t id) {
    const auto [known, is_new] = arrivals_.try_emplace(id);
    if (const Session* s = gate(id); is_new && s != nullptr)
      known->second = changes_.arrival_of(s->base->commit, s->head->dirty ? "" : s->head->commit, tree_of(*s->head));
    return known->second;
  }

  bool is_same_change(std::int64_t earlier, std::int64_t later) {
    if (earlier == later) return true;
    if (gate(earlier) == nullptr || gate(later) == nullptr || gate(earlier)->base->commit != gate(later)->base->commit)
      return false;
    return harness::is_same_change(as_committed(earlier), as_committed(later), changes_);
  }

 private:
  Session as_committed(std::int64_t id) {
    Session session = *gate(id);
    if (!session.head->dirty) return session;
    if (const std::optional<Arrival>& arrival = of(id)) {
      session.head->commit = arrival->head;
      session.head->dirty = false;
    }
    return session;
  }

  std::span<const Session> sessions_;
  ChangeTracker& changes_;
  std::map<std::int64_t, std::optional<Arrival>> arrivals_;
};

// Follows one figure of one benchmark through its gates.
class FigureFindings {
 public:
  FigureFindings(GateArrivals& arrivals, ChangeTracker& changes) : arrivals_(arrivals), changes_(changes) {}

  std::vector<GateFinding> from(const std::vector<const GateVerdict*>& verdicts) {
    const std::vector<const GateVerdict*> arrived = arrived_in_order(verdicts);
    for (const GateVerdict* v : arrived) add(*v);
    for (GateFinding& finding : findings_) follow_reverts(finding);
    for (const GateVerdict* v : arrived) {
      if (is_confirmed(v->verdict, VerdictKind::faster)) recover_by(*v);
    }
    return std::move(findings_);
  }

 private:
  const LineRange& range_of(const GateVerdict& v) { return arrivals_.of(v.session)->range; }

  // Finding an arrival may take git, so this skips the gates that can't matter.
  std::vector<const GateVerdict*> arrived_in_order(const std::vector<const GateVerdict*>& verdicts) {
    std::set<std::string> bases;
    for (const GateVerdict* v : verdicts) {
      if (is_confirmed(v->verdict, VerdictKind::slower) && arrivals_.of(v->session))
        bases.insert(arrivals_.gate(v->session)->base->commit);
    }
    std::vector<const GateVerdict*> arrived;
    for (const GateVerdict* v : verdicts) {
      const Session* const gate = arrivals_.gate(v->session);
      const bool may_end_any =
          is_confirmed(v->verdict, VerdictKind::faster) || v->verdict.verdict == VerdictKind::missing;
      if (gate != nullptr && !bases.empty() && (may_end_any || bases.contains(gate->base->commit)) &&
          arrivals_.of(v->session))
        arrived.push_back(v);
    }
    std::ranges::stable_sort(arrived, {}, [&](const GateVerdict* v) { return range_of(*v).after; });
    return arrived;
  }

  // Gates with different bases may have seen one slowdown, for example before and after a rebase.
  bool is_same_slowdown(const GateFinding& finding, const GateVerdict& v) {
    constexpr double max_mismatch = 0.3;  // as a fraction of the larger one
    const double known = size_of(finding.slowdown.verdict), size = size_of(v.verdict);
    const bool is_inside = finding.range.contains(range_of(v)), is_around = range_of(v).contains(finding.range);
    return (is_inside && is_around) ||
           ((is_inside || is_around) && !(std::abs(known - size) > max_mismatch * std::max(known, size)));
  }

  void add(const GateVerdict& v) {
    const std::int64_t time_ns = arrivals_.gate(v.session)->started_ns;
    const bool is_slower = is_confirmed(v.verdict, VerdictKind::slower);
    const bool has_passed = v.verdict.verdict == VerdictKind::same || v.verdict.verdict == VerdictKind::faster;
    bool is_known = false;
    for (GateFinding& finding : findings_) {
      const bool is_same = std::ranges::any_of(
          finding.gates, [&](std::int64_t gate) { return arrivals_.is_same_change(gate, v.session); });
      const bool is_removed = v.verdict.verdict == VerdictKind::missing && finding.range.after <= range_of(v).before;
      if (is_slower && !is_known && (is_same || is_same_slowdown(finding, v))) {
        is_known = true;
        confirm(finding, v, time_ns);
      } else if ((is_same && has_passed) || is_removed) {
        finding.gates.push_back(v.session);
        close(finding, time_ns);
      }
    }
    if (is_slower && !is_known)
      confirm(findings_.emplace_back(GateFinding{v, range_of(v), RegressionState::open}), v, time_ns);
  }

  void confirm(GateFinding& finding, const GateVerdict& v, std::int64_t time_ns) {
    const bool was_fixed = finding.state == RegressionState::fixed;
    if (was_fixed || finding.range.contains(range_of(v))) finding.range = range_of(v);
    if (!v.verdict.accepted.empty()) {
      finding.state = RegressionState::acknowledged;
    } else if (finding.state != RegressionState::open) {
      finding.state = RegressionState::reopened;
    }
    finding.slowdown = v;
    finding.changed_ns = time_ns;
    finding.gates.push_back(v.session);
  }

  static void close(GateFinding& finding, std::int64_t time_ns) {
    if (finding.state == RegressionState::fixed) return;
    finding.state = RegressionState::fixed;
    finding.changed_ns = time_ns;
  }

  // A revert may be reverted, too.
  void follow_reverts(GateFinding& finding) {
    if (finding.state == RegressionState::fixed) return;
    bool is_reverted = false;
    LineRange range = finding.range;
    while (const std::optional<std::size_t> position = changes_.revert_of(range)) {
      if (*position <= range.after) break;
      is_reverted = !is_reverted;
      range = {*position - 1, *position};
      explained_.insert(*position);
    }
    if (is_reverted) close(finding, changes_.line().commits()[range.after].time_s * 1'000'000'000);
  }

  // A speed-up counts for the newest slowdowns first, as it does in a history.
  void recover_by(const GateVerdict& v) {
    const LineRange& range = range_of(v);
    if (explained_.upper_bound(range.before) != explained_.upper_bound(range.after)) return;
    explained_.insert(range.after);
    double gain = -v.verdict.change.value_or(0);
    for (auto finding = findings_.rbegin(); finding != findings_.rend() && gain > 0; ++finding) {
      if (finding->state == RegressionState::fixed || finding->range.after > range.before) continue;
      const Verdict& slower = finding->slowdown.verdict;
      double& remaining = remaining_.try_emplace(&*finding, size_of(slower)).first->second;
      const double part = std::min(gain, remaining);
      gain -= part;
      remaining -= part;
      if (remaining <= stats::tolerance_on_scale(slower.tolerance, slower.series.kind, slower.base_median.value_or(0)))
        close(*finding, arrivals_.gate(v.session)->started_ns);
    }
  }

  GateArrivals& arrivals_;
  ChangeTracker& changes_;
  std::vector<GateFinding> findings_;
  std::set<std::size_t> explained_;  // the positions whose speed-ups have been counted
  std::map<const GateFinding*, double> remaining_;
};

}  // namespace

bool is_same_change(const Session& earlier, const Session& later, ChangeTracker& changes) {
  if (!earlier.base || !later.base || !earlier.head || !later.head) return false;
  if (earlier.base->commit != later.base->commit || earlier.head->dirty) return false;
  const std::string branch = parse_session_details(earlier).branch;
  return (!branch.empty() && branch == parse_session_details(later).branch) ||
         changes.is_ancestor(earlier.head->commit, later.head->commit);
}

std::vector<GateFinding> gate_findings(std::span<const Session> sessions, std::span<const GateVerdict> verdicts,
                                       std::span<const Regression> stored, ChangeTracker& changes) {
  std::map<std::string, std::vector<const GateVerdict*>> by_figure;
  for (const GateVerdict& v : verdicts)
    by_figure[ratio_key(v.verdict.series) + '\n' + v.verdict.series.impl + v.verdict.series.mode.text()].push_back(&v);
  GateArrivals arrivals(sessions, changes);
  std::vector<GateFinding> all;
  for (const auto& [figure, own] : by_figure) {
    std::vector<GateFinding> findings = FigureFindings(arrivals, changes).from(own);
    for (const Regression& r : stored) {
      if (findings.empty() || r.opened_by != Finder::gate ||
          std::ranges::count(own, r.series, &GateVerdict::series) == 0)
        continue;
      const auto its = std::ranges::find_if(findings, [&](const GateFinding& finding) {
        return std::ranges::any_of(finding.gates,
                                   [&](std::int64_t gate) { return arrivals.is_same_change(r.session, gate); });
      });
      if (its != findings.end()) its->regressions.push_back(r.id);
    }
    std::ranges::move(findings, std::back_inserter(all));
  }
  std::ranges::stable_sort(all, {}, [](const GateFinding& finding) { return finding.gates[0]; });
  return all;
}

}  // namespace harness
