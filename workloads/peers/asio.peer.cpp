// The agent benchmarks, implemented with Asio. Each object has a strand, which runs its handlers one at a time, just as
// an agent reads its messages. Requests also use plain handlers, because a coroutine would have to allocate a frame.
// Needs: header asio.hpp
#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/strand.hpp>
#include <asio/version.hpp>
#include <atomic>
#include <memory>
#include <thread>

#include "workloads/peers/asio_swarm.h"
#include "workloads/peers/peer.h"
#include "workloads/scalability/agent_swarm.cases.h"
#include "workloads/scalability/letters.cases.h"

namespace {

using namespace bench;
using Strand = asio::strand<asio::io_context::executor_type>;

// The thread that runs the handlers. The main thread waits until one of them calls finish().
struct Loop {
  ~Loop() {
    work_guard.reset();
    thread.join();
  }
  void finish() {
    remaining = 0;
    remaining.notify_one();
  }
  std::atomic<std::uint64_t> remaining{0};
  asio::io_context io{1};
  asio::executor_work_guard<asio::io_context::executor_type> work_guard = asio::make_work_guard(io);
  std::thread thread{[this] { io.run(); }};
};

// Decrements each number, and sends it back.
class Player {
 public:
  explicit Player(Loop& loop) : loop_(loop), strand_(asio::make_strand(loop.io)) {}
  void send(std::uint64_t number, Player& from) {
    asio::post(strand_, [this, number, &from] {
      if (number == 0) return loop_.finish();
      from.send(number - 1, *this);
    });
  }

 private:
  Loop& loop_;
  Strand strand_;
};

struct PingPongScenario : Loop {
  void begin(std::uint64_t count) { other.send(count - 1, one); }
  Player one{*this}, other{*this};
};

// Answers each question with its number, on the strand of the object that asked.
class Answerer {
 public:
  explicit Answerer(Loop& loop) : strand_(asio::make_strand(loop.io)) {}
  template <class Callback>
  void ask(std::uint64_t question, const Strand& asker, Callback callback) {
    asio::post(strand_,
               [question, &asker, callback] { asio::post(asker, [question, callback] { callback(question); }); });
  }

 private:
  Strand strand_;
};

class Asker {
 public:
  explicit Asker(Loop& loop) : loop_(loop), strand_(asio::make_strand(loop.io)), other_(loop) {}
  // A question and its answer count as two messages.
  void ask(std::uint64_t count) {
    if (count == 0) return loop_.finish();
    other_.ask(count, strand_, [this](std::uint64_t answer) { ask(answer - 2); });
  }

 private:
  Loop& loop_;
  Strand strand_;
  Answerer other_;
};

struct RequestReplyScenario : Loop {
  void begin(std::uint64_t count) { asker.ask(count); }
  Asker asker{*this};
};

// Starts the next object in the chain, with the counter decremented, and then ends.
class Starter {
 public:
  Starter(Loop& loop, std::uint64_t number) : loop_(loop), strand_(asio::make_strand(loop.io)), number_(number) {}
  static void start(Loop& loop, std::uint64_t number) {
    auto next = std::make_shared<Starter>(loop, number);
    asio::post(next->strand_, [next] { next->run(); });
  }

 private:
  void run() {
    if (number_ == 1) return loop_.finish();
    start(loop_, number_ - 1);
  }
  Loop& loop_;
  Strand strand_;
  const std::uint64_t number_;
};

struct SpawnChainScenario : Loop {
  void begin(std::uint64_t count) { Starter::start(*this, count); }
};

template <class Scenario>
std::unique_ptr<Work> scenario_case(const Params&) {
  auto scenario = std::make_shared<Scenario>();
  return cases::letters_case([scenario](std::uint64_t count) {
    scenario->remaining = count;
    scenario->begin(count);
    scenario->remaining.wait(count);
    return count - scenario->remaining;
  });
}

BENCH(cases::letters_spec("asio", scenario_case<PingPongScenario>));
BENCH({.name = "scalability/asks", .clock = Clock::wall, .impl = "asio", .make = scenario_case<RequestReplyScenario>});
BENCH({.name = "scalability/starts", .clock = Clock::wall, .impl = "asio", .make = scenario_case<SpawnChainScenario>});

bool declare_swarms() {
  for (const auto pattern : cases::swarm_patterns) {
    for (const auto weight : {cases::TaskWeight::light, cases::TaskWeight::medium}) {
      const Registration one(
          cases::swarm_spec<peers::AsioSwarm<peers::PlainChannel>>({pattern, weight, 50, 1}, "asio"));
      const Registration two(
          cases::swarm_spec<peers::AsioSwarm<peers::LockedChannel>>({pattern, weight, 50, 2}, "asio"));
    }
  }
  return true;
}

[[maybe_unused]] const bool are_swarms_declared = declare_swarms();

}  // namespace

std::string peers::about() {
  return "Asio " + std::to_string(ASIO_VERSION / 100000) + "." + std::to_string(ASIO_VERSION / 100 % 1000) + "." +
         std::to_string(ASIO_VERSION % 100) + ", one thread unless the name says more";
}
