// A polling helper with which the kill studies wait for reports from other processes.
#pragma once

#include <chrono>
#include <mutex>
#include <thread>

namespace workloads::agents {

// Checks `condition` every millisecond, with `state.mutex` locked. Returns false if it isn't true within a minute.
template <class State, class Condition>
bool wait_until(State& state, Condition condition) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (std::chrono::steady_clock::now() < end) {
    {
      const std::lock_guard lock(state.mutex);
      if (condition()) return true;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return false;
}

}  // namespace workloads::agents
