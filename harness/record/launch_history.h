// Tracks the launches of a benchmark that is timed alone, and decides whether they suffice.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

class LaunchHistory {
 public:
  void add(const Launch& launch);  // only launches that weren't set aside
  // Whether every judged, inexact metric is known within 5 %. Launches with a single value never suffice, because the
  // spread within them is unknown.
  bool suffice() const;
  // Whether the launch took the same time as the earlier ones.
  bool confirm(const Launch& launch) const;
  // Whether the launch differs from the earlier ones, which suggests that a concurrent benchmark disturbed it.
  bool differ_from(const Launch& launch) const;

 private:
  std::map<std::string, std::vector<double>> medians_;  // by metric
  std::string primary_;
  bool has_one_value_ = false;  // every launch had a single value
};

}  // namespace harness
