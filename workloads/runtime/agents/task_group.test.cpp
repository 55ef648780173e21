// Tests first_of(), when_all() and with_timeout() with tasks.
#include "workloads/runtime/agents/task_group.h"

#include <gmock/gmock.h>

#include "workloads/runtime/agents/first_of.h"
#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/agents/when_all.h"
#include "workloads/runtime/agents/with_timeout.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using testing::ElementsAre;

// Runs the function as an agent, and checks that it reaches its end.
template <class Function>
void run_to_the_end(Function function) {
  bool has_ended = false;
  System system({.workers = 2, .agents = 16});
  system.spawn([&](Context& self) -> Agent {
    co_await function(self);
    has_ended = true;
  });
  system.run();
  EXPECT_TRUE(has_ended);
}

Task<std::string> text_after(Context& self, Duration time, std::string text) {
  co_await self.sleep(time);
  co_return text;
}

Task<> fail_soon(Context& self) {
  co_await self.sleep(1ms);
  throw std::runtime_error("it broke");
}

Task<> clean_up_when_cancelled(Context& self, bool& has_cleaned_up) {
  try {
    co_await self.sleep(1h);
  } catch (const Cancelled&) {
    EXPECT_TRUE(self.is_dismissed());
  }
  const CancelShield shield(self);
  co_await self.sleep(1ms);
  has_cleaned_up = true;
}

// Waits until it has all questions, then answers them in reverse order.
Agent answer_in_reverse(Context& self, std::size_t count) {
  std::vector<Message> questions;
  while (questions.size() < count) questions.push_back(co_await self.receive());
  for (; !questions.empty(); questions.pop_back()) self.reply(questions.back(), questions.back().body());
}

TEST(FirstOfTasks, ReturnsTheWinnerWhenTheLosersHaveEnded) {
  run_to_the_end([](Context& self) -> Task<> {
    bool has_cleaned_up = false;
    const auto first = co_await first_of(clean_up_when_cancelled(self, has_cleaned_up), self.receive(),
                                         text_after(self, 1ms, "a text that is too long for a short string"));
    EXPECT_EQ(std::get<2>(first), "a text that is too long for a short string");
    EXPECT_TRUE(has_cleaned_up);
    EXPECT_FALSE(self.is_dismissed());
  });
}

TEST(FirstOfTasks, LosesNoMessage) {
  run_to_the_end([](Context& self) -> Task<> {
    for (const char* text : {"a", "b", "c"}) self.send(self.address(), text);
    const auto read = [&self]() -> Task<Message> { co_return co_await self.receive(); };
    std::string texts;
    for (int i = 0; i < 3; ++i) {
      const auto first = co_await first_of(read(), read(), self.receive());
      texts += std::get<0>(first).body();
    }
    EXPECT_EQ(texts, "abc");
  });
}

TEST(FirstOfTasks, ReturnsTheEmptyMessageOfADismissal) {
  run_to_the_end([](Context& self) -> Task<> {
    self.dismiss(self.address());
    for (int i = 0; i < 2; ++i) {
      const auto first = co_await first_of(text_after(self, 1h, ""), self.receive());
      EXPECT_EQ(std::get<1>(first).missing(), Missing::dismissed);
    }
  });
}

TEST(WhenAll, RunsItsTasksAtTheSameTime) {
  run_to_the_end([](Context& self) -> Task<> {
    const Address peer = self.spawn(answer_in_reverse, std::size_t(2));
    const auto [one, text, other, nothing] = co_await when_all(self.ask(peer, "1", 1h), text_after(self, 1ms, "text"),
                                                               self.ask(peer, "2", 1h), self.sleep(1ms));
    EXPECT_EQ(one.body() + text + other.body(), "1text2");
  });
}

TEST(WhenAll, KeepsTheOrderOfAVector) {
  run_to_the_end([](Context& self) -> Task<> {
    for (const std::size_t count : {0u, 1000u}) {
      const Address peer = self.spawn(answer_in_reverse, count);
      std::vector<Task<Message>> tasks;
      for (std::size_t i = 0; i < count; ++i) tasks.push_back(with_timeout(1h, self.ask(peer, std::to_string(i), 1h)));
      const std::vector<Message> answers = co_await when_all(std::move(tasks));
      EXPECT_EQ(answers.size(), count);
      for (std::size_t i = 0; i < answers.size(); ++i) EXPECT_EQ(answers[i].body(), std::to_string(i));
    }
  });
}

TEST(WhenAll, CancelsTheOthersIfOneFails) {
  run_to_the_end([](Context& self) -> Task<> {
    bool has_cleaned_up = false;
    std::string reason;
    try {
      co_await when_all(clean_up_when_cancelled(self, has_cleaned_up), fail_soon(self), self.sleep(1h));
    } catch (const std::runtime_error& error) {
      reason = error.what();
    }
    EXPECT_EQ(reason, "it broke");
    EXPECT_TRUE(has_cleaned_up);
  });
}

TEST(WhenAll, WakesEveryTaskThatWatchesTheSameAgent) {
  run_to_the_end([](Context& self) -> Task<> {
    const Address peer = self.spawn(answer_in_reverse, std::size_t(1));
    const auto time_out_then_end_peer = [&]() -> Task<> {
      co_await self.ended(peer, 1ms);
      self.send(peer, "");
    };
    const auto results = co_await when_all(self.ended(peer), self.ended(peer, 1h), time_out_then_end_peer());
    EXPECT_TRUE(std::get<0>(results) && std::get<1>(results));
  });
}

TEST(WithTimeout, ReturnsAResultOrAnException) {
  run_to_the_end([](Context& self) -> Task<> {
    const std::string text = co_await with_timeout(1h, text_after(self, 1ms, "in time"));
    EXPECT_EQ(text, "in time");
    bool has_cleaned_up = false;
    co_await with_timeout(1ms, clean_up_when_cancelled(self, has_cleaned_up));
    EXPECT_TRUE(has_cleaned_up) << "a task that still returns has not timed out";
    std::vector<std::string> errors;
    try {
      co_await with_timeout(1h, fail_soon(self));
    } catch (const std::runtime_error& error) {
      errors.emplace_back(error.what());
    }
    try {
      co_await with_timeout(1ms, with_timeout(1h, self.sleep(1h)));
    } catch (const TimedOut&) {
      errors.emplace_back("timed out");
    }
    EXPECT_THAT(errors, ElementsAre("it broke", "timed out"));
  });
}

Task<> count_cancellation_and_stay(Context& self, int& cancellations) {
  try {
    co_await self.sleep(1h);
  } catch (const Cancelled&) {
    ++cancellations;
    self.stay();
  }
}

TEST(TaskGroups, DoNotMistakeAWithdrawnDismissalForATimeout) {
  int cancellations = 0;
  run_to_the_end([&](Context& self) -> Task<> {
    self.dismiss(self.address());
    co_await when_all(count_cancellation_and_stay(self, cancellations),
                      count_cancellation_and_stay(self, cancellations));
  });
  EXPECT_EQ(cancellations, 2);
}

TEST(TaskGroups, AreDestroyedWithTheirSystem) {
  const auto held = std::make_shared<int>();
  const auto hold = [](Context& self, std::shared_ptr<int> copy) -> Task<> {
    const CancelShield shield(self);
    co_await self.receive();
    copy.reset();
  };
  {
    System system({.agents = 16});
    system.spawn([&](Context& self) -> Agent { co_await when_all(hold(self, held), when_all(hold(self, held))); });
    system.run();
    EXPECT_GE(held.use_count(), 3);
  }
  EXPECT_EQ(held.use_count(), 1);
}

}  // namespace
