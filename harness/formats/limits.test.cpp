#include "harness/formats/limits.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/formats/csv_table.h"
#include "harness/formats/format.h"

namespace harness {
namespace {

using testing::HasSubstr;
using testing::ThrowsMessage;

std::string nested(int levels) { return std::string(std::size_t(levels), '['); }

TEST(Limits, RejectsDeeplyNestedJson) {
  check_nesting(nested(deepest_nesting));
  EXPECT_THAT([] { check_nesting(" \n" + nested(100000)); },
              ThrowsMessage<BadFormat>(HasSubstr("nested more than 256 levels")));
  EXPECT_THAT([] { check_nesting(R"({"a\\": "\"]", "b": )" + nested(deepest_nesting)); },
              ThrowsMessage<BadFormat>(HasSubstr("nested more than")));
  check_nesting("[\"" + nested(1000) + "\\\"" + nested(1000) + "\"]");
  check_nesting("[\"\\");
  check_nesting("x" + nested(1000));
}

TEST(Limits, RejectsCsvWithTooManyColumns) {
  const auto read = [](std::size_t columns) {
    std::size_t fields = 0;
    read_csv(std::string(columns - 1, ','), {}, [&](const CsvRow& row) { fields = row.fields.size(); });
    return fields;
  };
  EXPECT_EQ(read(most_columns), 0);  // the empty row is skipped
  EXPECT_THAT([&] { read(most_columns + 1); }, ThrowsMessage<BadFormat>(HasSubstr("line 1: more than 1000 columns")));
}

TEST(Limits, RejectsOverlongNames) {
  Record record;
  record.launches.emplace_back().benchmarks = {std::string(longest_name, 'x')};
  check_names({record});
  record.launches[0].samples.emplace_back().series.benchmark = std::string(longest_name + 1, 'y');
  EXPECT_THAT([&] { check_names({record}); }, ThrowsMessage<BadFormat>(HasSubstr("'yyyy")));
}

}  // namespace
}  // namespace harness
