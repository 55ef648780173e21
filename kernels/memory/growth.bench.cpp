// What a pool grows by while the blocks of a service change size with its load: in each of eight phases every block
// goes and blocks around another size come, as many bytes as before. A pool that does not collect keeps for each size
// what its phase needed.
#include "harness/bench/bench.h"
#include "kernels/memory/growth.cases.h"

namespace {

using namespace bench;

const std::vector<Metric> of_growth = {
    {.name = "growth_bytes", .unit = "B", .kind = Kind::bytes, .exact = true, .least_change = 4096}};

BENCH({.name = "memory/pool/growth", .metrics = of_growth, .make = [](const Params&) {
         return cases::pool_growth_case(kernels::memory::collect_for_coordination);
       }});
BENCH({.name = "memory/pool/growth", .metrics = of_growth, .impl = "uncollected", .make = [](const Params&) {
         return cases::pool_growth_case(kernels::memory::collect_never);
       }});

}  // namespace
