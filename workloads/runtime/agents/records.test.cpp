#include "workloads/runtime/agents/records.h"

#include <gmock/gmock.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <random>

#include "workloads/runtime/latency.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using workloads::now_ns;

class Records : public testing::Test {
 protected:
  const workloads::TemporaryFolder folder_;
  const std::string file_ = folder_.path + "/agents.db";
};

// A counter that replies once its new value has been saved.
Agent counter(Context& self) {
  std::uint64_t count = std::stoull(self.saved().value_or("0"));
  while (Message message = co_await self.receive()) {
    if (message.body() == "add") co_await self.save(std::to_string(++count));
    co_await self.reply(message, std::to_string(count));
  }
}

TEST_F(Records, StatePersistsAcrossSystems) {
  for (int turn = 0; turn < 3; ++turn) {
    System system({.records = file_});
    for (std::uint32_t number = 0; number < 5; ++number) {
      const Address agent = system.spawn({.record = number}, counter);
      EXPECT_EQ(system.ask(agent, "?", 10s), std::to_string(turn * 2));
      system.ask(agent, "add", 10s);
      system.ask(agent, "add", 10s);
    }
  }
}

TEST_F(Records, ReportMissingSettings) {
  std::vector<std::string> reasons;
  const auto attempt = [&](SystemOptions system_options, const SpawnOptions& options) {
    system_options.on_end = [&](const AgentExit& ended) { reasons.push_back(ended.why); };
    System system(system_options);
    system.spawn(options, [](Context& self) -> Agent { co_await self.save("state"); });
    system.run();
  };
  attempt({.records = file_}, {});
  attempt({}, {.record = 1});
  attempt({.records = folder_.path + "/no/such/folder"}, {.record = 1});
  ASSERT_EQ(reasons.size(), 3u);
  EXPECT_THAT(reasons[0], testing::HasSubstr("SpawnOptions::record"));
  EXPECT_THAT(reasons[1], testing::HasSubstr("SystemOptions::records"));
  EXPECT_THAT(reasons[2], testing::HasSubstr("cannot be opened"));
}

struct Basket {
  std::string owner;
  int items = 0;
};

// Records are keyed by name, and a number also works as a name.
TEST_F(Records, SupportNamesAndUserTypes) {
  const std::vector<Record> names = {"Ann", std::string("Bob"), 17};
  for (int turn = 0; turn < 2; ++turn) {
    System system({.records = file_});
    std::atomic<int> found{0};
    for (const Record& name : names) {
      system.spawn({.record = name}, [&](Context& self) -> Agent {
        const auto basket = self.saved<Basket>();
        found += basket && basket->owner == self.record() ? basket->items : 0;
        co_await self.save(Basket{self.record(), 5});
      });
    }
    system.run();
    EXPECT_EQ(found, turn * 15);
  }
  System system({.records = file_});
  const Address agent = system.spawn([](Context& self) -> Agent {
    Message message = co_await self.receive();
    Basket basket = *message.as<Basket>();
    ++basket.items;
    co_await self.reply(message, basket);
  });
  EXPECT_EQ((system.ask<Basket>(agent, Basket{"Ann", 1}, 10s).value().items), 2);
}

struct Account {
  static constexpr std::string_view packed_name = "Account";
  long balance = 0, debt = 0;
};
// Two later versions of Account.
struct WithNote {
  static constexpr std::string_view packed_name = "Account";
  long balance = 0, debt = 0;
  std::optional<std::string> note = {};
};
struct Swapped {
  static constexpr std::string_view packed_name = "Account";
  long debt = 0, balance = 0;
};

// Returns the balance before the deposit, or the reason why the agent failed.
template <class State>
std::string deposit(const std::string& file) {
  std::string result;
  System system({.records = file, .on_end = [&](const AgentExit& ended) { result += ended.why; }});
  system.spawn({.record = "ann"}, [&](Context& self) -> Agent {
    State account = self.saved<State>().value_or(State{});
    result = std::to_string(account.balance);
    account.balance += 100;
    co_await self.save(account);
  });
  system.run();
  return result;
}

TEST_F(Records, AreNeitherReadNorOverwrittenAfterTheirStructHasChanged) {
  EXPECT_EQ(deposit<Account>(file_), "0");
  EXPECT_THAT(deposit<WithNote>(file_), testing::HasSubstr("record \"ann\" as Account"));
  EXPECT_THAT(deposit<Swapped>(file_), testing::HasSubstr("record \"ann\" as Account"));
  EXPECT_EQ(deposit<Account>(file_), "100");
}

TEST_F(Records, AreReadIfTheyWereSavedWithoutMemberNames) {
  {
    System system({.records = file_});
    system.spawn({.record = "ann"}, [](Context& self) -> Agent {
      const std::string bytes("\x10\x3e\x54\xc0\x57\xbd\x65\xa6\xc8\0\0\0\0\0\0\0\7\0\0\0\0\0\0\0",
                              24);  // Account{200, 7}
      co_await self.save(bytes);
    });
    system.run();
  }
  EXPECT_EQ(deposit<Account>(file_), "200");
  EXPECT_THAT(deposit<Swapped>(file_), testing::HasSubstr("record \"ann\""));
}

Agent save_then_reload(Context& self, std::string text, std::shared_ptr<std::vector<std::string>> found) {
  co_await self.save(text);
  co_await self.receive();  // Meanwhile, the other agent tries to save.
  found->push_back(self.saved().value_or(""));
}

// Two agents with the same record would overwrite each other's state. Once the first has ended, another may use it.
TEST_F(Records, BelongToOneAgentAtATime) {
  const auto found = std::make_shared<std::vector<std::string>>();
  std::vector<std::string> reasons;
  System system({.records = file_, .on_end = [&](const AgentExit& ended) {
                   if (ended.how == ExitReason::failed) reasons.push_back(ended.why);
                 }});
  const Address first = system.spawn({.record = 1}, save_then_reload, std::string("one"), found);
  system.run();
  system.spawn({.record = 1}, save_then_reload, std::string("two"), found);
  system.run();
  ASSERT_EQ(reasons.size(), 1u);
  EXPECT_THAT(reasons[0], testing::HasSubstr("another agent saves its state as record 1"));
  system.dismiss(first);
  system.run();
  const Address next = system.spawn({.record = 1}, save_then_reload, std::string("three"), found);
  system.run();
  system.dismiss(next);
  system.run();
  EXPECT_THAT(*found, testing::ElementsAre("one", "three"));
  EXPECT_EQ(reasons.size(), 1u);
}

// The store accepts at most 128 MiB in one write.
TEST_F(Records, AreSavedSeparatelyIfTooLargeTogether) {
  System system({.records = file_});
  std::atomic<int> saved{0};
  for (std::uint32_t number = 0; number < 3; ++number) {
    system.spawn({.record = number}, [&saved](Context& self) -> Agent {
      co_await self.save(std::string(65 << 20, 'x'));
      ++saved;
    });
  }
  system.run();
  EXPECT_EQ(saved, 3);
}

// The child process reports each counter's value: first the value that it loaded, and then each value that it saved.
enum Field { agent_field, is_first_field, count_field };
using Report = std::array<std::uint64_t, 3>;
constexpr std::uint32_t counters = 8;

[[noreturn]] void count_until_killed(const std::string& file, int fd) {
  System system({.workers = 2, .records = file});
  for (std::uint32_t number = 0; number < counters; ++number) {
    system.spawn(
        [fd](Context& self, Address agent, std::uint32_t counter_index) -> Agent {
          for (bool is_first = true;; is_first = false) {
            Message answer = co_await self.ask(agent, is_first ? "?" : "add", 10s);
            const Report report = {counter_index, is_first, std::stoull(answer.body())};
            if (write(fd, report.data(), sizeof report) != sizeof report) _exit(1);
          }
        },
        system.spawn({.record = number}, counter), number);
  }
  system.run();
  _exit(1);
}

// Every count that was acknowledged before a kill must be visible to the next process. RECORDS_KILLS sets the number of
// kills.
TEST_F(Records, SurviveTheProcessBeingKilled) {
  const char* kills_setting = std::getenv("RECORDS_KILLS");
  const int kills = kills_setting != nullptr ? std::atoi(kills_setting) : 5;
  std::mt19937 random(7);
  std::uint64_t acknowledged[counters] = {}, slowest_ns = 0;
  for (int kill_number = 0; kill_number <= kills; ++kill_number) {
    int pipe_fds[2];
    ASSERT_EQ(pipe(pipe_fds), 0);
    const std::uint64_t start_ns = now_ns();
    const pid_t child = fork();
    if (child == 0) {
      close(pipe_fds[0]);
      count_until_killed(file_, pipe_fds[1]);
    }
    close(pipe_fds[1]);
    const unsigned reports_before_kill = counters + unsigned(random() % 500);
    unsigned reports = 0, initial_reports = 0;
    for (Report report; read(pipe_fds[0], report.data(), sizeof report) == sizeof report;) {
      if (report[is_first_field]) {
        EXPECT_GE(report[count_field], acknowledged[report[agent_field]]) << "lost after kill " << kill_number;
        EXPECT_LE(report[count_field], acknowledged[report[agent_field]] + 1) << "at most the one that was being saved";
        if (++initial_reports == counters) slowest_ns = std::max(slowest_ns, now_ns() - start_ns);
      }
      acknowledged[report[agent_field]] = report[count_field];
      if (++reports >= reports_before_kill && initial_reports == counters) kill(child, SIGKILL);
    }
    close(pipe_fds[0]);
    int status = 0;
    waitpid(child, &status, 0);
    ASSERT_TRUE(WIFSIGNALED(status)) << "it ended by itself";
    ASSERT_EQ(initial_reports, counters);
  }
  std::uint64_t sum = 0;
  for (const std::uint64_t count : acknowledged) sum += count;
  EXPECT_GT(sum, std::uint64_t(kills));
  RecordProperty("kills", kills);
  if (kills_setting != nullptr) {
    std::printf("%d kills, %lu counts, all agents answered again after %.1f ms at most\n", kills, (unsigned long)sum,
                double(slowest_ns) / 1e6);
  }
}

}  // namespace
