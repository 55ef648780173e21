// Records where a comparison spends its time, and how many processes each step starts.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/model/step_cost.h"

namespace harness {

inline std::atomic<std::size_t> started_processes = 0;

// Collects this thread's steps while it lives. Each moment belongs to exactly one step, so they add up to the whole.
class StepLog {
 public:
  StepLog() : outer_(std::exchange(current_, this)) {}
  StepLog(const StepLog&) = delete;
  StepLog& operator=(const StepLog&) = delete;
  ~StepLog() { current_ = outer_; }

  // Ends the running step. A name that was used before adds to its entry. Without a log, this does nothing.
  static void begin(std::string_view name) {
    if (current_ == nullptr) return;
    std::vector<StepCost>& steps = current_->update();
    current_->running_ = std::size_t(std::ranges::find(steps, name, &StepCost::name) - steps.begin());
    if (current_->running_ == steps.size()) steps.push_back({std::string(name)});
  }

  std::vector<StepCost> steps() { return update(); }

 private:
  using Clock = std::chrono::steady_clock;

  std::vector<StepCost>& update() {
    const Clock::time_point start = std::exchange(updated_at_, Clock::now());
    const std::size_t earlier_processes = std::exchange(processes_, started_processes.load());
    if (steps_.empty()) return steps_;
    steps_[running_].seconds += std::chrono::duration<double>(updated_at_ - start).count();
    steps_[running_].processes += processes_ - earlier_processes;
    return steps_;
  }

  static inline thread_local StepLog* current_ = nullptr;
  StepLog* const outer_;
  std::vector<StepCost> steps_;
  std::size_t running_ = 0, processes_ = 0;
  Clock::time_point updated_at_;
};

}  // namespace harness
