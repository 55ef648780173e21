// A build without libnats has these in place of the benchmarks of remote_*.native.bench.cpp, so that a run or a gate
// says that it left them out.
#include "harness/bench/bench.h"

namespace {

using bench::grid;

// A skipped benchmark never runs, so it needs no make() and no expect().
constexpr const char* no_libnats = "libnats isn't installed";
BENCH({.name = "scalability/remote/asks",
       .params = grid("askers", {1, 20}) * grid("bytes", {64, 16384}),
       .skip_reason = no_libnats});
BENCH({.name = "scalability/messages/paced",
       .params = grid("agents", {10, 50}) * grid("rate", {100, 200}),
       .skip_reason = no_libnats});

}  // namespace
