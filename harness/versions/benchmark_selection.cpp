#include "harness/versions/benchmark_selection.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/config/config.h"
#include "harness/model/notices.h"
#include "harness/process/protocol/refusal.h"
#include "harness/support/error.h"
#include "harness/text/unicode_normalization.h"
#include "harness/versions/moved_benchmarks.h"

namespace harness {
namespace {

std::vector<std::string> listed_benchmark_names(const std::vector<std::unique_ptr<Arm>>& arms) {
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
  const bool filter_matches_nothing =
      std::none_of(names.begin(), names.end(), [&](const std::string& name) { return selection.filter.matches(name); });
  if (filter_matches_nothing || selection.tags.empty()) {
    const std::string suggestion = suggested_benchmark(selection.filter, names);
    const std::string advice = suggestion.empty() ? fmt::format("list them: swarmperf list (the first is {})",
                                                                names.empty() ? "none" : names[0])
                                                  : "did you mean '" + suggestion + "'?";
    throw Error(Exit::usage, fmt::format("none of {} benchmarks matches; {}", names.size(), advice),
                selection.filter.comma() ? Setting::several_filters : Setting::filter);
  }
  throw Error(Exit::usage,
              fmt::format("none of {} benchmarks {} {}; select some by name, or set tags under [gate] in bench.toml",
                          names.size(), selection.tags[0].starts_with('!') ? "is left by the tags" : "has the tag",
                          fmt::join(selection.tags, ", ")));
}

using BenchmarkKey = std::tuple<std::string, std::string, std::string>;  // lane, name, impl
using BenchmarksByKey = std::map<BenchmarkKey, std::pair<const Arm*, Benchmark>>;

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

BenchmarksByKey select_by_key(const std::vector<std::unique_ptr<Arm>>& arms, Selection selection) {
  selection.on_demand = selection.on_demand || matches_only_on_demand(arms, selection);
  BenchmarksByKey benchmarks;
  for (const auto& arm : arms) {
    for (const Benchmark& b : arm->listing.benchmarks) {
      if (!selected_by_any_name(*arm, b, selection)) continue;
      const auto [existing, is_new] =
          benchmarks.emplace(BenchmarkKey{arm->listing.lane, b.name, b.impl}, std::pair{arm.get(), b});
      if (!is_new) {
        throw Error(Exit::usage,
                    fmt::format("suites {0} and {1} both have a benchmark '{2}' on {3}; rename one, or add a line to "
                                "[[suite]] {1} in bench.toml: prefix = \"{1}/\"",
                                existing->second.first->suite.name, arm->suite.name, b.name, arm->listing.lane));
      }
    }
  }
  return benchmarks;
}

// Adds benchmarks that only the other side selects. Adding or removing a tag mustn't make a benchmark appear new or
// missing.
void add_counterparts(const std::vector<std::unique_ptr<Arm>>& arms, const BenchmarksByKey& other,
                      const std::vector<Rename>& renames, BenchmarksByKey& benchmarks) {
  for (const auto& arm : arms) {
    for (const Benchmark& b : arm->listing.benchmarks) {
      const auto other_side_has = [&](const std::optional<std::string>& name) {
        return name && other.contains({arm->listing.lane, *name, b.impl});
      };
      if (other_side_has(b.name) || other_side_has(new_name(renames, b.name)) ||
          other_side_has(old_name(renames, b.name)))
        benchmarks.emplace(BenchmarkKey{arm->listing.lane, b.name, b.impl}, std::pair{arm.get(), b});
    }
  }
}

// Restores base's name for benchmarks that head renamed, so that base's policy applies. A rename only joins benchmarks
// that are unmatched on both sides, so it can't substitute another benchmark for one that still exists.
void undo_renames(const BenchmarksByKey& base, BenchmarksByKey& head, const std::vector<Rename>& renames,
                  std::vector<Finding>& findings) {
  for (const auto& [key, entry] : base) {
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

// Gives head's benchmarks the names that they have in base, if those only differ in how Unicode spells an accent.
void unify_accents(const BenchmarksByKey& base, BenchmarksByKey& head) {
  std::map<BenchmarkKey, BenchmarkKey> only_in_head;  // by the key with the composed name
  for (const auto& [key, entry] : head) {
    const auto& [lane, name, impl] = key;
    if (!base.contains(key)) only_in_head[{lane, to_nfc(name), impl}] = key;
  }
  for (const auto& [key, entry] : base) {
    const auto& [lane, name, impl] = key;
    if (head.contains(key)) continue;
    const auto namesake = only_in_head.extract({lane, to_nfc(name), impl});
    if (namesake.empty()) continue;
    auto node = head.extract(namesake.mapped());
    node.key() = key;
    node.mapped().second.name = name;
    head.insert(std::move(node));
  }
}

// Gives head's benchmarks the names that they have in base, if only their file has moved.
void follow_moved_files(const BenchmarksByKey& base, BenchmarksByKey& head, const std::vector<Rename>& moved_files) {
  for (const auto& [key, entry] : base) {
    const auto& [lane, name, impl] = key;
    if (head.contains(key)) continue;
    for (const std::string& moved : names_after_move(name, moved_files)) {
      if (base.contains({lane, moved, impl}) || !head.contains({lane, moved, impl})) continue;
      auto node = head.extract({lane, moved, impl});
      node.key() = key;
      node.mapped().second.name = name;
      head.insert(std::move(node));
      break;
    }
  }
}

// Keeps only the benchmark or family with this name, and renames it to the name that both sides share.
BenchmarksByKey select_family(const BenchmarksByKey& all, const std::string& name, const std::string& shared_name) {
  BenchmarksByKey family;
  for (const auto& [key, entry] : all) {
    auto [arm, benchmark] = entry;
    std::string full_name = benchmark.impl == own_impl ? benchmark.name : benchmark.name + "/impl=" + benchmark.impl;
    // A test may be named without its file.
    const std::size_t scope_end = full_name.starts_with(name) ? std::string::npos : full_name.find("::" + name);
    if (scope_end != std::string::npos) full_name.erase(0, scope_end + 2);
    const bool has_parameters = full_name.find_first_of("/<[(", name.size()) == name.size();
    if (!full_name.starts_with(name) || (full_name != name && !has_parameters)) continue;
    benchmark.name = shared_name + full_name.substr(name.size());
    benchmark.impl = own_impl;
    // The versions of two different benchmarks needn't match. In a metric suite, the version says how to read it.
    if (arm->suite.kind != SuiteKind::metric) benchmark.version = 1;
    if (!family.emplace(BenchmarkKey{std::get<0>(key), benchmark.name, benchmark.impl}, std::pair{arm, benchmark})
             .second)
      throw Error(Exit::usage, fmt::format("several benchmarks are called {}; give the full name, such as {}", name,
                                           std::get<1>(key)));
  }
  return family;
}

// Makes two benchmarks of one build play the roles of base and head.
void pair_two_benchmarks(BenchmarksByKey& base, BenchmarksByKey& head, const std::string& names) {
  // Names may contain commas, so look for the comma that has a benchmark on both sides.
  for (std::size_t comma = names.find(','); comma != std::string::npos; comma = names.find(',', comma + 1)) {
    const std::string first_name = names.substr(0, comma), second_name = names.substr(comma + 1);
    const std::string shared_name = fmt::format("{} -> {}", first_name, second_name);
    BenchmarksByKey base_benchmarks = select_family(base, first_name, shared_name),
                    head_benchmarks = select_family(head, second_name, shared_name);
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

std::string measured_quantity_text(const Benchmark& b) {
  const MetricInfo* const metric = primary_metric_of(b);
  return metric == nullptr ? b.clock + " time" : fmt::format("{} in {}", metric->name, metric->unit);
}

// Adds a row for each selected benchmark that both versions skip, or that swarmperf refuses in the new one. If only one
// version skips it, it's new or missing.
void add_skipped(const std::vector<std::unique_ptr<Arm>>& base, const std::vector<std::unique_ptr<Arm>>& head,
                 const Selection& selection, std::vector<gate::Evidence>& unmatched) {
  std::set<std::pair<std::string, std::string>> skipped_in_base;  // suite, name
  for (const auto& arm : base) {
    for (const ListedSkip& skip : arm->listing.skipped) skipped_in_base.emplace(arm->suite.name, skip.name);
  }
  for (const auto& arm : head) {
    for (const auto& [name, reason] : arm->listing.skipped) {
      Benchmark b;
      b.name = arm->suite.prefix + name;
      b.tags = arm->suite.tags;
      const bool is_refusal = reason.starts_with(refusal_marker);
      if ((skipped_in_base.erase({arm->suite.name, name}) == 0 && !is_refusal) || !selected(*arm, b, selection))
        continue;
      gate::Evidence row =
          unmeasured(b, arm->listing.lane, VerdictKind::skipped, reason.empty() ? "it skips itself" : reason);
      if (is_refusal) {
        row.obstacle->reason = Unmeasured::incomparable;
        // If the old version can be measured, the benchmark has a row already, in which it counts as removed.
        const auto is_same = [&](const gate::Evidence& other) { return other.contrast.series.benchmark == b.name; };
        if (std::erase_if(unmatched, is_same) > 0) row.obstacle->kind = VerdictKind::incomparable;
      }
      unmatched.push_back(std::move(row));
    }
  }
}

// Returns why the two sides of a benchmark measure different things, or "".
std::string why_incomparable(const Benchmark& base, const Benchmark& head) {
  if (base.version != head.version)
    return fmt::format("version {} in the old build, {} in the new one", base.version, head.version);
  const std::string base_quantity = measured_quantity_text(base), head_quantity = measured_quantity_text(head);
  if (base_quantity != head_quantity)
    return fmt::format("{} in the old build, {} in the new one", base_quantity, head_quantity);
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
  std::set<std::string> available_lanes, matched_patterns;  // for the error if a pattern matches no lane
  const auto add_arms = [&](const SuiteSpec& suite) {
    Listing listing = launcher.list(suite, {});
    if (listing.lanes.empty()) listing.lanes.emplace_back(listing.lane, std::vector<std::string>{});
    for (const auto& [lane, arguments] : listing.lanes) {
      available_lanes.insert(lane);
      bool is_wanted = lanes.empty() && lane == listing.lane;
      for (const std::string& pattern : lanes) {
        if (!glob_matches(pattern, lane)) continue;
        is_wanted = true;
        matched_patterns.insert(pattern);
      }
      if (!is_wanted) continue;
      // The default lane is started without arguments, so a suite never gets options that it didn't advertise.
      const bool is_default_lane = lane == listing.lane;
      arms.push_back(std::make_unique<Arm>(Arm{suite, is_default_lane ? listing : launcher.list(suite, arguments),
                                               is_default_lane ? std::vector<std::string>{} : arguments}));
    }
  };
  for (const SuiteSpec& suite : suites) {
    try {
      add_arms(suite);
    } catch (const Error& error) {
      if (unlisted == nullptr || error.exit != Exit::benchmark) throw;
      std::erase_if(arms, [&](const auto& arm) { return arm->suite.name == suite.name; });  // Drop its other lanes.
      unlisted->push_back({suite.name, error});
    }
  }
  if (arms.empty() && unlisted != nullptr && !unlisted->empty()) throw Error(unlisted->front().error);
  for (const std::string& lane : lanes) {
    if (matched_patterns.contains(lane)) continue;
    throw Error(
        Exit::usage,
        fmt::format("{}: no suite runs on this platform; available are {}", lane, fmt::join(available_lanes, ", ")),
        Setting::lanes);
  }
  return arms;
}

std::vector<Finding> competitor_findings(const std::vector<std::unique_ptr<Arm>>& arms) {
  std::set<std::string> descriptions;
  for (const auto& arm : arms) descriptions.insert(arm->listing.about);
  descriptions.erase("");
  std::vector<Finding> findings;
  findings.reserve(descriptions.size());
  for (const std::string& about : descriptions) findings.push_back(notices::competitor("", about));
  return findings;
}

std::vector<Finding> command_findings(std::span<const SuiteSpec> suites) {
  static constexpr Notice<std::string> shell_syntax{"W178", "{}", {"why"}, Urgency::urgent};
  std::vector<Finding> findings;
  for (const SuiteSpec& suite : suites) {
    for (const std::string& warning : {suite.command_warning, suite.server.command_warning}) {
      if (!warning.empty()) findings.push_back(shell_syntax("", warning));
    }
  }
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
  throw_no_match(selection, listed_benchmark_names(arms));
}

bool selected(const Arm& arm, const Benchmark& b, const Selection& selection) {
  if (selection.own_only && b.impl != own_impl) return false;
  if (!selection.filter.matches(b.name)) return false;
  const auto is_tagged = [&](const std::string& tag) {
    return std::ranges::count(b.tags, tag) > 0 || (tag == "competitor" && b.impl != own_impl);
  };
  bool needs_tag = false, has_tag = false;
  for (const std::string& tag : selection.tags) {
    if (tag.starts_with('!') && is_tagged(tag.substr(1))) return false;
    needs_tag = needs_tag || !tag.starts_with('!');
    has_tag = has_tag || is_tagged(tag);
  }
  const bool asked_for = selection.on_demand || selection.filter.asks_for(b.name) || has_tag;
  if (!asked_for && is_tagged("on-demand")) return false;
  return has_tag || !needs_tag || (!arm.listing.declared && b.tags.empty());
}

std::vector<Task> tasks_of(const std::vector<std::unique_ptr<Arm>>& arms, const Selection& selection) {
  std::vector<Task> tasks;
  for (const auto& [key, entry] : select_by_key(arms, selection)) {
    Task task;
    task.base_arm = entry.first;
    task.base = entry.second;
    tasks.push_back(std::move(task));
  }
  if (!tasks.empty()) return tasks;
  throw_no_match(selection, listed_benchmark_names(arms));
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
  BenchmarksByKey base_benchmarks = select_by_key(base, selection), head_benchmarks = select_by_key(head, selection);
  MatchedBenchmarks matched;
  if (selection.pair.empty()) {
    add_counterparts(base, head_benchmarks, selection.renames, base_benchmarks);
    add_counterparts(head, base_benchmarks, selection.renames, head_benchmarks);
    undo_renames(base_benchmarks, head_benchmarks, selection.renames, matched.findings);
    unify_accents(base_benchmarks, head_benchmarks);
    follow_moved_files(base_benchmarks, head_benchmarks, selection.moved_files);
  } else {
    pair_two_benchmarks(base_benchmarks, head_benchmarks, selection.pair);
  }
  for (const auto& [key, entry] : base_benchmarks) {
    const auto in_head = head_benchmarks.find(key);
    if (in_head == head_benchmarks.end()) {
      matched.unmatched.push_back(unmeasured(entry.second, std::get<0>(key), VerdictKind::missing, "only in base"));
    } else if (const std::string why = why_incomparable(entry.second, in_head->second.second); !why.empty()) {
      matched.unmatched.push_back(unmeasured(in_head->second.second, std::get<0>(key), VerdictKind::incomparable, why));
    } else {
      Task task;
      task.base_arm = entry.first;
      task.base = entry.second;
      task.head_arm = in_head->second.first;
      task.head = in_head->second.second;
      task.pairing = best_pairing(task);
      matched.tasks.push_back(std::move(task));
    }
  }
  for (const auto& [key, entry] : head_benchmarks) {
    if (!base_benchmarks.contains(key))
      matched.unmatched.push_back(unmeasured(entry.second, std::get<0>(key), VerdictKind::added, "only in head"));
  }
  if (selection.pair.empty()) add_skipped(base, head, selection, matched.unmatched);
  if (!matched.tasks.empty() || !matched.unmatched.empty()) return matched;
  throw_no_match(selection, listed_benchmark_names(head));
}

std::string source_of(const Verdict& verdict, const std::vector<std::unique_ptr<Arm>>& head,
                      const std::vector<Rename>& renames) {
  std::vector<gate::Evidence> evidence = {{.contrast = {verdict.series, {}, {}}}};
  locate(evidence, head, renames);
  return evidence[0].source;
}

void locate(std::vector<gate::Evidence>& evidence, const std::vector<std::unique_ptr<Arm>>& head,
            const std::vector<Rename>& renames) {
  std::map<std::pair<std::string, std::string>, std::string> sources;  // by lane and name
  for (const auto& arm : head) {
    for (const Benchmark& b : arm->listing.benchmarks) {
      sources[{arm->listing.lane, b.name}] = b.source;
      if (const auto previous_name = old_name(renames, b.name))
        sources.try_emplace({arm->listing.lane, *previous_name}, b.source);
    }
  }
  for (gate::Evidence& e : evidence) {
    const auto found = sources.find({e.contrast.series.lane, e.contrast.series.benchmark});
    if (found != sources.end()) e.source = found->second;
  }
}

}  // namespace harness
