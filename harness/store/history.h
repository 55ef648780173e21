// The part of a database that covers many sessions. docs/team.md describes it, and history.test.cpp tests that.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/model/history.h"

namespace harness {

class History {
 public:
  virtual ~History() = default;

  // All series with a value, sorted by benchmark, impl, lane, metric and version.
  virtual std::vector<StoredSeries> series() = 0;
  // Returns the id of a series, and adds the series if it's new.
  virtual std::int64_t id_of(const Series& series) = 0;
  // The points of a series, from runs and imports that are done or partial, oldest commit first.
  virtual std::vector<Point> points(std::int64_t series) = 0;

  // The point of the newest session that has one. In the order of commits, it may be anywhere.
  virtual std::optional<Point> newest(std::int64_t series) = 0;

  // The newest failure of each benchmark, impl and lane that was timed alone on these machines.
  virtual std::vector<FailedLaunch> failures(const std::string& machine_class) = 0;

  // Replaces every change point of these series.
  virtual void replace(std::span<const std::int64_t> series, std::span<const ChangePoint> changes) = 0;
  virtual std::vector<ChangePoint> change_points() = 0;
  // Records that `trend` examined the series up to its newest point, which is from `session`, and had enough points to
  // find a change.
  virtual void trend_looked(std::int64_t series, std::int64_t session, std::int64_t at_ns) = 0;
  // The same for many series, in one transaction if the store has transactions.
  virtual void trend_looked(std::span<const TrendLook> looks, std::int64_t at_ns) {
    for (const TrendLook& look : looks) trend_looked(look.series, look.session, at_ns);
  }
  // For each series on these machines, who judged it last: a gate that found it slower, faster or the same, or `trend`.
  virtual std::vector<Judged> judged(const std::string& machine_class) = 0;

  // Stores a new regression (id 0), or the new state of a known one, with the event that caused it. Returns its id.
  virtual std::int64_t save(const Regression& regression, const RegressionEvent& event) = 0;
  virtual std::vector<Regression> regressions() = 0;
  virtual std::vector<RegressionEvent> events(std::int64_t regression) = 0;

  virtual std::int64_t add(const Scorecard& card) = 0;
  virtual std::vector<Scorecard> scorecards() = 0;  // without budgets and metrics: the history of the score
};

}  // namespace harness
