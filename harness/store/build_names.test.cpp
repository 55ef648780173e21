#include "harness/store/build_names.h"

#include <gtest/gtest.h>

#include "harness/store/bulk.h"
#include "harness/store/store.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

class BuildNames : public testing::Test {
 protected:
  // Returns a comparison whose two builds always have the same keys.
  static Session comparison(const std::string& uuid, const Build& base, const Build& head) {
    Session s;
    s.uuid = uuid;
    s.kind = SessionKind::gate;
    s.state = SessionState::done;
    s.machine = {"m", "m", "{}"};
    s.base = base, s.head = head;
    s.base->key = "a", s.head->key = "b";
    return s;
  }

  const TemporaryFolder temporary_;
  const std::string path_ = temporary_.path + "/build-names.db";
  const Build main_{"", "main", "1111", 10, false, "{}"}, tree_{"", "work tree", "1111", 10, true, R"({"branch":"x"})"},
      commit_{"", "HEAD", "2222", 20, false, "{}"};
};

TEST_F(BuildNames, BelongToTheSession) {
  const auto store = open_sqlite(path_, Access::write);
  store->begin(comparison("one", main_, tree_));
  store->begin(comparison("two", {"", "v1", "1111", 10, false, "{}"}, commit_));
  Record imported;
  imported.session = comparison("three", commit_, commit_);
  add_records(path_, {&imported, 1});
  std::string names;
  for (const Session& s : store->sessions()) {
    for (const auto& b : {s.base, s.head}) names += b->label + " " + b->commit + (b->dirty ? "+" : "") + ", ";
  }
  EXPECT_EQ(names, "main 1111, work tree 1111+, v1 1111, HEAD 2222, HEAD 2222, HEAD 2222, ");
}

TEST_F(BuildNames, IgnoreMalformedDetails) {
  for (const std::string details : {"no JSON", "[]", R"({"builds": 1})", R"({"builds": {"base": {"label": 1}}})"}) {
    Session s = comparison("x", main_, tree_);
    s.details = details;
    restore_build_names(s);
    EXPECT_EQ(s.base->label, "main") << details;
  }
}

}  // namespace
}  // namespace harness
