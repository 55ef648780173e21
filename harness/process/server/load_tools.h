// Parses the flags and the output of load generators: ab, hey, oha, k6, h2load, wrk, pgbench and redis-benchmark. Most
// of them exit with 0 even if every request fails. The output is recognised by its text, so this also works if a script
// starts the tool.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace harness {

struct LoadReport {
  std::int64_t requests = 0;  // 0 if the output has no count; for k6, iterations
  std::string errors = {};    // the first line that reports failed requests, or ""
};

// If `pattern` isn't "", its first group is the number of requests. The numbers from several lines are added up.
LoadReport read_load_output(const std::string& output, const std::string& pattern = "");

// Returns what to change if the command runs a known tool for a fixed time, such as "replace -z with -n 200", or "".
std::string advice_for_fixed_time(const std::vector<std::string>& command);

}  // namespace harness
