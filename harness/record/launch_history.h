// Tracks the launches of a benchmark that is timed alone, and decides whether they suffice.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/record/timed_task.h"

namespace harness {

class LaunchHistory {
 public:
  // Sets the value from an earlier run on this machine, for a reference implementation that doesn't change.
  void expect(double median) { expected_ = median; }

  void add(const Launch& launch);  // only launches that weren't set aside
  // Whether every judged, inexact metric is known to the required precision, or the first launch took the expected
  // time. Launches with a single value only suffice for a rough answer, because the spread within them is unknown.
  bool suffice(const Precision& wanted) const;
  // Whether the launch took the same time as the earlier ones, or the expected time if there are none.
  bool confirm(const Launch& launch, const Precision& wanted) const;
  // Whether the launch differs from the earlier ones, which suggests that a concurrent benchmark disturbed it.
  bool differ_from(const Launch& launch, const Precision& wanted) const;

 private:
  std::map<std::string, std::vector<double>> medians_;  // by metric
  std::string primary_;
  std::optional<double> expected_;
  bool has_one_value_ = false;  // every launch had a single value
};

}  // namespace harness
