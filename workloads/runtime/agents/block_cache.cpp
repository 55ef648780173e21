#include "workloads/runtime/agents/block_cache.h"

#include <cstdint>
#include <utility>

namespace workloads::agents::detail {
namespace {

// The size classes are 8, 24, 40 ... bytes, like those of glibc's malloc, so rounding up costs no memory.
constexpr std::size_t size_classes = 65;
constexpr std::size_t size_class_of(std::size_t bytes) { return (bytes + 7) / 16; }
constexpr std::size_t bytes_of_class(std::size_t size_class) { return size_class * 16 + 8; }

// The cache is disabled under AddressSanitizer, because it would hide use-after-free bugs.
#if defined(__SANITIZE_ADDRESS__)
constexpr std::uint8_t blocks_per_class = 0;
#elif defined(__has_feature)
constexpr std::uint8_t blocks_per_class = __has_feature(address_sanitizer) ? 0 : 32;
#else
constexpr std::uint8_t blocks_per_class = 32;
#endif

struct FreeBlock {
  FreeBlock* next;
};

// This has no destructor, so that accessing the cache needs no initialisation check, and stays safe while the thread
// exits.
struct BlockCache {
  FreeBlock* first[size_classes];
  std::uint8_t free_capacity[size_classes];  // In blocks. All are 0 unless the cache is open.
  bool was_opened;
};
thread_local constinit BlockCache block_cache{};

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

[[gnu::noinline]] void free_uncached(void* block) noexcept {
  ::operator delete(block);
  if (block_cache.was_opened) return;
  thread_local const BlockCacheOwner owner;
}

}  // namespace

void* allocate_block(std::size_t bytes) {
  if (bytes > bytes_of_class(size_classes - 1)) return ::operator new(bytes);
  const std::size_t size_class = size_class_of(bytes);
  FreeBlock* const block = block_cache.first[size_class];
  if (block == nullptr) return ::operator new(bytes_of_class(size_class));
  block_cache.first[size_class] = block->next;
  ++block_cache.free_capacity[size_class];
  return block;
}

void free_block(void* block, std::size_t bytes) noexcept {
  const std::size_t size_class = size_class_of(bytes);
  if (size_class >= size_classes || block_cache.free_capacity[size_class] == 0) return free_uncached(block);
  --block_cache.free_capacity[size_class];
  block_cache.first[size_class] = new (block) FreeBlock{block_cache.first[size_class]};
}

}  // namespace workloads::agents::detail
