// An agent's heap. It holds the agent's coroutine frame, and everything that the agent allocates through std::pmr:
//
//   std::pmr::vector<float> weights(1000, &self.heap());
//
// Allocations count against the agent's quota (state/agent_memory.h); remembered values are evicted to make room if
// possible. Exceeding the quota throws OutOfQuota. If the agent doesn't catch it, only that agent ends.
#pragma once

#include <memory>
#include <memory_resource>
#include <mutex>
#include <new>
#include <optional>
#include <string>

#include "workloads/runtime/state/agent_memory.h"

namespace workloads::agents {

// Thrown if an allocation would exceed the agent's quota.
struct OutOfQuota : std::bad_alloc {
  // Returns the text that AgentExit::why shows.
  const char* what() const noexcept override { return "the agent's memory quota is used up"; }
};

// The memory quotas of all agents. An agent is registered on first use. Thread-safe.
class Quotas {
 public:
  explicit Quotas(swarm::MemoryBudget budget);
  // Counts heap memory against the agent's quota. Returns false if it doesn't fit.
  bool reserve(swarm::AgentId agent, std::size_t bytes);
  // Releases bytes that reserve() has counted.
  void release(swarm::AgentId agent, std::size_t bytes);
  // Stores a value under a key (Context::remember). Returns false if it doesn't fit.
  bool remember(swarm::AgentId agent, std::uint64_t key, const std::string& value);
  // Returns the value that is stored under the key, if any.
  std::optional<std::string> recall(swarm::AgentId agent, std::uint64_t key);
  // Deletes the value that is stored under the key, if any.
  void forget(swarm::AgentId agent, std::uint64_t key);
  // Deletes the agent's values, and divides its quota among the others.
  void leave(swarm::AgentId agent);
  // Returns the fraction of the budget that remembered values and heaps use.
  double used_share() const;

 private:
  bool join(swarm::AgentId agent);

  const std::size_t budget_bytes_;
  mutable std::mutex mutex_;
  swarm::AgentMemory memory_;
};

namespace detail {
class LargeBlocks;  // See large_blocks.h.
}

// May be used only while its agent is running.
class Heap : public std::pmr::memory_resource {
 public:
  Heap(Quotas& quotas, swarm::AgentId agent);
  ~Heap() override;
  // Returns the number of bytes that are allocated now.
  std::size_t used_bytes() const { return free_bytes + reserved_bytes_ - spare_bytes_; }
  // Returns whether the heap has ever asked the quotas for memory.
  bool has_used_quota() const { return has_used_quota_; }

 private:
  // The first `free_bytes` aren't counted, so an agent that only waits is never registered with the quotas.
  static constexpr std::size_t free_bytes = 4096, step_bytes = 32 * 1024;

  void reserve_quota(std::size_t missing_bytes);
  void set_reserved_bytes(std::size_t bytes);
  void* allocate_uncached(std::size_t bytes, std::size_t alignment);
  void free_uncached(void* memory, std::size_t bytes, std::size_t alignment);
  void* do_allocate(std::size_t bytes, std::size_t alignment) override;
  void do_deallocate(void* memory, std::size_t bytes, std::size_t alignment) override;
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }

  Quotas& quotas_;
  const swarm::AgentId agent_;
  bool has_used_quota_ = false;
  std::size_t reserved_bytes_ = 0;
  // These are the bytes that can be allocated without the quotas, and the number at which some are given back.
  std::size_t spare_bytes_ = free_bytes, max_spare_bytes_ = 3 * step_bytes;
  std::unique_ptr<detail::LargeBlocks> large_blocks_;  // It's created on first use.
};

}  // namespace workloads::agents
