// The history of a series as one number per session. The numbers are divided by a pinned reference implementation if
// the same sessions measured one.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/store/store.h"

namespace harness {

struct AnchoredLine;  // anchored_history.h

struct SeriesHistory {
  StoredSeries stored;
  std::string reference;       // the implementation that the values are divided by, or ""
  std::vector<Point> points;   // oldest commit first
  std::vector<double> values;  // the median of each point's launches, or its ratio to the reference
  // These are set if histories of one machine were merged (same_machine.h):
  std::vector<std::int64_t> parts = {};               // the ids of the merged series
  std::size_t hosts = 0;                              // the number of unknown machines among them
  std::shared_ptr<const AnchoredLine> anchored = {};  // set if points are ratios to an anchor
};

// An index that finds, in constant time, the series that differs from a given one only in its implementation.
class ImplementationIndex {
 public:
  explicit ImplementationIndex(const std::vector<StoredSeries>& all);  // `all` must outlive the index
  // Returns the counterpart of `series` for the implementation `impl`, or null.
  const StoredSeries* find(const Series& series, const std::string& impl) const;

 private:
  std::unordered_map<std::string, const StoredSeries*> by_identity_;
};

// Returns the history of `wanted`. `reference` is a frozen implementation, such as naive; dividing by it cancels the
// machine's own drift. The reference is used if at least 9 in 10 points measured it, and the other points are then
// dropped.
SeriesHistory history_of(History& history, const StoredSeries& wanted, const ImplementationIndex& index,
                         const std::string& reference);

}  // namespace harness
