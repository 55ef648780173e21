// Allocates an agent's blocks of more than 1 KiB. They come from operator new until the agent keeps replacing them in a
// large working set. Only then does it get a pool (kernels/memory/pool.h), because a pool starts with 512 KiB.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>

#include "kernels/memory/pool.h"

namespace workloads::agents::detail {

// Any thread may use this, but only one at a time.
class LargeBlocks {
 public:
  // Returns memory that is aligned like that of operator new. Throws std::bad_alloc.
  void* allocate(std::size_t bytes) {
    if (!pool_ && busy_frees_ >= frees_before_pool) pool_ = std::make_unique<kernels::memory::Pool>();
    Header* header = nullptr;
    // A pool never merges medium blocks, so it would keep growing if the agent changed its sizes.
    const std::size_t spare_bytes =
        std::min(peak_bytes_, peak_bytes_ / 4 + size_class_reserve_bytes) + min_pooled_bytes;
    if (pool_ && pool_->committed_bytes() <= peak_bytes_ + spare_bytes) {
      pool_->move_to_this_thread();
      if (void* block = pool_->allocate(bytes + sizeof(Header))) header = new (block) Header{true};
    }
    if (header == nullptr) header = new (::operator new(bytes + sizeof(Header))) Header{false};
    pooled_blocks_ += std::size_t(header->is_pooled);
    live_bytes_ += bytes;
    if (live_bytes_ > peak_bytes_) peak_bytes_ = live_bytes_;
    return header + 1;
  }

  // Frees a block. `bytes` must be the size that was allocated.
  void free(void* block, std::size_t bytes) noexcept {
    Header* const header = static_cast<Header*>(block) - 1;
    live_bytes_ -= bytes;
    if (header->is_pooled) {
      pool_->move_to_this_thread();
      pool_->free(header, bytes + sizeof(Header));
      --pooled_blocks_;
    } else {
      ::operator delete(header);
    }
    busy_frees_ = live_bytes_ >= min_pooled_bytes ? busy_frees_ + 1 : 0;
    if (pool_ && pooled_blocks_ == 0) {
      pool_.reset();
      busy_frees_ = 0;
    }
    if (live_bytes_ >= peak_bytes_ / 4) return;
    peak_bytes_ = live_bytes_;
    if (pool_) pool_->release_free_blocks();
  }

  // Returns the memory that the agent's pool holds, or 0 if it has none.
  std::size_t pool_bytes() const { return pool_ ? pool_->committed_bytes() : 0; }

 private:
  struct alignas(__STDCPP_DEFAULT_NEW_ALIGNMENT__) Header {
    bool is_pooled;
  };
  static constexpr std::size_t min_pooled_bytes = std::size_t(512) << 10, frees_before_pool = 64;
  // Even with steady sizes, each size class keeps a few free blocks.
  static constexpr std::size_t size_class_reserve_bytes = std::size_t(2) << 20;

  std::unique_ptr<kernels::memory::Pool> pool_;
  std::size_t live_bytes_ = 0, pooled_blocks_ = 0;
  std::size_t peak_bytes_ = 0;  // since the load last fell to a quarter
  std::size_t busy_frees_ = 0;  // consecutive frees that left enough for a pool
};

}  // namespace workloads::agents::detail
