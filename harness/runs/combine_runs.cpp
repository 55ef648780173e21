#include "harness/runs/combine_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/model/notices.h"
#include "harness/runs/conditions.h"
#include "harness/runs/known_names.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// Keeps only the launches of one benchmark or family, and gives them the name that both sides share.
StoredRun select_benchmark(StoredRun run, const std::string& name, const std::string& base_name,
                           const std::string& head_name) {
  const auto is_selected = [&](const std::string& benchmark) {
    return benchmark == name || benchmark.starts_with(name + "/") || benchmark.starts_with(name + "<");
  };
  const auto rename = [&](std::string& benchmark) {
    benchmark = fmt::format("{0}{2} -> {1}{2}", base_name, head_name, benchmark.substr(name.size()));
  };
  run.label = name + " of " + run.label;
  for (Launch& launch : run.launches) {
    std::erase_if(launch.benchmarks, [&](const std::string& benchmark) { return !is_selected(benchmark); });
    std::erase_if(launch.samples, [&](const Sample& sample) { return !is_selected(sample.series.benchmark); });
    for (std::string& benchmark : launch.benchmarks) rename(benchmark);
    for (Sample& sample : launch.samples) rename(sample.series.benchmark);
  }
  std::erase_if(run.launches, [](const Launch& launch) { return launch.benchmarks.empty(); });
  return run;
}

// Returns "sum" for "sum/threads=4/N=100". Paths and options in a command don't count as settings.
std::string without_settings(std::string name) {
  for (std::size_t slash = name.rfind('/'); slash != std::string::npos; slash = name.rfind('/')) {
    const std::size_t equals = name.find('=', slash);
    if (equals == std::string::npos || name.find_first_of(" -.", slash) < equals) break;
    name.resize(slash);
  }
  return name;
}

std::set<std::string> names_in(const StoredRun& run) {
  std::set<std::string> names;
  for (const Launch& launch : run.launches) names.insert(launch.benchmarks.begin(), launch.benchmarks.end());
  return names;
}

std::string benchmark_list_text(const StoredRun& run) {
  constexpr std::size_t max_listed = 12;
  const std::set<std::string> names = names_in(run);
  std::string text;
  std::size_t listed_count = 0;
  for (const std::string& name : names) {
    if (listed_count++ < max_listed) text += (text.empty() ? "" : ", ") + name;
  }
  return text + (names.size() > max_listed ? fmt::format(" and {} more", names.size() - max_listed) : "");
}

}  // namespace

void add_launches(std::vector<Launch>& to, std::vector<Launch> more) {
  std::int64_t next = 0;
  for (const Launch& launch : to) next = std::max(next, launch.round + 1);
  for (Launch& launch : more) {
    launch.round += next;
    to.push_back(std::move(launch));
  }
}

StoredRun merge_runs(std::vector<StoredRun> runs) {
  StoredRun all = std::move(runs.front());
  for (std::size_t i = 1; i < runs.size(); ++i) {
    all.label += " + " + runs[i].label;
    KnownNames known;
    known.add(all.launches);
    known.add(all.packages);
    known.rename(runs[i].launches, runs[i].packages);
    all.packages.merge(runs[i].packages);
    for (const ConditionDifference& condition : other_conditions(all.conditions, runs[i].conditions))
      runs[i].findings.push_back(notices::mixed_conditions("", condition.what, condition.base, condition.head));
    add_launches(all.launches, std::move(runs[i].launches));
    for (Finding& finding : runs[i].findings) {
      if (std::find(all.findings.begin(), all.findings.end(), finding) == all.findings.end())
        all.findings.push_back(std::move(finding));
    }
  }
  return all;
}

std::pair<StoredRun, StoredRun> two_benchmarks(const StoredRun& base, const StoredRun& head, const std::string& names) {
  // A command may itself contain commas, so try each comma until one separates two known benchmarks.
  for (std::size_t comma = names.find(','); comma != std::string::npos; comma = names.find(',', comma + 1)) {
    const std::string base_name = names.substr(0, comma), head_name = names.substr(comma + 1);
    if (base_name.empty() || head_name.empty()) continue;
    std::pair<StoredRun, StoredRun> sides{select_benchmark(base, base_name, base_name, head_name),
                                          select_benchmark(head, head_name, base_name, head_name)};
    if (&base == &head) sides.second.findings.clear();
    if (!sides.first.launches.empty() && !sides.second.launches.empty()) return sides;
  }
  if (&base == &head)
    throw Error(Exit::usage, fmt::format("'{}': expected two benchmarks of {}, as old,new; it has {}", names,
                                         base.label, benchmark_list_text(base)));
  throw Error(Exit::usage,
              fmt::format("'{}': expected a benchmark of {} and one of {}, as old,new; the first has {}, "
                          "the second {}",
                          names, base.label, head.label, benchmark_list_text(base), benchmark_list_text(head)));
}

void match_single_benchmarks(const StoredRun& base, StoredRun& head) {
  const std::set<std::string> base_names = names_in(base);
  if (base_names.size() != 1 || names_in(head).size() != 1) return;
  KnownNames known;
  known.add(base.launches);
  known.add(base.packages);
  known.rename(head.launches, head.packages);
  const std::string base_name = *base_names.begin(), head_name = *names_in(head).begin();
  if (without_settings(base_name) == without_settings(head_name)) return;
  for (Launch& launch : head.launches) {
    for (std::string& benchmark : launch.benchmarks) benchmark = base_name;
    for (Sample& sample : launch.samples) sample.series.benchmark = base_name;
  }
  head.packages = base.packages;
  head.findings.push_back(notices::only_ones("", base_name, head_name));
}

}  // namespace harness
