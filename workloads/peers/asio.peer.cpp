// The agent benchmarks, implemented with Asio. Each object has a strand, which runs its handlers one at a time, just as
// an agent reads its messages. Requests also use plain handlers, because a coroutine would have to allocate a frame.
// One thread needs no strands, so impl=asio_plain does the same without them.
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
using Strand = asio::strand<peers::AsioExecutor>;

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
template <class Executor>
class Player {
 public:
  explicit Player(Loop& loop) : loop_(loop), executor_(loop.io.get_executor()) {}
  void send(std::uint64_t number, Player& from) {
    asio::post(executor_, [this, number, &from] {
      if (number == 0) return loop_.finish();
      from.send(number - 1, *this);
    });
  }

 private:
  Loop& loop_;
  Executor executor_;
};

template <class Executor>
struct PingPongScenario : Loop {
  void begin(std::uint64_t count) { other.send(count - 1, one); }
  Player<Executor> one{*this}, other{*this};
};

// Answers each question with its number, on the executor of the object that asked.
template <class Executor>
class Answerer {
 public:
  explicit Answerer(Loop& loop) : executor_(loop.io.get_executor()) {}
  template <class Callback>
  void ask(std::uint64_t question, const Executor& asker, Callback callback) {
    asio::post(executor_,
               [question, &asker, callback] { asio::post(asker, [question, callback] { callback(question); }); });
  }

 private:
  Executor executor_;
};

template <class Executor>
class Asker {
 public:
  explicit Asker(Loop& loop) : loop_(loop), executor_(loop.io.get_executor()), other_(loop) {}
  // A question and its answer count as two messages.
  void ask(std::uint64_t count) {
    if (count == 0) return loop_.finish();
    other_.ask(count, executor_, [this](std::uint64_t answer) { ask(answer - 2); });
  }

 private:
  Loop& loop_;
  Executor executor_;
  Answerer<Executor> other_;
};

template <class Executor>
struct RequestReplyScenario : Loop {
  void begin(std::uint64_t count) { asker.ask(count); }
  Asker<Executor> asker{*this};
};

// Starts the next object in the chain, with the counter decremented, and then ends.
template <class Executor>
class Starter {
 public:
  Starter(Loop& loop, std::uint64_t number) : loop_(loop), executor_(loop.io.get_executor()), number_(number) {}
  static void start(Loop& loop, std::uint64_t number) {
    auto next = std::make_shared<Starter>(loop, number);
    asio::post(next->executor_, [next] { next->run(); });
  }

 private:
  void run() {
    if (number_ == 1) return loop_.finish();
    start(loop_, number_ - 1);
  }
  Loop& loop_;
  Executor executor_;
  const std::uint64_t number_;
};

template <class Executor>
struct SpawnChainScenario : Loop {
  void begin(std::uint64_t count) { Starter<Executor>::start(*this, count); }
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

template <class Executor>
bool declare_scenarios(const std::string& impl) {
  const Registration letters(cases::letters_spec(impl, scenario_case<PingPongScenario<Executor>>));
  const Registration asks({.name = "scalability/asks",
                           .clock = Clock::wall,
                           .impl = impl,
                           .make = scenario_case<RequestReplyScenario<Executor>>});
  const Registration starts({.name = "scalability/starts",
                             .clock = Clock::wall,
                             .impl = impl,
                             .make = scenario_case<SpawnChainScenario<Executor>>});
  return true;
}

[[maybe_unused]] const bool are_scenarios_declared =
    declare_scenarios<Strand>("asio") && declare_scenarios<peers::AsioExecutor>("asio_plain");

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
