// The format of the files in baselines/accepted/, with which a change accepts its own slowdowns (docs/ci.md).
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/config/policy.h"
#include "harness/support/accepted_folder.h"

namespace harness {

// Advice has this in place of a reason.
inline constexpr const char* placeholder_reason = "WHY";

struct AcceptedFile {
  std::string id = {};      // It stays the same if the file is renamed, copied or edited.
  std::string base = {};    // the commit that the limits are relative to
  std::string commit = {};  // If set, the file only counts in comparisons that span this commit.
  std::vector<AcceptedSlowdown> slowdowns = {};
};

// Throws Error(usage) with the line and column. Messages call the file `path`.
AcceptedFile parse_accepted_file(const std::string& text, const std::string& path);
std::string accepted_file_text(const AcceptedFile& file);
// Returns a path from the project's folder. The file needs an id and a slowdown.
std::string accepted_file_path(const AcceptedFile& file);

// Parses "12%", or an amount in the metric's unit, such as "288 B". Throws Error(usage), which names `what`.
SlowdownLimit parse_slowdown_limit(const std::string& text, const std::string& what);
std::string slowdown_limit_text(const SlowdownLimit& limit);
// Returns the unit in which absolute limits of this series are written.
std::string limit_unit_of(const Series& series);

bool covers(const AcceptedSlowdown& accepted, const Series& series);
// Returns what all files allow the series together. Fractions multiply, except for points of a share. Within a file, an
// exact name wins over a pattern, and otherwise the last entry.
SlowdownLimit total_limit(std::span<const AcceptedSlowdown> all, const Series& series);
// Returns the largest change that the limit allows from the level `base`, on the scale of Verdict::change.
double allowed_change(const SlowdownLimit& limit, const Series& series, double base);

// Whether two hashes name one commit. Either may be abbreviated.
inline bool is_same_commit(const std::string& a, const std::string& b) {
  return !a.empty() && !b.empty() && (a.starts_with(b) || b.starts_with(a));
}

}  // namespace harness
