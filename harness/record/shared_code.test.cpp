#include "harness/record/shared_code.h"

#include <gtest/gtest.h>

#include <set>

namespace harness {
namespace {

// Returns one task per commit. Each letter of `codes` identifies that commit's code, and '?' means unknown.
std::vector<TimedTask> tasks_of(const std::string& codes, const Arm& arm) {
  std::vector<TimedTask> tasks;
  for (std::size_t i = 0; i < codes.size(); ++i) {
    TimedTask task{.task = {}, .session = std::int64_t(i)};
    task.task.base.name = "sort";
    task.task.base_arm = &arm;
    if (codes[i] != '?') task.code = codes.substr(i, 1);
    tasks.push_back(task);
  }
  return tasks;
}

TEST(SharedCode, IsLaunchedAsOftenAsOneCommitWouldBe) {
  const Arm arm;
  std::vector<TimedTask> tasks = tasks_of("aaaaaaaabbb??a", arm);
  EXPECT_EQ(share_launches(tasks, 13), 4u);
  constexpr std::int64_t rounds = 6;
  std::map<std::string, std::int64_t> launches;
  std::set<std::int64_t> launched_commits;
  for (const TimedTask& t : tasks) {
    for (std::int64_t round = 0; round < rounds; ++round) {
      if (round % t.turns != t.turn) continue;
      ++launches[t.session == 13 ? "newest" : t.code];
      launched_commits.insert(t.session);
    }
  }
  EXPECT_EQ(launches, (std::map<std::string, std::int64_t>{{"a", 8}, {"b", 6}, {"", 12}, {"newest", 6}}));
  EXPECT_TRUE(launched_commits.contains(0) && launched_commits.contains(7)) << "both ends of what runs one code";
}

TEST(SharedCode, IsLaunchedInEveryCommitHoweverFewRoundsThereAre) {
  const Arm arm;
  for (const std::int64_t rounds : {1, 2, 5}) {
    std::vector<TimedTask> tasks = tasks_of("aaaaaaaabbb??a", arm);
    share_launches(tasks, 13);
    fit_turns(tasks, rounds);
    for (const TimedTask& t : tasks) EXPECT_LT(t.turn, std::min(t.turns, rounds)) << t.session;
  }
}

}  // namespace
}  // namespace harness
