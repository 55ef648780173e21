#include "harness/text/metric_direction.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

// Returns an undeclared counter in the form in which it's stored.
Series counter(const std::string& metric, const std::string& unit = "1") {
  Series s;
  s.benchmark = "BM_Parse";
  s.metric = metric;
  s.unit = unit;
  s.kind = MetricKind::count;
  s.better = Better::more;
  s.primary = s.judged = false;
  return s;
}

TEST(Direction, IsInferredFromTheNameOrUnitOfACounter) {
  for (const char* cost : {"allocs_per_iter", "max_bytes_used", "total_allocated_bytes", "net_heap_growth"})
    EXPECT_EQ(direction_of(counter(cost)), Better::less) << cost;
  EXPECT_EQ(direction_of(counter("items_per_second", "1/s")), Better::more);
  for (const char* custom : {"errors", "CYCLES", "branches", "near-misses"})
    EXPECT_EQ(direction_of(counter(custom)), std::nullopt) << custom;
  Series declared = counter("errors");
  declared.judged = true;
  EXPECT_EQ(direction_of(declared), Better::more);
  EXPECT_EQ(with_direction(counter("allocs_per_iter")).better, Better::less);
  Series other_clock;
  other_clock.primary = other_clock.judged = false;
  EXPECT_EQ(direction_of(other_clock), Better::less);
}

TEST(Direction, SecondaryMetricsAreNamed) {
  EXPECT_EQ(name_with_metric(counter("allocs_per_iter")), "BM_Parse [allocs_per_iter]");
  Series time;
  time.benchmark = "BM_Parse";
  EXPECT_EQ(name_with_metric(time), "BM_Parse");
  time.primary = false;
  time.clock = "wall";
  EXPECT_EQ(name_with_metric(time), "BM_Parse [wall time]");
}

}  // namespace
}  // namespace harness
