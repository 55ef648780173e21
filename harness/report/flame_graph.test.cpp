#include "harness/report/flame_graph.h"

#include <gtest/gtest.h>

#include <cmath>
#include <nlohmann/json.hpp>
#include <random>

namespace page {
namespace {

using namespace harness;

double label_of(const nlohmann::json& box) { return std::atof(box["change"].get<std::string>().c_str()); }

void expect_callees_to_fit(const nlohmann::json& box) {
  double sum = 0;
  for (const nlohmann::json& callee : box["inner"]) {
    sum += label_of(callee);
    expect_callees_to_fit(callee);
  }
  EXPECT_LE(sum, label_of(box) * (1 + 1e-9)) << box;
}

TEST(ExtraTimeGraph, DividesTheChangeOfTheRow) {
  std::mt19937_64 random(124);  // NOLINT(bugprone-random-generator-seed): a test has to be repeatable
  const auto between = [&](double low, double high) { return std::uniform_real_distribution(low, high)(random); };
  for (int i = 0; i < 500; ++i) {
    Cause cause{.function = "lex", .share = between(0.5, 1)};
    cause.stacks = {{{"main", "lex"}, 0.1, between(0.2, 1)}};
    for (const char* function : {"a", "b", "c"}) {
      cause.stacks.push_back({{"main", function}, between(0, 0.3), between(0, 0.3)});
      cause.stacks.push_back({{"main", function, "d"}, between(0, 0.3), between(0, 0.3)});
    }
    const RowValues times = row_values(between(100e-6, 400e-6), 1, between(0.1, 0.6), Series(), true);
    const nlohmann::json all = extra_time_graph(cause, times);
    const double extra_us = std::stod(times.head.number) - std::stod(times.base.number);
    ASSERT_NEAR(label_of(all), extra_us, extra_us < 100 ? 0.51 : 5.1);
    expect_callees_to_fit(all);
    const nlohmann::json& widest = all["inner"][0]["inner"][0];
    EXPECT_NEAR(widest["share"].get<double>(), cause.share, 1.01 / extra_us) << "as in the sentence above the graph";
  }
}

TEST(ExtraTimeGraph, GivesALineTheShareOfItsSentence) {
  const Cause cause{.function = "lex",
                    .file = "lex.cpp",
                    .share = 0.4,
                    .line = 14,
                    .stacks = {{{"lex", "lex.cpp:14"}, 0, 0.45}, {{"lex"}, 1, 1.55}}};
  const nlohmann::json function =
      extra_time_graph(cause, row_values(50e-6, 1, std::log(2), Series(), true))["inner"][0];
  EXPECT_EQ(function["share"], 1);
  EXPECT_EQ(function["inner"][0]["name"], "lex.cpp:14");
  EXPECT_EQ(function["inner"][0]["share"], 0.4);
}

TEST(FlameGraph, HasNoNegativeTimesAndKnowsEachKindOfCode) {
  const nlohmann::json all = flame_graph({{{"example.org/shop.Clean", "strings.Map_[l]"}, 1.1},
                                          {{"example.org/shop.Clean", "example.org/shop.Spin"}, -0.3},
                                          {{"[garbage collector]_[r]"}, 0.2}},
                                         50e-6, "+");
  const nlohmann::json &own = all["inner"][0], &collector = all["inner"][1];
  EXPECT_EQ((nlohmann::json{own["name"], own["kind"], own["change"]}), (nlohmann::json{"shop.Clean", "own", "+40 µs"}));
  ASSERT_EQ(own["inner"].size(), 1);
  EXPECT_EQ(own["inner"][0]["kind"], "library");
  EXPECT_EQ(own["inner"][0]["change"], "+55 µs") << "as in the table of functions";
  EXPECT_EQ(own["inner"][0]["share"], own["share"]) << "its box still fits";
  EXPECT_EQ(all["has_opposites"], true);
  EXPECT_EQ(collector["name"], "[garbage collector]");
  EXPECT_EQ(collector["kind"], "runtime");
}

TEST(ExtraTimeGraph, IsLeftOutIfNoStackExplainsTheExtraTime) {
  const RowValues times = row_values(1e-6, 2e-6, std::log(2), Series());
  EXPECT_TRUE(extra_time_graph({.stacks = {{{"main"}, 1, 0.9}}}, times).is_null());
  EXPECT_TRUE(extra_time_graph({.missing = NoCause::waiting, .stacks = {{{"main"}, 1, 2}}}, times).is_null());
}

}  // namespace
}  // namespace page
