// The patterns of memory/pool, through an agent's heap(), with its quota. With impl=malloc, the same agent calls
// malloc. Its live share is that of the process's resident growth.
#include <malloc.h>

#include <cstring>
#include <functional>
#include <memory_resource>

#include "harness/bench/bench.h"
#include "kernels/memory/growth.cases.h"
#include "kernels/memory/pool.cases.h"
#include "workloads/allocated_bytes.h"
#include "workloads/peak_memory.h"
#include "workloads/runtime/agents/system.h"

namespace workloads::agents {
namespace {

struct AgentHeapBlocks {
  explicit AgentHeapBlocks(Context& self) : heap(&self.heap()) {}
  char* allocate(std::size_t bytes) const { return static_cast<char*>(heap->allocate(bytes)); }
  void free(char* block, std::size_t bytes) const { heap->deallocate(block, bytes); }
  static double held_bytes() { return allocated_bytes(); }
  std::pmr::memory_resource* heap;
};

// Only pages that were written are resident.
struct FilledHeapBlocks : AgentHeapBlocks {
  using AgentHeapBlocks::AgentHeapBlocks;
  char* allocate(std::size_t bytes) const {
    return static_cast<char*>(std::memset(AgentHeapBlocks::allocate(bytes), 1, bytes));
  }
};

struct AgentMallocBlocks : cases::MallocBlocks {
  explicit AgentMallocBlocks(Context&) {}
};

// An agent that replaces blocks of its live set whenever it gets a message. It runs on the calling thread.
template <class Blocks>
class AllocatingAgent {
 public:
  explicit AllocatingAgent(const cases::BlockPattern& pattern) : address_(system_.spawn(serve, this, pattern)) {}
  // Returns the number of blocks that were damaged, or nothing if the agent has failed.
  std::optional<std::size_t> replace_blocks() {
    damaged_.reset();
    system_.send(address_, "");
    system_.run();
    return damaged_;
  }
  std::size_t live_bytes() const { return blocks_->live_bytes(); }

 private:
  static Agent serve(Context& self, AllocatingAgent* agent, cases::BlockPattern pattern) {
    cases::LiveSet<Blocks> blocks(pattern, self);
    agent->blocks_ = &blocks;
    while (const Message message = co_await self.receive()) {
      blocks.replace_all();
      agent->damaged_ = blocks.damaged();
    }
  }
  std::optional<std::size_t> damaged_;
  const cases::LiveSet<Blocks>* blocks_ = nullptr;
  System system_{{.workers = 1, .agents = 1, .caller_works = true}};
  const Address address_;
};

double mean_live_share(const cases::BlockPattern& pattern) {
  constexpr int operations = 16;
  malloc_trim(0);  // What earlier work has freed would otherwise be used again without any growth.
  const double initial_bytes = resident_bytes();
  AllocatingAgent<FilledHeapBlocks> agent(pattern);
  double sum = 0;
  for (int i = -operations; i < operations && agent.replace_blocks(); ++i) {
    if (i >= 0) sum += double(agent.live_bytes()) / (resident_bytes() - initial_bytes);
  }
  return sum / operations;
}

std::string damage_problem(std::optional<std::size_t> damaged) {
  return !damaged ? "the agent has failed" : *damaged > 0 ? "blocks were damaged" : "";
}

template <class Blocks>
auto heap_operation(const cases::BlockPattern& pattern, int warm_ups = 0) {
  const auto agent = std::make_shared<AllocatingAgent<Blocks>>(pattern);
  for (int i = 0; i < warm_ups; ++i) agent->replace_blocks();
  return bench::op([agent] { return agent->replace_blocks(); }).items(cases::steps_per_op).expect(damage_problem);
}

BENCH({.name = "memory/heap/mixed",
       .version = 2,
       .metrics = {{.name = "live_share",
                    .unit = "1",
                    .better = bench::Better::more,
                    .kind = bench::Kind::share,
                    .least_change = 0.05}},
       .make = [](const bench::Params&) {
         return heap_operation<AgentHeapBlocks>(cases::mixed_blocks()).metric("live_share", [] {
           return mean_live_share(cases::mixed_blocks());
         });
       }});
BENCH({.name = "memory/heap/mixed", .version = 2, .impl = "malloc", .make = [](const bench::Params&) {
         // malloc is much slower until it has touched its pages, which would flatter the heap.
         return heap_operation<AgentMallocBlocks>(cases::mixed_blocks(), 4000);
       }});
BENCH({.name = "memory/heap/small",
       .make = [](const bench::Params&) { return heap_operation<AgentHeapBlocks>(cases::small_blocks()); }});
BENCH({.name = "memory/heap/small", .impl = "malloc", .make = [](const bench::Params&) {
         return heap_operation<AgentMallocBlocks>(cases::small_blocks());
       }});

Agent change_block_sizes(Context& self, cases::Growth* growth) {
  *growth = cases::Service<AgentHeapBlocks>(self).all_phases();
  co_return;
}

const bench::Metric heap_growth = {
    .name = "growth_bytes", .unit = "B", .kind = bench::Kind::bytes, .least_change = 65536};

BENCH({.name = "memory/heap/growth", .metrics = {heap_growth}, .make = [](const bench::Params&) {
         const auto system = std::make_shared<System>(SystemOptions{.workers = 1, .agents = 1, .caller_works = true});
         return cases::growth_case([system] {
           cases::Growth growth{.damaged = 1};  // This fails the check unless the agent finishes.
           system->spawn(change_block_sizes, &growth);
           system->run();
           return growth;
         });
       }});
BENCH({.name = "memory/heap/growth", .metrics = {heap_growth}, .impl = "uncollected", .make = [](const bench::Params&) {
         return cases::pool_growth_case(kernels::memory::collect_never);
       }});

}  // namespace
}  // namespace workloads::agents
