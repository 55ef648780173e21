// Tests that no worse result, and no lost measurement, turns a red gate green.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <vector>

#include "harness/compare/conclusion.h"
#include "harness/gate/verdict.h"

namespace harness {
namespace {

// The states up to `far_slower` are in the order of their badness. The others are ways to lose a suspect's measurement.
enum class RowState { faster, same, noisy, slower, far_slower, unconfirmed, few_pairs, unmeasured, shard_lost };

Verdict row_in_state(std::size_t number, RowState state, const Policy& policy = {}) {
  Verdict row;
  row.series.benchmark = fmt::format("b{}", number);
  row.series.lane = "native";
  row.series.metric = "time";
  row.tolerance = 0.05;
  row.verdict = state == RowState::shard_lost ? VerdictKind::missing : VerdictKind::unsure;
  if (state >= RowState::unmeasured) {
    row.unmeasured = Unmeasured::no_time;
    return row;
  }
  constexpr double changes[] = {-0.2, 0, 0.04, 0.2, 1, 0.34, 0.34};
  const double change = changes[std::size_t(state)];
  row.lacks_pairs = state >= RowState::unconfirmed;
  row.pairs = state == RowState::few_pairs ? 3 : 8;
  row.change = change;
  row.lo = row.lacks_pairs ? 0.03 : change - 0.03;
  row.hi = change + 0.03;
  row.base_median = 1;
  row.head_median = std::exp(change);
  if (row.lacks_pairs || state == RowState::noisy) return row;
  row.verdict = change > 0 ? VerdictKind::slower : change < 0 ? VerdictKind::faster : VerdictKind::same;
  row.confirmed = true;
  gate::apply_policy(policy, today(), row);
  return row;
}

MeasuredComparison gate_with_rows(const std::vector<RowState>& states, const Policy& policy, const char* release = "") {
  MeasuredComparison comparison{.release = release, .policy = policy};
  comparison.result.session.kind = SessionKind::gate;
  for (std::size_t i = 0; i < states.size(); ++i)
    comparison.result.verdicts.push_back(row_in_state(i, states[i], policy));
  return comparison;
}

bool is_red_gate(const std::vector<MeasuredComparison>& gate) { return conclude(gate).exits.front() != Exit::ok; }

Policy random_gate_policy(std::mt19937& random) {
  const FailOn lists[] = {{}, {Shown::slower}, {Shown::slower, Shown::failed}, {Shown::slower, Shown::unsure}};
  Policy policy;
  if (random() % 4 > 0) policy.fail_on = lists[random() % 4];
  if (random() % 2 == 0) {
    Override& rule = policy.overrides.emplace_back();
    rule.benchmarks = "b0";
    rule.fail_on = lists[random() % 3];
  }
  // An accepted slowdown is milder than a doubt, so acceptances only go with lists that let noise pass.
  if (policy.fail_on == lists[2] && random() % 2 == 0)
    policy.accepted_slowdowns = {{"b1", "native", "time", {0.5}, "why", "", "file"}};
  return policy;
}

TEST(ConclusionProperties, NoWorseOrLostRowTurnsARedGateGreen) {
  int red_gates = 0;
  for (unsigned seed = 1; seed <= 1500; ++seed) {
    std::mt19937 random(seed);
    const Policy policy = random_gate_policy(random);
    const std::size_t rows = 1 + random() % (seed % 5 == 0 ? 40 : 4);
    std::vector<MeasuredComparison> gate;
    for (const char* release : {"", "", "v1", "v1"}) {
      if (!gate.empty() && random() % 2 == 0) continue;
      std::vector<RowState> states(rows, RowState::same);
      if (random() % 3 == 0) states[random() % rows] = RowState(random() % 9);
      gate.push_back(gate_with_rows(states, policy, release));
    }
    MeasuredComparison& comparison = gate[random() % gate.size()];
    const std::size_t number = random() % rows;
    const auto before = RowState(random() % 5);
    Verdict& row = comparison.result.verdicts[number] = row_in_state(number, before, policy);
    if (!is_red_gate(gate)) continue;
    ++red_gates;
    const RowState last = before >= RowState::slower ? RowState::shard_lost : RowState::far_slower;
    for (int after = int(before); after <= int(last); ++after) {
      row = row_in_state(number, RowState(after), policy);
      EXPECT_TRUE(is_red_gate(gate)) << "seed " << seed << ", from state " << int(before) << " to " << after;
    }
    row = row_in_state(number, before, policy);
    comparison.result.session.conclusion.self_check = SelfCheck::failed;
    EXPECT_TRUE(is_red_gate(gate)) << "seed " << seed << ", after a failed self-check";
  }
  EXPECT_GT(red_gates, 400);
}

TEST(ConclusionProperties, AnAcceptanceOnlyAffectsItsBenchmarkPlatformAndMetric) {
  for (unsigned differences = 0; differences < 8; ++differences) {
    Policy policy;
    policy.accepted_slowdowns = {{(differences & 1) != 0 ? "c*" : "b*",
                                  (differences & 2) != 0 ? "node" : "native",
                                  (differences & 4) != 0 ? "memory" : "time",
                                  {0.5},
                                  "why",
                                  "",
                                  "file"}};
    EXPECT_EQ(is_red_gate({gate_with_rows({RowState::slower}, policy)}), differences != 0);
    EXPECT_TRUE(is_red_gate({gate_with_rows({RowState::far_slower}, policy)}));
  }
}

TEST(ConclusionProperties, AReleaseThatNobodyCanMendDoesNotBlock) {
  const Policy never_blocks{.fail_on = FailOn()}, usual{.fail_on = FailOn{Shown::slower, Shown::failed}};
  MeasuredComparison unrelated = gate_with_rows({RowState::same}, never_blocks, "v1"),
                     unbuilt = gate_with_rows({}, usual, "v1");
  unrelated.result.verdicts[0].verdict = VerdictKind::added;
  unbuilt.problem = Error(Exit::build, "it doesn't build", Setting::old_version);
  EXPECT_FALSE(is_red_gate({gate_with_rows({RowState::same}, never_blocks), unrelated}));
  EXPECT_FALSE(is_red_gate({gate_with_rows({RowState::same}, usual), unbuilt}));
}

TEST(ConclusionProperties, ASecondComparisonKeepsTheDoubtsOfTheFirst) {
  const Policy policy{.fail_on = FailOn{Shown::slower}};
  const std::vector gate = {gate_with_rows({RowState::noisy}, policy), gate_with_rows({RowState::same}, policy)};
  EXPECT_EQ(conclude(gate).verdicts.at(0).verdict, VerdictKind::unsure);
}

}  // namespace
}  // namespace harness
