#include "harness/process/machine/machine_queue.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <thread>

#include "harness/support/temporary.h"

namespace harness {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr std::size_t no_core_limit = 99;
MachineUser user_on_cores(std::vector<int> cores) {
  return {.process = 1, .command = "gate", .folder = "~/a", .cores = std::move(cores)};
}
MachineUser waiting_user() { return user_on_cores({}); }
MachineUser whole_machine_user(std::vector<int> cores = {}) {
  MachineUser user = user_on_cores(std::move(cores));
  user.alone = true;
  return user;
}

std::vector<int> granted(std::vector<MachineUser> queue, std::size_t self, std::size_t max_cores = no_core_limit) {
  return granted_cores(queue, self, std::vector{0, 1, 2, 3}, max_cores);
}

TEST(MachineQueue, ACoresSiblingThreadsAreClaimedWithIt) {
  MachineUser gate = user_on_cores({1});
  gate.siblings = {3};
  EXPECT_THAT(unclaimed(std::vector{gate}, {0, 1, 2, 3}), ElementsAre(0, 2));
  EXPECT_THAT(unclaimed(std::vector{gate}, {1, 3}), ElementsAre(3)) << "that's better than the measuring thread";
  EXPECT_THAT(granted_cores(std::vector{gate, waiting_user()}, 1, std::vector{2, 3}, 1), ElementsAre(2));
}

TEST(MachineQueue, GivesOneComparisonAllCoresAndSeveralAnEqualShare) {
  EXPECT_THAT(granted({waiting_user()}, 0), ElementsAre(3, 2, 1, 0));
  EXPECT_THAT(granted({waiting_user()}, 0, 2), ElementsAre(3, 2)) << "what it asked for";
  EXPECT_THAT(granted({user_on_cores({3, 2, 1, 0}), waiting_user()}, 0), ElementsAre(3, 2))
      << "it gives half of them back";
  EXPECT_THAT(granted({user_on_cores({3, 2, 1, 0}), waiting_user()}, 1), IsEmpty()) << "until then the other one waits";
  EXPECT_THAT(granted({user_on_cores({3, 2}), waiting_user()}, 1), ElementsAre(1, 0));
  EXPECT_THAT(granted({user_on_cores({3, 2})}, 0), ElementsAre(3, 2, 1, 0)) << "and has them again when it is alone";
}

TEST(MachineQueue, ServesUsersInOrder) {
  EXPECT_THAT(granted({user_on_cores({3}), user_on_cores({2}), user_on_cores({1}), user_on_cores({0}), waiting_user(),
                       waiting_user()},
                      4),
              IsEmpty());
  EXPECT_THAT(granted({user_on_cores({3}), waiting_user(), waiting_user()}, 2), IsEmpty()) << "the one before it waits";
  EXPECT_THAT(granted({whole_machine_user({0}), waiting_user()}, 1), IsEmpty());
  EXPECT_THAT(granted({user_on_cores({3}), whole_machine_user(), waiting_user()}, 2), IsEmpty())
      << "or the machine would never be free";
  EXPECT_THAT(granted({user_on_cores({3}), whole_machine_user()}, 1), IsEmpty());
  EXPECT_THAT(granted({whole_machine_user(), waiting_user()}, 0), ElementsAre(0, 1, 2, 3));
  EXPECT_THAT(granted({user_on_cores({3, 2, 1, 0}), whole_machine_user()}, 0), ElementsAre(3, 2, 1, 0))
      << "it could not use one of them";
}

TEST(MachineQueue, LeavesClaimedCoresAloneWhileOthersAreFree) {
  const std::vector<int> measuring = {1, 2, 3}, allowed = {0, 1, 2, 3};
  EXPECT_THAT(cores_for_untimed({}, measuring, allowed), ElementsAre(1, 2, 3));
  EXPECT_THAT(cores_for_untimed(std::vector{user_on_cores({3, 2}), waiting_user()}, measuring, allowed),
              ElementsAre(1));
  EXPECT_THAT(cores_for_untimed(std::vector{whole_machine_user({1, 2, 3})}, measuring, allowed), ElementsAre(0));
  EXPECT_THAT(cores_for_untimed(std::vector{user_on_cores({1}), user_on_cores({0})}, {0, 1}, {0, 1}),
              ElementsAre(0, 1));
}

TEST(MachineQueue, DescribesTheBlockingProcessAndItsRemainingTime) {
  std::vector<MachineUser> queue = {user_on_cores({1}), user_on_cores({0}), waiting_user(), waiting_user()};
  queue[0].until_s = 1000 + 300;
  queue[1] = {.process = 4711, .command = "gate", .folder = "~/parser", .cores = {0}, .until_s = 1000 + 120};
  EXPECT_EQ(waiting_text(queue, 3, 1000),
            "waiting for the gate in ~/parser (process 4711), about 2 min left; 1 more is ahead of you in the queue");
  queue[1].folder = "~/\033[31mparser";
  queue[1].until_s = 0;
  EXPECT_THAT(waiting_text(queue, 2, 1000), HasSubstr("about 5 min left"));
  queue[0] = {.process = 12, .command = "", .folder = "", .cores = {0}};
  queue.erase(queue.begin() + 1);
  EXPECT_EQ(waiting_text(queue, 1, 1000), "waiting for another measurement (process 12)");
}

TEST(MachineQueue, RepeatsAMessageOnlyAfterAMinute) {
  std::vector<MachineUser> queue = {user_on_cores({1}), user_on_cores({0}), waiting_user()};
  queue[0].process = 12, queue[0].until_s = 1000 + 300;
  queue[1].process = 4711, queue[1].until_s = 1000 + 120;
  std::set<std::int64_t> announced;
  std::int64_t last_message_s = 1000;
  EXPECT_THAT(waiting_news(queue, 2, 1000, announced, last_message_s), HasSubstr("(process 4711)"));
  queue.erase(queue.begin());
  EXPECT_EQ(waiting_news(queue, 1, 1000, announced, last_message_s), "") << "it's the same, although another one ended";
  queue[0].process = 13;
  EXPECT_THAT(waiting_news(queue, 1, 1010, announced, last_message_s), HasSubstr("(process 13)"));
  EXPECT_EQ(waiting_news(queue, 1, 1069, announced, last_message_s), "");
  EXPECT_THAT(waiting_news(queue, 1, 1070, announced, last_message_s), HasSubstr("(process 13), about 50 s left"));
  EXPECT_EQ(waiting_news(queue, 1, 1071, announced, last_message_s), "");
}

class MachineClaims : public testing::Test {
 protected:
  MachineClaims() { setenv("SWARMPERF_LOCK", (folder_ / "lock").c_str(), 1); }
  ~MachineClaims() override { unsetenv("SWARMPERF_LOCK"); }

  const TemporaryFolder temporary_;
  const std::filesystem::path folder_ = temporary_.path;
  std::string messages_;
  const MachineClaim::Say say_ = [this](const std::string& line) { messages_ += line + "\n"; };
};

TEST_F(MachineClaims, AreVisibleUntilDestroyed) {
  {
    const MachineClaim claim(MachineClaim::whole_machine, say_);
    ASSERT_EQ(machine_users().size(), 1u);
    EXPECT_EQ(machine_users()[0].process, getpid());
    EXPECT_TRUE(machine_users()[0].alone);
  }
  EXPECT_THAT(machine_users(), IsEmpty());
  EXPECT_EQ(messages_, "");
}

TEST_F(MachineClaims, EndWithAProcessThatIsKilled) {
  int ready[2];
  ASSERT_EQ(pipe(ready), 0);
  const pid_t child = fork();
  if (child == 0) {
    const MachineClaim claim(MachineClaim::whole_machine, {});
    [[maybe_unused]] const auto written = write(ready[1], "x", 1);
    for (;;) pause();
  }
  char byte = 0;
  ASSERT_EQ(read(ready[0], &byte, 1), 1);
  std::atomic<bool> has_announced = false;  // the claim has reported that it's waiting for the child
  std::jthread killer([&] {
    has_announced.wait(false);
    kill(child, SIGKILL);
  });
  MachineClaim claim(1, [&](const std::string& line) {
    messages_ += line;
    has_announced = true;
    has_announced.notify_one();
  });
  EXPECT_EQ(claim.cores().size(), 1u);
  EXPECT_THAT(messages_, HasSubstr("(process " + std::to_string(child) + ")"));
  EXPECT_EQ(machine_users().size(), 1u);
  waitpid(child, nullptr, 0);
}

TEST_F(MachineClaims, SkipAnotherUsersStaleEntry) {
  // A folder can't be unlinked, so it behaves like another user's file.
  std::filesystem::create_directories(folder_ / "lock.d/000000001");
  const mode_t old_umask = umask(077);
  const MachineClaim claim(1, say_);
  umask(old_umask);
  EXPECT_EQ(messages_, "");
  ASSERT_EQ(machine_users().size(), 1u);
  const auto entry = std::filesystem::status(folder_ / "lock.d/000000002");
  EXPECT_NE(entry.permissions() & std::filesystem::perms::others_read, std::filesystem::perms::none);
}

TEST_F(MachineClaims, WarnIfTheQueueFolderIsUnusable) {
  setenv("SWARMPERF_LOCK", (folder_ / "missing/lock").c_str(), 1);
  MachineClaim claim(1, say_);
  EXPECT_EQ(claim.cores().size(), 1u);
  EXPECT_THAT(messages_, HasSubstr("a second swarmperf could measure at the same time"));
}

}  // namespace
}  // namespace harness
