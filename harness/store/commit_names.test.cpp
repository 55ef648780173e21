#include "harness/store/commit_names.h"

#include <SQLiteCpp/SQLiteCpp.h>
#include <gtest/gtest.h>

#include "harness/store/maintenance.h"
#include "harness/store/store.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

class CommitNames : public testing::Test {
 protected:
  static void add_session(const std::string& path, const std::string& uuid, const Build& base, const Build& head) {
    const auto store = open_sqlite(path, Access::write);
    Session s;
    s.uuid = uuid;
    s.kind = "gate";
    s.machine = {"f", "class", "{}"};
    s.base = base;
    s.head = head;
    store->end(store->begin(s), "done");
  }
  static std::string names(const std::string& path) {
    SQLite::Database db(path, SQLite::OPEN_READONLY);
    return db.execAndGet("SELECT group_concat(commit_id || ':' || subject || ':' || author, ' ') FROM build")
        .getString();
  }

  const TemporaryFolder folder_;
  const std::string one_ = folder_.path + "/one.db", two_ = folder_.path + "/two.db";
  const Build unnamed_{"k1", "main", "abc", 7, false, "no JSON"};
  const Build named_{"k2", "topic", "def", 8, false, R"({"subject": "Check bounds", "author": "Ann"})"};
};

TEST_F(CommitNames, AreFilledInOnlyIfMissing) {
  add_session(one_, "u1", unnamed_, named_);
  EXPECT_EQ(names(one_), "abc:: def:Check bounds:Ann");
  EXPECT_EQ(unnamed_commits(one_), std::vector<std::string>{"abc"});
  name_commits(one_, {{"abc", "Validate", "Bo"}, {"def", "another", "another"}, {"fed", "x", "y"}});
  EXPECT_EQ(names(one_), "abc:Validate:Bo def:Check bounds:Ann") << "what is known stays";
  EXPECT_TRUE(unnamed_commits(one_).empty());
}

TEST_F(CommitNames, AreMergedWithTheirBuilds) {
  add_session(one_, "u1", unnamed_, named_);
  Build known = unnamed_;
  known.details = R"({"subject": "Validate", "author": "Bo"})";
  add_session(two_, "u2", known, {"k3", "other", "fed", 9, false, R"({"subject": "Mix", "author": "Cleo"})"});
  EXPECT_EQ(merge(one_, two_).sessions, 1);
  EXPECT_EQ(names(one_), "abc:Validate:Bo def:Check bounds:Ann fed:Mix:Cleo");
}

}  // namespace
}  // namespace harness
