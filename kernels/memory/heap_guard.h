// Keeps glibc from shrinking its heap below a block, by holding a small allocation above it.
//
// glibc returns the top of its heap to the kernel as soon as a few megabytes of it are free. A load that rises and
// falls then pays for a page fault on every page in each cycle, which takes several times as long as the pool's own
// work. Free memory below the guard still serves any malloc() of the program, and malloc_trim() still returns it. With
// other C libraries, a guard does nothing.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>

#ifdef __GLIBC__
#include <sys/mman.h>
#include <unistd.h>
#endif

namespace kernels::memory {

class HeapGuard {
 public:
  HeapGuard() = default;
  ~HeapGuard() { remove(); }
  HeapGuard(const HeapGuard&) = delete;
  HeapGuard& operator=(const HeapGuard&) = delete;

  // Takes a block that malloc() has just returned. If the block lies above the guard, moves the guard above the block
  // and returns true.
  bool cover([[maybe_unused]] void* block, [[maybe_unused]] std::size_t bytes) {
#ifdef __GLIBC__
    if (address(block) <= highest_ || is_mapped(block)) return false;
    highest_ = address(block);
    populate(block, bytes);
    // If no hole was large enough for the block, a second block of that size also comes from the top of the heap.
    // realloc() then shrinks it in place.
    void* above = std::malloc(bytes);
    if (address(above) < highest_ || is_mapped(above)) {
      std::free(above);
      return false;
    }
    void* shrunk = std::realloc(above, guard_bytes);
    std::free(guard_);
    guard_ = shrunk != nullptr ? shrunk : above;
    highest_ = std::max(highest_, address(guard_));
    return true;
#else
    return false;
#endif
  }

  // Lets the heap shrink again.
  void remove() {
    std::free(guard_);
    guard_ = nullptr;
    highest_ = 0;
  }

 private:
  // Smaller blocks would go to the thread's cache when they're freed, and keep pinning the heap from there.
  static constexpr std::size_t guard_bytes = 2048;

  static std::uintptr_t address(void* block) { return reinterpret_cast<std::uintptr_t>(block); }
  // A block that glibc has mapped outside of the heap begins two words into a page.
  static bool is_mapped(void* block) { return address(block) % 4096 == 2 * sizeof(std::size_t); }

  // Prefaults the pages that the heap has grown by: the heap will keep them, and one call is faster than a fault per
  // page. Kernels before 5.14 reject the call. Pages that the heap had earlier aren't populated again, because they
  // were returned on purpose.
  void populate([[maybe_unused]] void* block, [[maybe_unused]] std::size_t bytes) {
#ifdef MADV_POPULATE_WRITE
    if (address(block) + bytes <= populated_) return;
    populated_ = address(block) + bytes;
    const std::size_t before = address(block) % std::size_t(getpagesize());
    madvise(static_cast<char*>(block) - before, before + bytes, MADV_POPULATE_WRITE);
#endif
  }

  void* guard_ = nullptr;
  std::uintptr_t highest_ = 0;                     // the address of the guard, or of a block above it
  [[maybe_unused]] std::uintptr_t populated_ = 0;  // the end of the highest block so far
};

}  // namespace kernels::memory
