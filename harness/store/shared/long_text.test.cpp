#include "harness/store/shared/long_text.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(LongText, ShortenedKeysFitAnIndexAndStayDistinct) {
  LongTexts known;
  EXPECT_EQ(key_text("BM_Parse", known), "BM_Parse");
  EXPECT_TRUE(known.empty());
  const std::string name(9900, 'x');
  const std::string one = key_text(name + "1", known), other = key_text(name + "2", known);
  EXPECT_NE(one, other);
  EXPECT_LT(one.size(), 1000u);
  EXPECT_EQ(known, (LongTexts{{one, name + "1"}, {other, name + "2"}}));
}

TEST(LongText, ShorteningNeverSplitsACharacter) {
  for (std::size_t shift = 0; shift < 4; ++shift) {
    std::string name(shift, 'x');
    for (int i = 0; i < 1000; ++i) name += "\xF0\x9F\x90\x9D";  // a bee, in four bytes
    LongTexts known;
    EXPECT_EQ((key_text(name, known).find("...") - shift) % 4, 0u);
  }
}

}  // namespace
}  // namespace harness
