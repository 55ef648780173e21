// Benchmarks the cost of monitoring a running system. One operation is ten samples of its gauges, a second's worth,
// while 50 agents, each with its own memory, wait for messages.
#include "harness/bench/bench.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/monitor/gauges.h"

namespace {

using namespace bench;
using namespace workloads::agents;

struct MonitoredSystem {
  MonitoredSystem() {
    watch(system, monitor);
    for (int i = 0; i < 50; ++i) {
      system.spawn([](Context& self) -> Agent {
        const std::pmr::vector<char> own(100'000, 'x', &self.heap());
        co_await self.receive();
      });
    }
    system.run();
  }
  std::size_t sample_ten_times() {
    for (int i = 0; i < 10; ++i) monitor.sample(workloads::now_ns());
    return monitor.gauges().size();
  }
  System system{{.workers = 2}};
  workloads::swarm::Monitor monitor{workloads::swarm::usual_rules()};
};

BENCH({.name = "scalability/watch", .make = [](const Params&) -> std::unique_ptr<Work> {
         auto monitored = std::make_shared<MonitoredSystem>();
         return op([monitored] { return monitored->sample_ten_times(); })
             .items(10)
             .expect([monitored](std::size_t gauges) -> std::string {
               for (const auto& gauge : monitored->monitor.gauges()) {
                 if (gauge.name == "agents" && gauge.value != 50) return std::to_string(gauge.value) + " agents";
               }
               return gauges == 4 ? "" : std::to_string(gauges) + " gauges";
             });
       }});

}  // namespace
