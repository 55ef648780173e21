// Stores a history as small databases that never change, one for each run with its comparisons, so that git can keep
// them. They have each process's median, the verdicts, and the hashes of the code. A whole schema would be most of such
// a file, so it only has the tables of a run, without indexes and constraints.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

struct RunFile {
  std::string name;  // such as "2026-12/NANOSECONDS-UUID.db", by the last session, so that names sort by time
  std::vector<std::int64_t> sessions;
};

// Returns a file for each finished run or import. If a run gets another comparison, it gets another name.
std::vector<RunFile> run_files_of(std::span<const Session> sessions);

// Returns the UUID in a file's name, or "" if it's the name of something else.
std::string uuid_in(const std::string& name);

// Writes the files below `folder`, with the sessions of the database `from`.
void write_run_files(const std::string& from, std::span<const RunFile> files, const std::string& folder);

}  // namespace harness
