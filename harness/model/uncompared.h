// Describes a benchmark that both versions have, but that only the new one runs. If the change repaired it, its verdict
// is `new`, and otherwise `unsure`. Either way nothing is known about its speed, so no screen says that it passed.
#pragma once

#include <string>

#include "harness/model/memory_metrics.h"
#include "harness/model/model.h"

namespace harness {

inline bool only_runs_in_head(const Verdict& v) {
  return (v.verdict == VerdictKind::added || v.verdict == VerdictKind::unsure) &&
         (v.unmeasured == Unmeasured::failed || v.unmeasured == Unmeasured::skipped);
}

inline bool is_repaired(const Verdict& v) { return v.verdict == VerdictKind::added && only_runs_in_head(v); }

// Whether swarmperf refuses to measure the benchmark (process/protocol/refusal.h).
inline bool is_refused(const Verdict& v) {
  return v.verdict == VerdictKind::skipped && v.unmeasured == Unmeasured::incomparable;
}

// Whether it's slower than the last commit that builds, and nobody can tell whose slowdown that is.
inline bool is_unattributed(const Verdict& v) {
  return v.verdict == VerdictKind::unsure && v.unmeasured == Unmeasured::incomparable;
}

// Whether the benchmark belongs to a shard that didn't report it.
inline bool lacks_shard(const Verdict& v) {
  return v.verdict == VerdictKind::missing && v.unmeasured == Unmeasured::no_time;
}

// Whether the gate was asked for a figure other than the time, and has no way to measure it. The note has the reason.
inline bool is_unchecked_figure(const Verdict& v) {
  return is_unchecked_memory(v) || (v.verdict == VerdictKind::skipped && v.unmeasured == Unmeasured::not_counted);
}

// A gate with such a benchmark may exit with 0, but doesn't say PASS.
inline bool is_uncompared(const Verdict& v) {
  return only_runs_in_head(v) || is_refused(v) || is_unattributed(v) || is_unchecked_figure(v);
}

// Screens show this word instead of "new".
inline constexpr const char *repaired_word = "not compared", *repaired_row_word = "? not compared";

inline std::string uncompared_note(const std::string& base_failure) {
  return "not compared: only the new version runs; the old one: " + base_failure;
}

}  // namespace harness
