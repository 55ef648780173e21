#include "workloads/runtime/agents/net.h"

#include <gmock/gmock.h>

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;

// Echoes each line twice.
Agent serve(Context& self, Listener listener) {
  for (;;) {
    Connection client = co_await listener.accept(self);
    self.spawn(
        {.background = true},
        [](Context& handler, Connection connection) -> Agent {
          for (;;) {
            const std::string line = co_await connection.read_line(handler, forever);
            co_await connection.write(handler, line + line + "\r\n", 10s);
          }
        },
        client);
  }
}

TEST(Net, AgentsTalkOverSockets) {
  System system({.workers = 2});
  const Listener listener(system);
  system.spawn({.background = true}, serve, listener);
  std::atomic<int> correct{0};
  for (int i = 0; i < 20; ++i) {
    system.spawn([&, i](Context& self) -> Agent {
      Connection server = co_await Connection::open(self, "127.0.0.1", listener.port(), 60s);
      for (const std::size_t length : {1u, 100u, 300'000u}) {
        const std::string text(length, char('a' + i));
        co_await server.write(self, text + "\n", 60s);
        const std::string answer = co_await server.read_line(self, 60s);
        correct += answer == text + text;
      }
    });
  }
  system.run();
  EXPECT_EQ(correct, 60);
}

TEST(Net, ReportsErrorCodes) {
  System system;
  std::vector<std::error_code> errors;
  const Listener silent(system);
  system.spawn([&](Context& self) -> Agent {
    Connection server = co_await Connection::open(self, "127.0.0.1", silent.port(), 10s);
    for (const bool closed : {false, true}) {
      if (closed) {
        Connection other = co_await Listener(silent).accept(self, 10s);
        co_await other.write(self, "half a line", 10s);
      }
      try {
        co_await server.read_line(self, closed ? Duration(10s) : Duration(5ms));
      } catch (const std::system_error& e) {
        errors.push_back(e.code());
      }
    }
    EXPECT_EQ(co_await server.read(self, 10s), "half a line");
    std::uint16_t free_port = 0;
    {
      const Listener gone(system);
      free_port = gone.port();
    }
    try {
      co_await Connection::open(self, "127.0.0.1", free_port, 10s);
    } catch (const std::system_error& e) {
      errors.push_back(e.code());
    }
  });
  system.run();
  EXPECT_THAT(errors, testing::ElementsAre(std::make_error_code(std::errc::timed_out),
                                           std::make_error_code(std::errc::connection_reset),
                                           std::make_error_code(std::errc::connection_refused)));
}

TEST(Net, AgentsThatWaitForSocketsEndWithTheirSystem) {
  System system;
  const Listener listener(system);
  system.spawn([&](Context& self) -> Agent { co_await Listener(listener).accept(self); });
  system.spawn([&](Context& self) -> Agent {
    co_await self.sleep(1ms);
    system.stop();
  });
  system.run();
  EXPECT_GE(system.agents(), 1) << "the one that waits is still there";
}

}  // namespace
