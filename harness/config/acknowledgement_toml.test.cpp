#include "harness/config/acknowledgement_toml.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(AcceptedEntry, SurvivesARoundTrip) {
  const Date day = std::chrono::year(2027) / 3 / 31;
  const Acknowledgement entries[] = {
      {"BM_Parse", "", "bounds checks", "ann", 0.12, day},
      {"BM<\"x\\y\">/8", "native/*", "two\nlines\t\x01 and \"quotes\" [[acknowledged]]", "Bo \\ Größe", 2.1, day},
  };
  std::string text = "# kept as it is\n";
  for (const Acknowledgement& entry : entries) text += "\n" + entry_text(entry);
  const std::vector<Acknowledgement> read = parse_acknowledgements(text, "test");
  ASSERT_EQ(read.size(), 2U);
  for (std::size_t i = 0; i < read.size(); ++i) {
    Acknowledgement expected = entries[i];
    EXPECT_NEAR(read[i].limit, expected.limit, 1e-12);
    expected.limit = read[i].limit;
    EXPECT_EQ(read[i], expected);
  }
}

}  // namespace
}  // namespace harness
