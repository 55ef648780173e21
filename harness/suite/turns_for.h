// Why versions that measure themselves by the wall clock take turns instead of sharing a core: they do not load the
// clock for that, read another one, or wait for threads or processes that compute; or the clock is not right on this
// machine. After a collision, as when both need the same port, a benchmark of any clock runs all alone.
#pragma once

namespace harness {

enum class TurnsFor { nothing, not_loaded, other_clock, several_threads, wrong_clock, collision };

}  // namespace harness
