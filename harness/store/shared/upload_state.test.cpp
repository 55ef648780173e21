#include "harness/store/shared/upload_state.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "harness/store/bulk.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

TEST(UploadState, ExcludedSessionsStayExcludedOnANewServer) {
  const TemporaryFolder temporary;
  const fs::path folder = temporary.path;
  std::vector<Record> records(2);
  for (Record& record : records) {
    record.session.kind = "run";
    record.session.state = "done";
    record.session.machine = {"f", "class", "{}"};
  }
  records[0].session.uuid = "u1", records[1].session.uuid = "u2";
  add_records(folder / "x.db", records);
  {
    Connection file(folder / "x.db", Access::write);
    UploadState state(file, true);
    const std::vector<UploadState::Item> all = state.waiting("session");
    ASSERT_EQ(all.size(), 2u);
    state.mark("left out", std::span(all).first(1));
    state.mark("session", std::span(all).last(1));
    EXPECT_TRUE(state.waiting("session").empty());
    EXPECT_EQ(state.revision("a new store", 0), 0);
    ASSERT_EQ(state.waiting("session").size(), 1u);
    EXPECT_EQ(state.waiting("session")[0].id, all[1].id);
  }
}

}  // namespace
}  // namespace harness
