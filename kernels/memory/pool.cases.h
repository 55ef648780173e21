// The patterns of allocations that the benchmarks of the pool and of an agent's heap share.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <random>
#include <vector>

namespace cases {

struct BlockStep {
  std::size_t slot, bytes;
};

// A live set and the replacements that one operation makes in it.
struct BlockPattern {
  std::vector<std::size_t> initial;
  std::vector<BlockStep> steps;
};

inline constexpr std::size_t steps_per_op = 1024;

template <class Size>
BlockPattern block_pattern(std::size_t slots, std::uint32_t seed, Size size) {
  std::mt19937 random(seed);
  BlockPattern p;
  for (std::size_t i = 0; i < slots; ++i) p.initial.push_back(size(random));
  for (std::size_t i = 0; i < steps_per_op; ++i) p.steps.push_back({random() % slots, size(random)});
  return p;
}

inline std::size_t small_size(std::mt19937& random) { return 16 + random() % 1009; }
inline std::size_t medium_size(std::mt19937& random) { return 1024 + random() % (99 * 1024); }
inline std::size_t large_size(std::mt19937& random) { return 100 * 1024 + random() % (924 * 1024); }
// 70 % small, 25 % medium, 5 % large.
inline std::size_t mixed_size(std::mt19937& random) {
  const auto kind = random() % 100;
  return kind < 70 ? small_size(random) : kind < 95 ? medium_size(random) : large_size(random);
}

struct MallocBlocks {
  char* allocate(std::size_t bytes) { return static_cast<char*>(std::malloc(bytes)); }
  void free(char* block, std::size_t) { std::free(block); }
};

template <class Blocks>
class LiveSet {
 public:
  template <class... Arguments>
  explicit LiveSet(BlockPattern pattern, Arguments&... arguments)
      : blocks(arguments...), pattern_(std::move(pattern)), live_(pattern_.initial.size()) {
    for (std::size_t i = 0; i < live_.size(); ++i) take(i, pattern_.initial[i]);
  }
  ~LiveSet() {
    for (std::size_t i = 0; i < live_.size(); ++i) give(i);
  }
  LiveSet(const LiveSet&) = delete;

  void replace_all() {
    for (const BlockStep& step : pattern_.steps) {
      give(step.slot);
      take(step.slot, step.bytes);
    }
  }
  std::size_t live_bytes() const {
    std::size_t total = 0;
    for (const Live& l : live_) total += l.bytes;
    return total;
  }
  std::size_t damaged() const { return damaged_; }
  Blocks blocks;

 private:
  struct Live {
    char* block;
    std::size_t bytes;
  };
  static char mark(std::size_t slot) { return char(slot * 7 + 1); }
  void take(std::size_t slot, std::size_t bytes) {
    char* block = blocks.allocate(bytes);
    block[0] = block[bytes - 1] = mark(slot);
    live_[slot] = {block, bytes};
  }
  void give(std::size_t slot) {
    const Live& l = live_[slot];
    damaged_ += l.block[0] != mark(slot) || l.block[l.bytes - 1] != mark(slot);
    blocks.free(l.block, l.bytes);
  }

  BlockPattern pattern_;
  std::vector<Live> live_;
  std::size_t damaged_ = 0;
};

inline BlockPattern mixed_blocks() { return block_pattern(256, 1, mixed_size); }
inline BlockPattern small_blocks() { return block_pattern(4096, 2, small_size); }

}  // namespace cases
