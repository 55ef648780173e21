#include "workloads/runtime/agents/system.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <atomic>
#include <thread>

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/latency.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using testing::ElementsAre, testing::HasSubstr;

Agent echo(Context& self) {
  while (Message message = co_await self.receive()) co_await self.reply(message, message.body());
}

TEST(Agents, ReplyToQuestions) {
  System system;
  const Address service = system.spawn(echo);
  EXPECT_EQ(system.ask(service, "hello", 10s), "hello");
  const std::string long_text(100'000, 'x');
  EXPECT_EQ(system.ask(service, long_text, 10s), long_text);
}

TEST(Agents, RunUntilNoMessageIsInFlight) {
  for (const bool caller_works : {false, true}) {
    System system({.workers = 2, .caller_works = caller_works});
    const Address service = system.spawn(echo);
    std::atomic<int> answers{0};
    for (int i = 0; i < 50; ++i) {
      system.spawn(
          [&answers](Context& self, Address to, int number) -> Agent {
            for (int k = 0; k < 20; ++k) {
              const std::string text = std::to_string(number * 100 + k);
              const Message answer = co_await self.ask(to, text, 30s);
              if (answer && answer.body() == text) ++answers;
            }
          },
          service, i);
    }
    system.run();
    EXPECT_EQ(answers, 1000);
    EXPECT_EQ(system.agents(), 1) << "the service waits for messages";
  }
}

TEST(Agents, MessagesStayInOrderWhileAnAgentWaitsForSomethingElse) {
  System system;
  std::vector<std::string> read;
  const Address reader = system.spawn([&read](Context& self) -> Agent {
    {
      const CancelShield shield(self);
      co_await self.sleep(5ms);
    }
    while (Message message = co_await self.receive()) read.push_back(message.take());
  });
  for (const char* text : {"a", "b", "c"}) system.send(reader, text);
  system.dismiss(reader);
  system.run();
  EXPECT_THAT(read, ElementsAre("a", "b", "c"));
  EXPECT_EQ(system.agents(), 0);
}

TEST(Agents, ReportWhyAMessageIsMissing) {
  System system;
  const Address sleeper = system.spawn([](Context& self) -> Agent { co_await self.sleep(10s); });
  const Address dropper = system.spawn([](Context& self) -> Agent { co_await self.receive(); });
  const Address gone = system.spawn([](Context&) -> Agent { co_return; });
  std::vector<Missing> reasons;
  system.spawn([&](Context& self) -> Agent {
    reasons.push_back((co_await self.receive(1ms)).missing());
    reasons.push_back((co_await self.ask(sleeper, "", 1ms)).missing());
    reasons.push_back((co_await self.ask(gone, "", 100s)).missing());
    reasons.push_back((co_await self.ask(dropper, "", 100s)).missing());
    reasons.push_back((co_await self.ask(nobody, "", 100s)).missing());
    system.stop();
  });
  system.run();
  EXPECT_THAT(reasons, ElementsAre(Missing::late, Missing::late, Missing::gone, Missing::gone, Missing::gone));
}

TEST(Agents, NeverWakeEarly) {
  System system;
  std::atomic<int> early{0}, awake{0};
  for (int i = 0; i < 300; ++i) {
    system.spawn([&, i](Context& self) -> Agent {
      for (int turn = 0; turn < 5; ++turn) {
        const std::uint64_t start_ns = workloads::now_ns(), sleep_ns = std::uint64_t(i % 7) * 300'000;
        co_await self.sleep(std::chrono::nanoseconds(sleep_ns));
        early += workloads::now_ns() - start_ns < sleep_ns;
        ++awake;
      }
    });
  }
  system.run();
  EXPECT_EQ(awake, 1500);
  EXPECT_EQ(early, 0);
}

TEST(Agents, RunBlockingCallsOnThePool) {
  System system({.workers = 2});
  std::string result;
  system.spawn([&](Context& self) -> Agent {
    result = co_await self.elsewhere([] { return std::string("done"); });
    co_await self.elsewhere([&] { result += " and done"; });
    const auto counted = std::make_shared<int>(1);
    const auto work = [counted] { return counted.use_count(); };
    EXPECT_GT(co_await self.elsewhere(work), 2);
    EXPECT_EQ(counted.use_count(), 2) << "this one and that of the lambda";
    try {
      co_await self.elsewhere([]() -> int { throw std::runtime_error("it broke"); });
    } catch (const std::exception& e) {
      result += std::string(", then ") + e.what();
    }
  });
  system.run();
  EXPECT_EQ(result, "done and done, then it broke");
}

// The calls return only if all of them run at the same time.
TEST(Agents, RunBlockingCallsConcurrently) {
  constexpr int calls = 20;
  System system({.workers = 1});
  std::atomic<int> started{0}, other_agent_turns{0};
  for (int i = 0; i < calls; ++i) {
    system.spawn([&](Context& self) -> Agent {
      co_await self.elsewhere([&] {
        ++started;
        while (started < calls || other_agent_turns < 5) std::this_thread::sleep_for(1ms);
      });
    });
  }
  system.spawn([&](Context& self) -> Agent {
    for (; other_agent_turns < 5; ++other_agent_turns) co_await self.sleep(1ms);
  });
  system.run();
  EXPECT_EQ(started, calls);
}

TEST(Agents, RespectThePoolSizeLimit) {
  System system({.helpers = 2});
  std::atomic<int> running{0}, excess{0}, done{0};
  for (int i = 0; i < 10; ++i) {
    system.spawn([&](Context& self) -> Agent {
      co_await self.elsewhere([&] {
        const int concurrent = ++running;
        if (concurrent > 2) excess = concurrent;
        std::this_thread::sleep_for(1ms);
        --running;
        ++done;
      });
    });
  }
  system.run();
  EXPECT_EQ(done, 10);
  EXPECT_EQ(excess, 0);
}

TEST(Agents, HaveAtLeastOnePoolThread) {
  System system({.helpers = 0});
  bool is_done = false;
  system.spawn([&](Context& self) -> Agent { co_await self.elsewhere([&] { is_done = true; }); });
  system.run();
  EXPECT_TRUE(is_done);
}

// Senders compute the recipient's unread count while the recipient is reading and others are sending. The count must
// never wrap around.
TEST(Agents, CountUnreadMessagesCorrectlyUnderContention) {
  constexpr int writers = 20, rounds = 5000;
  System system({.workers = 2, .caller_works = true});
  std::vector<Address> repliers;
  repliers.reserve(writers);
  for (int i = 0; i < writers; ++i) {
    repliers.push_back(system.spawn([](Context& self) -> Agent {
      while (Message message = co_await self.receive()) self.reply(message, "");
    }));
  }
  int replies = 0;
  const Address leader = system.spawn([&](Context& self) -> Agent {
    while (co_await self.receive()) {
      for (const Address each : repliers) self.send(each, "");
      for (int i = 0; i < writers; ++i, ++replies) co_await self.receive();
    }
  });
  for (int round = 1; round <= rounds; ++round) {
    system.send(leader, "");
    system.run();
    ASSERT_EQ(replies, round * writers);
  }
}

TEST(Agents, RejectMessagesWhenTheMailboxIsFull) {
  System system({.letters = 3});
  std::atomic<bool> may_read{false};
  std::atomic<int> read{0};
  const Address busy = system.spawn([&](Context& self) -> Agent {
    while (!may_read) co_await self.sleep(1ms);
    while (co_await self.receive()) ++read;
  });
  for (int i = 0; i < 3; ++i) system.send(busy, "fits");
  EXPECT_THROW(system.send(busy, "one too many"), MailboxFull);
  Missing reason = Missing::nothing;
  bool has_thrown = false;
  system.spawn([&](Context& self) -> Agent {
    const Message answer = co_await self.ask(busy, "?", 10s);
    reason = answer.missing();
    try {
      self.send(busy, "one too many");
    } catch (const MailboxFull&) {
      has_thrown = true;
    }
    may_read = true;
  });
  system.run();
  EXPECT_EQ(reason, Missing::refused);
  EXPECT_TRUE(has_thrown);
  EXPECT_EQ(read, 3);
  for (int i = 0; i < 10; ++i) {
    system.send(busy, "there is room again");
    system.run();
  }
  EXPECT_EQ(read, 13);
}

TEST(Agents, EndWithTheirParent) {
  for (const bool outlives : {false, true}) {
    System system;
    const SpawnOptions options{.outlives_parent = outlives};
    system.spawn([options](Context& self) -> Agent {
      for (int i = 0; i < 3; ++i) {
        self.spawn(options, [options](Context& child) -> Agent {
          child.spawn(options, echo);
          while (co_await child.receive()) {
          }
        });
      }
      co_return;
    });
    system.run();
    EXPECT_EQ(system.agents(), outlives ? 6 : 0);
  }
}

TEST(Agents, RestartWithoutTheirChildren) {
  System system;
  int starts = 0;
  system.spawn({.restarts = 2}, [&starts](Context& self) -> Agent {
    self.spawn(echo);
    if (++starts < 3) throw std::runtime_error("again");
    co_await self.receive();
  });
  system.run();
  EXPECT_EQ(system.agents(), 2) << "itself and the last child";
}

Task<int> doubled(Context& self, Address service, int number) {
  const Message answer = co_await self.ask(service, std::to_string(number), 10s);
  if (!answer) throw std::runtime_error("no answer");
  co_return 2 * std::stoi(answer.body());
}

TEST(Agents, AwaitTasks) {
  System system;
  const Address service = system.spawn(echo);
  std::vector<int> found;
  system.spawn([&](Context& self) -> Agent {
    for (const int number : {1, 2, 3}) found.push_back(co_await doubled(self, service, number));
    system.dismiss(service);
    try {
      found.push_back(co_await doubled(self, nobody, 4));
    } catch (const std::runtime_error&) {
      found.push_back(-1);
    }
  });
  system.run();
  EXPECT_THAT(found, ElementsAre(2, 4, 6, -1));
}

struct ExitLog {
  void operator()(const AgentExit& event) {
    const std::lock_guard lock(mutex);
    all.push_back(event);
  }
  std::mutex mutex;
  std::vector<AgentExit> all;
};

TEST(Agents, InternalAgentsAreNotReported) {
  ExitLog log;
  System system({.on_end = std::ref(log)});
  const Address service = system.spawn(echo);
  EXPECT_EQ(system.ask(service, "hello", 10s), "hello");
  const Address user_agent = system.spawn([](Context& self) -> Agent { co_await self.elsewhere([] {}); });
  system.run();
  ASSERT_EQ(log.all.size(), 1u);
  EXPECT_EQ(log.all[0].agent, user_agent);
}

// Without SystemOptions::on_end, the failure would go unnoticed if it weren't printed.
TEST(Agents, PermanentFailuresArePrinted) {
  testing::internal::CaptureStderr();
  {
    System system({.workers = 1});
    system.spawn({.name = "reader"}, [](Context& self) -> Agent {
      co_await self.sleep(1ms);
      throw std::runtime_error("the configuration is missing");
    });
    system.spawn({.name = "writer"}, [](Context&) -> Agent { throw "no disk"; });
    system.spawn({.restarts = 2, .name = "counter"}, [](Context&) -> Agent { throw 7; });
    system.spawn({.name = "quiet"}, [](Context&) -> Agent { co_return; });
    system.run();
    EXPECT_EQ(system.failed(), 3u) << "counter is one of them, and not three";
  }
  const std::string output = testing::internal::GetCapturedStderr();
  EXPECT_THAT(output, HasSubstr("swarmperf: agent reader has failed: the configuration is missing\n"));
  EXPECT_THAT(output, HasSubstr("swarmperf: agent writer has failed: no disk\n"));
  EXPECT_THAT(
      output,
      HasSubstr("of the type int; it isn't started again, because that was more than 2 failures within 60 s\n"));
  EXPECT_EQ(std::count(output.begin(), output.end(), '\n'), 3) << output;
}

TEST(Agents, FailInIsolationAndRestartUpToTheLimit) {
  ExitLog log;
  System system({.on_end = std::ref(log)});
  const Address other = system.spawn(echo);
  const Address fragile = system.spawn({.restarts = 2}, [](Context& self) -> Agent {
    while (Message message = co_await self.receive()) {
      if (message.body() == "break") throw std::runtime_error("broken");
      co_await self.reply(message, "whole");
    }
  });
  EXPECT_EQ(system.ask(fragile, "?", 10s), "whole");
  for (int turn = 0; turn < 2; ++turn) {
    EXPECT_EQ(system.ask(fragile, "break", 10s), std::nullopt);
    EXPECT_EQ(system.ask(fragile, "?", 10s), "whole") << "the same address after a restart";
  }
  EXPECT_EQ(system.ask(fragile, "break", 10s), std::nullopt);
  EXPECT_EQ(system.ask(fragile, "?", 10s), std::nullopt) << "the third time is one too many";
  EXPECT_EQ(system.ask(other, "still here", 10s), "still here");
  system.run();
  const std::lock_guard lock(log.mutex);
  std::vector<bool> restarts;
  for (const AgentExit& event : log.all) {
    if (event.agent == fragile)
      restarts.push_back(event.restarts && event.how == ExitReason::failed && event.why == "broken");
  }
  EXPECT_THAT(restarts, ElementsAre(true, true, false));
}

TEST(Agents, KeepTheirUnreadMessagesAcrossARestart) {
  System system;
  std::vector<std::string> read;
  const Address agent = system.spawn({.restarts = 1}, [&read](Context& self) -> Agent {
    co_await self.sleep(5ms);  // Lets all messages arrive.
    while (Message message = co_await self.receive()) {
      if (message.body() == "break") throw std::runtime_error("broken");
      read.push_back(message.take());
    }
  });
  for (const char* text : {"a", "break", "b"}) system.send(agent, text);
  system.run();
  EXPECT_THAT(read, ElementsAre("a", "b"));
}

TEST(Agents, EndIfTheyFailToStart) {
  ExitLog log;
  System system({.on_end = std::ref(log)});
  system.spawn({.restarts = 3}, [](Context&) -> Agent { throw std::runtime_error("no coroutine at all"); });
  system.run();
  EXPECT_EQ(log.all.size(), 4);
  EXPECT_EQ(system.agents(), 0);
}

// A hung agent costs only one thread: the other agents continue, and the hung one is restarted.
TEST(Agents, HangsDoNotAffectOtherAgents) {
  static std::atomic<bool> hangs{true};  // Static, because the hung thread outlives the test.
  ExitLog log;
  std::atomic<int> starts{0};
  {
    System system({.workers = 2, .turn_limit = 500ms, .on_end = std::ref(log)});
    const Address other = system.spawn(echo);
    const Address stuck = system.spawn({.restarts = 1}, [&starts](Context& self) -> Agent {
      ++starts;
      while (Message message = co_await self.receive()) {
        while (message.body() == "hang" && hangs) std::this_thread::sleep_for(1ms);
        co_await self.reply(message, message.body());
      }
    });
    EXPECT_EQ(system.ask(stuck, "before", 10s), "before");
    system.send(stuck, "hang");
    EXPECT_EQ(system.ask(other, "others answer", 10s), "others answer");
    EXPECT_EQ(system.ask(stuck, "after", 10s), "after");
    system.run();
    EXPECT_EQ(starts, 2);
    EXPECT_EQ(system.core().lost_threads(), 1);
    system.send(stuck, "hang");
    system.run();
    EXPECT_EQ(system.ask(stuck, "it may not start a second time", 10s), std::nullopt);
    EXPECT_EQ(system.core().lost_threads(), 2);
  }
  EXPECT_TRUE(std::any_of(log.all.begin(), log.all.end(),
                          [](const AgentExit& e) { return e.how == ExitReason::hung && e.restarts; }));
  hangs = false;
}

// The only worker hangs before it has queued the recipient, so the replacement thread must pick the recipient up.
TEST(Agents, MessagesThatWereSentBeforeAHangArrive) {
  static std::atomic<bool> hangs{true};
  bool has_arrived = false;
  System system({.workers = 1, .agents = 8, .turn_limit = 500ms, .on_end = [](const AgentExit&) {}});
  const Address reader = system.spawn([&](Context& self) -> Agent { has_arrived = bool(co_await self.receive()); });
  system.run();
  system.spawn([reader](Context& self) -> Agent {
    self.send(reader, "before");
    while (hangs) std::this_thread::sleep_for(1ms);
    co_return;
  });
  system.run();
  EXPECT_TRUE(has_arrived);
  hangs = false;
}

TEST(Agents, SpawnAndEndConcurrently) {
  System system({.workers = 2, .agents = 64});
  std::atomic<int> done{0};
  const auto spawn_children = [&](Context& self) -> Agent {
    for (int i = 0; i < 2000; ++i) {
      const Address child = self.spawn(echo);
      const Message answer = co_await self.ask(child, "x", 30s);
      done += bool(answer);
      system.dismiss(child);
      co_await self.sleep(0ns);
    }
  };
  for (int i = 0; i < 4; ++i) system.spawn(spawn_children);
  system.run();
  EXPECT_EQ(done, 8000);
  EXPECT_EQ(system.agents(), 0);
}

TEST(Agents, ExceedingTheQuotaEndsOnlyThatAgent) {
  ExitLog log;
  System system({.memory = {.budget_bytes = 1 << 20, .floor_bytes = 64 << 10}, .on_end = std::ref(log)});
  const Address other = system.spawn(echo);
  const Address greedy = system.spawn([](Context& self) -> Agent {
    std::pmr::vector<std::pmr::string> all(&self.heap());
    while (Message message = co_await self.receive()) {
      all.emplace_back(50'000, 'x');
      co_await self.reply(message, std::to_string(all.size()));
    }
  });
  int answers = 0;
  while (answers < 100 && system.ask(greedy, "more", 10s)) ++answers;
  EXPECT_GE(answers, 10);
  EXPECT_LE(answers, 21) << "of 50 kB each, from a megabyte";
  EXPECT_EQ(system.ask(other, "still here", 10s), "still here");
  system.run();
  const std::lock_guard lock(log.mutex);
  EXPECT_TRUE(std::any_of(log.all.begin(), log.all.end(), [greedy](const AgentExit& e) {
    return e.agent == greedy && e.why == "the agent's memory quota is used up";
  }));
}

TEST(Agents, RememberValuesAcrossARestart) {
  System system;
  std::optional<std::string> first;
  system.spawn({.restarts = 1}, [&](Context& self) -> Agent {
    first = self.recall(7);
    if (first) co_return;
    EXPECT_TRUE(self.remember(7, "seven"));
    EXPECT_EQ(self.recall(8), std::nullopt);
    throw std::runtime_error("once");
  });
  system.run();
  EXPECT_EQ(first, "seven");
}

struct Remembered {
  std::string name;
  int count = 0;
};

TEST(Agents, RememberValuesOfYourOwnTypes) {
  System system;
  std::optional<Remembered> recalled;
  system.spawn([&](Context& self) -> Agent {
    const Remembered tea{"tea", 2};
    EXPECT_TRUE(self.remember(7, tea));
    EXPECT_TRUE(self.remember(8, "text"));
    recalled = self.recall<Remembered>(7);
    EXPECT_FALSE(self.recall<Remembered>(8));
    EXPECT_FALSE(self.recall<Remembered>(9));
    co_return;
  });
  system.run();
  ASSERT_TRUE(recalled);
  EXPECT_EQ(recalled->name, "tea");
  EXPECT_EQ(recalled->count, 2);
}

TEST(Agents, SpawnThrowsAtTheAgentLimit) {
  System system({.agents = 2});
  system.spawn(echo);
  system.spawn(echo);
  EXPECT_THROW(system.spawn(echo), TooManyAgents);
  EXPECT_THROW(System({.agents = 0}), std::invalid_argument);
}

TEST(Agents, ReleaseTheirResourcesAtShutdown) {
  const auto held = std::make_shared<int>(1);
  {
    System system;
    for (int i = 0; i < 20; ++i) {
      const Address agent = system.spawn(
          [](Context& self, std::shared_ptr<int> mine) -> Agent {
            const Message first = co_await self.receive();
            co_await self.sleep(1h);
            (void)mine;
          },
          held);
      system.send(agent, "first");
      system.send(agent, "never read");
    }
    EXPECT_GT(held.use_count(), 1);
  }
  EXPECT_EQ(held.use_count(), 1);
}

TEST(Agents, ReportTheUnreadMessagesThatTheirSystemsEndDrops) {
  const auto sleeper = [](Context& self) -> Agent { co_await self.sleep(24h); };
  testing::internal::CaptureStderr();
  {
    System system;
    for (const Address agent :
         {system.spawn(sleeper), system.spawn(sleeper), system.spawn({.background = true}, sleeper)}) {
      for (int i = 0; i < 250; ++i) system.send(agent, "row");
    }
    EXPECT_EQ(system.ask(system.spawn(echo), "read", 1min), "read");
  }
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("before its agents had read them: 500;"));
}

TEST(Agents, StopEndsARunWhileAgentsAreWaiting) {
  for (const bool caller_works : {false, true}) {
    System system({.workers = 2, .caller_works = caller_works});
    system.spawn([](Context& self) -> Agent { co_await self.sleep(24h); });
    system.spawn([&system](Context&) -> Agent {
      system.stop();
      co_return;
    });
    system.run();
    EXPECT_GE(system.agents(), 1U) << "who waits is still there";
  }
}

}  // namespace
