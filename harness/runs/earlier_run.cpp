#include "harness/runs/earlier_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

#include "harness/model/notices.h"
#include "harness/runs/same_machine.h"
#include "harness/text/plural.h"

namespace harness {
namespace {

constexpr double earlier_run_tolerance = 0.05;
constexpr std::size_t many_benchmarks = 20;  // with this many, some benchmarks differ by chance in every run

// Drops benchmarks timed by fewer than three processes. On a virtual machine, single processes can differ by 50 %.
StoredRun only_repeated_benchmarks(StoredRun run) {
  constexpr std::size_t min_processes = 3;
  const auto launch_key = [](const Launch& launch) { return std::tuple(launch.benchmarks, launch.impl, launch.lane); };
  std::map<decltype(launch_key(Launch())), std::size_t> processes;
  for (const Launch& launch : run.launches) processes[launch_key(launch)] += launch.failure.empty() ? 1 : 0;
  std::erase_if(run.launches, [&](const Launch& launch) {
    const bool is_exact = !launch.samples.empty() && launch.samples.front().series.exact;
    return !is_exact && processes[launch_key(launch)] < min_processes;
  });
  return run;
}

bool is_measured_time(const ComparedSeries& row) {
  return row.head.series.kind == MetricKind::time && !row.head.series.exact;
}

// Returns the machine's noise as a log ratio, or 0 if there are too few benchmarks to estimate it. There are two
// indicators: the spread between the processes of each benchmark, and the change of the reference implementations,
// whose code is fixed. The result is the larger of their 95th percentiles.
double machine_noise(const ComparedRuns& compared) {
  std::vector<double> ranges, references;
  for (const ComparedSeries& row : compared.rows) {
    if (!is_measured_time(row)) continue;
    if (row.head.series.impl != own_impl) {
      references.push_back(std::abs(row.change.estimate));
      continue;
    }
    const auto range = [](const SeriesSummary& side) {
      const auto [smallest, largest] = std::ranges::minmax(side.per_launch);
      return std::log(largest / smallest);
    };
    ranges.push_back(std::max(range(row.base), range(row.head)));
  }
  const auto percentile_95 = [](std::vector<double> values) {
    if (values.size() < many_benchmarks) return 0.0;
    std::ranges::sort(values);
    return values[(values.size() - 1) * 95 / 100];
  };
  return std::max(percentile_95(std::move(ranges)), percentile_95(std::move(references)));
}

// If there are many benchmarks, the 5 % error rate is divided among them (Bonferroni), and a change has to exceed the
// noise.
ComparedRuns compare_beyond_noise(StoredRun base, const StoredRun& head) {
  std::set<std::pair<std::vector<std::string>, std::string>> own_benchmarks;
  for (const Launch& launch : head.launches) {
    if (launch.impl == own_impl) own_benchmarks.emplace(launch.benchmarks, launch.lane);
  }
  ComparedRuns compared = compare_runs(std::move(base), head, Filter(), earlier_run_tolerance,
                                       own_benchmarks.size() < many_benchmarks ? 1 : own_benchmarks.size());
  const double noise = machine_noise(compared);
  for (ComparedSeries& row : compared.rows) {
    const bool has_changed = row.verdict == VerdictKind::slower || row.verdict == VerdictKind::faster;
    if (has_changed && is_measured_time(row) && std::abs(row.change.estimate) <= noise)
      row.verdict = VerdictKind::unsure;
  }
  return compared;
}

}  // namespace

bool is_of_outdated_build(const Session& run, Store& store) {
  return std::ranges::any_of(store.findings(run.id), [](const Finding& finding) {
    return finding.code == notices::stale_program.code && nlohmann::json::parse(finding.facts).contains("source");
  });
}

std::optional<ComparedRuns> compare_with_earlier(const Session& run, Store& store) {
  const auto doubts_build = [](const Finding& finding) { return finding.code == notices::stale_program.code; };
  if (std::ranges::any_of(store.findings(run.id), doubts_build)) return std::nullopt;
  constexpr int max_candidates = 5;  // a filtered run may have no benchmark in common with this one
  const std::string machine = without_clock_rate(run.machine.machine_class);
  const std::vector<Session> sessions = store.sessions();
  std::optional<StoredRun> head;
  int tried = 0;
  for (auto s = sessions.rbegin(); s != sessions.rend() && tried < max_candidates; ++s) {
    const bool is_earlier = s->kind == SessionKind::run && s->id < run.id && s->state != SessionState::running;
    if (!is_earlier || without_clock_rate(s->machine.machine_class) != machine) continue;
    ++tried;
    if (!head) head = only_repeated_benchmarks(stored_run(store, run));
    ComparedRuns compared = compare_beyond_noise(only_repeated_benchmarks(stored_run(store, *s)), *head);
    if (!compared.rows.empty()) return compared;
  }
  return std::nullopt;
}

std::vector<const ComparedSeries*> rows_with(VerdictKind verdict, const ComparedRuns& compared) {
  std::vector<const ComparedSeries*> found;
  for (const ComparedSeries& row : compared.rows) {
    if (row.verdict == verdict && row.head.series.impl == own_impl) found.push_back(&row);
  }
  return found;
}

std::string changes_since(const ComparedRuns& compared) {
  const auto count = [&](VerdictKind verdict) {
    std::set<std::string> names;
    for (const ComparedSeries* row : rows_with(verdict, compared)) names.insert(row->head.series.benchmark);
    return names.size();
  };
  const std::size_t slower = count(VerdictKind::slower), faster = count(VerdictKind::faster);
  const std::string &label = compared.base.label, &commit = compared.base.commit;  // "#3 main"
  const std::string before =
      " than in run " + label.substr(0, label.find(' ')) + (commit.empty() ? "" : " (" + short_commit(commit) + ")");
  const auto verb = [](std::size_t number) { return number == 1 ? "looks" : "look"; };
  const double noise = std::expm1(machine_noise(compared));
  const std::string caveat =
      noise > earlier_run_tolerance ? fmt::format("; noise hides changes below {:.0f} %", 100 * noise) : "";
  if (slower + faster == 0) return "No benchmark looks slower or faster" + before + caveat;
  const std::size_t first = slower > 0 ? slower : faster;
  std::string text =
      fmt::format("{} {} {}{}", number_of(first, "benchmark"), verb(first), slower > 0 ? "slower" : "faster", before);
  if (slower > 0 && faster > 0) text += fmt::format(", and {} {} faster", faster, verb(faster));
  return text + caveat;
}

}  // namespace harness
