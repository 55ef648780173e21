// Tests that a gate has the same result whether it runs at once, in shards, or with an interruption. The gates are
// random, and their times are scripted.
#include "harness/compare/comparison_plan.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/compare/shards.h"
#include "harness/compare/testing.h"

namespace harness {
namespace {

class RandomGate {
 public:
  explicit RandomGate(std::uint64_t seed) : random_(seed) {
    const std::size_t benchmarks = 1 + below(5);
    const bool counts = below(3) == 0;
    for (std::size_t i = 0; i < benchmarks; ++i) {
      const std::string name = fmt::format("b{}", i);
      launcher.benchmarks[name] = scattered(1e-3, 1);
      if (counts) launcher.instructions[name] = {1000, below(15) == 0 ? 1200.0 : 1000.0};
      if (below(20) == 0) launcher.broken[name + " new"] = "it crashed";
      if (below(30) == 0) launcher.absent.insert(name + " new");
    }
    policy_.tags.clear();
    policy_.strict = below(4) == 0;
    if (counts) policy_.metrics = {Metric::time, Metric::instructions};
    const std::size_t edit = below(4);
    add_old_version("base", "", edit);
    if (below(2) == 0) return;
    if (below(2) == 0) {  // Only the release has this benchmark.
      launcher.benchmarks["gone"] = scattered(1e-3, 1);
      launcher.absent.insert({"gone new", "gone base", "gone base with equal files"});
    }
    if (below(6) > 0) {
      add_old_version("release", "v1", edit);
    } else {
      plan.push_back({{}, {}, "v1", {}, Error(Exit::build, "it doesn't build")});
    }
  }

  std::size_t below(std::size_t end) { return random_() % end; }

  ScriptedLauncher launcher;
  std::vector<PlannedComparison> plan;
  bool has_slowdown = false;  // in any of the comparisons

 private:
  // An edit of the benchmarks needs equal files (1), and may need both ways (2 and 3).
  void add_old_version(const std::string& key, const std::string& release, std::size_t edit) {
    if (edit != 1) add_comparison(key, release, edit > 1 ? "the edited lines may be code under test" : "", edit > 0);
    if (edit > 0) add_comparison(key + " with equal files", release, "", true);
  }

  void add_comparison(const std::string& key, const std::string& release, const char* reason, bool is_edited) {
    PlannedComparison& comparison = plan.emplace_back();
    comparison.request.kind = SessionKind::gate;
    comparison.request.measuring.seed = 1;
    comparison.release = release;
    if (is_edited) comparison.edited = {{{"b0", {"bench.cpp"}}}, reason};
    comparison.sides.policy = policy_;
    for (const auto& [version, name] : {std::pair(&comparison.sides.base, key), {&comparison.sides.head, "new"}}) {
      version->build.key = name;
      version->build.commit_time_s = 1;  // so that no shard uses the times of another
      version->suites = {{.name = "suite", .command = {name}, .long_run_s = 0}};
    }
    for (const auto& [name, times] : launcher.benchmarks) {
      const std::string old = fmt::format("{} {}", name, key), now = name + " new";
      const std::size_t fate = below(30);
      if (fate == 0) launcher.broken[old] = "it crashed";
      if (fate == 1) launcher.skipped.insert(old);
      if (fate == 2 && name != "b0") launcher.absent.insert(old);
      if (fate == 3 || fate == 4) launcher.base_factors[old] = 1.4;
      if (fate == 5 || fate == 6) launcher.base_factors[old] = 0.7;
      has_slowdown |= (fate == 5 || fate == 6) && !launcher.absent.contains(now);
    }
  }

  Random random_;
  Policy policy_;
};

class GatePaths : public Sessions {
 protected:
  static constexpr std::uint64_t gates = 60;

  ComparisonResult run(const RandomGate& gate, ScriptedLauncher& launcher, Store& store, const Shard& shard = {}) {
    Tools tools{store, launcher, listener_};
    std::vector<PlannedComparison> plan = gate.plan;
    for (PlannedComparison& comparison : plan) comparison.request.versions = shard.of;
    return run_plan(plan, tools, {.shard = shard});
  }

  static std::set<std::string> outcome_of(const ComparisonResult& result) {
    const Conclusion& conclusion = result.session.conclusion;
    std::set<std::string> lines = {fmt::format("{}, exit {}", conclusion.result, conclusion.exit.value_or(-1)),
                                   conclusion.headline.substr(0, conclusion.headline.find(':'))};
    for (const Exit exit : result.exits) lines.insert(fmt::format("exit {} applies", int(exit)));
    for (const Verdict& v : result.verdicts)
      lines.insert(fmt::format("{} {}: {} {}", v.series.benchmark, v.series.metric, v.verdict, v.unmeasured));
    for (const ComparisonResult& since : result.since_release) {
      for (const std::string& line : outcome_of(since)) lines.insert("release: " + line);
    }
    return lines;
  }
};

TEST_F(GatePaths, AgreeWithAPlainGate) {
  std::map<Result, int> results;
  for (std::uint64_t seed = 1; seed <= gates; ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    RandomGate gate(seed);
    const auto store = open_sqlite(":memory:", Access::write);
    ScriptedLauncher launcher = gate.launcher;
    const ComparisonResult plain = run(gate, launcher, *store);
    ++results[plain.session.conclusion.result];
    EXPECT_FALSE(gate.has_slowdown && plain.exits.front() == Exit::ok);

    const std::size_t shards = 2 + gate.below(2), first = gate.below(shards);
    for (std::size_t done = 0; done < shards; ++done) {
      EXPECT_TRUE(done == 0 || join_shards(*store, "", false).exits.front() != Exit::ok) << "a shard is lost";
      ScriptedLauncher machine = gate.launcher;
      run(gate, machine, *store, {1 + (first + done) % shards, shards});
    }
    EXPECT_EQ(outcome_of(join_shards(*store, "", false)), outcome_of(plain));

    if (launcher.pairs == 0) continue;
    ScriptedLauncher interrupted = gate.launcher, resumed = gate.launcher;
    interrupted.interrupt_at = 1 + gate.below(launcher.pairs);
    try {
      run(gate, interrupted, *store);
      ADD_FAILURE() << "the signal was lost";
    } catch (const InterruptedComparison& stopped) {
      EXPECT_EQ(stopped.result.session.conclusion.exit, int(Exit::interrupted));
    }
    for (PlannedComparison& comparison : gate.plan) comparison.request.resume = true;
    EXPECT_EQ(outcome_of(run(gate, resumed, *store)), outcome_of(plain));
    for (const Session& session : store->sessions())
      EXPECT_TRUE(session.kind == SessionKind::confirm || session.state == SessionState::done) << session.details;
  }
  for (const Result result : {Result::passed, Result::slower, Result::slower_than_release, Result::not_run,
                              Result::incomparable, Result::release_lost})
    EXPECT_GT(results[result], 0) << "no gate ended as " << text_of(result);
}

TEST_F(GatePaths, NeverPassWithoutAShardEvenIfTheOthersCountEverything) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(1e-3, 2)}};
  launcher_.instructions = {{"a", {500, 500}}, {"b", {500, 500}}};
  Tools tools{*store_, launcher_, listener_};
  VersionPair sides = sides_of("suite", "");
  const auto join_first_shard = [&](const std::vector<Word<Metric>>& metrics) {
    sides.policy.metrics = metrics;
    harness::compare({.kind = SessionKind::gate}, sides, tools, {.shard = {1, 2}});
    return join_shards(*store_, "", false);
  };
  const ComparisonResult timed = join_first_shard({Metric::time, Metric::instructions});
  EXPECT_EQ(timed.exits, std::vector{Exit::incomparable});
  EXPECT_EQ(timed.session.conclusion.headline, "Gate failed: no part measured 1 of 2 benchmarks");
  const ComparisonResult counted = join_first_shard({Metric::instructions});
  EXPECT_EQ(counted.exits, std::vector{Exit::incomparable});
  EXPECT_EQ(counted.session.conclusion.headline, "Gate failed: a part of it did not report");
  EXPECT_EQ(counted.doubts.at(0).code, "P410");
}

TEST_F(GatePaths, GiveNoVerdictIfTimeRunsOutBeforeASlowdownIsConfirmed) {
  MeasuredComparison measured;
  measured.result.session.kind = SessionKind::gate;
  for (int i = 0; i < 100; ++i) {
    Verdict& v = measured.result.verdicts.emplace_back();
    v.series.benchmark = fmt::format("b{}", i);
    v.verdict = i < 8 ? VerdictKind::unsure : VerdictKind::same;
    if (i >= 8) continue;
    v.pairs = 8, v.lo = 0.06, v.change = 0.07, v.hi = 0.08;
    v.confirmed = false;
    v.lacks_pairs = true;
  }
  EXPECT_EQ(conclude({&measured, 1}).exits, std::vector{Exit::no_verdict});

  for (std::size_t number = 1; number <= 2; ++number) {
    const VersionPair sides = sides_of("suite", "");
    OpenSession shard(
        *store_,
        {SessionKind::gate, {}, sides.base.build, sides.head.build, 0, fmt::format(R"({{"shard": "{}/2"}})", number)});
    store_->add(shard.id(), shard_result({&measured, 1}, {number, 2}).verdicts);
    shard.done();
  }
  EXPECT_EQ(join_shards(*store_, "", false).exits, std::vector{Exit::no_verdict});

  for (Verdict& v : measured.result.verdicts) v.lacks_pairs = false;
  EXPECT_EQ(conclude({&measured, 1}).exits, std::vector{Exit::ok}) << "new pairs have refuted it";
}

TEST_F(GatePaths, NeverCallABenchmarkPassedThatTheOldVersionCannotRun) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(1e-3, 1)}};
  launcher_.broken = {{"b old", "it crashed"}};
  const ComparisonResult repaired = compare({.kind = SessionKind::gate});
  EXPECT_EQ(repaired.exits, std::vector{Exit::ok});
  EXPECT_EQ(verdict(repaired, "b").verdict, "new");
  EXPECT_EQ(verdict(repaired, "b").unmeasured, Unmeasured::failed);
  EXPECT_EQ(repaired.session.conclusion.headline,
            "Not compared: b only runs in the new version; of the rest, the benchmark is not slower");

  launcher_.broken.clear();
  launcher_.absent = {"b old"};
  EXPECT_EQ(compare({.kind = SessionKind::gate}).session.conclusion.headline,
            "Gate passed: none of 2 benchmarks is slower");
}

}  // namespace
}  // namespace harness
