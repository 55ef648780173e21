#include "harness/model/comparison_result.h"

#include <algorithm>
#include <tuple>

namespace harness {
namespace {

bool is_listed_before(const Verdict& a, const Verdict& b) {
  const auto rank = [](const Verdict& v) { return std::tuple(Shown(shown_as(v)), -v.change.value_or(0)); };
  return rank(a) != rank(b) ? rank(a) < rank(b) : a.series.benchmark < b.series.benchmark;
}

}  // namespace

std::vector<Verdict> worst_first(std::vector<Verdict> verdicts) {
  std::ranges::stable_sort(verdicts, is_listed_before);
  return verdicts;
}

std::vector<Cause> causes_of(std::span<const Verdict> verdicts) {
  std::vector<Verdict> with_cause;
  std::ranges::copy_if(verdicts, std::back_inserter(with_cause), [](const Verdict& v) { return v.cause.has_value(); });
  std::vector<Cause> causes;
  for (const Verdict& v : worst_first(std::move(with_cause))) causes.push_back(v.cause.value_or(Cause()));
  return causes;
}

void set_cause(std::span<Verdict> verdicts, const Cause& cause) {
  const auto row = std::ranges::find_if(verdicts, [&](const Verdict& v) {
    const Series& s = v.series;
    const bool is_time = s.primary && s.mode == Mode::time && s.impl == own_impl;
    return is_time && v.verdict == VerdictKind::slower && s.benchmark == cause.benchmark && s.lane == cause.lane;
  });
  if (row != verdicts.end()) row->cause = cause;
}

void set_allocations(std::span<Verdict> verdicts, const Series& benchmark, const AllocationChange& change) {
  for (Verdict& v : verdicts) {
    const Series& s = v.series;
    const bool is_same_benchmark =
        s.benchmark == benchmark.benchmark && s.lane == benchmark.lane && s.impl == benchmark.impl;
    if (is_same_benchmark && (s.primary || s.metric.starts_with("alloc"))) v.allocations = change;
  }
}

}  // namespace harness
