// An incremental 128-bit hash of bytes and numbers.
#pragma once

#include <xxhash.h>

#include <cstdint>
#include <string_view>

#include "harness/binary/code_graph.h"

namespace harness {

class Hasher {
 public:
  Hasher() : state_(XXH3_createState()) { XXH3_128bits_reset(state_); }
  ~Hasher() { XXH3_freeState(state_); }
  Hasher(const Hasher&) = delete;
  Hasher& operator=(const Hasher&) = delete;
  void add(std::string_view bytes) { XXH3_128bits_update(state_, bytes.data(), bytes.size()); }
  void add(std::uint64_t number) { XXH3_128bits_update(state_, &number, sizeof number); }
  CodeHash hash() const {
    const XXH128_hash_t h = XXH3_128bits_digest(state_);
    return {h.high64, h.low64};
  }

 private:
  XXH3_state_t* state_;
};

}  // namespace harness
