// Sends thirty requests to a service that takes 50 ms for each: first from one agent, sequentially, and then from
// thirty agents that wait concurrently. The service runs in the same program, on loopback.
#include <cstdio>

#include "workloads/runtime/agents/net.h"

using namespace workloads::agents;
using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

Agent answer(Context& self, Connection caller) {
  for (;;) {
    const std::string question = co_await caller.read_line(self, forever);
    co_await self.sleep(50ms);
    co_await caller.write(self, question + " is answered\n", 1s);
  }
}

Agent serve(Context& self, Listener listener) {
  for (;;) {
    Connection caller = co_await listener.accept(self);
    self.spawn({.background = true}, answer, caller);
  }
}

Agent ask(Context& self, std::uint16_t port, int questions, std::atomic<int>* answered) {
  Connection service = co_await Connection::open(self, "127.0.0.1", port, 1s);
  for (int i = 0; i < questions; ++i) {
    co_await service.write(self, "question " + std::to_string(i) + "\n", 1s);
    co_await service.read_line(self, 10s);
    ++*answered;
  }
}

int main() {
  System system;
  const Listener listener(system);
  system.spawn({.background = true}, serve, listener);

  std::atomic<int> answered{0};
  const auto time_s = [&](int agents, int questions_each) {
    const Clock::time_point start = Clock::now();
    for (int i = 0; i < agents; ++i) system.spawn(ask, listener.port(), questions_each, &answered);
    system.run();
    return std::chrono::duration<double>(Clock::now() - start).count();
  };
  const double one_s = time_s(1, 30), thirty_s = time_s(30, 1);
  std::printf("%d answers. One agent: %.2f s; thirty agents: %.2f s, %.0f times as fast.\n", answered.load(), one_s,
              thirty_s, one_s / thirty_s);
  return answered == 60 ? 0 : 1;
}
