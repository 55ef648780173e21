// Formats gains and losses for all answers and lists of an optimisation loop: in per cent or, for a factor of 2 or
// more, as a factor. A percentage hides large differences: both 43 and 65 times as fast are "98 % less".
#pragma once

#include <optional>
#include <string>

#include "harness/model/model.h"

namespace harness {

// The journal stores changes as fractions of the old value; positive is worse. If the old value was 0, the change is
// infinite, and the text only gives the direction.
struct RelativeChange {
  double change = 0;
  std::optional<double> lo = {}, hi = {};
};

// Names what changed: "parse" for its time, "train's loss" for another number.
std::string changed_name(const Series& series);

// Returns the phrase that follows changed_name(): "takes 2.1 % less [1.6, 2.6]" or "takes the same time". With `than`,
// such as "at the start", the phrase is "is 43 times as fast as at the start [41, 45]". `v` is any verdict on the same
// benchmark; it supplies the series and the old value.
std::string change_in_words(const RelativeChange& gain, const Verdict& v, const std::string& than = "");

// The short form for lists: "2.1 %", "-2.1 %" for a loss, or "43 times as fast". The interval has the same unit.
std::string gain_text(const RelativeChange& gain, const Verdict& v);
std::string gain_interval(const RelativeChange& gain, const Verdict& v);

}  // namespace harness
