#include "harness/runs/session_details.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(StoredSessionDetails, BecomeTypedFacts) {
  Session session;
  session.details = R"({"tolerance": 0.05, "strict": true, "shard": "2/4", "release": "v1", "edited": ["parse"],
    "judged": {"branch": "feature", "commits": 1, "commit": {"subject": "Mix the high bits", "author": "Mei"}}})";
  const SessionDetails details = parse_session_details(session);
  EXPECT_EQ(details.tolerance, 0.05);
  EXPECT_TRUE(details.is_strict);
  EXPECT_EQ(details.shard, "2/4");
  EXPECT_EQ(details.release, "v1");
  EXPECT_EQ(details.edited_functions, std::vector<std::string>{"parse"});
  EXPECT_EQ(details.branch, "feature");
  EXPECT_EQ(details.commits, 1U);
  EXPECT_EQ(details.commit_subject, "Mix the high bits");
  EXPECT_EQ(details.commit_author, "Mei");
}

TEST(StoredSessionDetails, KeepTheirDefaultsIfMalformed) {
  for (const char* text : {"", "[]", "{}", R"({"tolerance": "5%", "strict": 1, "shard": 2, "judged": 3})"}) {
    Session session;
    session.details = text;
    const SessionDetails details = parse_session_details(session);
    EXPECT_FALSE(details.tolerance || details.is_strict || details.shard || details.commits > 0) << text;
  }
}

}  // namespace
}  // namespace harness
