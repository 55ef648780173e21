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

bool has_passed(const Verdict& v) { return v.verdict == VerdictKind::same || v.verdict == VerdictKind::faster; }

// A part of a gate calls the benchmarks of the other parts missing, too.
bool is_removal(const Verdict& v, const Session& gate) {
  return v.verdict == VerdictKind::missing && v.unmeasured == Unmeasured::only_in_base &&
         !parse_session_details(gate).shard;
}

// A figure that rose from zero has no ratio.
double size_of(const Verdict& v) { return v.change.value_or(std::numeric_limits<double>::infinity()); }

struct LandedVerdict {
  const GateVerdict& found;
  const Session& gate;
  const Landing& landing;
};

bool has_similar_size(const GateFinding& finding, const Verdict& v) {
  constexpr double max_mismatch = 0.3;  // as a fraction of the larger one
  const double known = size_of(finding.slowdown.verdict), size = size_of(v);
  return !(std::abs(known - size) > max_mismatch * std::max(known, size));
}

void close_finding(GateFinding& finding, std::int64_t time_ns) {
  if (finding.state == RegressionState::fixed) return;
  finding.state = RegressionState::fixed;
  finding.changed_ns = time_ns;
}

// Follows one figure of one benchmark through the gates that count.
class FigureFindings {
 public:
  explicit FigureFindings(ChangeTracker& changes) : changes_(changes) {}

  // `verdicts` are in the order of the line, and those that end at one commit in the order of their times.
  std::vector<GateFinding> from(const std::vector<const LandedVerdict*>& verdicts) {
    std::map<std::size_t, const LandedVerdict*> newest;  // by the position at which it ends
    for (const LandedVerdict* v : verdicts) {
      is_confirmed(v->found.verdict, VerdictKind::slower) ? add_slowdown(*v) : close_by(*v);
      if (!v->gate.parent) newest[v->landing.range.after] = v;
    }
    for (GateFinding& finding : findings_) follow_reverts(finding);
    for (const auto& [position, v] : newest) {
      if (is_confirmed(v->found.verdict, VerdictKind::faster)) recover_by(*v);
    }
    return std::move(findings_);
  }

 private:
  void add_slowdown(const LandedVerdict& v) {
    const LineRange& range = v.landing.range;
    auto finding = std::ranges::find_if(findings_, [&](const GateFinding& known) {
      if (v.landing.covers(known.range) && known.range.before == range.before) return true;
      // A comparison with the last release sees the same slowdown in a wider range.
      return (v.landing.covers(known.range) || known.range.contains(range)) && has_similar_size(known, v.found.verdict);
    });
    if (finding == findings_.end()) finding = findings_.insert(finding, {v.found, range, RegressionState::open});
    const bool is_narrower = finding->range.contains(range);
    if (is_narrower || finding->state == RegressionState::fixed || !has_similar_size(*finding, v.found.verdict))
      finding->range = range;
    if (!v.found.verdict.accepted.empty()) {
      finding->state = RegressionState::acknowledged;
    } else if (finding->state != RegressionState::open) {
      finding->state = RegressionState::reopened;
    }
    finding->slowdown = v.found;
    finding->changed_ns = v.gate.started_ns;
    finding->gates.push_back(v.gate.id);
  }

  void close_by(const LandedVerdict& v) {
    const LineRange& range = v.landing.range;
    for (GateFinding& finding : findings_) {
      // In a gate that begins earlier, a speed-up may hide the slowdown. That's usual since the last release.
      const bool may_show_repair =
          finding.range.before == range.before || (finding.range.after < range.after && !v.gate.parent);
      if (has_passed(v.found.verdict) ? !v.landing.covers(finding.range) || !may_show_repair
                                      : changes_.revert_of(range).has_value())
        continue;
      finding.gates.push_back(v.gate.id);
      close_finding(finding, v.gate.started_ns);
    }
  }

  // A revert may be reverted, too. If a gate judged that commit, it has a finding of its own.
  void follow_reverts(GateFinding& finding) {
    if (finding.state == RegressionState::fixed) return;
    bool is_reverted = false;
    LineRange range = finding.range;
    while (const std::optional<std::size_t> position = changes_.revert_of(range)) {
      const auto ends_there = [&](const GateFinding& other) { return other.range.after == *position; };
      if (is_reverted && std::ranges::any_of(findings_, ends_there)) break;
      is_reverted = !is_reverted;
      range = {*position - 1, *position};
      explained_.insert(*position);
    }
    if (is_reverted) close_finding(finding, changes_.line().commits()[range.after].time_s * 1'000'000'000);
  }

  // A speed-up counts for the newest slowdowns first, as it does in a history.
  void recover_by(const LandedVerdict& v) {
    const LineRange& range = v.landing.range;
    if (explained_.upper_bound(range.before) != explained_.upper_bound(range.after)) return;
    explained_.insert(range.after);
    double gain = -v.found.verdict.change.value_or(0);
    for (auto finding = findings_.rbegin(); finding != findings_.rend() && gain > 0; ++finding) {
      if (finding->state == RegressionState::fixed || finding->range.after > range.before) continue;
      const Verdict& slower = finding->slowdown.verdict;
      double& remaining = remaining_.try_emplace(&*finding, size_of(slower)).first->second;
      const double part = std::min(gain, remaining);
      gain -= part;
      remaining -= part;
      if (remaining <= stats::tolerance_on_scale(slower.tolerance, slower.series.kind, slower.base_median.value_or(0)))
        close_finding(*finding, v.gate.started_ns);
    }
  }

  ChangeTracker& changes_;
  std::vector<GateFinding> findings_;
  std::set<std::size_t> explained_;  // the positions whose speed-ups have been counted
  std::map<const GateFinding*, double> remaining_;
};

}  // namespace

const Session* gate_among(std::span<const Session> sessions, std::int64_t id) {
  const auto found = std::ranges::lower_bound(sessions, id, {}, &Session::id);
  return found != sessions.end() && found->id == id && found->base && found->head ? &*found : nullptr;
}

JudgedChange change_judged_by(const Session& gate) {
  const auto member = [](const std::string& text, const char* key) {
    const nlohmann::json object = nlohmann::json::parse(text, nullptr, false);
    return object.contains(key) ? object[key] : nlohmann::json();
  };
  const nlohmann::json tree = member(gate.head->details, "tree");
  return {gate.base->commit, gate.head->dirty ? "" : gate.head->commit, tree.is_string() ? tree.get<std::string>() : "",
          patch_from(member(gate.details, "patch")), parse_session_details(gate).commits + (gate.head->dirty ? 1 : 0)};
}

std::string gate_figure_key(const Series& series) {
  return ratio_key(series) + '\n' + series.impl + series.mode.text();
}

bool is_same_change(const Session& earlier, const Session& later, ChangeTracker& changes) {
  if (!earlier.base || !later.base || !earlier.head || !later.head || earlier.head->dirty) return false;
  if (earlier.base->commit != later.base->commit && (earlier.parent || later.parent)) return false;
  return earlier.head->commit == later.head->commit ||
         changes.commits_of(later.base->commit, later.head->commit).contains(earlier.head->commit);
}

std::vector<GateFinding> gate_findings(std::span<const Session> sessions, std::span<const GateVerdict> verdicts,
                                       std::span<const Regression> vouched, ChangeTracker& changes) {
  std::map<std::int64_t, std::optional<Landing>> landings;
  const auto landing_of = [&](const Session& gate) -> const std::optional<Landing>& {
    const auto [known, is_new] = landings.try_emplace(gate.id);
    if (is_new) known->second = changes.landing_of(change_judged_by(gate));
    for (auto r = vouched.begin(); is_new && !known->second && r != vouched.end(); ++r) {
      const auto range = range_on(changes.line(), r->commit_before, r->commit_after);
      if (range && r->session == gate.id) known->second = Landing{*range};
    }
    return known->second;
  };
  // A landing takes git to find. So slowdowns come first, then speed-ups and removals, and a gate that only passed is
  // skipped unless it's newer than one of these, and begins before that one ends.
  std::map<std::string, std::vector<LandedVerdict>> by_figure;
  std::map<std::string, std::size_t> deciding;  // how many of a figure's verdicts did more than pass
  enum class Role { opens, ends, passes };
  for (const Role role : {Role::opens, Role::ends, Role::passes}) {
    for (const GateVerdict& v : verdicts) {
      const Session* const gate = gate_among(sessions, v.session);
      if (gate == nullptr) continue;
      const bool ends = is_confirmed(v.verdict, VerdictKind::faster) || is_removal(v.verdict, *gate);
      const Role own = is_confirmed(v.verdict, VerdictKind::slower) ? Role::opens : ends ? Role::ends : Role::passes;
      if (own != role || (own == Role::passes && !has_passed(v.verdict))) continue;
      const std::string figure = gate_figure_key(v.verdict.series);
      std::vector<LandedVerdict>& landed = by_figure[figure];
      const std::size_t start = changes.line().position_of(gate->base->commit).value_or(0);
      const auto may_overrule = [&](const LandedVerdict& other) {
        const bool has_same_base = gate->base->commit == other.gate.base->commit;
        return role == Role::ends || has_same_base ||
               (start < other.landing.range.after && gate->started_ns > other.gate.started_ns);
      };
      if (role != Role::opens && std::ranges::none_of(std::span(landed).first(deciding[figure]), may_overrule))
        continue;
      if (!landing_of(*gate)) continue;
      landed.push_back({v, *gate, *landing_of(*gate)});
      if (role != Role::passes) ++deciding[figure];
    }
  }
  std::vector<GateFinding> all;
  for (const auto& [figure, landed] : by_figure) {
    std::vector<const LandedVerdict*> in_order;
    for (const LandedVerdict& v : landed) in_order.push_back(&v);
    std::ranges::stable_sort(
        in_order, {}, [](const LandedVerdict* v) { return std::pair(v->landing.range.after, v->gate.started_ns); });
    std::ranges::move(FigureFindings(changes).from(in_order), std::back_inserter(all));
  }
  std::ranges::stable_sort(all, {}, [](const GateFinding& finding) { return finding.gates[0]; });
  return all;
}

}  // namespace harness
