// The live agent dashboard served by `swarmperf watch --http`. The build embeds page.html, with page.mjs inlined.
// The page polls /state.json for {"measurement", "agents", "others"}; if a part is unavailable, its "missing" key gives
// the reason.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace live {

extern const char* const page;

// Reads the status file of a running system (workloads/runtime/monitor/status_file.h). Adds "silent_s": the seconds
// since the last update, or 0 while updates arrive on time.
nlohmann::json read_agent_status(const std::string& path);
// Reads the status files that other processes write next to `path`, and returns those that are still being updated.
nlohmann::json read_sibling_statuses(const std::string& path);

}  // namespace live
