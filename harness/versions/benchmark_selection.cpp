#include "harness/versions/benchmark_selection.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/config/config.h"
#include "harness/error.h"
#include "harness/notices.h"

namespace harness {
namespace {

std::vector<std::string> names_of(const std::vector<std::unique_ptr<Arm>>& arms) {
  std::vector<std::string> names;
  for (const auto& arm : arms) {
    for (const Benchmark& b : arm->listing.benchmarks) names.push_back(b.name);
  }
  return names;
}

// Returns the benchmark that a single-pattern filter probably meant, if the filter looks like a typo.
std::string suggested_benchmark(const Filter& filter, const std::vector<std::string>& names) {
  if (filter.patterns().size() != 1) return "";
  std::string word = filter.patterns()[0];
  if (word.starts_with("is:")) word = word.substr(3);
  return did_you_mean(word, names);
}

[[noreturn]] void throw_no_match(const Selection& selection, const std::vector<std::string>& names) {
  const bool is_filtered =
      std::none_of(names.begin(), names.end(), [&](const std::string& name) { return selection.filter.matches(name); });
  if (is_filtered || selection.tags.empty()) {
    const std::string suggestion = suggested_benchmark(selection.filter, names);
    const std::string advice = suggestion.empty() ? fmt::format("list them: swarmperf list (the first is {})",
                                                                names.empty() ? "none" : names[0])
                                                  : "did you mean '" + suggestion + "'?";
    throw Error(Exit::usage, fmt::format("none of {} benchmarks matches; {}", names.size(), advice),
                selection.filter.comma() ? Setting::several_filters : Setting::filter);
  }
  throw Error(
      Exit::usage,
      fmt::format("none of {} benchmarks has the tag {}; select some by name, or set tags under [gate] in bench.toml",
                  names.size(), fmt::join(selection.tags, ", ")));
}

using ArmKey = std::tuple<std::string, std::string, std::string>;  // lane, name, impl
using ByKey = std::map<ArmKey, std::pair<const Arm*, Benchmark>>;

// Whether the benchmark is selected by its own name, or by its name on the other side.
bool selected_by_any_name(const Arm& arm, const Benchmark& b, const Selection& selection) {
  if (selected(arm, b, selection)) return true;
  for (const auto& other : {new_name(selection.renames, b.name), old_name(selection.renames, b.name)}) {
    Benchmark renamed = b;
    if (other) renamed.name = *other;
    if (other && selected(arm, renamed, selection)) return true;
  }
  return false;
}

// A filter that matches only on-demand benchmarks implicitly asks for them.
bool matches_only_on_demand(const std::vector<std::unique_ptr<Arm>>& arms, const Selection& selection) {
  if (!selection.filter.includes() || selection.on_demand) return false;
  return std::none_of(arms.begin(), arms.end(), [&](const auto& arm) {
    const auto& all = arm->listing.benchmarks;
    return std::any_of(all.begin(), all.end(),
                       [&](const Benchmark& b) { return selected_by_any_name(*arm, b, selection); });
  });
}

ByKey by_key(const std::vector<std::unique_ptr<Arm>>& arms, Selection selection) {
  selection.on_demand = selection.on_demand || matches_only_on_demand(arms, selection);
  ByKey found;
  for (const auto& arm : arms) {
    for (const Benchmark& b : arm->listing.benchmarks) {
      if (!selected_by_any_name(*arm, b, selection)) continue;
      const auto [other, is_new] = found.emplace(ArmKey{arm->listing.lane, b.name, b.impl}, std::pair{arm.get(), b});
      if (!is_new) {
        throw Error(Exit::usage,
                    fmt::format("suites {0} and {1} both have a benchmark '{2}' on {3}; rename one, or add a line to "
                                "[[suite]] {1} in bench.toml: prefix = \"{1}/\"",
                                other->second.first->suite.name, arm->suite.name, b.name, arm->listing.lane));
      }
    }
  }
  return found;
}

// Adds benchmarks that only the other side selects. Adding or removing a tag mustn't make a benchmark appear new or
// missing.
void add_counterparts(const std::vector<std::unique_ptr<Arm>>& arms, const ByKey& other,
                      const std::vector<Rename>& renames, ByKey& found) {
  for (const auto& arm : arms) {
    for (const Benchmark& b : arm->listing.benchmarks) {
      const auto is_there = [&](const std::optional<std::string>& name) {
        return name && other.contains({arm->listing.lane, *name, b.impl});
      };
      if (is_there(b.name) || is_there(new_name(renames, b.name)) || is_there(old_name(renames, b.name)))
        found.emplace(ArmKey{arm->listing.lane, b.name, b.impl}, std::pair{arm.get(), b});
    }
  }
}

// Restores base's name for benchmarks that head renamed, so that base's policy applies. A rename only joins benchmarks
// that are unmatched on both sides, so it can't substitute another benchmark for one that still exists.
void undo_renames(const ByKey& base, ByKey& head, const std::vector<Rename>& renames, std::vector<Finding>& findings) {
  for (const auto& [key, found] : base) {
    const auto& [lane, name, impl] = key;
    const auto renamed = new_name(renames, name);
    if (!renamed || head.contains(key) || base.contains({lane, *renamed, impl})) continue;
    auto node = head.extract({lane, *renamed, impl});
    if (node.empty()) continue;
    node.key() = key;
    node.mapped().second.name = name;
    head.insert(std::move(node));
    findings.push_back(notices::renamed(*renamed, name, lane));
  }
}

// Keeps only the benchmark or family with this name, and renames it to the name that both sides share.
ByKey select_family(const ByKey& all, const std::string& name, const std::string& shared) {
  ByKey found;
  for (const auto& [key, one] : all) {
    auto [arm, benchmark] = one;
    const std::string full_name =
        benchmark.impl == own_impl ? benchmark.name : benchmark.name + "/impl=" + benchmark.impl;
    if (full_name != name && !full_name.starts_with(name + "/") && !full_name.starts_with(name + "<")) continue;
    benchmark.name = shared + full_name.substr(name.size());
    benchmark.impl = own_impl;
    benchmark.version = 1;  // The two benchmarks differ anyway.
    found.emplace(ArmKey{std::get<0>(key), benchmark.name, benchmark.impl}, std::pair{arm, benchmark});
  }
  return found;
}

// Makes two benchmarks of one build play the roles of base and head.
void pair_two_benchmarks(ByKey& base, ByKey& head, const std::string& names) {
  // Names may contain commas, so look for the comma that has a benchmark on both sides.
  for (std::size_t comma = names.find(','); comma != std::string::npos; comma = names.find(',', comma + 1)) {
    const std::string first_name = names.substr(0, comma), second_name = names.substr(comma + 1);
    const std::string shared = first_name + " -> " + second_name;
    ByKey base_benchmarks = select_family(base, first_name, shared),
          head_benchmarks = select_family(head, second_name, shared);
    if (base_benchmarks.empty() || head_benchmarks.empty()) continue;
    base = std::move(base_benchmarks);
    head = std::move(head_benchmarks);
    return;
  }
  throw Error(Exit::usage, fmt::format("'{}' doesn't name two benchmarks; write them as old,new; to list them: "
                                       "swarmperf list (the first is {})",
                                       names, base.empty() ? "none" : std::get<1>(base.begin()->first)));
}

// Returns the metric that is judged, or nullptr if the benchmark is judged by its time.
const MetricInfo* primary_metric_of(const Benchmark& b) {
  const auto found = std::ranges::find_if(b.metrics, &MetricInfo::primary);
  return found == b.metrics.end() ? nullptr : &*found;
}

std::string measure_of(const Benchmark& b) {
  const MetricInfo* const metric = primary_metric_of(b);
  return metric == nullptr ? b.clock + " time" : fmt::format("{} in {}", metric->name, metric->unit);
}

// Returns why the two sides of a benchmark measure different things, or "".
std::string why_incomparable(const Benchmark& base, const Benchmark& head) {
  if (base.version != head.version)
    return fmt::format("version {} in the old build, {} in the new one", base.version, head.version);
  const std::string before = measure_of(base), now = measure_of(head);
  if (before != now) return fmt::format("{} in the old build, {} in the new one", before, now);
  const MetricInfo *const old_metric = primary_metric_of(base), *const new_metric = primary_metric_of(head);
  const bool is_reversed =
      old_metric != nullptr && old_metric->judged && new_metric->judged && old_metric->better != new_metric->better;
  return is_reversed
             ? fmt::format("{} is better in the old build, {} in the new one", old_metric->better, new_metric->better)
             : "";
}

}  // namespace

std::vector<std::unique_ptr<Arm>> arms_of(Launcher& launcher, const std::vector<SuiteSpec>& suites,
                                          const std::vector<std::string>& lanes, std::vector<UnlistedSuite>* unlisted) {
  std::vector<std::unique_ptr<Arm>> arms;
  std::set<std::string> available, found;  // existing lanes, and the patterns that matched one
  const auto add = [&](const SuiteSpec& suite) {
    Listing listing = launcher.list(suite, {});
    if (listing.lanes.empty()) listing.lanes.emplace_back(listing.lane, std::vector<std::string>{});
    for (const auto& [lane, arguments] : listing.lanes) {
      available.insert(lane);
      bool wanted = lanes.empty() && lane == listing.lane;
      for (const std::string& pattern : lanes) {
        if (!glob_matches(pattern, lane)) continue;
        wanted = true;
        found.insert(pattern);
      }
      if (!wanted) continue;
      // The default lane is started without arguments, so a suite never gets options that it didn't advertise.
      const bool plain = lane == listing.lane;
      arms.push_back(std::make_unique<Arm>(Arm{suite, plain ? listing : launcher.list(suite, arguments),
                                               plain ? std::vector<std::string>{} : arguments}));
    }
  };
  for (const SuiteSpec& suite : suites) {
    try {
      add(suite);
    } catch (const Error& error) {
      if (unlisted == nullptr || error.exit != Exit::benchmark) throw;
      std::erase_if(arms, [&](const auto& arm) { return arm->suite.name == suite.name; });  // Drop its other lanes.
      unlisted->push_back({suite.name, error});
    }
  }
  if (arms.empty() && unlisted != nullptr && !unlisted->empty()) throw Error(unlisted->front().error);
  for (const std::string& lane : lanes) {
    if (found.contains(lane)) continue;
    throw Error(Exit::usage,
                fmt::format("{}: no suite runs on this platform; available are {}", lane, fmt::join(available, ", ")),
                Setting::lanes);
  }
  return arms;
}

std::vector<Finding> competitor_findings(const std::vector<std::unique_ptr<Arm>>& arms) {
  std::set<std::string> descriptions;
  for (const auto& arm : arms) descriptions.insert(arm->listing.about);
  descriptions.erase("");
  std::vector<Finding> findings;
  for (const std::string& about : descriptions) findings.push_back(notices::competitor("", about));
  return findings;
}

std::vector<Finding> duplicate_name_findings(const std::vector<Task>& tasks) {
  std::vector<Finding> findings;
  for (const Task& task : tasks) {
    const std::size_t times = std::max(task.base.times, task.head.times);
    if (times > 1) findings.push_back(notices::same_name(task.base.name, times));
  }
  return findings;
}

bool any_matches(const std::vector<std::unique_ptr<Arm>>& arms, const Filter& filter) {
  return std::any_of(arms.begin(), arms.end(), [&](const auto& arm) {
    const auto& all = arm->listing.benchmarks;
    return std::any_of(all.begin(), all.end(), [&](const Benchmark& b) { return filter.matches(b.name); });
  });
}

void refuse_unmatched(const std::vector<std::unique_ptr<Arm>>& arms, const Filter& filter) {
  Selection selection;
  selection.filter = filter;
  throw_no_match(selection, names_of(arms));
}

bool selected(const Arm& arm, const Benchmark& b, const Selection& selection) {
  if (selection.own_only && b.impl != own_impl) return false;
  if (!selection.filter.matches(b.name)) return false;
  const bool has_tag = std::any_of(b.tags.begin(), b.tags.end(), [&](const std::string& tag) {
    return std::count(selection.tags.begin(), selection.tags.end(), tag) > 0;
  });
  const bool asked_for = selection.on_demand || selection.filter.asks_for(b.name) || has_tag;
  if (!asked_for && std::count(b.tags.begin(), b.tags.end(), "on-demand") > 0) return false;
  return has_tag || selection.tags.empty() || (!arm.listing.declared && b.tags.empty());
}

std::vector<Task> tasks_of(const std::vector<std::unique_ptr<Arm>>& arms, const Selection& selection) {
  std::vector<Task> tasks;
  for (const auto& [key, found] : by_key(arms, selection)) {
    Task task;
    task.base_arm = found.first;
    task.base = found.second;
    tasks.push_back(std::move(task));
  }
  if (!tasks.empty()) return tasks;
  throw_no_match(selection, names_of(arms));
}

gate::Evidence unmeasured(const Benchmark& benchmark, const std::string& lane, VerdictKind kind,
                          const std::string& why) {
  return {.contrast = {series_of(benchmark, lane), {}, {}}, .obstacle = gate::Obstacle{kind, why}};
}

gate::Evidence unmeasured(const Task& task, const gate::Obstacle& obstacle) {
  return {.contrast = {series_of(task.base, task.base_arm->listing.lane), {}, {}}, .obstacle = obstacle};
}

void require_metric_direction(const Benchmark& benchmark) {
  const MetricInfo* const metric = primary_metric_of(benchmark);
  if (metric == nullptr || metric->judged) return;
  throw Error(
      Exit::usage,
      fmt::format(
          "is a lower {0} better, or a higher one? Add a line to its [[suite]] in bench.toml: better = \"less\" "
          "or better = \"more\"",
          benchmark.name));
}

MatchedBenchmarks match(const std::vector<std::unique_ptr<Arm>>& base, const std::vector<std::unique_ptr<Arm>>& head,
                        const Selection& selection) {
  ByKey base_benchmarks = by_key(base, selection), head_benchmarks = by_key(head, selection);
  MatchedBenchmarks matched;
  if (selection.pair.empty()) {
    add_counterparts(base, head_benchmarks, selection.renames, base_benchmarks);
    add_counterparts(head, base_benchmarks, selection.renames, head_benchmarks);
    undo_renames(base_benchmarks, head_benchmarks, selection.renames, matched.findings);
  } else {
    pair_two_benchmarks(base_benchmarks, head_benchmarks, selection.pair);
  }
  for (const auto& [key, found] : base_benchmarks) {
    const auto other = head_benchmarks.find(key);
    if (other == head_benchmarks.end()) {
      matched.unmatched.push_back(unmeasured(found.second, std::get<0>(key), VerdictKind::missing, "only in base"));
    } else if (const std::string why = why_incomparable(found.second, other->second.second); !why.empty()) {
      matched.unmatched.push_back(unmeasured(other->second.second, std::get<0>(key), VerdictKind::incomparable, why));
    } else {
      Task task;
      task.base_arm = found.first;
      task.base = found.second;
      task.head_arm = other->second.first;
      task.head = other->second.second;
      task.pairing = best_pairing(task);
      matched.tasks.push_back(std::move(task));
    }
  }
  for (const auto& [key, found] : head_benchmarks) {
    if (!base_benchmarks.contains(key))
      matched.unmatched.push_back(unmeasured(found.second, std::get<0>(key), VerdictKind::added, "only in head"));
  }
  if (!matched.tasks.empty() || !matched.unmatched.empty()) return matched;
  throw_no_match(selection, names_of(head));
}

std::string source_of(const Verdict& verdict, const std::vector<std::unique_ptr<Arm>>& head,
                      const std::vector<Rename>& renames) {
  std::vector<gate::Evidence> one = {{.contrast = {verdict.series, {}, {}}}};
  locate(one, head, renames);
  return one[0].source;
}

void locate(std::vector<gate::Evidence>& evidence, const std::vector<std::unique_ptr<Arm>>& head,
            const std::vector<Rename>& renames) {
  std::map<std::pair<std::string, std::string>, std::string> sources;  // by lane and name
  for (const auto& arm : head) {
    for (const Benchmark& b : arm->listing.benchmarks) {
      sources[{arm->listing.lane, b.name}] = b.source;
      if (const auto before = old_name(renames, b.name)) sources.try_emplace({arm->listing.lane, *before}, b.source);
    }
  }
  for (gate::Evidence& e : evidence) {
    const auto found = sources.find({e.contrast.series.lane, e.contrast.series.benchmark});
    if (found != sources.end()) e.source = found->second;
  }
}

}  // namespace harness
