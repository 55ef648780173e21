// Helpers for the readers: convert other tools' dates, and make launches from values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/text/foreign_unit.h"

namespace harness {

// RFC 3339, or "2026-11-22 10:00:00.123"; a time without a zone is taken as UTC. Nanoseconds since 1970.
std::optional<std::int64_t> parse_time(const std::string& text);

// Makes a session of the kind "import", whose build is called `label`.
Record import_record(const std::string& label, const std::string& machine_class);

// Returns a list with this record. An initializer list would copy all values.
std::vector<Record> only(Record record);

Series foreign_series(const std::string& benchmark, const std::string& metric, const ForeignUnit& unit,
                      const std::string& lane);

// Returns why a value of that kind can't be right, or nullptr. 0 bytes are possible, but not a time of 0.
const char* why_impossible(MetricKind kind, double value);

// Converts the values from `unit` to its base unit. Throws BadFormat, beginning with `where`, if one is impossible or
// not finite.
Sample foreign_sample(Series series, std::vector<double> values, const ForeignUnit& unit, const std::string& where,
                      std::int64_t iterations = 1);

// Joins neighbouring values into batches if there are more than 50, and returns the median of each batch: one process
// may measure a quick benchmark 100,000 times.
std::vector<double> in_batches(const std::vector<double>& values);

Launch foreign_launch(std::int64_t round, const std::string& lane);

// Returns the shortest text that reads back as the same double.
std::string exact_text(double value);

}  // namespace harness
