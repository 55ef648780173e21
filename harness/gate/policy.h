// What the project's policy makes of measurements and verdicts: the tolerance of each contrast, the smallest absolute
// change, acknowledged regressions, and what a change would like to edit of it.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/model/figure.h"
#include "harness/model/model.h"
#include "harness/support/error.h"

namespace gate {

// The tolerance of a contrast: that of the last override that fits, and named then, but never so small that a change
// below the smallest absolute change would count.
Tolerance tolerance_of(const harness::Policy& policy, const harness::Series& series, std::span<const double> base);

// What the overrides that fit a series say together: the last one wins, key by key.
harness::Override in_force(const harness::Policy& policy, const harness::Series& series);
// Whether the override has a minimum in the unit of the series. A plain number fits any named metric but a time.
bool minimum_fits(const harness::Override& o, const harness::Series& series);
// Returns the description of a series, with the minimum that's in force. An override wins over the suite's own.
harness::Figure figure_of(const harness::Policy& policy, const harness::Series& series, double declared_minimum = 0);
// Whether a rule for these benchmarks and lanes, both globs, is for the series.
bool fits(const std::string& benchmarks, const std::string& lane, const harness::Series& series);
std::string minimum_text(const harness::Minimum& minimum);

// One finding for each acknowledgement that no longer holds.
std::vector<harness::Finding> ended_acknowledgements(const harness::Policy& policy, harness::Date today);

// Applies what measurement cannot know to confirmed verdicts: slower by less than the minimum is same, and slower
// within a valid acknowledgement is acknowledged. Returns what to say of acknowledgements that no longer hold.
std::vector<harness::Finding> apply_policy(const harness::Policy& policy, harness::Date today,
                                           std::span<harness::Verdict> verdicts);

// One finding per policy file that head edits; base's is in force, and head's counts after the merge.
std::vector<harness::Finding> policy_edits(const harness::Policy& base, const harness::Policy& head);

// Returns the verdicts that fail the gate for this benchmark, or nothing if bench.toml doesn't say.
std::optional<harness::FailOn> fail_on_of(const harness::Policy& policy, const harness::Series& series);
bool fails_on(const harness::Policy& policy, const harness::Series& series, harness::Shown verdict);

}  // namespace gate
