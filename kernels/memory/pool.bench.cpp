// The pool against malloc on the same pattern: random blocks of a live set are freed and others take their place, first
// and last byte written, and checked before the block goes. The pattern repeats with every operation, so bytes in use
// are the same whenever they are read. malloc is not told the size when a block is freed; the pool is.
#include "kernels/memory/pool.h"

#include <algorithm>
#include <memory>
#include <optional>

#include "harness/bench/bench.h"
#include "kernels/memory/pool.cases.h"

namespace {

using namespace bench;
using namespace cases;
using kernels::memory::Pool;

// A pool that collects where less than so many per cent are live; 0: one without a setting.
template <int percent>
struct PoolBlocks {
  char* allocate(std::size_t bytes) { return static_cast<char*>(pool.allocate(bytes)); }
  void free(char* block, std::size_t bytes) { pool.free(block, bytes); }
  Pool pool = percent == 0 ? Pool() : Pool(SIZE_MAX, percent / 100.0);
};

template <class Blocks>
auto live_set_op(std::shared_ptr<LiveSet<Blocks>> set) {
  return op([set] { set->replace_all(); })
      .items(steps_per_op)
      .metric("in_use_bytes", [set] { return double(set->live_bytes()); })
      .expect([set]() -> std::string {
        return set->damaged() == 0 ? "" : std::to_string(set->damaged()) + " blocks were damaged";
      });
}

// What a pool holds, and which share of it is in use as it was asked for: the middle over many operations of a pool of
// their own, because it changes from one to the next, and how many were timed must not decide what is told.
struct Held {
  double committed_bytes, live_share, trimmed_live_share;
};
template <int percent>
Held held(const BlockPattern& pattern) {
  constexpr std::size_t operations = 65;
  LiveSet<PoolBlocks<percent>> set(pattern);
  Pool& pool = set.blocks.pool;
  const auto middle = [&](auto value) {
    std::vector<double> values;
    for (std::size_t i = 0; i < operations; ++i) {
      set.replace_all();
      values.push_back(value());
    }
    std::nth_element(values.begin(), values.begin() + operations / 2, values.end());
    return values[operations / 2];
  };
  const auto committed_bytes = [&] { return double(pool.statistics().committed_bytes()); };
  const auto live_share = [&] { return double(pool.statistics().live_bytes()) / committed_bytes(); };
  const auto trimmed_live_share = [&] {
    pool.trim();
    return live_share();
  };
  return {middle(committed_bytes), middle(live_share), middle(trimmed_live_share)};
}

template <int percent>
std::unique_ptr<Work> pool_case(const BlockPattern& pattern) {
  auto set = std::make_shared<LiveSet<PoolBlocks<percent>>>(pattern);
  const auto once = [pattern, known = std::make_shared<std::optional<Held>>()] {
    if (!*known) *known = held<percent>(pattern);
    return **known;
  };
  return live_set_op(set)
      .metric("committed_bytes", [once] { return once().committed_bytes; })
      .metric("live_share", [once] { return once().live_share; })
      .metric("trimmed_live_share", [once] { return once().trimmed_live_share; })
      .expect([set]() -> std::string {
        if (set->damaged() > 0) return std::to_string(set->damaged()) + " blocks were damaged";
        return near(double(set->live_bytes()), 0)(double(set->blocks.pool.statistics().live_bytes()));
      });
}

std::unique_ptr<Work> malloc_case(BlockPattern pattern) {
  return live_set_op(std::make_shared<LiveSet<MallocBlocks>>(std::move(pattern)));
}

const Metric in_use = {.name = "in_use_bytes", .unit = "B", .kind = Kind::bytes, .exact = true};
const std::vector<Metric> of_pool = {
    in_use,
    {.name = "committed_bytes", .unit = "B", .kind = Kind::bytes, .exact = true},
    {.name = "live_share", .unit = "1", .better = Better::more, .kind = Kind::share, .exact = true},
    {.name = "trimmed_live_share", .unit = "1", .better = Better::more, .kind = Kind::share, .exact = true}};

BENCH({.name = "memory/pool/mixed", .version = 2, .metrics = of_pool, .make = [](const Params&) {
         return pool_case<0>(mixed_blocks());
       }});
BENCH({.name = "memory/pool/mixed", .version = 2, .metrics = {in_use}, .impl = "malloc", .make = [](const Params&) {
         return malloc_case(mixed_blocks());
       }});
// The pool as training and as coordination set it.
BENCH({.name = "memory/pool/collected",
       .version = 2,
       .params = grid("percent", {75, 85}),
       .metrics = of_pool,
       .make = [](const Params& p) {
         return p["percent"] == 75 ? pool_case<75>(mixed_blocks()) : pool_case<85>(mixed_blocks());
       }});
BENCH({.name = "memory/pool/small", .version = 2, .metrics = of_pool, .make = [](const Params&) {
         return pool_case<0>(small_blocks());
       }});
BENCH({.name = "memory/pool/small", .version = 2, .metrics = {in_use}, .impl = "malloc", .make = [](const Params&) {
         return malloc_case(small_blocks());
       }});

}  // namespace
