// The C++ Actor Framework: event-based actors that share one thread, as ours do. Its questions have no deadline:
// version 0.17 keeps each deadline until it has passed, even if the answer has come.
// Needs: header caf/all.hpp library caf_core flags -Wno-all -Wno-extra -Wno-pedantic -Wno-conversion -Wno-shadow
#include <caf/all.hpp>

#include "workloads/peers/peer.h"
#include "workloads/scalability/letters.cases.h"

namespace {

using namespace bench;

// The referee waits until an actor sends it 0, which means that no messages are left.

// Decrements each number, and sends it back.
caf::behavior player(caf::event_based_actor* self) {
  return {[self](std::uint64_t left, const caf::actor& referee) {
    if (left == 0) {
      self->send(referee, std::uint64_t(0));
    } else {
      self->send(caf::actor_cast<caf::actor>(self->current_sender()), left - 1, referee);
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
    return {[this](std::uint64_t left, const caf::actor& referee) {
      referee_ = referee;
      ask(left);
    }};
  }

 private:
  // A question and its answer are two messages.
  void ask(std::uint64_t left) {
    if (left == 0) {
      send(referee_, std::uint64_t(0));
    } else {
      request(other_, caf::infinite, left).then([this](std::uint64_t answer) { ask(answer - 2); });
    }
  }
  caf::actor other_, referee_;
};

// Starts the next actor, and then ends, because it has no behaviour.
void start_next(caf::event_based_actor* self, std::uint64_t left, const caf::actor& referee) {
  if (left == 1) {
    self->send(referee, std::uint64_t(0));
  } else {
    self->spawn(start_next, left - 1, referee);
  }
}

struct Match {
  ~Match() {
    for (const caf::actor& each : {one, other}) caf::anon_send_exit(each, caf::exit_reason::user_shutdown);
  }
  caf::actor_system_config config;
  caf::actor_system system{config.set("scheduler.max-threads", std::size_t(1))};
  caf::actor one, other;
};

template <class Begin>
std::unique_ptr<Work> play(const std::shared_ptr<Match>& match, Begin begin) {
  return cases::letters_case([match, begin](std::uint64_t count) {
    caf::scoped_actor referee(match->system);
    begin(*match, count, caf::actor_cast<caf::actor>(referee));
    std::uint64_t left = 1;
    referee->receive([&](std::uint64_t end) { left = end; });
    return count - left;
  });
}

BENCH(cases::letters_spec("caf", [](const Params&) {
  auto match = std::make_shared<Match>();
  match->one = match->system.spawn(player);
  match->other = match->system.spawn(player);
  return play(match, [](Match& m, std::uint64_t count, const caf::actor& referee) {
    caf::send_as(m.one, m.other, count - 1, referee);  // the first message comes from one of the two
  });
}));

BENCH({.name = "scalability/asks", .clock = Clock::wall, .impl = "caf", .make = [](const Params&) {
         auto match = std::make_shared<Match>();
         match->other = match->system.spawn(answerer);
         match->one = match->system.spawn<Asker>(match->other);
         return play(match, [](Match& m, std::uint64_t count, const caf::actor& referee) {
           caf::anon_send(m.one, count, referee);
         });
       }});

BENCH({.name = "scalability/starts", .clock = Clock::wall, .impl = "caf", .make = [](const Params&) {
         return play(std::make_shared<Match>(), [](Match& m, std::uint64_t count, const caf::actor& referee) {
           m.system.spawn(start_next, count, referee);
         });
       }});

}  // namespace

std::string peers::about() {
  return "CAF " + std::to_string(CAF_MAJOR_VERSION) + "." + std::to_string(CAF_MINOR_VERSION) + "." +
         std::to_string(CAF_PATCH_VERSION) + ", one scheduler thread";
}
