// Fills in what sessions from before schema 9 didn't store: which pairs were replaced, and each verdict's pairs, cause,
// allocations and remarks. It has to infer them from rounds, medians and findings, which no other code may do. Such
// sessions come from old databases, exports, servers and histories' branches, and their `outcome` is ''.
#pragma once

#include "harness/store/connection.h"

namespace harness {

// Call it inside a transaction. It changes nothing if there are no such sessions.
void complete_earlier_results(Connection& connection);

// The statement that marks their replaced launches. It's valid in both SQLite and PostgreSQL.
extern const char* const mark_replaced_launches;

}  // namespace harness
