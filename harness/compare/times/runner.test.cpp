// Tests that programs which were written for BenchmarkState still get their results.
#include "harness/compare/times/runner.h"

#include <gmock/gmock.h>

#include "harness/compare/testing.h"
#include "harness/compare/times/control_session.h"

namespace harness {
namespace {

class EarlierSession : public testing::Test {
 protected:
  EarlierSession() { arm_.suite = {.name = "suite", .command = {"old"}}; }

  void add(const std::string& name, double slowdown, bool is_control = false) {
    launcher_.benchmarks[name] = scattered(1e-3, slowdown);
    Task task;
    task.base.name = task.base.suite_name = name;
    task.head = task.base;
    task.base_arm = task.head_arm = &arm_;
    task.pairing = Pairing::twin;
    states_.push_back({.measured = {.task = task, .pair_s = 1}, .is_control = is_control});
  }
  static VerdictKind verdict_of(const BenchmarkState& state) {
    return gate::decide(evidence_of(state), {}, today()).verdict;
  }

  Arm arm_;
  ScriptedLauncher launcher_;
  Random random_;
  std::vector<BenchmarkState> states_;
};

TEST_F(EarlierSession, FillsTheCallersStatesAndHandsThemToItsEvents) {
  add("equal", 1);
  add("slow", 1.5);
  add("check", 1.5, true);
  std::size_t new_pairs = 0;
  std::vector<const BenchmarkState*> suspects, slowdowns;
  const SessionEvents events{
      .rechecked = [&](const PairedTask& task, auto...) { new_pairs += &task == &states_[1].fresh; },
      .will_recheck = [&](std::span<BenchmarkState* const> more) { suspects.assign(more.begin(), more.end()); },
      .found_slower =
          [&](const BenchmarkState& state) { return slowdowns.emplace_back(&state)->recheck == std::nullopt; }};
  run_session(states_, launcher_, random_, {}, events);
  EXPECT_EQ(verdict_of(states_[0]), VerdictKind::same);
  EXPECT_EQ(verdict_of(states_[1]), VerdictKind::slower);
  EXPECT_THAT(suspects, testing::ElementsAre(&states_[1]));
  EXPECT_THAT(slowdowns, testing::ElementsAre(&states_[1]));
  EXPECT_EQ(new_pairs, states_[1].fresh.pairs.size());
  EXPECT_THAT(states_[2].fresh.pairs, testing::IsEmpty());
  EXPECT_THAT(judge_controls(states_), testing::SizeIs(1)) << "identical code seemed to change";
}

TEST_F(EarlierSession, KeepsThePairsSoFarAfterASignal) {
  add("equal", 1);
  launcher_.interrupt_at = 3;
  EXPECT_THROW(run_session(states_, launcher_, random_, {}), Error);
  EXPECT_THAT(states_[0].measured.pairs, testing::SizeIs(2));
}

TEST_F(EarlierSession, KeepsWhatACustomTestWrites) {
  add("equal", 1);
  const auto test = [](BenchmarkState& state, bool) {
    state.remark = std::to_string(state.measured.pairs.size());
    return std::size_t(13);
  };
  run_session(states_, launcher_, random_, {.custom_test = test});
  EXPECT_EQ(states_[0].remark, "13");
}

}  // namespace
}  // namespace harness
