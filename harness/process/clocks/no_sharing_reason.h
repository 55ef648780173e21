// The reasons why two versions that time themselves by the wall clock can't share a core, and run one after the other.
// They may not load the fair clock, may read a different clock, or may wait for busy threads or processes. The fair
// clock may also be wrong on this machine. After a collision, as when both versions need the same port, a benchmark
// runs alone, whichever clock it uses.
#pragma once

namespace harness {

enum class NoSharingReason { nothing, not_loaded, other_clock, several_threads, wrong_clock, collision, tail_metric };

}  // namespace harness
