// Whether messages are under way. One count for all would be a cache line that every message takes from core to core
// twice, so each worker counts for itself what it sent and what it received, and whoever asks adds them up: first
// everything received, then everything sent. If both sums are equal, nothing is under way (Mattern 1987, "Algorithms
// for distributed termination detection", the four counters): a message is counted as sent before it can be received,
// and as received after everything that it led to was sent, so what the first sum knows the second one knows too.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace workloads::swarm {

class Traffic {
 public:
  explicit Traffic(std::size_t workers) : of_workers_(workers) {}

  // Makes the calling thread worker number `worker` as long as it lives. Others may send, too.
  class Seat {
   public:
    Seat(Traffic& traffic, std::size_t worker);
    ~Seat();
    Seat(const Seat&) = delete;

   private:
    const Traffic* outer_traffic_;
    std::size_t outer_worker_;
  };

  // The worker that the calling thread is, `otherwise` if it is none.
  std::size_t worker_or(std::size_t otherwise) const { return seated_traffic_ == this ? seated_worker_ : otherwise; }
  // Counts a message, before it is posted.
  void sent() {
    if (seated_traffic_ == this) return add(of_workers_[seated_worker_].sent, 1);
    of_others_.sent.fetch_add(1);
  }
  // Counts `messages`, after whatever they led to. Only who sits in that seat.
  void received(std::size_t worker, std::size_t messages) { add(of_workers_[worker].received, messages); }
  // These return how many messages were received so far.
  std::uint64_t received_by(std::size_t worker) const { return of_workers_[worker].received.load(); }
  std::uint64_t received_by_all() const;
  // Orders the worker's counts before its later loads. A worker calls this before it checks whether a thread sleeps,
  // and a thread checks is_over() after it has announced its sleep, so one of the two sees the other.
  void publish(std::size_t worker) {
    std::atomic<std::uint64_t>& own = of_workers_[worker].received;
    own.store(own.load(std::memory_order_relaxed));
  }
  // Whether every message was received that the calling thread, or one of the workers on account of it, sent.
  bool is_over() const;

 private:
  struct alignas(64) Count {
    std::atomic<std::uint64_t> sent{0}, received{0};
  };
  static void add(std::atomic<std::uint64_t>& own, std::uint64_t count) {
    own.store(own.load(std::memory_order_relaxed) + count, std::memory_order_release);
  }
  // These identify the worker that this thread is.
  static inline thread_local constinit const Traffic* seated_traffic_ = nullptr;
  static inline thread_local constinit std::size_t seated_worker_ = 0;
  std::vector<Count> of_workers_;
  Count of_others_;
};

}  // namespace workloads::swarm
