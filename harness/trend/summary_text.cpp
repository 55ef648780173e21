#include "harness/trend/summary_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <ctime>
#include <set>

#include "harness/git/commits.h"
#include "harness/model/figure.h"
#include "harness/store/commit_names.h"
#include "harness/text/metric_direction.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace trend {
namespace {

using harness::number_of;
using harness::short_commit;

constexpr std::size_t max_counted_commits = 50;
constexpr std::int64_t second_ns = 1'000'000'000, day_ns = 86400 * second_ns;

std::size_t count_benchmarks(std::span<const Block> blocks) {
  std::set<std::string> names;
  for (const Block& block : blocks) {
    for (const CurrentChange& s : block.entries) names.insert(s.history->stored.series.benchmark);
  }
  return names.size();
}

// Without a repository, only the points show that the range has several commits.
std::size_t count_measured_commits(const Block& block) {
  if (block.entries.empty()) return 0;
  const std::vector<harness::Point>& points = block.entries[0].history->points;
  const auto before = std::ranges::find(points, block.commit_before, &harness::Point::commit);
  const auto after = std::ranges::find(before, points.end(), block.commit_after, &harness::Point::commit);
  std::set<std::string> commits;
  for (auto point = before; after != points.end() && point != after; ++point) commits.insert(point->commit);
  return commits.size();
}

}  // namespace

Commits commits_of(const ScanResult& scan, const std::string& db, const std::string& project) {
  Commits commits{project, {}};
  for (const harness::StoredName& c : harness::named_commits(db))
    commits.names[c.commit] = {c.commit, c.subject, c.author};
  std::vector<std::string> unknown;
  for (const harness::ChangePoint& c : scan.changes) {
    if (!commits.names.contains(c.commit_after)) unknown.push_back(c.commit_after);
  }
  for (const harness::Regression& r : scan.regressions) {
    for (const std::string& commit : {r.culprit, r.commit_after}) {
      if (!commit.empty() && !commits.names.contains(commit)) unknown.push_back(commit);
    }
  }
  for (harness::CommitName& c : harness::commit_names(project, unknown)) commits.names[c.id] = std::move(c);
  return commits;
}

BlockName name_of(const Block& block, const Commits& commits) {
  if (block.is_drift) return {"Slow drift, no single commit"};
  if (block.commit_after.empty()) return {"Since the run of " + day_text(block.since_ns)};
  if (block.commit_before == block.commit_after)
    return {"Not the code: both levels were measured at commit " + short_commit(block.commit_after)};
  std::size_t commit_count =
      harness::commits_between(commits.project, block.commit_before, block.commit_after, max_counted_commits).size();
  if (commit_count == 0) commit_count = std::min(count_measured_commits(block), max_counted_commits);
  if (commit_count > 1 && block.culprit.empty())
    return {fmt::format("One of {}{} commits", commit_count, commit_count == max_counted_commits ? " or more" : "")};
  const std::string& commit = block.culprit.empty() ? block.commit_after : block.culprit;
  const auto known = commits.names.find(commit);
  if (known == commits.names.end() || known->second.subject.empty())
    return {"Commit " + short_commit(commit), {commit, "", ""}};
  return {known->second.subject, known->second};
}

std::string headline(const ScanResult& scan, const HistoryResult& result) {
  const std::span<const Block> slower = result.slower.empty() ? result.accepted : result.slower;
  const std::size_t slower_count = count_benchmarks(slower), noisy = scan.noisy.size();
  std::set<std::string> benchmark_names;
  for (const harness::SeriesHistory& h : scan.histories) benchmark_names.insert(h.stored.series.benchmark);
  if (slower_count == 0) {
    if (!scan.far_off.empty()) return number_of(scan.far_off.size(), "benchmark") + " may have just become slower";
    if (noisy == 0) return "No benchmark is slower";
    if (noisy < benchmark_names.size())
      return fmt::format("{} of {} {} too noisy to tell; no other is slower", noisy,
                         number_of(benchmark_names.size(), "benchmark"), noisy == 1 ? "is" : "are");
    return fmt::format("The runs differ too much to tell whether {} slower",
                       noisy == 1 ? "the benchmark is" : "a benchmark is");
  }
  const bool are_times = std::ranges::all_of(slower, [](const Block& block) {
    return std::ranges::none_of(
        block.entries, [](const CurrentChange& c) { return harness::has_own_words(c.history->stored.series); });
  });
  const char* const word = are_times ? "slower" : "worse";
  const char* const end = result.slower.empty() ? ", as accepted"
                          : slower_count == 1   ? " and still is"
                                                : " and still are";
  if (benchmark_names.size() == 1) return fmt::format("The benchmark became {}{}", word, end);
  return fmt::format("{} of {} became {}{}", slower_count, number_of(benchmark_names.size(), "benchmark"), word, end);
}

std::vector<std::string> grounds(const ScanResult& scan, const HistoryResult& result) {
  const std::span<const Block> slower = result.slower;
  const auto first_drift = std::find_if(slower.begin(), slower.end(), [](const Block& b) { return b.is_drift; });
  const auto commits = std::size_t(first_drift - slower.begin());
  const std::size_t stepped = count_benchmarks(slower.first(commits)),
                    drifts = count_benchmarks(slower.subspan(commits));
  std::vector<std::string> out;
  if (stepped > 1)
    out.push_back(fmt::format("{} changed at {}.", stepped, commits == 1 ? "once" : number_of(commits, "commit")));
  if (drifts > 0) out.push_back(fmt::format("{} crept up slowly.", drifts));
  if (!slower.empty() && !result.accepted.empty())
    out.push_back(number_of(count_benchmarks(result.accepted), "benchmark") + " became slower, as accepted.");
  std::set<std::string> new_regressions;  // by benchmark, which may have one for each platform and metric
  for (const harness::Regression& r : scan.regressions) {
    if (r.session != scan.newest || r.state == harness::RegressionState::fixed ||
        r.state == harness::RegressionState::acknowledged)
      continue;
    const auto history = std::ranges::find(scan.histories, r.series, [](const auto& h) { return h.stored.id; });
    new_regressions.insert(history == scan.histories.end() ? std::to_string(r.series)
                                                           : history->stored.series.benchmark);
  }
  if (const std::size_t count = scan.far_off.size(); count > 0)
    out.push_back(
        fmt::format("The newest runs of {} ({:+.0f} %){} are far off, but it's too early to call that a step.",
                    harness::visible(scan.far_off.begin()->first), 100 * scan.far_off.begin()->second,
                    count == 1 ? "" : fmt::format(" and {} more", count - 1)));
  if (!new_regressions.empty())
    out.push_back(fmt::format("The newest run found {}.", number_of(new_regressions.size(), "new regression")));
  if (!scan.noisy.empty()) {
    const std::size_t others = scan.noisy.size() - 1;
    out.push_back(fmt::format(
        "{}{} could take a third longer without showing it: measure more runs, or on a quieter "
        "machine.",
        harness::visible(*scan.noisy.begin()), others == 0 ? "" : " and " + number_of(others, "other benchmark")));
  }
  if (const std::size_t better = count_benchmarks(result.faster); better > 0)
    out.push_back(number_of(better, "benchmark") + " became faster.");
  if (const std::size_t other = count_benchmarks(result.changed); other > 0)
    out.push_back(number_of(other, "benchmark") +
                  " changed in a counter; only you know whether that's better or worse.");
  return out;
}

std::string acceptance_text(const Block& block) {
  std::vector<std::string> reasons;
  for (const CurrentChange& entry : block.entries) {
    if (!entry.reason.empty() && std::ranges::count(reasons, entry.reason) == 0) reasons.push_back(entry.reason);
  }
  return reasons.empty() ? "accepted" : fmt::format("accepted: {}", fmt::join(reasons, "; "));
}

std::string size_text(double change, const harness::Series& series, double base) {
  constexpr double min_percent = 0.05, max_ratio = 100;
  const double ratio = harness::Figure(series).ratio(change, base).value_or(1), percent = 100 * (ratio - 1);
  if (series.kind != harness::MetricKind::count || std::abs(percent) < min_percent || ratio >= max_ratio)
    return harness::change_text(change, series, base);
  return fmt::format("{:+.1f} %", percent);
}

std::string age_text(std::int64_t ns) {
  const std::int64_t days = std::max<std::int64_t>(0, ns) / day_ns;
  for (const auto& [length, word] : {std::pair{365, "year"}, {30, "month"}, {7, "week"}}) {
    if (days >= 2 * length) return number_of(std::size_t(days / length), word);
  }
  return days == 0 ? "today" : number_of(std::size_t(days), "day");
}

std::string day_text(std::int64_t ns) {
  const std::time_t seconds = std::time_t(ns / second_ns);
  std::tm utc = {};
  if (gmtime_r(&seconds, &utc) == nullptr) return "an unknown day";
  static constexpr std::array months = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                        "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  return fmt::format("{} {} {}", utc.tm_mday, months[std::size_t(utc.tm_mon)], utc.tm_year + 1900);
}

harness::RowValues level_values(double before, double after, double change, const harness::SeriesHistory& history,
                                bool utf8) {
  const harness::Series& series = history.stored.series;
  const auto is_after = [&](const harness::Point& point) {
    return point.launches.size() == 1 && std::abs(point.launches[0] - after) <= 1e-9 * std::abs(after);
  };
  if (std::ranges::none_of(history.points, is_after)) return harness::row_values(before, after, change, series, utf8);
  const std::string unit = harness::shown_unit(series);
  return {harness::quantity(before, unit, utf8), harness::quantity(after, unit, utf8), before, after};
}

}  // namespace trend
