// Keeps the ids of rows small. Earlier versions added the highest id to those of merged rows, which doubled them with
// each CI job. At the limit of 2^63 - 1, SQLite chooses ids at random, so they no longer give the order of the rows.
#pragma once

#include <string>

#include "harness/store/connection.h"

namespace harness {

// Returns the terms of an ORDER BY that sorts rows as they were added. The column `time` has that moment.
std::string order_of_addition(const std::string& alias, const std::string& time);

// Numbers the rows anew if a table has huge ids. It does nothing while another process adds to a session.
void repair_huge_ids(Connection& connection);

}  // namespace harness
