// Stores the cause of a slowdown as the facts of a finding, from which screens, comments and files read it back.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <span>
#include <string>

#include "harness/model/cause.h"

namespace harness {

Finding finding_of(const Cause& cause);
// Returns nothing if the finding is about something else.
std::optional<Cause> cause_in(const Finding& finding);
// Returns the cause of a verdict, if one was searched for.
std::optional<Cause> cause_for(const Verdict& verdict, std::span<const Finding> findings);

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

nlohmann::json json_of(const Cause& cause);

}  // namespace harness
