#include "workloads/scalability/task_routes.h"

#include <algorithm>
#include <bit>

#include "workloads/runtime/latency.h"
#include "workloads/runtime/random.h"

namespace workloads::swarm {

TaskRoute route_of(const SwarmShape& shape, std::uint32_t owner, std::uint64_t task) {
  constexpr std::uint32_t group_size = 5;
  const auto skipped = shape.pattern == Pattern::ring ? 0 : std::uint32_t((mix(task) >> 32) * (shape.agents - 1) >> 32);
  const std::uint32_t partner = (owner + 1 + skipped) % shape.agents;
  TaskRoute route{.agents = {owner}};
  const auto go_through = [&](std::uint32_t agent) {
    if (agent != route.agents[route.hops] && agent != partner) route.agents[++route.hops] = agent;
  };
  if (shape.pattern == Pattern::star) go_through(0);
  if (shape.pattern == Pattern::hierarchy) {
    go_through(owner - owner % group_size);
    go_through(partner - partner % group_size);
  }
  route.agents[++route.hops] = partner;
  return route;
}

SwarmJobs::SwarmJobs(const SwarmShape& shape)
    : shape_(shape),
      parts_(shape.weight == TaskWeight::heavy ? 20 : std::size_t(shape.weight == TaskWeight::medium)),
      world_(7),
      jobs_(shape.agents) {
  constexpr std::size_t kept_latencies = 4096;
  for (Job& job : jobs_) {
    job.parts.resize(parts_);
    job.latencies_ns.resize(std::bit_ceil(kept_latencies / jobs_.size()));
  }
}

void SwarmJobs::reset(std::uint64_t tasks) {
  tasks_ = tasks;
  for (std::size_t i = 0; i < jobs_.size(); ++i) {
    jobs_[i].task = i;
    jobs_[i].step = 0;
    jobs_[i].outcome = {};
  }
}

void SwarmJobs::do_first_half(Job& job) const {
  job.result = mix(job.task);
  for (std::size_t i = 0; i < parts_; ++i) {
    job.parts[i].assign(job.task * parts_ + i);
    job.parts[i].do_first_half(world_);
  }
}

void SwarmJobs::do_second_half(Job& job) const {
  job.result = mix(job.result);
  for (Task& part : job.parts) {
    part.do_second_half(world_);
    job.result += part.result();
  }
}

std::uint32_t SwarmJobs::advance(std::uint32_t owner, std::uint32_t agent) {
  Job& job = jobs_[owner];
  const auto holder = [&job] { return job.route.agents[std::min(job.step, 2 * job.route.hops - job.step)]; };
  if (agent != (job.step == 0 ? owner : holder())) return finished;
  if (job.step == 0 || job.step == 2 * job.route.hops) {
    const std::uint64_t time_ns = now_ns();
    if (job.step > 0) {
      job.latencies_ns[job.latency_count++ & (job.latencies_ns.size() - 1)] = time_ns - job.start_ns;
      job.outcome.tasks += 1;
      job.outcome.checksum += job.result;
      job.task += shape_.agents;
    }
    if (job.task >= tasks_) return finished;
    job.start_ns = time_ns;
    job.route = route_of(shape_, owner, job.task);
    job.step = 0;
    do_first_half(job);
  } else if (job.step == job.route.hops) {
    do_second_half(job);
  }
  ++job.step;
  return holder();
}

Outcome SwarmJobs::outcome() const {
  Outcome total;
  for (const Job& job : jobs_) {
    total.tasks += job.outcome.tasks;
    total.checksum += job.outcome.checksum;
  }
  return total;
}

Outcome SwarmJobs::run_serially(std::uint64_t tasks) {
  Outcome total;
  for (; total.tasks < tasks; ++total.tasks) {
    Job& job = jobs_[total.tasks % jobs_.size()];
    job.task = total.tasks;
    do_first_half(job);
    do_second_half(job);
    total.checksum += job.result;
  }
  return total;
}

std::vector<std::uint64_t> SwarmJobs::latencies_ns() const {
  std::vector<std::uint64_t> all;
  for (const Job& job : jobs_) {
    const auto count = std::ptrdiff_t(std::min(job.latency_count, job.latencies_ns.size()));
    all.insert(all.end(), job.latencies_ns.begin(), job.latencies_ns.begin() + count);
  }
  return all;
}

}  // namespace workloads::swarm
