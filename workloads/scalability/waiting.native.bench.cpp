// Benchmarks agents that wait. In `service`, one operation is 200 requests from 20 agents to a loopback service that
// takes 20 ms per request. `speedup` compares that with a single agent, extrapolated from ten requests. `timers` runs
// for one second, while 10,000 agents repeatedly sleep for ten seconds.
#include <unistd.h>

#include <ctime>
#include <fstream>
#include <thread>

#include "harness/bench/bench.h"
#include "workloads/runtime/agents/net.h"
#include "workloads/runtime/latency.h"

namespace {

using namespace bench;
using namespace workloads::agents;
using namespace std::chrono_literals;
using workloads::now_ns;

constexpr int service_request_count = 200, client_agent_count = 20;

Agent answer_slowly(Context& self, Connection caller) {
  for (;;) {
    const std::string line = co_await caller.read_line(self, forever);
    co_await self.sleep(20ms);
    co_await caller.write(self, line + "!\n", 10s);
  }
}

Agent serve(Context& self, Listener listener) {
  for (;;) {
    Connection caller = co_await listener.accept(self);
    self.spawn(answer_slowly, caller);
  }
}

Agent ask(Context& self, std::uint16_t port, int count, int* answered) {
  Connection service = co_await Connection::open(self, "127.0.0.1", port, 10s);
  for (int i = 0; i < count; ++i) {
    co_await service.write(self, std::to_string(i) + "\n", 10s);
    *answered += co_await service.read_line(self, 10s) == std::to_string(i) + "!";
  }
}

struct SlowService {
  SlowService() { server.spawn(serve, listener); }
  // Returns the number of requests that were answered.
  int ask_all(int agents, int requests_each) {
    std::vector<int> answered(std::size_t(agents), 0);
    for (int& count : answered) clients.spawn(ask, listener.port(), requests_each, &count);
    clients.run();
    int sum = 0;
    for (const int count : answered) sum += count;
    return sum;
  }
  double speedup() {
    const std::uint64_t start_ns = now_ns();
    ask_all(1, 10);
    const std::uint64_t single_ns = now_ns() - start_ns;
    ask_all(client_agent_count, service_request_count / client_agent_count);
    return double(single_ns) * (service_request_count / 10) / double(now_ns() - start_ns - single_ns);
  }
  System server{{.workers = 1, .agents = 256}}, clients{{.workers = 2, .agents = 256}};
  Listener listener{server};
};

BENCH({.name = "scalability/waiting/service",
       .tags = {"two-cores"},  // The clients have two workers.
       .clock = Clock::wall,
       .metrics = {{.name = "speedup", .unit = "1", .better = Better::more}},
       .make = [](const Params&) -> std::unique_ptr<Work> {
         auto service = std::make_shared<SlowService>();
         return op([service] {
                  return service->ask_all(client_agent_count, service_request_count / client_agent_count);
                })
             .items(service_request_count)
             .metric("speedup", [service] { return service->speedup(); })
             .expect([](int answered) -> std::string {
               return answered == service_request_count ? "" : std::to_string(answered) + " questions were answered";
             });
       }});

double resident_bytes() {
  std::ifstream statm("/proc/self/statm");
  double size = 0, resident = 0;
  statm >> size >> resident;
  return resident * double(sysconf(_SC_PAGESIZE));
}

// The first sleeps are staggered, so that the agents wake up evenly over the ten seconds.
struct Sleepers {
  static constexpr int count = 10'000;
  Sleepers() {
    const double before = resident_bytes();
    system = std::make_unique<System>(SystemOptions{.workers = 2});
    for (int i = 0; i < count; ++i) {
      system->spawn({.background = true}, [this, i](Context& self) -> Agent {
        for (Duration wait = 10s * (i + 1) / count;; wait = 10s) {
          co_await self.sleep(wait);
          woken.fetch_add(1, std::memory_order_relaxed);
        }
      });
    }
    system->run();
    bytes = resident_bytes() - before;
  }
  std::uint64_t run_one_second() {
    const std::uint64_t before = woken, start_ns = now_ns();
    const std::clock_t start_cpu = std::clock();
    std::this_thread::sleep_for(1s);
    cpu_fraction = double(std::clock() - start_cpu) * (1e9 / CLOCKS_PER_SEC) / double(now_ns() - start_ns);
    return woken - before;
  }
  std::atomic<std::uint64_t> woken{0};
  double bytes = 0, cpu_fraction = 0;
  std::unique_ptr<System> system;  // declared last, because its agents use the other members
};

BENCH({.name = "scalability/waiting/timers",
       .tags = {"on-demand"},
       .clock = Clock::wall,
       .metrics = {{.name = "resident", .unit = "B", .kind = bench::Kind::bytes},
                   {.name = "core", .unit = "1", .kind = bench::Kind::share}},
       .make = [](const Params&) -> std::unique_ptr<Work> {
         auto sleepers = std::make_shared<Sleepers>();
         return op([sleepers] { return sleepers->run_one_second(); })
             .items(Sleepers::count)
             .metric("resident", [sleepers] { return sleepers->bytes; })
             .metric("core", [sleepers] { return sleepers->cpu_fraction; })
             .expect([](std::uint64_t woken) -> std::string {
               return woken > 700 && woken < 1300 ? "" : std::to_string(woken) + " agents woke in a second; want 1000";
             });
       }});

}  // namespace
