#include "harness/versions/stale_builds.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "harness/builds/cached_build.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/version_isolation.h"

namespace harness {

bool shows_difference(const Verdict& verdict, bool counts_unsure) {
  if (verdict.verdict == VerdictKind::slower || verdict.verdict == VerdictKind::faster) return true;
  if (verdict.unmeasured == Unmeasured::failed_in_both) return false;
  if (verdict.verdict == VerdictKind::failed || verdict.unmeasured == Unmeasured::failed) return true;
  // The points of a history are never confirmed, so a step there is only unsure.
  return counts_unsure && verdict.verdict == VerdictKind::unsure &&
         verdict.lo.value_or(0) * verdict.hi.value_or(0) > 0 &&
         std::abs(verdict.change.value_or(0)) > verdict.tolerance / 2;
}

void rule_out_stale_builds(const VersionPair& sides, std::span<const Verdict> verdicts, Listener& listener,
                           bool counts_unsure) {
  if (!sides.base.footprints || !sides.head.footprints || sides.is_one_build) return;
  if (std::ranges::none_of(verdicts, [&](const Verdict& each) { return shows_difference(each, counts_unsure); }))
    return;
  for (const auto& [version, other] : {std::pair(&sides.base, &sides.head), std::pair(&sides.head, &sides.base)}) {
    const std::shared_ptr<CachedBuild>& build = version->footprints->cached_build;
    if (!build || !build->may_be_stale(other->footprints->manifest())) continue;
    const std::string difference =
        build->compare_with_clean_build([&](const std::string& line) { listener.say(line); });
    if (difference.empty()) continue;
    build->discard();
    other->footprints->cached_build->discard();
    throw NeedsIsolation(fmt::format("the cached build of {} is out of date: {}", version->build.label, difference));
  }
}

}  // namespace harness
