// Puts the cause of a slowdown into words, and into JSON.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// A cause is also listed among the findings, for JSON and SQL. Views that show the row's cause leave that finding out.
Finding finding_of(const Cause& cause);
bool is_cause_finding(const Finding& finding);
// Whether the finding says that profiling wasn't possible.
bool is_no_profile_finding(const Finding& finding);

// Returns "lexer.go:114", or the file alone if no line is known.
std::string location_text(const Cause& cause);
// Returns "lexer.go:114", or "lexer.go:114 (removed)".
std::string location_text(const Suspect& suspect);
// Returns "most of the extra time is in"; the caller appends the function's name.
std::string share_text(const Cause& cause);
// Returns `came with 4f2a1c9e01 "Copy tokens" (commit 3 of 7)`, or "" if the commit is unknown.
std::string commit_text(const Cause& cause);
// Returns "suspects: lexer.go:114, lexer.go:9 (removed)", or "" if there are none.
std::string suspects_text(const Cause& cause);
// Returns the place for an annotation, as "lexer.go:114": the cause's line, or else its likeliest suspect, or "".
std::string likeliest_line(const Cause& cause);
// Returns everything that's known about the cause as one line, except for the text of the changed line.
std::string cause_text(const Cause& cause);

struct SharedCause {
  Cause cause;
  std::size_t others = 0;       // further benchmarks with the same cause
  bool names_platform = false;  // The benchmark has another cause on another platform.
};
// Keeps the first of the causes that have the same place and the same suspects.
std::vector<SharedCause> shared_causes(const std::vector<Cause>& causes);

nlohmann::json json_of(const Cause& cause);

}  // namespace harness
