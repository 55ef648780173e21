// Replaces the launches of one session by their medians.
#pragma once

#include <cstdint>

namespace harness {

class Connection;

// Launches that failed or were set aside keep their rows, without values. The caller needs a transaction.
void thin_session(Connection& connection, std::int64_t session);

}  // namespace harness
