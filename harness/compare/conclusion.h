// Derives the conclusion of a comparison, which the session stores and every screen shows.
#pragma once

#include "harness/compare/comparison_result.h"
#include "harness/runs/open_session.h"

namespace harness {

// Returns the command's exit codes, worst first. For `ab`, neither a slower nor an unsure benchmark is a failure.
std::vector<Exit> command_exits(const ComparisonResult& comparison);

// The self-check is taken from the session. The rest follows from the verdicts against base and the last release.
Conclusion conclusion_of(const ComparisonResult& comparison);
// Returns the conclusion of a comparison that ended with an error.
Conclusion conclusion_of(const Error& error);
Result result_of(Exit error);

// Stores a session for a gate that failed before its session was opened, so that `log` and the report agree with its
// exit code. Usage errors aren't stored.
void store_failed_gate(Store& store, const NewSession& gate, const Error& error);

}  // namespace harness

#include "compat/names/conclusion.h"
