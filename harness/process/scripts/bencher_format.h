// Knows the shape and the units of Bencher Metric Format: {"benchmark": {"measure": {"value": 1}}}.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace harness {

struct BencherMeasure {
  const char *name, *metric, *unit;
};
// These are Bencher's built-in measures, with the unit that it gives each.
inline constexpr BencherMeasure bencher_measures[] = {{"latency", "time", "ns"},
                                                      {"throughput", "items_per_second", "ops/s"},
                                                      {"build-time", "build_time", "s"},
                                                      {"file-size", "file_size", "B"}};

// Finds a measure by its slug or its name: "file-size" is "File Size". Returns null if it isn't built in.
const BencherMeasure* find_bencher_measure(const std::string& measure);

// Converts version 1, in which a benchmark has a list of parameters and measures. The parameters become part of the
// name. Throws nlohmann::json::exception if a member is missing or has the wrong type.
nlohmann::json without_bencher_parameters(nlohmann::json document);

}  // namespace harness
