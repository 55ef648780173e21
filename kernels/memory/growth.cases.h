// A service whose blocks change their size, for the benchmarks of the pool and of an agent's heap.
#pragma once

#include <algorithm>
#include <random>

#include "harness/bench/bench.h"
#include "kernels/memory/pool.h"

namespace cases {

inline constexpr std::size_t service_bytes = 8 << 20;
// In no order, so that what an earlier phase left is sometimes too small and sometimes large enough.
inline constexpr std::size_t phase_bytes[] = {8 << 10,  64 << 10,  2 << 10, 256 << 10,
                                              16 << 10, 512 << 10, 4 << 10, 32 << 10};

struct Growth {
  double growth_bytes = 0;  // the most it held after any phase, less what it held after the first
  std::size_t damaged = 0;
};

// `Blocks` has allocate(), free() and held_bytes().
template <class Blocks>
class Service {
 public:
  template <class Argument>
  explicit Service(Argument& argument) : pool_(argument) {}
  ~Service() {
    for (const Block& block : blocks_) pool_.free(block.data, block.bytes);
  }
  Service(const Service&) = delete;

  Growth all_phases() {
    Growth held;
    double first = 0, most = 0;
    for (const std::size_t bytes : phase_bytes) {
      change_to(bytes);
      const auto now = pool_.held_bytes();
      if (first == 0) first = now;
      most = std::max(most, now);
    }
    held.growth_bytes = most - first;
    held.damaged = damaged_;
    return held;
  }

 private:
  struct Block {
    char* data;
    std::size_t bytes;
  };
  // Old blocks go in random order while new ones come, so that both kinds lie side by side.
  void change_to(std::size_t middle_bytes) {
    std::size_t old = blocks_.size(), taken = 0;
    while (old > 0 || taken < service_bytes) {
      while (taken < service_bytes && (old == 0 || live_ < service_bytes)) {
        const std::size_t bytes = middle_bytes / 2 + random_() % middle_bytes;
        take(bytes);
        taken += bytes;
      }
      if (old > 0) give_one_of(old--);
    }
  }
  void take(std::size_t bytes) {
    auto* data = static_cast<char*>(pool_.allocate(bytes));
    data[0] = data[bytes - 1] = char(bytes);
    blocks_.push_back({data, bytes});
    live_ += bytes;
  }
  // The first `old` blocks are those of the phase before: one goes, and the others stay in front.
  void give_one_of(std::size_t old) {
    Block& block = blocks_[random_() % old];
    damaged_ += block.data[0] != char(block.bytes) || block.data[block.bytes - 1] != char(block.bytes);
    pool_.free(block.data, block.bytes);
    live_ -= block.bytes;
    block = blocks_[old - 1];
    blocks_[old - 1] = blocks_.back();
    blocks_.pop_back();
  }

  Blocks pool_;
  std::mt19937 random_{7};
  std::vector<Block> blocks_;
  std::size_t live_ = 0, damaged_ = 0;
};

// `run` returns the Growth of a new service.
template <class Run>
std::unique_ptr<bench::Work> growth_case(Run run) {
  auto held = std::make_shared<Growth>();
  return bench::op([=] { *held = run(); })
      .metric("growth_bytes", [held] { return held->growth_bytes; })
      .expect([held]() -> std::string {
        return held->damaged == 0 ? "" : std::to_string(held->damaged) + " blocks were damaged";
      });
}

// Runs the service on a pool with this setting.
inline std::unique_ptr<bench::Work> pool_growth_case(double collect_below) {
  struct Blocks : kernels::memory::Pool {
    explicit Blocks(double share) : Pool(SIZE_MAX, share) {}
    double held_bytes() const { return double(committed_bytes()); }
  };
  return growth_case([collect_below] { return Service<Blocks>(collect_below).all_phases(); });
}

}  // namespace cases
