// Describes a change in everyday words: "takes 2.9 times as long", "is 33 % faster".
#pragma once

#include <string>

#include "harness/model/model.h"

namespace harness {

// Returns the phrase that follows the name of a slower or faster benchmark.
std::string effect_text(const Verdict& verdict);

// Ranks changes by size: 1 means unchanged, and the ratios 2 and 0.5 both give 2. A change without a ratio is infinite.
double size_of_effect(const Verdict& verdict);

// Returns the number of pairs behind a verdict: "8", or "8 + 12" if the confirmation took 12 more.
std::string pairs_text(const Verdict& verdict);

}  // namespace harness
