#include "harness/pairing/overlap.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "harness/process/machine/quiet_machine.h"

namespace harness {
namespace {

constexpr double shared_batch = 0.5;  // a batch counts from this share of it on
constexpr double least_overlap = 0.5;
constexpr double most_steal = 0.1;
constexpr double enough = 0.3;  // of the time that a version was to measure for

double shared_s(const TimeSpan& of, const TimeSpan& with) {
  return std::max(0.0, std::min(of.end_s, with.end_s) - std::max(of.start_s, with.start_s));
}

TimeSpan measured(const Launch& launch) { return {launch.batches.front().start_s, launch.batches.back().end_s}; }
TimeSpan process(const Launch& launch) {
  return {double(launch.started_ns) * 1e-9, double(launch.started_ns + launch.elapsed_ns) * 1e-9};
}

void drop_what_ran_alone(Launch& launch, const TimeSpan& other) {
  std::vector<bool> shared;
  for (const Launch::Batch& b : launch.batches) {
    shared.push_back(shared_s({b.start_s, b.end_s}, other) >= shared_batch * (b.end_s - b.start_s));
  }
  const auto left = std::size_t(std::count(shared.begin(), shared.end(), true));
  if (left == 0 || left == shared.size()) return;
  for (Sample& sample : launch.samples) {
    if (sample.values.size() != shared.size()) continue;  // a metric of the whole launch
    std::vector<double> values;
    for (std::size_t i = 0; i < shared.size(); ++i) {
      if (shared[i]) values.push_back(sample.values[i]);
    }
    sample.values = std::move(values);
  }
}

}  // namespace

void record_overlap(Launch& a, const TimeSpan& of_a, Launch& b, const TimeSpan& of_b) {
  const double both_s = shared_s(of_a, of_b);
  a.overlap = both_s / std::max(1e-9, of_a.end_s - of_a.start_s);
  b.overlap = both_s / std::max(1e-9, of_b.end_s - of_b.start_s);
}

void share_time(Launch& a, Launch& b) {
  const bool known = !a.batches.empty() && !b.batches.empty();
  const TimeSpan of_a = known ? measured(a) : process(a), of_b = known ? measured(b) : process(b);
  record_overlap(a, of_a, b, of_b);
  if (!known) return;
  drop_what_ran_alone(a, of_b);
  drop_what_ran_alone(b, of_a);
}

std::string disturbance(const Launch& a, const Launch& b) {
  const double steal = std::max(a.steal.value_or(0), b.steal.value_or(0));
  if (steal > most_steal) return fmt::format("the host took {:.0f} % of the core's time", 100 * steal);
  if (a.pairing != Pairing::twin) return "";
  // Unless the suite reports when its batches ran, the overlap is that of the processes, which the scheduler decides.
  if (assumes_quiet_machine() && (a.batches.empty() || b.batches.empty())) return "";
  // Of the shorter launch: the longer one of a true difference must run alone for a while.
  const double overlap = std::max(a.overlap.value_or(1), b.overlap.value_or(1));
  if (overlap < least_overlap)
    return fmt::format("both versions overlapped for only {:.0f} % of the time", 100 * overlap);
  return "";
}

std::string disturbance(const Launch& alone) {
  const double taken = alone.steal.value_or(0);
  return taken > most_steal ? fmt::format("other programs took {:.0f} % of its cores' time", 100 * taken) : "";
}

double batch_s(const Launch& launch) {
  const Sample& first = launch.samples.front();
  return first.series.kind == MetricKind::time && !first.values.empty()
             ? double(first.iterations) * first.values.front()
             : 0;
}

std::string cut_short(const Launch& a, const Launch& b, double least_s, bool can_fill) {
  const Launch& less = batch_s(a) < batch_s(b) ? a : b;
  const Launch& more = &less == &a ? b : a;
  const auto is_short = [least_s](const Launch& launch) { return batch_s(launch) < enough * least_s; };
  if (batch_s(less) <= 0 || !is_short(less)) return "";
  const std::int64_t iterations = less.samples.front().iterations;
  const std::string what = fmt::format("time for {} iteration{}", iterations, iterations == 1 ? "" : "s");
  if (is_short(more)) return can_fill ? "a busy core left both versions " + what : "";
  if (batch_s(more) < least_s) return "";
  return fmt::format("a busy core left the {} version {}", less.side == Side::base ? "old" : "new", what);
}

}  // namespace harness
