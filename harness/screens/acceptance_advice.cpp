#include "harness/screens/acceptance_advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>
#include <optional>
#include <tuple>

#include "harness/config/accepted_file.h"
#include "harness/model/benchmark_family.h"
#include "harness/model/figure.h"
#include "harness/model/memory_metrics.h"
#include "harness/model/shown_series.h"
#include "harness/model/uncompared.h"
#include "harness/runs/session_details.h"
#include "harness/support/hash_text.h"
#include "harness/text/command_line.h"

namespace screens {
namespace {

using namespace harness;
using AcceptedSlowdowns = std::vector<AcceptedSlowdown>;

// The next gate may confirm a slowdown that this one only came close to.
bool may_fail_next_time(const Verdict& v) {
  constexpr double nearly = 0.8;
  const bool was_stopped = std::ranges::contains(v.note.remarks, Word<Reason>(Reason::stopped), &Remark::reason);
  if (was_stopped && v.change)  // Its few pairs may have no interval.
    return Figure(v.series).fraction(*v.change, v.base_median.value_or(0)) >= nearly * v.tolerance;
  if (!(v.lo > 0) || !v.change) return false;
  if (shown_as(v) == Shown::unsure) return !is_unattributed(v);
  return shown_as(v) == Shown::same && !v.series.exact && Figure(v.series).is_ratio() &&
         std::expm1(*v.change) >= nearly * v.tolerance;
}

AcceptedSlowdowns slowdowns_of_session(const Session& session, const std::vector<Verdict>& verdicts,
                                       const std::string& replaced_base) {
  AcceptedSlowdowns kept = parse_session_details(session).blocking.accepted_slowdowns, entries;
  std::erase_if(kept, [&](const AcceptedSlowdown& entry) { return is_same_commit(entry.base, replaced_base); });
  for (const Verdict& v : verdicts) {
    if ((shown_as(v) != Shown::slower && !may_fail_next_time(v)) || v.series.impl != own_impl) continue;
    SlowdownLimit limit = limit_for(v);
    const SlowdownLimit given = total_limit(kept, v.series);
    if (limit.amount > given.amount) limit.amount -= given.amount;
    if (given.fraction > 0 && limit.fraction > given.fraction) {
      const double scale = v.series.kind == MetricKind::share ? 1 : 1 + given.fraction;
      limit.fraction = std::ceil(100 * (limit.fraction - given.fraction) / scale) / 100;
    }
    entries.push_back({v.series.benchmark, v.series.lane, shown_metric(v.series), limit, placeholder_reason});
    entries.back().is_exact = has_wildcard(v.series.benchmark + v.series.metric);
  }
  return entries;
}

std::pair<double, double> size_of(const SlowdownLimit& limit) { return {limit.amount, limit.fraction}; }

std::optional<AcceptedSlowdown> family_entry(const AcceptedSlowdowns& members, const std::vector<Verdict>& verdicts) {
  if (members.size() < min_family_size) return std::nullopt;
  AcceptedSlowdown entry =
      std::ranges::max(members, {}, [](const AcceptedSlowdown& one) { return size_of(one.limit); });
  entry.benchmark = family_pattern(entry.benchmark);
  const auto has_other_unit = [&](const AcceptedSlowdown& one) { return one.limit.unit != entry.limit.unit; };
  const auto needs_own_entry = [&](const Verdict& v) {
    if (!covers(entry, v.series)) return false;
    const bool is_stranger = family_pattern(v.series.benchmark) != entry.benchmark;
    // The family's entry would replace the larger limit that this member already has.
    const bool has_larger_limit = shown_as(v) == Shown::acknowledged && size_of(limit_for(v)) > size_of(entry.limit);
    return is_stranger || has_larger_limit;
  };
  if (std::ranges::any_of(members, has_other_unit) || std::ranges::any_of(verdicts, needs_own_entry))
    return std::nullopt;
  return entry;
}

// An option stands once if all benchmarks share its value, and otherwise once for each.
std::string accept_command(const AcceptedSlowdowns& entries, const std::string& base) {
  std::vector<std::string> names, limits, metrics, platforms, options;
  for (const AcceptedSlowdown& entry : entries) {
    names.push_back(entry.benchmark);
    limits.push_back(slowdown_limit_text(entry.limit).substr(1));
    metrics.push_back(entry.metric);
    platforms.push_back(entry.platform);
  }
  const auto add = [&](const char* option, std::vector<std::string> values) {
    if (std::ranges::count(values, values[0]) == std::ssize(values)) values.resize(1);
    for (const std::string& value : values) options.insert(options.end(), {option, value});
  };
  if (std::ranges::any_of(entries, &AcceptedSlowdown::is_exact)) options.emplace_back("--exact");
  add("--limit", limits);
  if (!base.empty()) {
    add("--metric", metrics);
    add("--platforms", platforms);
    options.insert(options.end(), {"--base", base, "--this-change"});
  }
  return command_line("swarmperf accept", names, command_line(options) + " --reason 'WHY'");
}

// If a change may not accept its own slowdown, acknowledged.toml has to be merged first. It only has percentages, and
// one limit for each benchmark.
std::vector<NextStep> steps_to_merge_first(const AcceptedSlowdowns& entries) {
  std::vector<NextStep> steps;
  AcceptedSlowdowns relative;
  for (const AcceptedSlowdown& entry : entries) {
    const auto known = std::ranges::find(relative, entry.benchmark, &AcceptedSlowdown::benchmark);
    if (entry.limit.amount > 0) {
      steps = {{"To let a change accept that growth, first merge this line under [gate] in bench.toml",
                "allow_accept = true"}};
    } else if (known == relative.end()) {
      relative.push_back(entry);
    } else {
      known->limit.fraction = std::max(known->limit.fraction, entry.limit.fraction);
    }
  }
  if (!relative.empty()) steps.push_back({"If intended", accept_command(relative, "")});
  return steps;
}

}  // namespace

SlowdownLimit limit_for(const Verdict& v) {
  constexpr double max_count_fraction = 10;
  const double margin = leak_kind_of(v.series) != nullptr ? 1.75 : 1.25;  // An array that doubles grows unevenly.
  std::optional<double> fraction = limit_to_accept(v);
  // A tenth of a small slowdown is less than the noise of the next gate.
  if (fraction && Figure(v.series).is_ratio() && !v.series.exact)
    fraction =
        std::max(*fraction, std::ceil(100 * (std::max(std::expm1(*v.change), v.tolerance) + v.tolerance / 2)) / 100);
  const bool was_about_zero = is_heap_metric(v.series) ||
                              (v.series.kind == MetricKind::count && !v.series.exact && fraction > max_count_fraction);
  const double amount = margin * std::abs(v.head_median.value_or(0) - v.base_median.value_or(0));
  if ((fraction && !was_about_zero) || amount == 0) return {.fraction = fraction.value_or(v.tolerance)};
  if (std::isinf(amount)) return {.amount = amount, .unit = limit_unit_of(v.series)};
  const double last_digit = std::pow(10, std::floor(std::log10(amount)) - 1);
  return {.amount = std::ceil(amount / last_digit) * last_digit, .unit = limit_unit_of(v.series)};
}

// A benchmark that's slower than both the base and the release gets the larger limit.
AcceptedSlowdowns slowdowns_to_accept(const ComparisonResult& compared, const std::vector<Verdict>& verdicts,
                                      const std::string& replaced_base) {
  AcceptedSlowdowns all = slowdowns_of_session(compared.session, verdicts, replaced_base);
  for (const ComparisonResult& since : compared.since_release) {
    for (const AcceptedSlowdown& entry : slowdowns_of_session(since.session, since.verdicts, replaced_base)) {
      const auto known =
          std::ranges::find_if(all, [&](const AcceptedSlowdown& other) { return other.overlaps(entry); });
      if (known == all.end()) {
        all.push_back(entry);
      } else if (size_of(entry.limit) > size_of(known->limit)) {
        *known = entry;
      }
    }
  }
  return all;
}

AcceptedSlowdowns with_one_entry_per_family(const AcceptedSlowdowns& entries, const std::vector<Verdict>& verdicts) {
  // The command for such names has --exact, which would make a name of a family's pattern, too.
  if (std::ranges::any_of(entries, &AcceptedSlowdown::is_exact)) return entries;
  const auto family_of = [](const AcceptedSlowdown& entry) {
    return std::tuple(family_pattern(entry.benchmark), entry.platform, entry.metric);
  };
  std::map<std::tuple<std::string, std::string, std::string>, AcceptedSlowdowns> families;
  for (const AcceptedSlowdown& entry : entries) families[family_of(entry)].push_back(entry);
  AcceptedSlowdowns merged;
  for (const AcceptedSlowdown& entry : entries) {
    const AcceptedSlowdowns& members = families[family_of(entry)];
    if (entry != members.front()) continue;
    const std::optional<AcceptedSlowdown> one = family_entry(members, verdicts);
    merged.append_range(one ? AcceptedSlowdowns{*one} : members);
  }
  return merged;
}

std::vector<NextStep> acceptance_steps(const ComparisonResult& compared, const std::vector<Verdict>& verdicts,
                                       bool for_pull_request) {
  constexpr std::size_t max_comment_bytes = 12'000;  // A comment has to leave room for its table.
  const std::string base = short_commit(compared.base.commit);
  const AcceptedSlowdowns entries = with_one_entry_per_family(slowdowns_to_accept(compared, verdicts, base), verdicts);
  const auto has_slowdown = [](const std::vector<Verdict>& all) {
    return std::ranges::any_of(all, [](const Verdict& v) { return shown_as(v) == Shown::slower; });
  };
  if (entries.empty() || !(has_slowdown(verdicts) ||
                           std::ranges::any_of(compared.since_release, has_slowdown, &ComparisonResult::verdicts)))
    return {};
  const bool takes_files = parse_session_details(compared.session).blocking.allows_accept && are_refs(compared);
  std::vector<NextStep> steps;
  if (takes_files) {
    // The short form reads this gate from the database, which the reader of a comment or of a CI's log doesn't have.
    const bool has_database = !for_pull_request && std::getenv("CI") == nullptr && compared.session.id != 0;
    steps.push_back({"If intended", has_database ? "swarmperf accept --reason 'WHY'" : accept_command(entries, base)});
  } else {
    steps = steps_to_merge_first(entries);
  }
  if (!for_pull_request) return steps;
  if (steps.back().command.size() > max_comment_bytes)
    return {{"If intended, copy the command from the job's log, or let the gate print it", "swarmperf gate"}};
  const AcceptedFile file{
      .id = hash_text(compared.session.uuid + compared.head.commit).substr(0, 10),
      .base = base,
      .slowdowns = with_one_entry_per_family(slowdowns_to_accept(compared, verdicts, ""), verdicts)};
  if (std::string text = accepted_file_text(file); takes_files && text.size() <= max_comment_bytes) {
    text.pop_back();
    steps.push_back({"Or commit this as " + accepted_file_path(file), text});
  }
  return steps;
}

}  // namespace screens
