// Decides the verdict on one benchmark from the session's results and the project's policy. All verdicts come from
// verdict.cpp, so to find out why a row has its verdict, read that file and judge.h, which judges the numbers.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "harness/config/policy.h"
#include "harness/gate/contrast.h"
#include "harness/gate/slow_runs.h"
#include "harness/model/model.h"

namespace gate {

// Why a benchmark has no pairs. `kind` is missing, added, incomparable, failed, skipped or unsure. Only skipped and
// unsure have more than one possible `reason`.
struct Obstacle {
  harness::VerdictKind kind;
  std::string why;  // a message for the user
  harness::Unmeasured reason = harness::Unmeasured::none;
  std::string base_failure = {};  // how the old version failed, if it did
};

// The result of the new pairs, for a benchmark that looked slower or faster.
struct ConfirmationResult {
  Confirmation confirmation;
  double adjusted_p = 1;  // corrected for all benchmarks that the session measured again
  std::size_t pairs = 0;
  std::string failure = {};       // the error message, or ""
  std::string base_failure = {};  // the old version's error message, or ""
  bool recorded = false;          // uses rounds of a file that weren't judged before, instead of new pairs
  bool is_first_look = false;     // these values weren't judged before, so no new pairs were needed
};

// Everything that a finished session knows about a benchmark.
struct Evidence {
  Contrast contrast;  // the series, and the pairs if there are any
  std::optional<Obstacle> obstacle = {};
  Judged judged = {};
  double tolerance = 0;  // as a fraction
  harness::Pairing pairing = harness::Pairing::none;
  std::optional<ConfirmationResult> recheck = {};   // the confirmation, if one was needed
  Contrast fresh = {};                              // the confirmation's pairs
  harness::Note remark = {};                        // such as the source of noise
  std::optional<double> layout_spread = {};         // the part of the spread that code layout causes
  std::string source = {};                          // file:line where head declares it
  bool runs_unchanged_code = false;                 // the same machine code on the same data: nothing was measured
  std::vector<std::string> changed_functions = {};  // only those that the benchmark reaches
  bool lacks_long_run = false;                      // time ran out before long runs could rule out a rare cost
  bool has_open_plain_pair = false;         // It looked slower, and wasn't repeated because the gate was red already.
  std::string long_run_contradiction = {};  // how unfinished long runs contradict a slowdown, if they do
  std::size_t far_slower_pairs = 0;         // time ran out, but so many pairs prove a slowdown (rule.h)
  bool lacks_pairs = false;                 // time ran out before it was settled
  SlowRuns slow_runs = {};                  // only if they decide the verdict, or forbid a pass
  bool is_slower_by_mean = false;
  std::vector<harness::OtherMetric> other_metrics = {};
};

harness::Verdict decide(const Evidence& evidence, const harness::Policy& policy, harness::Date today);

// Takes all verdicts of a session. If nothing was measured, benchmarks that fail in both versions count as failed, not
// as skipped, and those with unreadable results as unsure, so that no gate passes without a measurement.
void fail_if_nothing_was_measured(std::span<harness::Verdict> verdicts);

// The steps of decide():

// Returns the verdict before confirmation. Apparent changes are still unsure, unless they were judged exactly.
harness::Verdict verdict_of(const Contrast& contrast, const Judged& judged, double tolerance);
// Adds the result of the confirmation.
void apply(const Confirmation& confirmation, double adjusted_p, std::size_t pairs, const Judged& first,
           harness::Verdict& verdict);
// Makes these the pairs that decided the verdict, and takes its medians from them.
void set_deciding_pairs(const Contrast& pairs, harness::Verdict& verdict);
// Applies the project's rules: a change below the minimum is `same`, and a slowdown that somebody accepted is
// acknowledged.
void apply_policy(const harness::Policy& policy, harness::Date today, harness::Verdict& verdict);

}  // namespace gate
