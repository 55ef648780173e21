// Tests that every wait ends when it's cancelled. The waits last an hour, so a missed cancellation makes the test hang.
#include "workloads/runtime/agents/cancel.h"

#include <gmock/gmock.h>

#include <atomic>
#include <condition_variable>
#include <latch>
#include <mutex>
#include <random>
#include <thread>

#include "workloads/runtime/agents/first_of.h"
#include "workloads/runtime/agents/net.h"
#include "workloads/runtime/agents/when_all.h"
#include "workloads/runtime/agents/with_timeout.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;

enum class Blocker {
  sleep,
  ask,
  receive,
  ended,
  accept,
  read,
  write,
  connect,
  blocking,
  mailbox,
  either,
  nested,
  count
};

void block_until_stopped(const std::stop_token& stop) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait(lock, stop, [] { return false; });
}

// A system with peers that never answer, read or connect.
struct SilentWorld {
  explicit SilentWorld(int workers) : system({.workers = workers, .agents = 256, .letters = 5000}) {
    for (int i = 0; i < 5000; ++i) system.send(full, "");
  }
  static Agent ignore_all(Context& self) { co_await self.sleep(forever); }
  System system;
  const Address silent = system.spawn({.background = true}, ignore_all);
  const Address full = system.spawn({.background = true}, ignore_all);
  Listener without_clients{system}, never_reads{system};
};

// This returns only if the wait ended without Cancelled.
Task<> block_in(Context& self, SilentWorld& world, Blocker blocker) {
  if (blocker == Blocker::sleep) co_await self.sleep(1h);
  if (blocker == Blocker::ask) co_await self.ask(world.silent, "?", 1h);
  if (blocker == Blocker::ended) co_await self.ended(world.silent, 1h);
  if (blocker == Blocker::accept) co_await world.without_clients.accept(self);
  if (blocker == Blocker::blocking) co_await self.elsewhere(&block_until_stopped);
  if (blocker == Blocker::mailbox) co_await self.send_when_room(world.full, "");
  if (blocker == Blocker::either) co_await first_of(self.sleep(1h), self.ask(world.silent, "?", 1h));
  if (blocker == Blocker::receive) {
    const Message message = co_await self.receive(1h);
    if (message.missing() == Missing::dismissed) throw Cancelled();
  }
  if (blocker == Blocker::nested) {
    co_await when_all(block_in(self, world, Blocker::sleep), with_timeout(1h, block_in(self, world, Blocker::ask)),
                      first_of(block_in(self, world, Blocker::ended), block_in(self, world, Blocker::ended)));
  }
  if (blocker == Blocker::connect) {
    for (;;) {  // Loopback connects at once, so it takes many attempts to catch one in progress.
      const Listener listener(world.system);
      co_await Connection::open(self, "127.0.0.1", listener.port(), 1h);
    }
  }
  if (blocker == Blocker::read || blocker == Blocker::write) {
    Connection connection = co_await Connection::open(self, "127.0.0.1", world.never_reads.port(), 1h);
    if (blocker == Blocker::read) {
      co_await connection.read_line(self, 1h);
      co_return;
    }
    const std::string bytes(1 << 18, 'x');
    for (;;) co_await connection.write(self, bytes, 1h);
  }
}

Agent block_then_act(Context& self, SilentWorld* world, Blocker blocker, std::atomic<int>* actions) {
  co_await block_in(self, *world, blocker);
  ++*actions;
}

TEST(Cancelling, DismissalOrParentExitEndsEveryWait) {
  for (const bool by_parent : {false, true}) {
    std::atomic<int> actions{0};
    SilentWorld world(2);
    world.system.spawn([&](Context& self) -> Agent {
      std::vector<Address> children;
      children.reserve(std::size_t(Blocker::count));
      for (int i = 0; i < int(Blocker::count); ++i)
        children.push_back(self.spawn({.restarts = 3}, block_then_act, &world, Blocker(i), &actions));
      co_await self.sleep(30ms);
      if (by_parent) co_return;
      for (const Address child : children) {
        self.dismiss(child);
        co_await self.ended(child);
      }
    });
    world.system.run();
    EXPECT_EQ(world.system.agents(), 2u) << "only the silent peers are left";
    EXPECT_EQ(world.system.failed(), 0u);
    EXPECT_EQ(actions, 0);
  }
}

TEST(Cancelling, ATimeLimitEndsEveryWait) {
  SilentWorld world(2);
  int timeouts = 0;
  world.system.spawn([&](Context& self) -> Agent {
    for (int i = 0; i < int(Blocker::count); ++i) {
      try {
        co_await with_timeout(10ms, block_in(self, world, Blocker(i)));
      } catch (const TimedOut&) {
        ++timeouts;
      }
      EXPECT_FALSE(self.is_dismissed());
    }
  });
  world.system.run();
  EXPECT_EQ(timeouts, int(Blocker::count));
}

TEST(Cancelling, LaterWaitsThrowUnlessShielded) {
  SilentWorld world(1);
  std::vector<std::string> received;
  const Address listener = world.system.spawn([&](Context& self) -> Agent {
    while (Message message = co_await self.receive()) {
      received.push_back(message.body());
      self.reply(message, "");
    }
  });
  int cancelled = 0;
  world.system.dismiss(world.system.spawn([&](Context& self) -> Agent {
    co_await self.receive();
    for (int i = 0; i <= int(Blocker::count); ++i) {
      try {
        if (i == int(Blocker::count)) co_await self.ask(listener, "cancelled", 1h);
        co_await block_in(self, world, Blocker(i));
      } catch (const Cancelled&) {
        ++cancelled;
      }
    }
    {
      const CancelShield shield(self);
      co_await self.ask(listener, "shielded", 1h);
      try {
        co_await with_timeout(1ms, self.sleep(1h));
      } catch (const TimedOut&) {
        self.send(listener, "timed out");
      }
    }
    EXPECT_TRUE(self.is_dismissed());
    self.stay();
    co_await self.ask(listener, "stays", 1h);
  }));
  world.system.run();
  EXPECT_EQ(cancelled, int(Blocker::count) + 1);
  EXPECT_THAT(received, testing::ElementsAre("shielded", "timed out", "stays"));
}

TEST(Cancelling, EndsALoopThatRetriesAfterErrors) {
  System system;
  system.dismiss(system.spawn([](Context& self) -> Agent {
    for (;;) {
      try {
        co_await self.sleep(1h);
      } catch (const std::exception&) {
        ADD_FAILURE();
      }
    }
  }));
  system.run();
  EXPECT_EQ(system.agents() + system.failed(), 0u);
}

TEST(Cancelling, WaitsForARunningCallAndDropsAQueuedOne) {
  System system({.workers = 1, .helpers = 1});
  std::latch has_started(1);
  bool has_returned = false, queued_has_run = false;
  const auto running = [&](const std::stop_token& stop) {
    has_started.count_down();
    block_until_stopped(stop);
    has_returned = true;
  };
  const Address first = system.spawn([&](Context& self) -> Agent {
    try {
      co_await self.elsewhere(running);
    } catch (const Cancelled&) {
      EXPECT_TRUE(has_returned);
    }
  });
  has_started.wait();
  system.dismiss(
      system.spawn([&](Context& self) -> Agent { co_await self.elsewhere([&] { queued_has_run = true; }); }));
  system.dismiss(first);
  system.run();
  EXPECT_TRUE(has_returned);
  EXPECT_FALSE(queued_has_run);
}

TEST(Cancelling, CanAbandonACallThatDoesNotStop) {
  std::latch has_started(1), may_return(1);
  System system;
  const auto ignore_stop_request = [&] {
    has_started.count_down();
    may_return.wait();
  };
  const Address agent =
      system.spawn([&](Context& self) -> Agent { co_await self.elsewhere(ignore_stop_request, OnCancel::abandon); });
  has_started.wait();
  system.dismiss(agent);
  system.run();
  EXPECT_EQ(system.agents(), 0u);
  may_return.count_down();
}

// The shared state of one random tree. Every coroutine of the tree holds a copy of `token`.
struct RandomTree {
  SilentWorld& world;
  std::shared_ptr<int> token = std::make_shared<int>();
  std::atomic<int> started{0}, actions_after_cancel{0};
};

// Waits in a random way, and increments `actions_after_cancel` if a cancelled wait returns instead of throwing.
Task<> wait_randomly(Context& self, RandomTree& tree, std::uint32_t seed, int depth) {
  const std::shared_ptr<int> token = tree.token;
  std::minstd_rand random(seed);
  const Duration short_time = std::chrono::microseconds{random() % 2000};
  const auto first_seed = std::uint32_t(random()), second_seed = std::uint32_t(random());
  const auto choice = random() % (depth > 0 ? 6 : 2);
  if (choice == 0) {
    co_await self.sleep(short_time);
    tree.actions_after_cancel += self.is_dismissed();
  } else if (choice <= 2) {
    co_await block_in(self, tree.world, Blocker(first_seed % unsigned(Blocker::count)));
    ++tree.actions_after_cancel;
  } else if (choice == 3) {
    co_await when_all(wait_randomly(self, tree, first_seed, depth - 1),
                      wait_randomly(self, tree, second_seed, depth - 1));
  } else if (choice == 4) {
    co_await first_of(wait_randomly(self, tree, first_seed, depth - 1),
                      wait_randomly(self, tree, second_seed, depth - 1));
  } else {
    try {
      co_await with_timeout(short_time, wait_randomly(self, tree, first_seed, depth - 1));
    } catch (const TimedOut&) {
      tree.actions_after_cancel += self.is_dismissed();
    }
  }
}

Agent spawn_random_tree(Context& self, RandomTree* tree, std::shared_ptr<int> token, std::uint32_t seed, int depth) {
  ++tree->started;
  std::minstd_rand random(seed);
  for (auto children = depth > 0 ? 1 + random() % 3 : 0; children > 0; --children) {
    self.spawn({.restarts = 2}, spawn_random_tree, tree, token, std::uint32_t(random()), depth - 1);
    if (random() % 4 == 0) co_await self.sleep(std::chrono::microseconds{random() % 500});
  }
  if (depth == 1 && random() % 4 == 0 && self.restarts() < 2 && !self.is_dismissed())
    throw std::runtime_error("a restart dismisses the children, and may pause");
  for (;;) co_await wait_randomly(self, *tree, std::uint32_t(random()), 3);
}

TEST(Cancelling, EndsARandomTreeOfAgentsAtARandomTime) {
  int started = 0;
  for (std::uint32_t seed = 1; seed <= 40; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    SilentWorld world(1 + int(seed % 3));
    RandomTree tree{world};
    const Address root = world.system.spawn(spawn_random_tree, &tree, tree.token, std::uint32_t(random()), 3);
    std::this_thread::sleep_for(std::chrono::microseconds{random() % 10'000});
    world.system.dismiss(root);
    world.system.run();
    EXPECT_EQ(world.system.agents(), 2u) << "only the silent peers are left";
    EXPECT_EQ(world.system.failed(), 0u);
    EXPECT_EQ(tree.actions_after_cancel, 0);
    EXPECT_EQ(tree.token.use_count(), 1) << "a coroutine or its arguments were leaked";
    started += tree.started;
  }
  EXPECT_GT(started, 80);
}

}  // namespace
