// Benchmarks messages between two coroutine agents, and between two plain objects of the coordinator (impl=plain). The
// difference is the cost of coroutines, owned messages and supervision. `asks` measures requests with a deadline.
#include <cstring>

#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/scheduler/coordinator.h"
#include "workloads/scalability/letters.cases.h"

namespace {

using namespace bench;
namespace agents = workloads::agents;
namespace swarm = workloads::swarm;

std::string encode_counter(std::uint64_t number) { return {reinterpret_cast<const char*>(&number), sizeof number}; }
std::uint64_t decode_counter(const std::string& text) {
  std::uint64_t number = 0;
  std::memcpy(&number, text.data(), sizeof number);
  return number;
}

// Decrements each number, and sends it back.
agents::Agent pong_agent(agents::Context& self) {
  while (agents::Message ball = co_await self.receive())
    self.send(ball.from(), encode_counter(decode_counter(ball.body()) - 1));
}

agents::Agent ping_agent(agents::Context& self, agents::Address other, std::uint64_t count, std::uint64_t* received) {
  for (std::uint64_t remaining = count; remaining > 0;) {
    self.send(other, encode_counter(remaining - 1));
    const agents::Message ball = co_await self.receive();
    remaining = decode_counter(ball.body());
    *received += 2;
  }
}

agents::Agent answer(agents::Context& self) {
  while (agents::Message question = co_await self.receive()) self.reply(question, question.body());
}

agents::Agent ask(agents::Context& self, agents::Address other, std::uint64_t count, std::uint64_t* received) {
  for (std::uint64_t i = 0; i < count; i += 2) {
    const agents::Message reply = co_await self.ask(other, encode_counter(i), std::chrono::seconds{10});
    if (reply && decode_counter(reply.body()) == i) *received += 2;
  }
}

template <class Other, class Player>
std::unique_ptr<Work> exchange_case(Other other, Player player) {
  std::shared_ptr<agents::System> system(new agents::System({.workers = 1, .agents = 64}));
  const agents::Address partner = system->spawn(other);
  return cases::letters_case([=](std::uint64_t count) {
    std::uint64_t received = 0;
    system->spawn(player, partner, count, &received);
    system->run();
    return received;
  });
}

BENCH(cases::letters_spec("own", [](const Params&) { return exchange_case(pong_agent, ping_agent); }));
BENCH({.name = "scalability/asks", .clock = Clock::wall, .make = [](const Params&) {
         return exchange_case(answer, ask);
       }});

// Bounces one message back and forth until its counter reaches zero.
class Player : public swarm::Receiver {
 public:
  struct Ball : swarm::MessageHeader {
    std::uint64_t remaining = 0, received = 0;
  };
  void receive(swarm::MessageHeader& message, swarm::Coordinator& coordinator) override {
    Ball& ball = static_cast<Ball&>(message);
    ++ball.received;
    if (--ball.remaining == 0) return;
    std::swap(ball.from, ball.to);
    coordinator.send(ball);
  }
};

BENCH(cases::letters_spec("plain", [](const Params&) {
  auto coordinator = std::make_shared<swarm::Coordinator>(1, nullptr, swarm::Caller::waits);
  const swarm::AgentId one = coordinator->add(std::make_unique<Player>());
  const swarm::AgentId other = coordinator->add(std::make_unique<Player>());
  return cases::letters_case([=](std::uint64_t count) {
    Player::Ball ball;
    ball.from = one;
    ball.to = other;
    ball.remaining = count;
    coordinator->send(ball);
    coordinator->run();
    return ball.received;
  });
}));

}  // namespace
