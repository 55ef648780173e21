#include "harness/trend/located.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <string>

#include "harness/model/figure.h"

namespace trend {
namespace {

using harness::ChangePoint;
using harness::Point;

// That of 0 is below all others, and still a number: what rose from 0 and fell back is no change.
double logarithm(double value) {
  constexpr double of_none = -1e4;
  return value > 0 ? std::log(value) : of_none;
}

// Log ratios for what is measured on a ratio scale, else differences; positive is worse.
double turned(const Change& c, const harness::Series& series) {
  const bool ratio = harness::Figure(series).is_ratio() && c.before >= 0 && c.after >= 0;
  const double change = c.kind == Class::variance ? c.change
                        : ratio                   ? logarithm(c.after) - logarithm(c.before)
                                                  : c.after - c.before;
  return series.better == harness::Better::more && c.kind != Class::variance ? -change : change;
}

// Whether the benchmark may run other code at this point than at the one before.
bool may_differ(std::span<const std::string> codes, std::size_t at) {
  return at == 0 || codes.empty() || codes[at].empty() || codes[at] != codes[at - 1];
}

// Narrows the places where a change may be to those where the code changed. False where that is nowhere: something else
// did it.
bool narrow_to_code(Change& c, std::span<const std::string> codes) {
  std::vector<std::size_t> possible;
  for (std::size_t at = c.lo; at <= c.hi; ++at) {
    if (may_differ(codes, at)) possible.push_back(at);
  }
  if (possible.empty()) return false;
  const auto distance = [&](std::size_t at) { return at > c.position ? at - c.position : c.position - at; };
  c.lo = possible.front();
  c.hi = possible.back();
  c.position = *std::min_element(possible.begin(), possible.end(),
                                 [&](std::size_t l, std::size_t r) { return distance(l) < distance(r); });
  return true;
}

}  // namespace

std::vector<ChangePoint> located(std::span<const Change> changes, const harness::StoredSeries& series,
                                 std::span<const Point> points, std::span<const std::string> codes) {
  std::vector<ChangePoint> out;
  for (Change c : changes) {
    const bool is_by_code = c.kind == Class::drift || narrow_to_code(c, codes);
    ChangePoint point;
    point.series = series.id;
    point.kind = std::string(name_of(c.kind));
    point.session = points[c.position].session;
    point.lo_session = points[c.lo].session;
    point.hi_session = points[c.hi].session;
    if (c.kind == Class::spike || c.kind == Class::drift) point.end_session = points[c.end - 1].session;
    // Surely before is the point ahead of the earliest place; surely after is the latest place itself.
    point.commit_before = points[c.lo == 0 ? 0 : c.lo - 1].commit;
    point.commit_after = points[c.hi].commit;
    if (!is_by_code) point.commit_before = point.commit_after = points[c.position].commit;
    point.before = c.before;
    point.after = c.after;
    point.change = turned(c, series.series);
    point.p = c.p;
    point.points = std::int64_t(points.size());
    out.push_back(std::move(point));
  }
  return out;
}

void number_cohorts(std::span<ChangePoint> changes, const std::map<std::int64_t, std::size_t>& places) {
  std::vector<ChangePoint*> sorted;
  for (ChangePoint& c : changes) sorted.push_back(&c);
  const auto lo = [&](const ChangePoint* c) { return places.at(c->lo_session); };
  std::stable_sort(sorted.begin(), sorted.end(),
                   [&](const ChangePoint* l, const ChangePoint* r) { return lo(l) < lo(r); });
  // One open cohort per class and direction; it takes what still shares a session with all its members.
  struct Open {
    std::int64_t number;
    std::size_t last;
  };
  std::map<std::pair<harness::ChangeKind, bool>, Open> open;
  std::int64_t next = 1;
  for (ChangePoint* c : sorted) {
    const bool lasting = c->kind == harness::ChangeKind::step || c->kind == harness::ChangeKind::drift;
    const auto key = std::pair(harness::ChangeKind(c->kind), c->change > 0);
    const auto found = lasting ? open.find(key) : open.end();
    if (found != open.end() && lo(c) <= found->second.last) {
      c->cohort = found->second.number;
      found->second.last = std::min(found->second.last, places.at(c->hi_session));
      continue;
    }
    c->cohort = next++;
    if (lasting) open[key] = {c->cohort, places.at(c->hi_session)};
  }
}

}  // namespace trend
