// The team's history in git: a branch whose files (store/run_files.h) are only ever added.
#pragma once

#include <cstddef>
#include <functional>
#include <limits>
#include <string>

namespace harness {

inline constexpr const char* history_branch = "swarmperf-history";

// Copies the runs that the database lacks from that branch, of this clone or of its remotes, into it. Only the `newest`
// files count. `say` gets the progress, and the names of files that can't be read.
void merge_history_branch(const std::string& db, const std::function<void(const std::string&)>& say,
                          std::size_t newest = std::numeric_limits<std::size_t>::max());

// Writes the runs that the branch lacks into `folder`, and returns their number.
std::size_t write_new_run_files(const std::string& db, const std::string& folder);

}  // namespace harness
