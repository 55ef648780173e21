#include "harness/store/exported_code_hashes.h"

#include <gtest/gtest.h>

#include "harness/store/bulk.h"
#include "harness/store/store.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

const std::vector<CodeIdentity> code = {{"native", "parse/\"100\"", "ab"}, {"node/simd", "parse", "cd"}};

TEST(ExportedCodeHashes, SurviveARoundTrip) {
  std::string details = R"({"subject":"a code"})";
  const std::string before = details;
  embed_code_hashes(details, code);
  EXPECT_NE(details, before);
  EXPECT_EQ(extract_code_hashes(details), code);
  EXPECT_EQ(details, before);
  embed_code_hashes(details, {});
  EXPECT_EQ(details, before);
  for (std::string malformed : {"", "[\"code\"]", "{\"code\":7}", "{\"code\":{\"native\":[1]}}", "{\"code\":"})
    EXPECT_TRUE(extract_code_hashes(malformed).empty()) << malformed;
}

TEST(ExportedCodeHashes, AreImportedWithTheirBuild) {
  const TemporaryFolder temporary;
  const std::string path = temporary.path + "/exported.db";
  Record record;
  record.session.uuid = "one";
  record.session.kind = SessionKind::run;
  record.session.state = SessionState::done;
  record.session.head = Build{"key", "main", "abc", 7, false, "{}"};
  embed_code_hashes(record.session.head->details, code);
  add_records(path, std::span(&record, 1));
  const auto store = open_sqlite(path, Access::read);
  EXPECT_EQ(code_history(store->history()).code_of("key"), code);
  EXPECT_EQ(store->sessions().at(0).head->details, "{}");
}

}  // namespace
}  // namespace harness
