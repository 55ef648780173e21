// A per-thread cache of small memory blocks, in front of operator new. Messages, coroutine frames and contexts are
// mostly freed by a thread that soon needs another block of the same size. Any thread may free any block.
#pragma once

#include <cstddef>
#include <cstdint>
#include <new>

namespace workloads::agents::detail {

// The size classes are 8, 24, 40 ... bytes, like those of glibc's malloc, so rounding up costs no memory.
inline constexpr std::size_t size_classes = 65;
constexpr std::size_t size_class_of(std::size_t bytes) { return (bytes + 7) / 16; }
constexpr std::size_t bytes_of_class(std::size_t size_class) { return size_class * 16 + 8; }

// A block in the cache.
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
inline thread_local constinit BlockCache block_cache{};

// Frees a block for which the cache has no room, and opens the cache on the first call of each thread.
void free_uncached_block(void* block) noexcept;

// Returns a block of this class, or nullptr if the cache has none.
inline void* take_cached_block(std::size_t size_class) noexcept {
  FreeBlock* const block = block_cache.first[size_class];
  if (block == nullptr) return nullptr;
  block_cache.first[size_class] = block->next;
  ++block_cache.free_capacity[size_class];
  return block;
}

// Returns memory that is aligned like that of operator new. Throws std::bad_alloc.
inline void* allocate_block(std::size_t bytes) {
  if (bytes > bytes_of_class(size_classes - 1)) return ::operator new(bytes);
  void* const block = take_cached_block(size_class_of(bytes));
  return block != nullptr ? block : ::operator new(bytes_of_class(size_class_of(bytes)));
}

// Frees a block. `bytes` must be the size that was allocated.
inline void free_block(void* block, std::size_t bytes) noexcept {
  const std::size_t size_class = size_class_of(bytes);
  if (size_class >= size_classes || block_cache.free_capacity[size_class] == 0) return free_uncached_block(block);
  --block_cache.free_capacity[size_class];
  block_cache.first[size_class] = new (block) FreeBlock{block_cache.first[size_class]};
}

// A base class for objects that `new` allocates from the cache.
struct CacheAllocated {
  // These allocate and free objects of ordinary alignment.
  static void* operator new(std::size_t bytes) { return allocate_block(bytes); }
  static void operator delete(void* block, std::size_t bytes) noexcept { free_block(block, bytes); }
  // Over-aligned objects bypass the cache.
  static void* operator new(std::size_t bytes, std::align_val_t alignment) { return ::operator new(bytes, alignment); }
  static void operator delete(void* block, std::align_val_t alignment) noexcept { ::operator delete(block, alignment); }
};

// An allocator for std::allocate_shared that uses the cache.
template <class T>
struct CacheAllocator {
  using value_type = T;
  CacheAllocator() = default;
  template <class Other>
  CacheAllocator(const CacheAllocator<Other>&) noexcept {}
  // Returns memory for `count` objects.
  T* allocate(std::size_t count) {
    if constexpr (alignof(T) > __STDCPP_DEFAULT_NEW_ALIGNMENT__) {
      return static_cast<T*>(::operator new(count * sizeof(T), std::align_val_t(alignof(T))));
    } else {
      return static_cast<T*>(allocate_block(count * sizeof(T)));
    }
  }
  // Frees the result of allocate(count).
  void deallocate(T* block, std::size_t count) noexcept {
    if constexpr (alignof(T) > __STDCPP_DEFAULT_NEW_ALIGNMENT__) {
      ::operator delete(block, std::align_val_t(alignof(T)));
    } else {
      free_block(block, count * sizeof(T));
    }
  }
  friend bool operator==(CacheAllocator, CacheAllocator) { return true; }
};

}  // namespace workloads::agents::detail
