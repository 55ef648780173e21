#include "workloads/scalability/cycle.h"

#include <algorithm>

#include "kernels/isa/check.h"
#include "kernels/linear/gemv.h"
#include "kernels/neural/tanh.h"
#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/random.h"

namespace workloads::swarm {

struct Cycle::Parts {
  explicit Parts(const CyclePlan& requested)
      : plan(requested),
        a(plan.rows * plan.columns),
        x(plan.columns),
        sums(plan.rows),
        y(plan.rows),
        // With spare agent slots, agents that are started together are assigned to the same worker.
        system({.workers = plan.workers, .agents = plan.agents + 64, .caller_works = true}) {
    Random random(plan.seed);
    for (std::vector<float>* values : {&a, &x}) {
      for (float& value : *values) value = float(std::int64_t(random.next()) >> 40) * 0x1p-24f;
    }
    // Split the rows at random. The boundaries are distinct, so no subtask is empty.
    while (boundaries.size() < plan.subtasks + 1) {
      const std::size_t boundary = random.next() % plan.rows;
      if (std::find(boundaries.begin(), boundaries.end(), boundary) == boundaries.end()) boundaries.push_back(boundary);
    }
    std::sort(boundaries.begin(), boundaries.end());
    for (std::size_t subtask = 0; subtask < plan.subtasks; ++subtask)
      costs.push_back(boundaries[subtask + 1] - boundaries[subtask]);
    for (std::size_t i = 0; i < plan.agents; ++i)
      worker_agents.push_back(system.spawn([this](agents::Context& self) { return work(self); }));
    leader = system.spawn([this](agents::Context& self) { return lead(self); });
  }

  void compute_subtask(std::size_t subtask) {
    const std::size_t first = boundaries[subtask], count = costs[subtask];
    kernels::gemv({.m = count,
                   .n = plan.columns,
                   .a = &a[first * plan.columns],
                   .a_stride = plan.columns,
                   .x = x.data(),
                   .y = &sums[first]});
    kernels::tanh(&sums[first], &y[first], count);
  }
  agents::Agent work(agents::Context& self) {
    while (agents::Message subtask = co_await self.receive()) {
      compute_subtask(std::stoul(subtask.body()));
      self.reply(subtask, "");
    }
  }
  // Distributes the subtasks, and waits until all are done.
  agents::Agent lead(agents::Context& self) {
    while (co_await self.receive()) {
      owners = hand_out(costs, worker_agents.size(), plan.handout);
      for (std::size_t subtask = 0; subtask < owners.size(); ++subtask)
        self.send(worker_agents[owners[subtask]], std::to_string(subtask));
      for (; completed < owners.size(); ++completed) co_await self.receive();
    }
  }

  const CyclePlan plan;
  std::vector<float> a, x, sums, y;
  std::vector<std::size_t> boundaries = {0, plan.rows}, owners;
  std::vector<std::uint64_t> costs;  // in rows
  std::vector<agents::Address> worker_agents;
  agents::Address leader = agents::nobody;
  std::size_t completed = 0;
  agents::System system;  // declared last, because its agents use the other members
};

Cycle::Cycle(const CyclePlan& plan) {
  KERNEL_CHECK(plan.rows > 0 && plan.columns > 0 && plan.agents > 0, "Cycle: no rows, columns or agents");
  KERNEL_CHECK(plan.subtasks > 0 && plan.subtasks <= plan.rows, "Cycle: want 1 to `rows` subtasks");
  parts_ = std::make_unique<Parts>(plan);
}
Cycle::~Cycle() = default;

std::size_t Cycle::run() {
  parts_->completed = 0;
  parts_->system.send(parts_->leader, "");
  parts_->system.run();
  return parts_->completed;
}

void Cycle::run_alone() {
  for (std::size_t subtask = 0; subtask < parts_->costs.size(); ++subtask) parts_->compute_subtask(subtask);
}

const std::vector<float>& Cycle::result() const { return parts_->y; }

double Cycle::balance() const {
  const Parts& p = *parts_;
  return p.owners.empty() ? 1 : swarm::balance(p.costs, p.owners, p.worker_agents.size());
}

}  // namespace workloads::swarm
