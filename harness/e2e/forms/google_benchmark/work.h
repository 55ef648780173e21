// The work of the C++ forms. checker.py writes work.txt.
#pragma once

#include <chrono>
#include <cstdint>
#include <fstream>
#include <thread>

inline const int factor = [] {
  int number = 0;
  std::ifstream("work.txt") >> number;
  return number;
}();

[[gnu::noinline]] inline std::uint64_t spin(std::int64_t steps) {
  std::uint64_t x = 1;
  for (std::int64_t i = 0; i < steps; ++i) x = (x ^ x >> 7) * 31 + 1;
  asm volatile("" : "+r"(x));
  return x;
}

inline std::uint64_t work(std::int64_t size = 1) { return spin(10'000 * size * factor); }
inline std::uint64_t untimed(std::int64_t size = 1) { return spin(40'000 * size); }
inline void wait() { std::this_thread::sleep_for(std::chrono::milliseconds(factor)); }
