// Finds the numbers in a line that was written for people, each with its unit.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/process/scripts/figures.h"
#include "harness/text/foreign_unit.h"

namespace harness {

// A number and the word after it, with their place in a line.
struct Amount {
  Reading reading;
  std::size_t begin = 0, end = 0;

  ForeignUnit unit() const { return foreign_unit(reading.unit); }
  bool is_time() const { return unit().kind == MetricKind::time; }
  bool is_speed() const { return is_time() || unit().better == Better::more; }
  bool is_measurement() const { return is_speed() || unit().kind == MetricKind::bytes; }
};

// Removes a time stamp, the spaces in "1 204 ops/s", and the spread in "12.4 ± 0.3 ms". Other spaces and the borders of
// tables become plain spaces.
std::string simplified_line(std::string line);

// Takes a simplified line. Numbers within a word, and those after ±, are left out.
std::vector<Amount> amounts_in(const std::string& line);

// Converts a reading to another unit of the same quantity, as from ms to s, or from Kreq/s to Mreq/s. Returns nothing
// if they measure different things.
std::optional<Reading> converted(Reading reading, const std::string& unit);

// Whether `dotted` is more likely 1804 than 1.804, because `whole`, a value of the same figure, has no decimals and
// would otherwise be far larger.
bool has_point_for_thousands(const Reading& dotted, const Reading& whole);

}  // namespace harness
