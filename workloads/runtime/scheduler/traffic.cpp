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

bool Traffic::is_over() const {
  std::uint64_t received = 0, sent = 0;
  for (const Count& count : of_workers_) received += count.received.load();
  for (const Count& count : of_workers_) sent += count.sent.load();
  return received == sent + of_others_.sent.load();
}

}  // namespace workloads::swarm
