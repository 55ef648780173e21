// Identifies the platforms that can't guarantee that a benchmark has warmed up.
#pragma once

#include <string_view>

namespace harness {

// JMH warms up for a fixed time, and a JVM whose compiler isn't done by then runs slower code for the rest of that
// process. Two such processes can differ by a third, so a difference in a few pairs means little.
inline bool may_not_be_warm(std::string_view platform) { return platform == "jvm"; }

}  // namespace harness
