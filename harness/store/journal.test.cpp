#include "harness/store/journal.h"

#include <SQLiteCpp/SQLiteCpp.h>
#include <gtest/gtest.h>

#include "harness/store/maintenance.h"
#include "harness/store/store.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

class JournalFile : public testing::Test {
 protected:
  static void no_change(Idea&, std::span<const Idea>) {}

  const TemporaryFolder folder_;
  const std::string path_ = folder_.path + "/x.db";
};

TEST_F(JournalFile, KeepsEveryIdeaWithItsAnswer) {
  Idea idea = open_journal(path_)->begin({.start = "abc", .words = "use a table", .least = 0.005}, no_change);
  idea.answer = Answer::kept;
  idea.change = -0.02, idea.lo = -0.03, idea.hi = -0.01;
  open_journal(path_)->end(idea, no_change);
  const std::vector<Idea> found = open_journal(path_)->ideas();
  ASSERT_EQ(found.size(), 1u);
  EXPECT_EQ(found[0].words, "use a table");
  EXPECT_EQ(found[0].answer, Answer::kept);
  EXPECT_EQ(found[0].change, -0.02);
  EXPECT_EQ(found[0].total, std::nullopt);
  EXPECT_GE(found[0].ended_ns.value(), found[0].started_ns);
}

TEST_F(JournalFile, PassesTheLoopsOtherIdeasToTheCallbacks) {
  const auto journal = open_journal(path_);
  for (const char* start : {"abc", "def", "abc"}) journal->begin({.start = start}, no_change);
  std::size_t before = 0, others = 0;
  const Idea idea = journal->begin({.start = "abc"}, [&](Idea& now, std::span<const Idea> all) {
    before = all.size();
    now.error = 0.001;
  });
  journal->end(idea, [&](Idea&, std::span<const Idea> all) { others = all.size(); });
  EXPECT_EQ(before, 2u);
  EXPECT_EQ(others, 2u);
  EXPECT_EQ(journal->ideas().back().error, 0.001);
}

TEST_F(JournalFile, MarksAnIdeaStoppedIfItsProcessIsGone) {
  const auto journal = open_journal(path_);
  journal->begin({.start = "abc"}, no_change);
  EXPECT_EQ(journal->ideas()[0].answer, Answer::none);
  SQLite::Database(path_, SQLite::OPEN_READWRITE).exec("UPDATE idea SET process_started = process_started + 1");
  EXPECT_EQ(journal->ideas()[0].answer, Answer::stopped);
}

TEST_F(JournalFile, IsMergedOnce) {
  open_journal(path_)->begin({.start = "abc", .words = "one"}, no_change);
  const std::string into = folder_.path + "/all.db";
  open_journal(into)->begin({.start = "abc", .words = "two"}, no_change);
  merge(into, path_);
  merge(into, path_);
  const std::vector<Idea> all = open_journal(into)->ideas();
  ASSERT_EQ(all.size(), 2u);
  EXPECT_EQ(all[1].words, "one");
}

TEST_F(JournalFile, ASecondMergeUpdatesTheAnswer) {
  Idea idea = open_journal(path_)->begin({.start = "abc"}, no_change);
  const std::string into = folder_.path + "/all.db";
  merge(into, path_);
  idea.answer = Answer::kept;
  open_journal(path_)->end(idea, no_change);
  merge(into, path_);
  const std::vector<Idea> all = open_journal(into)->ideas();
  ASSERT_EQ(all.size(), 1u);
  EXPECT_EQ(all[0].answer, Answer::kept);
}

}  // namespace
}  // namespace harness
