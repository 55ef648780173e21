#include "harness/text/unicode_normalization.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(ToNfc, ComposesLettersWithTheirAccents) {
  EXPECT_EQ(to_nfc("cafe\u0301"), "caf\u00e9");
  EXPECT_EQ(to_nfc("a\u0323\u0302 o\u0308l"), "\u1ead \u00f6l") << "two marks of one letter";
  EXPECT_EQ(to_nfc("\u1112\u1161\u11ab\u304b\u3099"), "\ud55c\u304c");
  EXPECT_EQ(to_nfc("a\u0302\u0323"), "\u1ead") << "in another order";
  EXPECT_EQ(to_nfc("q\u0327\u0301"), "q\u0327\u0301") << "there is no such letter";
  for (const char* unchanged : {"", "plain", "caf\u00e9", "\xff e"}) EXPECT_EQ(to_nfc(unchanged), unchanged);
}

}  // namespace
}  // namespace harness
