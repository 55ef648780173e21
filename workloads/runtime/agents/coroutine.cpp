#include "workloads/runtime/agents/coroutine.h"

#include <stdexcept>

#include "workloads/runtime/agents/heap.h"

namespace workloads::agents {
namespace {

thread_local std::pmr::memory_resource* current_agent_heap = nullptr;
// A header in front of each agent's frame stores its memory resource.
constexpr std::size_t head_bytes = alignof(std::max_align_t);

// The coroutine that this thread's innermost transfer() loop is running, or will run next.
thread_local constinit std::coroutine_handle<> resumed_by_loop;

}  // namespace

// This is a trampoline: the first transfer starts a loop, and later ones return to it. It mustn't be inlined, not even
// at link time, because a compiler might keep its variables in a coroutine frame that is destroyed meanwhile.
[[gnu::noinline]] void detail::transfer(std::coroutine_handle<> from, std::coroutine_handle<> to) noexcept {
  const std::coroutine_handle<> outer = std::exchange(resumed_by_loop, to);
  if (outer == from) return;
  for (;;) {
    to.resume();
    if (resumed_by_loop == to) break;  // `to` awaits something other than a task, or the agent has ended.
    to = resumed_by_loop;
  }
  resumed_by_loop = outer;
}

void detail::throw_task_already_awaited() {
  throw std::logic_error("this Task was already awaited or moved; call its function again to get a new one");
}

AgentHeapScope::AgentHeapScope(std::pmr::memory_resource& heap) : before_(std::exchange(current_agent_heap, &heap)) {}
AgentHeapScope::~AgentHeapScope() { current_agent_heap = before_; }

void* Agent::promise_type::operator new(std::size_t bytes) {
  std::pmr::memory_resource* const heap = current_agent_heap;
  void* const memory =
      heap != nullptr ? heap->allocate(bytes + head_bytes) : detail::allocate_block(bytes + head_bytes);
  new (memory) std::pmr::memory_resource*(heap);
  return static_cast<std::byte*>(memory) + head_bytes;
}

void Agent::promise_type::operator delete(void* memory, std::size_t bytes) noexcept {
  std::byte* header = static_cast<std::byte*>(memory) - head_bytes;
  std::pmr::memory_resource* const heap = *reinterpret_cast<std::pmr::memory_resource**>(header);
  if (heap == nullptr) return detail::free_block(header, bytes + head_bytes);
  heap->deallocate(header, bytes + head_bytes);
}

}  // namespace workloads::agents
