// The agent benchmarks in the C++ Actor Framework. Its event-based actors share one thread, as our agents do. Requests
// have no timeout, because version 0.17 keeps each timer until it expires, even after the reply has arrived.
// Needs: header caf/all.hpp library caf_core flags -Wno-all -Wno-extra -Wno-pedantic -Wno-conversion -Wno-shadow
#include <caf/all.hpp>

#include "workloads/peers/peer.h"
#include "workloads/scalability/letters.cases.h"

namespace {

using namespace bench;

// The referee is the main thread. It waits until an actor sends it 0, which means that no messages are left.

// Decrements each number, and sends it back.
caf::behavior player(caf::event_based_actor* self) {
  return {[self](std::uint64_t remaining, const caf::actor& referee) {
    if (remaining == 0) {
      self->send(referee, std::uint64_t(0));
    } else {
      self->send(caf::actor_cast<caf::actor>(self->current_sender()), remaining - 1, referee);
    }
  }};
}

// Answers each question with its number.
caf::behavior answerer(caf::event_based_actor*) {
  return {[](std::uint64_t question) { return question; }};
}

class Asker : public caf::event_based_actor {
 public:
  Asker(caf::actor_config& config, const caf::actor& other) : caf::event_based_actor(config), other_(other) {}
  caf::behavior make_behavior() override {
    return {[this](std::uint64_t remaining, const caf::actor& referee) {
      referee_ = referee;
      ask(remaining);
    }};
  }

 private:
  // A question and its answer are two messages.
  void ask(std::uint64_t remaining) {
    if (remaining == 0) {
      send(referee_, std::uint64_t(0));
    } else {
      request(other_, caf::infinite, remaining).then([this](std::uint64_t answer) { ask(answer - 2); });
    }
  }
  caf::actor other_, referee_;
};

// Starts the next actor, and then ends, because it has no behaviour.
void start_next(caf::event_based_actor* self, std::uint64_t remaining, const caf::actor& referee) {
  if (remaining == 1) {
    self->send(referee, std::uint64_t(0));
  } else {
    self->spawn(start_next, remaining - 1, referee);
  }
}

struct ActorFixture {
  ~ActorFixture() {
    for (const caf::actor& each : {one, other}) caf::anon_send_exit(each, caf::exit_reason::user_shutdown);
  }
  caf::actor_system_config config;
  caf::actor_system system{config.set("scheduler.max-threads", std::size_t(1))};
  caf::actor one, other;
};

template <class Begin>
std::unique_ptr<Work> actor_case(const std::shared_ptr<ActorFixture>& fixture, Begin begin) {
  return cases::letters_case([fixture, begin](std::uint64_t count) {
    caf::scoped_actor referee(fixture->system);
    begin(*fixture, count, caf::actor_cast<caf::actor>(referee));
    std::uint64_t remaining = 1;
    referee->receive([&](std::uint64_t end) { remaining = end; });
    return count - remaining;
  });
}

BENCH(cases::letters_spec("caf", [](const Params&) {
  auto fixture = std::make_shared<ActorFixture>();
  fixture->one = fixture->system.spawn(player);
  fixture->other = fixture->system.spawn(player);
  return actor_case(fixture, [](ActorFixture& m, std::uint64_t count, const caf::actor& referee) {
    caf::send_as(m.one, m.other, count - 1, referee);  // the first message comes from one of the two
  });
}));

BENCH({.name = "scalability/asks", .clock = Clock::wall, .impl = "caf", .make = [](const Params&) {
         auto fixture = std::make_shared<ActorFixture>();
         fixture->other = fixture->system.spawn(answerer);
         fixture->one = fixture->system.spawn<Asker>(fixture->other);
         return actor_case(fixture, [](ActorFixture& m, std::uint64_t count, const caf::actor& referee) {
           caf::anon_send(m.one, count, referee);
         });
       }});

BENCH({.name = "scalability/starts", .clock = Clock::wall, .impl = "caf", .make = [](const Params&) {
         return actor_case(std::make_shared<ActorFixture>(),
                           [](ActorFixture& m, std::uint64_t count, const caf::actor& referee) {
                             m.system.spawn(start_next, count, referee);
                           });
       }});

}  // namespace

std::string peers::about() {
  return "CAF " + std::to_string(CAF_MAJOR_VERSION) + "." + std::to_string(CAF_MINOR_VERSION) + "." +
         std::to_string(CAF_PATCH_VERSION) + ", one scheduler thread";
}
