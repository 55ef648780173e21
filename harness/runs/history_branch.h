// The team's history in git: a branch whose files (store/run_files.h) are only ever added.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

namespace harness {

inline constexpr const char* history_branch = "swarmperf-history";

// Copies this project's runs that the database lacks from that branch, of this clone or of its remotes, into it. `say`
// gets the progress, and the names of files that can't be read. Returns whether the branch has any runs.
bool merge_history_branch(const std::string& db, const std::function<void(const std::string&)>& say);

// Writes the runs that the branch lacks into `folder`, and returns their number.
std::size_t write_new_run_files(const std::string& db, const std::string& folder);

}  // namespace harness
