// A build that an earlier command left in the cache may come from another code generator, interpreter or package, and
// no cache key can list them all. So such a build is checked before a difference is blamed on the change.
#pragma once

#include <span>

#include "harness/model/listener.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Among many benchmarks, some `unsure` one nearly always seems to differ. That's only worth two clean builds if it
// blocks a merge or becomes part of a history.
bool shows_difference(const Verdict& verdict, bool counts_unsure);

// If the verdicts show a difference, builds each version from scratch that has outputs of an earlier command, once per
// process. If its code differs, this removes both versions from the cache, and throws NeedsIsolation, so that the
// comparison begins again.
void rule_out_stale_builds(const VersionPair& sides, std::span<const Verdict> verdicts, Listener& listener,
                           bool counts_unsure = true);

}  // namespace harness
