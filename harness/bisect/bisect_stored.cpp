#include "harness/bisect/bisect_stored.h"

#include <algorithm>
#include <cmath>

#include "harness/gate/policy.h"
#include "harness/process/machine/machine.h"
#include "harness/text/metric_direction.h"

namespace harness {
namespace {

bool compares_same_builds(const Session& s, const VersionPair& sides, const std::string& fingerprint) {
  return s.kind == SessionKind::ab && s.base && s.head && s.base->key == sides.base.build.key &&
         s.head->key == sides.head.build.key && s.machine.fingerprint == fingerprint;
}

// A session whose self-check failed or didn't finish can't be reused.
bool has_acceptable_self_check(const Conclusion& conclusion) {
  return conclusion.self_check == SelfCheck::passed || conclusion.self_check == SelfCheck::none;
}

bool answers_request(const Verdict& v, const Policy& policy, const Request& request) {
  const Metric metric = request.metrics.at(0);
  const std::string name = metric == Metric::declared ? request.metric_name : text_of(metric);
  // A leak may be in any of several rows, so one row without a leak doesn't settle it.
  if (leak_kind_of(v.series) != nullptr && v.verdict != VerdictKind::slower) return false;
  const bool is_decided =
      v.verdict == VerdictKind::slower || v.verdict == VerdictKind::faster || v.verdict == VerdictKind::same;
  const bool is_requested_metric =
      metric == Metric::time ? v.series.mode == Mode::time && v.series.primary
                             : (is_heap_metric(v.series) ? metric_argument(v.series) : v.series.metric) == name;
  if (!is_decided || !is_requested_metric || v.series.impl != own_impl || !v.base_median) return false;
  if (metric != Metric::time) return true;  // counts have no tolerance to compare
  const double base[] = {*v.base_median};
  return std::abs(gate::tolerance_of(policy, v.series, base).share - v.tolerance) < 1e-9;
}

}  // namespace

std::optional<StoredAnswer> stored_answer(Store& store, const Request& request, const VersionPair& sides,
                                          const std::string& benchmark, const std::vector<std::string>& lanes) {
  const std::string fingerprint = this_machine().fingerprint;
  const Policy policy = in_force(sides.policy, request);
  const std::vector<Session> stored_sessions = store.sessions();
  for (auto s = stored_sessions.rbegin(); s != stored_sessions.rend(); ++s) {
    if (s->state != SessionState::done || !compares_same_builds(*s, sides, fingerprint) ||
        !has_acceptable_self_check(s->conclusion))
      continue;
    for (Verdict& v : store.verdicts(s->id)) {
      const bool is_in_lanes = std::find(lanes.begin(), lanes.end(), v.series.lane) != lanes.end();
      if (is_in_lanes && v.series.benchmark == benchmark && answers_request(v, policy, request))
        return StoredAnswer{s->id, std::move(v)};
    }
  }
  return std::nullopt;
}

bool is_unfinished(Store& store, const VersionPair& sides) {
  const std::string fingerprint = this_machine().fingerprint;
  const std::vector<Session> stored_sessions = store.sessions();
  return std::any_of(stored_sessions.begin(), stored_sessions.end(), [&](const Session& s) {
    return s.state != SessionState::done && compares_same_builds(s, sides, fingerprint);
  });
}

}  // namespace harness
