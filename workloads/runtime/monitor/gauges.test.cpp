#include "workloads/runtime/monitor/gauges.h"

#include <gmock/gmock.h>

#include <thread>

#include "workloads/runtime/latency.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using workloads::swarm::Monitor, workloads::swarm::Alert;

double gauge(const Monitor& monitor, const std::string& name) {
  for (const auto& candidate : monitor.gauges()) {
    if (candidate.name == name) return candidate.value;
  }
  return -1;
}

TEST(Gauges, ShowARunningSystem) {
  System system({.workers = 1, .turn_limit = 1min, .memory = {.budget_bytes = 1 << 20}});
  Monitor monitor({workloads::swarm::usual_rules().front()});  // the rule for memory_share
  watch(system, monitor);
  EXPECT_TRUE(monitor.sample(workloads::now_ns()).empty());
  EXPECT_EQ(gauge(monitor, "agents"), 0);

  const Address hoarder = system.spawn([](Context& self) -> Agent {
    std::pmr::vector<char> large_block(950'000, 'x', &self.heap());
    Message message = co_await self.receive();
    co_await self.reply(message, "has it");
    co_await self.receive();
    throw std::runtime_error("enough");
  });
  system.ask(hoarder, "?", 10s);
  const std::vector<Alert> new_alerts = monitor.sample(workloads::now_ns());
  ASSERT_EQ(new_alerts.size(), 1u);
  EXPECT_EQ(new_alerts[0].rule->gauge, "memory_share");
  EXPECT_EQ(new_alerts[0].turn, Alert::Turn::begun);

  system.send(hoarder, "end");
  system.run();
  EXPECT_EQ(monitor.sample(workloads::now_ns()).size(), 1u) << "the alert has ended";
  EXPECT_EQ(gauge(monitor, "failures"), 1);

  // While the only worker is busy, messages to agents have to wait.
  std::atomic<bool> has_high_latency{false};
  system.spawn([&has_high_latency](Context&) -> Agent {
    while (!has_high_latency) std::this_thread::sleep_for(1ms);
    co_return;
  });
  for (int i = 0; i < 20'000 && !has_high_latency; ++i) {
    std::this_thread::sleep_for(1ms);
    monitor.sample(workloads::now_ns());
    has_high_latency = gauge(monitor, "coordination_latency_ns") > 20e6;
  }
  EXPECT_TRUE(has_high_latency.exchange(true));
  system.run();
}

}  // namespace
