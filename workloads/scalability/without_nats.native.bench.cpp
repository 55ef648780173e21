// A build without libnats has these in place of the benchmarks of remote_*.native.bench.cpp, so that a run or a gate
// says that it left them out.
#include "harness/bench/bench.h"

namespace {

// A skipped benchmark never runs, so it needs no make() and no expect().
constexpr const char* no_libnats = "libnats isn't installed";
BENCH({.name = "scalability/remote/asks", .skip_reason = no_libnats});
BENCH({.name = "scalability/messages/paced", .skip_reason = no_libnats});

}  // namespace
