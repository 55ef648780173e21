#include "workloads/runtime/scheduler/traffic.h"

namespace workloads::swarm {

Traffic::Seat::Seat(Traffic& traffic, std::size_t worker)
    : outer_traffic_(seated_traffic_), outer_worker_(seated_worker_) {
  seated_traffic_ = &traffic;
  seated_worker_ = worker;
}

Traffic::Seat::~Seat() {
  seated_traffic_ = outer_traffic_;
  seated_worker_ = outer_worker_;
}

std::uint64_t Traffic::received_by_all() const {
  std::uint64_t received = 0;
  for (const Count& count : of_workers_) received += count.received.load();
  return received;
}

bool Traffic::is_over() const {
  const std::uint64_t received = received_by_all();
  std::uint64_t sent = 0;
  for (const Count& count : of_workers_) sent += count.sent.load();
  return received == sent + of_others_.sent.load();
}

}  // namespace workloads::swarm
