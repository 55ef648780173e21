#include "harness/pairing/alignment_parts.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <utility>
#include <vector>

#include "harness/layouts/layouts.h"
#include "harness/pairing/groups.h"
#include "harness/process/language.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr auto parts_per_pair = std::int64_t(alignment_count);
constexpr std::int64_t batches_for_median = 3;  // so that the median tolerates one disturbed batch

template <typename Value>
std::optional<Value> mean(std::span<const Launch> parts, std::optional<Value> Launch::*value) {
  Value sum = 0;
  for (const Launch& part : parts) {
    if (!(part.*value)) return std::nullopt;
    sum += *(part.*value);
  }
  return sum / Value(parts.size());
}

// Whether more processes would cost little beyond their measuring time.
bool starts_quickly(const Task& task, const Launch& calibration) {
  // Other tools take a fixed number of samples in each process, however slow an operation is.
  constexpr double calibration_operations = 2;
  const bool can_divide = measures_as_long_as_asked(task.base_arm->suite.kind);
  const double overhead_s =
      double(calibration.elapsed_ns) * 1e-9 - (can_divide ? calibration_operations * task.operation_s : 0);
  return std::max(start_s(task), overhead_s) < slow_start_s && task.prepared_s == 0;
}

void divide_iterations(Task& task) {
  if (task.batches >= batches_for_median * parts_per_pair) {
    task.batches /= parts_per_pair;
    return;
  }
  const std::int64_t operations = (task.iterations * task.batches + parts_per_pair - 1) / parts_per_pair;
  task.batches = operations >= batches_for_median ? batches_for_median : 1;
  task.iterations = operations / task.batches;
}

void divide_time(Task& task) {
  const double part_s = task.min_time_s * double(task.batches) / double(parts_per_pair);
  const double shortest_batch_s = std::max(task.operation_s, least_repetition_s(task.base_arm->suite.kind));
  task.batches = part_s >= shortest_batch_s * double(batches_for_median) ? batches_for_median : 1;
  task.min_time_s = part_s / double(task.batches);
}

// Returns the sample's values from the quickest batch to the slowest. All series of a launch get the same order, so
// that each rate keeps the index of its time.
std::vector<double> in_order_of_time(const Sample& sample, const Launch& launch) {
  const std::vector<double>& times = launch.samples.front().values;
  const bool follows_time = !sample.series.primary && times.size() == sample.values.size();
  const std::vector<double>& keys = follows_time ? times : sample.values;
  std::vector<std::size_t> order(keys.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return keys[i]; });
  std::vector<double> values;
  for (const std::size_t i : order) values.push_back(sample.values[i]);
  return values;
}

// Rates use the harmonic mean, which matches the mean of their times. Equal values stay exactly as they are.
double average_of_parts(const std::vector<double>& values, const Series& series) {
  const auto [smallest, largest] = std::ranges::minmax(values);
  if (smallest == largest) return smallest;
  const bool is_rate = series.unit.ends_with("/s") && smallest > 0;
  double sum = 0;
  for (const double value : values) sum += is_rate ? 1 / value : value;
  return is_rate ? double(values.size()) / sum : sum / double(values.size());
}

void join_sample(Sample& sample, std::span<const Launch> parts, std::vector<double>& medians) {
  std::vector<std::vector<double>> part_values;
  std::size_t count = 0;
  for (const Launch& part : parts) {
    const auto match = std::ranges::find(part.samples, sample.series, &Sample::series);
    if (match == part.samples.end() || match->values.empty()) continue;
    part_values.push_back(in_order_of_time(*match, part));
    count = std::max(count, match->values.size());
    sample.iterations = std::min(sample.iterations, match->iterations);  // exposes a part that was cut short
    if (sample.series.primary) medians.push_back(stats::median(match->values));
  }
  sample.values.clear();
  for (std::size_t i = 0; i < count; ++i) {
    std::vector<double> values;
    // A part with fewer batches contributes its value at the same quantile.
    for (const std::vector<double>& part : part_values) values.push_back(part[(2 * i + 1) * part.size() / (2 * count)]);
    sample.values.push_back(average_of_parts(values, sample.series));
  }
}

}  // namespace

bool measures_as_long_as_asked(SuiteKind kind) { return tool_of(kind).measures_as_long_as_asked; }

void split(Task& task, const Launch& calibration) {
  if (task.head_arm == nullptr || task.parts > 1 || task.seen) return;
  const bool has_layouts = !task.base_arm->suite.layouts.empty() || !task.head_arm->suite.layouts.empty();
  if (!has_layouts || has_random_alignment(task.base_arm->suite.kind) || !starts_quickly(task, calibration)) return;
  task.parts = parts_per_pair;
  if (is_whole_program(task.base_arm->suite.kind)) return;
  if (task.iterations > 0) {
    divide_iterations(task);
  } else {
    divide_time(task);
  }
  if (task.operation_s > 0)
    task.measured_s = std::max(task.measured_s, task.operation_s * double(task.batches * task.parts));
}

Task whole(Task task) {
  const std::int64_t parts = std::exchange(task.parts, 1);
  if (parts == 1 || is_whole_program(task.base_arm->suite.kind)) return task;
  if (task.iterations > 0 || task.batches == 1) {
    task.batches *= parts;
  } else {
    task.min_time_s *= double(parts);
  }
  return task;
}

std::array<Launch, 2> pair_in_parts(const Task& task, const std::function<std::array<Launch, 2>()>& part) {
  std::vector<Launch> base, head;
  for (std::int64_t i = 0; i < task.parts; ++i) {
    auto [base_part, head_part] = part();
    const bool has_succeeded = base_part.failure.empty() && head_part.failure.empty();
    if (!has_succeeded) return {std::move(base_part), std::move(head_part)};
    base.push_back(std::move(base_part));
    head.push_back(std::move(head_part));
  }
  return {joined(base), joined(head)};
}

Launch joined(std::span<const Launch> parts) {
  Launch merged = parts.front();
  for (const Launch& part : parts.subspan(1)) {
    merged.elapsed_ns += part.elapsed_ns;
    merged.user_ns += part.user_ns;
    merged.system_ns += part.system_ns;
    merged.switches += part.switches;
    merged.peak_rss_bytes = std::max(merged.peak_rss_bytes, part.peak_rss_bytes);
    std::ranges::copy(part.batches, std::back_inserter(merged.batches));
    merged.has_medians = merged.has_medians || part.has_medians;
    merged.used_several_threads = merged.used_several_threads || part.used_several_threads;
  }
  if (parts.size() == 1) return merged;
  for (Sample& sample : merged.samples) join_sample(sample, parts, merged.values_by_alignment);
  merged.overlap = mean(parts, &Launch::overlap);
  merged.steal = mean(parts, &Launch::steal);
  return merged;
}

}  // namespace harness
