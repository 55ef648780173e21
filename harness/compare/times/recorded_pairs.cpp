#include "harness/compare/times/recorded_pairs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>

#include "harness/compare/conclusion.h"
#include "harness/compare/times/sampling.h"
#include "harness/gate/settle.h"
#include "harness/model/notices.h"
#include "harness/process/machine/machine.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr double outlier_ratio = 20;          // relative to the median of its side
constexpr std::size_t max_listed_rounds = 3;  // rounds listed in one finding

struct RecordedRounds {
  Series series;
  std::map<std::int64_t, std::vector<double>> base, head;  // by round
};
using RecordedKey = std::tuple<std::string, std::string, std::string, std::string, std::int64_t, std::string>;

std::map<RecordedKey, RecordedRounds> rounds_of(const std::vector<Launch>& launches, const Filter& filter) {
  std::map<RecordedKey, RecordedRounds> found;
  for (const Launch& launch : launches) {
    if ((launch.side != Side::base && launch.side != Side::head) || !launch.failure.empty()) continue;
    for (const Sample& sample : launch.samples) {
      const Series& s = sample.series;
      if (!s.primary || !filter.matches(s.benchmark)) continue;
      RecordedRounds& rounds = found[{s.benchmark, s.impl, s.lane, s.metric, s.version, s.clock}];
      rounds.series = s;
      auto& values = (launch.side == Side::base ? rounds.base : rounds.head)[launch.round];
      values.insert(values.end(), sample.values.begin(), sample.values.end());
    }
  }
  return found;
}

std::string rounds_text(const std::vector<std::string>& descriptions) {
  std::string text;
  for (std::size_t i = 0; i < std::min(descriptions.size(), max_listed_rounds); ++i)
    text += (i == 0 ? "" : ", ") + descriptions[i];
  return text + (descriptions.size() > max_listed_rounds
                     ? fmt::format(" and {} more", descriptions.size() - max_listed_rounds)
                     : "");
}

void report_outlier_rounds(const RecordedRounds& recorded_rounds, std::vector<Finding>& findings) {
  std::vector<std::string> descriptions;
  for (const auto& [side_name, rounds] : {std::pair{"base", &recorded_rounds.base}, {"head", &recorded_rounds.head}}) {
    std::vector<double> values;
    for (const auto& [round, batch] : *rounds) values.push_back(stats::median(batch));
    const double overall_median = stats::median(values);
    for (const auto& [round, batch] : *rounds) {
      const double value = stats::median(batch);
      const double ratio = overall_median != 0 ? std::abs(value / overall_median) : 1;
      if (ratio > outlier_ratio || ratio < 1 / outlier_ratio)
        descriptions.push_back(
            fmt::format("round {}, {}: {:.3g} times the median of this version", round, side_name, ratio));
    }
  }
  if (!descriptions.empty())
    findings.push_back(notices::odd_rounds(recorded_rounds.series.benchmark, rounds_text(descriptions)));
}

Launch launch_of(const RecordedRounds& recorded_rounds, const std::vector<double>& values) {
  Launch launch;
  launch.samples = {{recorded_rounds.series, 1, values}};
  return launch;
}

// Returns the pairs in the order of their rounds. Adds findings for unpaired rounds and implausible values.
PairedTask pairs_of(const RecordedRounds& rounds, std::vector<Finding>& findings) {
  PairedTask task;
  std::vector<std::string> unpaired;
  for (const auto& [round, values] : rounds.base) {
    const auto other = rounds.head.find(round);
    if (other == rounds.head.end()) {
      unpaired.push_back(fmt::format("round {} has no head", round));
    } else {
      task.pairs.push_back({launch_of(rounds, values), launch_of(rounds, other->second)});
    }
  }
  for (const auto& [round, values] : rounds.head) {
    if (!rounds.base.contains(round)) unpaired.push_back(fmt::format("round {} has no base", round));
  }
  const std::string& name = rounds.series.benchmark;
  if (!unpaired.empty() && !rounds.base.empty() && !rounds.head.empty())
    findings.push_back(notices::rounds_left_out(name, rounds_text(unpaired)));
  report_outlier_rounds(rounds, findings);
  if (task.pairs.size() == 1) findings.push_back(notices::one_pair(name));
  const gate::Contrast contrast = contrast_of(task);
  const auto is_constant = [](const std::vector<double>& v) {
    return v.size() > 1 && std::all_of(v.begin(), v.end(), [&](double x) { return x == v[0]; });
  };
  if (!rounds.series.exact && is_constant(contrast.base) && is_constant(contrast.head)) {
    findings.push_back(notices::equal_values(name));
  }
  return task;
}

gate::Obstacle why_unpaired(const RecordedRounds& rounds) {
  if (rounds.head.empty()) return {VerdictKind::missing, "only in base"};
  if (rounds.base.empty()) return {VerdictKind::added, "only in head"};
  return {VerdictKind::unsure, "no round has a value of both versions", Unmeasured::unpaired};
}

// A launcher for imported data, which can't measure anything.
class RecordedDataLauncher final : public Launcher {
 public:
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  std::array<Launch, 2> pair(const Task&, std::int64_t, Random&, const Meanwhile&) override { return {}; }
  bool measures() const override { return false; }
};

}  // namespace

ComparisonResult judge_recorded(const std::vector<Launch>& launches, const std::string& label, const Filter& filter,
                                gate::Tolerance tolerance) {
  const auto series = rounds_of(launches, filter);
  if (series.empty()) throw Error(Exit::usage, "nothing to compare: no benchmark of " + label + " matches");
  Policy policy{.tolerance = tolerance.share};
  if (tolerance.named) policy.overrides.push_back({.benchmarks = "*", .lane = "", .tolerance = tolerance.share});
  ComparisonResult result;
  result.session.machine = this_machine();
  result.base.label = "base of " + label;
  result.head.label = "head of " + label;
  std::vector<TimeState> states;
  std::vector<std::pair<const RecordedRounds*, std::size_t>> state_indices;  // each series, and its index in `states`
  for (const auto& [key, rounds] : series) {
    state_indices.emplace_back(&rounds, states.size());
    PairedTask task = pairs_of(rounds, result.findings);
    if (task.pairs.empty()) {
      result.findings.push_back(notices::odd_rounds(rounds.series.benchmark, why_unpaired(rounds).why));
      state_indices.back().second = series.size();
    } else {
      states.emplace_back(std::move(task));
    }
  }
  RecordedDataLauncher launcher;
  Random random;
  sample_until_decided(pointers_to(states), launcher, random, {.policy = policy, .is_thorough = true});
  for (const auto& [rounds, position] : state_indices) {
    const bool is_paired = position < series.size();
    const gate::Evidence evidence =
        is_paired ? evidence_of(states[position])
                  : gate::Evidence{.contrast = {rounds->series, {}, {}}, .obstacle = why_unpaired(*rounds)};
    result.verdicts.push_back(gate::decide(evidence, policy, today()));
    if (!is_paired || evidence.recheck || !gate::needs_confirmation(evidence.judged)) continue;
    result.findings.push_back(notices::unconfirmed(rounds->series.benchmark, result.verdicts.back().note.text()));
  }
  result.exits = exits_for(result.verdicts, false, true);
  return with_conclusion(std::move(result));
}

}  // namespace harness
