// A per-thread cache of small memory blocks, in front of operator new. Messages, coroutine frames and contexts are
// mostly freed by a thread that soon needs another block of the same size. Any thread may free any block.
#pragma once

#include <cstddef>
#include <new>

namespace workloads::agents::detail {

// Returns memory that is aligned like that of operator new. Throws std::bad_alloc.
void* allocate_block(std::size_t bytes);
// Frees a block. `bytes` must be the size that was allocated.
void free_block(void* block, std::size_t bytes) noexcept;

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
