#include "harness/text/row_values.h"

#include <gtest/gtest.h>

#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <random>

#include "harness/text/json.h"
#include "harness/text/rate.h"

namespace harness {
namespace {

// Reads a value as a person would.
double read_value(const Quantity& q) {
  static const std::map<std::string, double> units = {
      {" ns", 1e-9},     {" us", 1e-6},        {" ms", 1e-3}, {" s", 1},     {" B", 1},     {" KiB", 1024},
      {" MiB", 1048576}, {" GiB", 1073741824}, {" /s", 1},    {" k/s", 1e3}, {" M/s", 1e6}, {" G/s", 1e9}};
  return std::stod(q.number) * units.at(q.unit);
}

Verdict verdict_with(MetricKind kind, const char* unit, Better better, double base, double head, double change) {
  Verdict v;
  v.series.kind = kind, v.series.unit = unit, v.series.better = better;
  v.base_median = base, v.head_median = head, v.change = change;
  return v;
}

TEST(RowValues, DividingThemGivesTheChangeThatIsShown) {
  std::mt19937_64 random(124);
  const auto between = [&](double low, double high) { return std::uniform_real_distribution(low, high)(random); };
  int with_more_digits = 0;
  constexpr int rounds = 5000;
  for (int i = 0; i < rounds; ++i) {
    const double size = std::pow(10, between(0, 10)), ratio = std::exp(between(-1, 1) * (i % 10 == 0 ? 4 : 0.5));
    const double other = size * between(0.5, 2);
    for (const Verdict& v :
         {verdict_with(MetricKind::time, "s", Better::less, 1e-9 * size, 1e-9 * other, std::log(ratio)),
          verdict_with(MetricKind::time, "s", Better::more, 1e-9 * size, 1e-9 * other, -std::log(ratio)),
          verdict_with(MetricKind::bytes, "B", Better::less, std::round(size), other, std::log(ratio)),
          verdict_with(MetricKind::count, "1/s", Better::more, size, other, size - size * ratio)}) {
      const RowValues shown = row_values(v, "-", false);
      const double percent = 100 * (read_value(shown.head) / read_value(shown.base) - 1);
      ASSERT_NEAR(percent, std::stod(change_text(*v.change, v)), 0.05)
          << shown.base.text() << " to " << shown.head.text();
      ASSERT_EQ(shown.base, quantity(*v.base_median, v.series.unit, false));
      const double whole_bytes = v.series.unit == "B" ? 1.5 : 0;
      ASSERT_NEAR(read_value(shown.head), *estimated_head(v), 0.003 * *estimated_head(v) + whole_bytes)
          << shown.head.text();
      with_more_digits += v.series.unit == "s" && shown.head.number.size() > 5 && std::stod(shown.head.number) > 1;
    }
  }
  EXPECT_LT(with_more_digits, rounds / 10) << "four digits are usually enough";
}

TEST(RowValues, CountsDifferByTheirChange) {
  const RowValues shown = row_values(verdict_with(MetricKind::count, "1", Better::less, 12, 20, 3), "-");
  EXPECT_EQ(joined(shown.base, " to ", shown.head), "12.00 to 15.00");
}

TEST(RowValues, ShowTheMediansIfThereIsNoRatio) {
  Verdict v = verdict_with(MetricKind::bytes, "B", Better::less, 0, 64, 1);
  EXPECT_EQ(row_values(v, "-").head.text(), "64 B");
  v.base_median.reset();
  EXPECT_EQ(row_values(v, "-").base.text(), "-");
  EXPECT_EQ(estimated_head(v), 64);
}

TEST(RowValues, JsonKeepsTheMedians) {
  const nlohmann::json row = json_of(verdict_with(MetricKind::time, "s", Better::less, 2, 3.2, std::log(1.25)));
  EXPECT_EQ(row["head"], 3.2);
  EXPECT_DOUBLE_EQ(row["head_estimate"].get<double>(), 2.5);
}

}  // namespace
}  // namespace harness
