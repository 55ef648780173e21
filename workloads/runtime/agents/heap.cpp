#include "workloads/runtime/agents/heap.h"

#include "workloads/runtime/agents/block_cache.h"
#include "workloads/runtime/agents/large_blocks.h"
#include "workloads/runtime/latency.h"

namespace workloads::agents {
namespace {

bool fits_block_cache(std::size_t bytes, std::size_t alignment) {
  return bytes <= kernels::memory::small_limit_bytes && alignment <= __STDCPP_DEFAULT_NEW_ALIGNMENT__;
}

}  // namespace

Quotas::Quotas(swarm::MemoryBudget budget) : budget_bytes_(budget.budget_bytes), memory_(std::move(budget), now_ns) {}

bool Quotas::join(swarm::AgentId agent) {
  return memory_.quota_bytes(agent) > 0 || memory_.join(agent, swarm::Usage::steady);
}

bool Quotas::reserve(swarm::AgentId agent, std::size_t bytes) {
  const std::lock_guard lock(mutex_);
  return join(agent) && memory_.reserve(agent, bytes);
}

void Quotas::release(swarm::AgentId agent, std::size_t bytes) {
  const std::lock_guard lock(mutex_);
  memory_.release(agent, bytes);
}

bool Quotas::remember(swarm::AgentId agent, std::uint64_t key, const std::string& value) {
  const std::lock_guard lock(mutex_);
  return join(agent) && memory_.put(agent, key, std::as_bytes(std::span(value)));
}

std::optional<std::string> Quotas::recall(swarm::AgentId agent, std::uint64_t key) {
  const std::lock_guard lock(mutex_);
  const kernels::memory::Tiers::Value value = memory_.get(agent, key);
  if (value.found == kernels::memory::Found::nowhere) return std::nullopt;
  return std::string(reinterpret_cast<const char*>(value.bytes.data()), value.bytes.size());
}

void Quotas::forget(swarm::AgentId agent, std::uint64_t key) {
  const std::lock_guard lock(mutex_);
  memory_.erase(agent, key);
}

void Quotas::leave(swarm::AgentId agent) {
  const std::lock_guard lock(mutex_);
  memory_.leave(agent);
}

double Quotas::used_share() const {
  const std::lock_guard lock(mutex_);
  return double(memory_.used_bytes()) / double(budget_bytes_);
}

Heap::Heap(Quotas& quotas, swarm::AgentId agent) : quotas_(quotas), agent_(agent) {}

Heap::~Heap() {
  if (reserved_bytes_ > 0) quotas_.release(agent_, reserved_bytes_);
}

// Reserves whole steps, so that small allocations rarely lock the quotas. If a whole step doesn't fit, reserves exactly
// the missing bytes.
[[gnu::noinline]] void Heap::reserve_quota(std::size_t missing_bytes) {
  const std::size_t rounded_bytes = std::max(missing_bytes, (missing_bytes / step_bytes + 1) * step_bytes);
  has_used_quota_ = true;
  if (quotas_.reserve(agent_, rounded_bytes)) {
    reserved_bytes_ += rounded_bytes;
  } else if (quotas_.reserve(agent_, missing_bytes)) {
    reserved_bytes_ += missing_bytes;
  } else {
    throw OutOfQuota();
  }
}

// Keeps one step in reserve, so that repeatedly allocating and freeing a block doesn't lock the quotas each time.
[[gnu::noinline]] void Heap::release_spare_quota() {
  const std::size_t spare_bytes = std::min(reserved_bytes_, free_bytes + reserved_bytes_ - used_bytes_) - step_bytes;
  quotas_.release(agent_, spare_bytes);
  reserved_bytes_ -= spare_bytes;
}

[[gnu::noinline]] void* Heap::allocate_uncached(std::size_t bytes, std::size_t alignment) {
  if (alignment > __STDCPP_DEFAULT_NEW_ALIGNMENT__) return std::pmr::new_delete_resource()->allocate(bytes, alignment);
  if (!large_blocks_) large_blocks_ = std::make_unique<detail::LargeBlocks>();
  return large_blocks_->allocate(bytes);
}

[[gnu::noinline]] void Heap::free_uncached(void* memory, std::size_t bytes, std::size_t alignment) {
  if (alignment <= __STDCPP_DEFAULT_NEW_ALIGNMENT__) return large_blocks_->free(memory, bytes);
  std::pmr::new_delete_resource()->deallocate(memory, bytes, alignment);
}

void* Heap::do_allocate(std::size_t bytes, std::size_t alignment) {
  const std::size_t spare_bytes = free_bytes + reserved_bytes_ - used_bytes_;
  if (bytes > spare_bytes) reserve_quota(bytes - spare_bytes);
  void* memory =
      fits_block_cache(bytes, alignment) ? detail::allocate_block(bytes) : allocate_uncached(bytes, alignment);
  used_bytes_ += bytes;
  return memory;
}

void Heap::do_deallocate(void* memory, std::size_t bytes, std::size_t alignment) {
  used_bytes_ -= bytes;
  // A large heap varies by more, so it may keep more of its quota.
  if (free_bytes + reserved_bytes_ - used_bytes_ >= 3 * step_bytes + used_bytes_ / 4) release_spare_quota();
  if (fits_block_cache(bytes, alignment)) return detail::free_block(memory, bytes);
  free_uncached(memory, bytes, alignment);
}

}  // namespace workloads::agents
