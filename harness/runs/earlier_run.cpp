#include "harness/runs/earlier_run.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <tuple>

#include "harness/runs/same_machine.h"
#include "harness/terminal/plural.h"

namespace harness {
namespace {

// Drops benchmarks timed by fewer than three processes. On a virtual machine, single processes can differ by 50 %.
StoredRun only_repeated_benchmarks(StoredRun run) {
  constexpr std::size_t fewest = 3;
  const auto launch_key = [](const Launch& launch) { return std::tuple(launch.benchmarks, launch.impl, launch.lane); };
  std::map<decltype(launch_key(Launch())), std::size_t> processes;
  for (const Launch& launch : run.launches) processes[launch_key(launch)] += launch.failure.empty() ? 1 : 0;
  std::erase_if(run.launches, [&](const Launch& launch) {
    const bool is_exact = !launch.samples.empty() && launch.samples.front().series.exact;
    return !is_exact && processes[launch_key(launch)] < fewest;
  });
  return run;
}

}  // namespace

std::optional<ComparedRuns> compare_with_earlier(const Session& run, Store& store) {
  constexpr int max_candidates = 5;  // a filtered run may have no benchmark in common with this one
  constexpr double tolerance = 0.05;
  const std::string machine = without_clock_rate(run.machine.machine_class);
  const std::vector<Session> sessions = store.sessions();
  std::optional<StoredRun> head;
  int tried = 0;
  for (auto s = sessions.rbegin(); s != sessions.rend() && tried < max_candidates; ++s) {
    const bool is_earlier = s->kind == SessionKind::run && s->id < run.id && s->state != SessionState::running;
    if (!is_earlier || without_clock_rate(s->machine.machine_class) != machine) continue;
    ++tried;
    if (!head) head = only_repeated_benchmarks(stored_run(store, run));
    ComparedRuns compared = compare_runs(only_repeated_benchmarks(stored_run(store, *s)), *head, Filter(), tolerance);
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
  if (slower + faster == 0) return "No benchmark looks slower or faster" + before;
  const std::size_t first = slower > 0 ? slower : faster;
  std::string text =
      fmt::format("{} {} {}{}", number_of(first, "benchmark"), verb(first), slower > 0 ? "slower" : "faster", before);
  if (slower > 0 && faster > 0) text += fmt::format(", and {} {} faster", faster, verb(faster));
  return text;
}

}  // namespace harness
