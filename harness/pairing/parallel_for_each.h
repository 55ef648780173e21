// Runs pieces of work on several cores at once. Each core takes the next piece as soon as it's free, and the caller's
// thread handles the results one at a time.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <exception>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

namespace harness {

// `work(piece, core)` runs in one thread per core, and `take(piece, result)` in the calling thread. Stops starting
// pieces once `may_begin` is false, and returns whether all were started. Rethrows the first exception after all
// threads have finished.
template <class Result>
bool parallel_for_each(std::size_t pieces, std::size_t cores, const std::function<bool()>& may_begin,
                       const std::function<Result(std::size_t piece, std::size_t core)>& work,
                       const std::function<void(std::size_t piece, Result)>& take) {
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<std::pair<std::size_t, Result>> results;
  std::exception_ptr failure;
  std::size_t next = 0, working = cores;
  const auto begin_next = [&]() -> std::optional<std::size_t> {
    const std::lock_guard lock(mutex);
    if (next == pieces || failure || !may_begin()) return std::nullopt;
    return next++;
  };
  const auto work_on = [&](std::size_t core) {
    try {
      while (const std::optional<std::size_t> piece = begin_next()) {
        Result result = work(*piece, core);
        const std::lock_guard lock(mutex);
        results.emplace_back(*piece, std::move(result));
        changed.notify_one();
      }
    } catch (...) {
      const std::lock_guard lock(mutex);
      if (!failure) failure = std::current_exception();
    }
    const std::lock_guard lock(mutex);
    --working;
    changed.notify_one();
  };
  {
    std::vector<std::jthread> threads;
    threads.reserve(cores);
    for (std::size_t core = 0; core < cores; ++core) threads.emplace_back(work_on, core);
    std::unique_lock lock(mutex);
    while (true) {
      changed.wait(lock, [&] { return !results.empty() || working == 0; });
      if (results.empty()) break;
      auto [piece, result] = std::move(results.front());
      results.pop_front();
      lock.unlock();
      try {
        take(piece, std::move(result));
        lock.lock();
      } catch (...) {
        lock.lock();
        if (!failure) failure = std::current_exception();
      }
    }
  }
  if (failure) std::rethrow_exception(failure);
  return next == pieces;
}

}  // namespace harness
