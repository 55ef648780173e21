#include "workloads/runtime/agents/block_cache.h"

#include <cstdint>
#include <utility>

namespace workloads::agents::detail {
namespace {

// The cache is disabled under AddressSanitizer, because it would hide use-after-free bugs.
#if defined(__SANITIZE_ADDRESS__)
constexpr std::uint8_t blocks_per_class = 0;
#elif defined(__has_feature)
constexpr std::uint8_t blocks_per_class = __has_feature(address_sanitizer) ? 0 : 32;
#else
constexpr std::uint8_t blocks_per_class = 32;
#endif

// Opens this thread's cache, and closes it when the thread exits.
struct BlockCacheOwner {
  BlockCacheOwner() {
    block_cache.was_opened = true;
    for (std::uint8_t& free_capacity : block_cache.free_capacity) free_capacity = blocks_per_class;
  }
  ~BlockCacheOwner() {
    for (std::uint8_t& free_capacity : block_cache.free_capacity) free_capacity = 0;
    for (FreeBlock*& first : block_cache.first) {
      while (first != nullptr) ::operator delete(std::exchange(first, first->next));
    }
  }
};

}  // namespace

void free_uncached_block(void* block) noexcept {
  ::operator delete(block);
  if (block_cache.was_opened) return;
  thread_local const BlockCacheOwner owner;
}

}  // namespace workloads::agents::detail
