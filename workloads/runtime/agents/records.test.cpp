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

// Counts, and says so when the count is saved.
Agent counter(Context& self) {
  std::uint64_t count = std::stoull(self.saved().value_or("0"));
  while (Message message = co_await self.receive()) {
    if (message.body() == "add") co_await self.save(std::to_string(++count));
    co_await self.reply(message, std::to_string(count));
  }
}

TEST_F(Records, StateIsThereForTheNextSystem) {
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

TEST_F(Records, SayWhatIsMissing) {
  std::vector<std::string> why;
  const auto attempt = [&](Plan plan, const Care& care) {
    plan.on_end = [&](const Ended& ended) { why.push_back(ended.why); };
    System system(plan);
    system.spawn(care, [](Context& self) -> Agent { co_await self.save("state"); });
    system.run();
  };
  attempt({.records = file_}, {});
  attempt({}, {.record = 1});
  attempt({.records = folder_.path + "/no/such/folder"}, {.record = 1});
  ASSERT_EQ(why.size(), 3u);
  EXPECT_THAT(why[0], testing::HasSubstr("Care::record"));
  EXPECT_THAT(why[1], testing::HasSubstr("Plan::records"));
  EXPECT_THAT(why[2], testing::HasSubstr("cannot be opened"));
}

struct Basket {
  std::string owner;
  int items = 0;
};

// Records go by names, and a number is one, too.
TEST_F(Records, HaveNamesAndYourOwnTypes) {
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
// Two later versions of that struct.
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
  System system({.records = file, .on_end = [&](const Ended& ended) { result += ended.why; }});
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

Agent saves_twice(Context& self, std::string text, std::shared_ptr<std::vector<std::string>> found) {
  co_await self.save(text);
  co_await self.receive();  // the other one tries meanwhile
  found->push_back(self.saved().value_or(""));
}

// Two agents with one number would overwrite each other's state. When the first has ended, another may go on with it.
TEST_F(Records, BelongToOneAgentAtATime) {
  const auto found = std::make_shared<std::vector<std::string>>();
  std::vector<std::string> why;
  System system({.records = file_, .on_end = [&](const Ended& ended) {
                   if (ended.how == End::failed) why.push_back(ended.why);
                 }});
  const Address first = system.spawn({.record = 1}, saves_twice, std::string("one"), found);
  system.run();
  system.spawn({.record = 1}, saves_twice, std::string("two"), found);
  system.run();
  ASSERT_EQ(why.size(), 1u);
  EXPECT_THAT(why[0], testing::HasSubstr("another agent saves its state as record 1"));
  system.dismiss(first);
  system.run();
  const Address next = system.spawn({.record = 1}, saves_twice, std::string("three"), found);
  system.run();
  system.dismiss(next);
  system.run();
  EXPECT_THAT(*found, testing::ElementsAre("one", "three"));
  EXPECT_EQ(why.size(), 1u);
}

// The file takes 128 MiB at a time.
TEST_F(Records, AreSavedThoughTheyAreTooLargeTogether) {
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

// What the killed process tells about one of its counters: what it found saved, or what it was told is saved.
enum Field { agent_at, first_at, count_at };
using Report = std::array<std::uint64_t, 3>;
constexpr std::uint32_t counters = 8;

[[noreturn]] void count_until_killed(const std::string& file, int to) {
  System system({.workers = 2, .records = file});
  for (std::uint32_t number = 0; number < counters; ++number) {
    system.spawn(
        [to](Context& self, Address agent, std::uint32_t own) -> Agent {
          for (bool is_first = true;; is_first = false) {
            Message answer = co_await self.ask(agent, is_first ? "?" : "add", 10s);
            const Report report = {own, is_first, std::stoull(answer.body())};
            if (write(to, report.data(), sizeof report) != sizeof report) _exit(1);
          }
        },
        system.spawn({.record = number}, counter), number);
  }
  system.run();
  _exit(1);
}

// Every count that a killed process was told is saved is found by the next one. RECORDS_KILLS sets how many are killed.
TEST_F(Records, SurviveAKillOfTheProcess) {
  const char* wanted = std::getenv("RECORDS_KILLS");
  const int kills = wanted != nullptr ? std::atoi(wanted) : 5;
  std::mt19937 random(7);
  std::uint64_t acknowledged[counters] = {}, slowest_ns = 0;
  for (int kill_number = 0; kill_number <= kills; ++kill_number) {
    int ends[2];
    ASSERT_EQ(pipe(ends), 0);
    const std::uint64_t start_ns = now_ns();
    const pid_t child = fork();
    if (child == 0) {
      close(ends[0]);
      count_until_killed(file_, ends[1]);
    }
    close(ends[1]);
    const unsigned reports_wanted = counters + unsigned(random() % 500);
    unsigned reports = 0, firsts = 0;
    for (Report report; read(ends[0], report.data(), sizeof report) == sizeof report;) {
      if (report[first_at]) {
        EXPECT_GE(report[count_at], acknowledged[report[agent_at]]) << "lost after kill " << kill_number;
        EXPECT_LE(report[count_at], acknowledged[report[agent_at]] + 1) << "at most the one that was being saved";
        if (++firsts == counters) slowest_ns = std::max(slowest_ns, now_ns() - start_ns);
      }
      acknowledged[report[agent_at]] = report[count_at];
      if (++reports >= reports_wanted && firsts == counters) kill(child, SIGKILL);
    }
    close(ends[0]);
    int status = 0;
    waitpid(child, &status, 0);
    ASSERT_TRUE(WIFSIGNALED(status)) << "it ended by itself";
    ASSERT_EQ(firsts, counters);
  }
  std::uint64_t sum = 0;
  for (const std::uint64_t one : acknowledged) sum += one;
  EXPECT_GT(sum, std::uint64_t(kills));
  RecordProperty("kills", kills);
  if (wanted != nullptr) {
    std::printf("%d kills, %lu counts, all agents answered again after %.1f ms at most\n", kills, (unsigned long)sum,
                double(slowest_ns) / 1e6);
  }
}

}  // namespace
