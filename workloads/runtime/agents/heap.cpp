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
    set_reserved_bytes(reserved_bytes_ + rounded_bytes);
  } else if (quotas_.reserve(agent_, missing_bytes)) {
    set_reserved_bytes(reserved_bytes_ + missing_bytes);
  } else {
    throw OutOfQuota();
  }
}

// A large heap varies by more, so it may keep three steps and a quarter of what it uses.
void Heap::set_reserved_bytes(std::size_t bytes) {
  spare_bytes_ += bytes - reserved_bytes_;
  reserved_bytes_ = bytes;
  max_spare_bytes_ = (12 * step_bytes + free_bytes + bytes) / 5;
}

[[gnu::noinline]] void* Heap::allocate_uncached(std::size_t bytes, std::size_t alignment) {
  if (bytes > spare_bytes_) reserve_quota(bytes - spare_bytes_);
  void* memory = nullptr;
  if (fits_block_cache(bytes, alignment)) {
    memory = detail::allocate_block(bytes);
  } else if (alignment > __STDCPP_DEFAULT_NEW_ALIGNMENT__) {
    memory = std::pmr::new_delete_resource()->allocate(bytes, alignment);
  } else {
    if (!large_blocks_) large_blocks_ = std::make_unique<detail::LargeBlocks>();
    memory = large_blocks_->allocate(bytes);
  }
  spare_bytes_ -= bytes;
  return memory;
}

[[gnu::noinline]] void Heap::free_uncached(void* memory, std::size_t bytes, std::size_t alignment) {
  if (spare_bytes_ >= max_spare_bytes_) {
    // One step stays, so that repeatedly allocating and freeing a block doesn't lock the quotas each time.
    const std::size_t released_bytes = std::min(reserved_bytes_, spare_bytes_) - step_bytes;
    quotas_.release(agent_, released_bytes);
    set_reserved_bytes(reserved_bytes_ - released_bytes);
  }
  if (fits_block_cache(bytes, alignment)) return detail::free_block(memory, bytes);
  if (alignment <= __STDCPP_DEFAULT_NEW_ALIGNMENT__) return large_blocks_->free(memory, bytes);
  std::pmr::new_delete_resource()->deallocate(memory, bytes, alignment);
}

// These two only make tail calls, so a cached block needs no stack frame.
void* Heap::do_allocate(std::size_t bytes, std::size_t alignment) {
  if (fits_block_cache(bytes, alignment) && bytes <= spare_bytes_) [[likely]] {
    if (void* const memory = detail::take_cached_block(detail::size_class_of(bytes))) [[likely]] {
      spare_bytes_ -= bytes;
      return memory;
    }
  }
  return allocate_uncached(bytes, alignment);
}

void Heap::do_deallocate(void* memory, std::size_t bytes, std::size_t alignment) {
  spare_bytes_ += bytes;
  if (fits_block_cache(bytes, alignment) && spare_bytes_ < max_spare_bytes_) [[likely]]
    return detail::free_block(memory, bytes);
  free_uncached(memory, bytes, alignment);
}

}  // namespace workloads::agents
