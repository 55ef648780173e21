#include "harness/compare/earlier_slowdowns.h"

#include <algorithm>

#include "harness/compare/comparison.h"

namespace harness {

void accept_earlier_slowdowns(std::span<Verdict> verdicts, const Request& request, Tools& tools) {
  std::vector<std::string> patterns;
  for (const Verdict& v : verdicts) {
    if (shown_as(v) == Shown::slower) patterns.push_back("is:" + v.series.benchmark);
  }
  if (request.broken_base.empty() || request.skips_broken_commits || patterns.empty()) return;
  Request alone = request;
  alone.kind = SessionKind::ab;
  alone.measuring.filter = Filter(patterns);
  alone.skips_broken_commits = true;
  alone.find_causes = alone.resume = alone.fail_fast = false;
  tools.listener.say("note: measuring this change without the commits that broke its base");
  std::vector<Verdict> of_change;
  std::string reason = "it came with the commits before this change";
  try {
    of_change = build_and_compare(alone, tools, {}).verdicts;
  } catch (const Error& error) {
    if (error.is_interrupt() || error.exit == Exit::store) throw;
    reason = "it may have come with the commits before this change, which doesn't build without them";
  }
  for (Verdict& v : verdicts) {
    const auto is_still_open = [&](const Verdict& other) {
      const bool is_cleared = other.verdict == VerdictKind::same || other.verdict == VerdictKind::faster ||
                              (other.verdict == VerdictKind::unsure && other.hi && v.lo && *other.hi < *v.lo);
      return other.series.benchmark == v.series.benchmark && other.series.lane == v.series.lane &&
             other.series.metric == v.series.metric && !is_cleared;
    };
    if (shown_as(v) != Shown::slower || std::ranges::any_of(of_change, is_still_open)) continue;
    v.accepted = {.owner = "swarmperf", .reason = reason};
    v.acknowledged = v.accepted.text();
    v.note = reason + (v.note.empty() ? "" : "; " + v.note);
  }
}

}  // namespace harness
