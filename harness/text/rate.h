// Recognises rates and units of time as other tools write them. Rates are stored as counts, but people expect changes
// of throughput in per cent, as with times.
#pragma once

#include <optional>
#include <string>

#include "harness/model/model.h"

namespace harness {

// One unit is `times / by` seconds. A single factor would be inexact: 1e-9 has no exact double, but 1e9 does.
struct Seconds {
  double times = 1, by = 1;
};
// Parses a lower-case unit such as "ms", "min" or "hours". Returns nothing if it isn't a unit of time.
std::optional<Seconds> seconds_in(const std::string& word);

// Recognises units such as "1/s", "GFLOP/s", "req/min" and "fps".
bool is_rate(const std::string& unit);

// Returns head / base of a rate whose old median is `base`, or nothing if it isn't a rate. `change` is as in a Verdict.
std::optional<double> ratio_of_rate(double change, const Series& series, double base);

// Like change_text() in text.h, but shows the change of a rate as a percentage of `base`: "-19.9 %".
std::string change_text(double change, const Series& series, double base);
std::string change_text(double change, const Verdict& verdict);

}  // namespace harness
