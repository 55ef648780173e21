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
  bool has_summary = false;   // whether the output has the usual summary of one of these tools
};

// If `pattern` isn't "", its first group is the number of requests. The numbers from several lines are added up.
// `k6_export` is the file that k6 writes for K6_SUMMARY_EXPORT, even if the script's handleSummary() replaces its
// output.
LoadReport read_load_output(const std::string& output, const std::string& pattern = "",
                            const std::string& k6_export = "");

// Returns whether the command starts a tool whose failed requests only show in its summary.
bool only_prints_errors(const std::vector<std::string>& command);

// Returns why the load's duration wouldn't follow the server's speed, and what to change; or "".
std::string load_problem(const std::vector<std::string>& command, bool has_pattern);

}  // namespace harness
