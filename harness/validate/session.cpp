#include "harness/validate/session.h"

#include <atomic>
#include <memory>
#include <mutex>

#include "harness/compare/times/long_runs.h"
#include "harness/compare/times/sampling.h"
#include "harness/validate/custom_rule_simulation.h"

namespace validate {
namespace {

using namespace harness;

constexpr std::size_t most_rounds = 100;

Deadline::duration duration_of(double seconds) {
  return std::chrono::duration_cast<Deadline::duration>(std::chrono::duration<double>(seconds));
}

class Simulation;

// One of several cores. Its clock tells what a pair took there.
class Core final : public Launcher {
 public:
  explicit Core(Simulation& whole) : whole_(whole) {}
  std::array<Launch, 2> pair(const Task& task, std::int64_t, harness::Random&, const Meanwhile&) override;
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task&, std::int64_t, harness::Random&, const Meanwhile&) override { return {}; }
  Deadline now() const override { return now_; }

 private:
  Simulation& whole_;
  Deadline now_ = {};
};

// Each benchmark has an arm of its own, by which its task is known again.
class Simulation final : public Launcher {
 public:
  Simulation(std::span<const Benchmark> benchmarks, std::size_t cores, std::uint64_t seed)
      : benchmarks_(benchmarks),
        seeds_(seed),
        one_at_a_time_(benchmarks.size()),
        pair_time_(duration_of(pair_s / double(cores))) {
    for (std::size_t i = 0; i < cores; ++i) cores_.push_back(std::make_unique<Core>(*this));
    arms_.resize(benchmarks.size());
    first_ = sources();
    blank_.samples = {{Series{}, 1, {0}}};
  }

  std::vector<TimeState> subjects() const {
    std::vector<TimeState> subjects;
    for (const Arm& arm : arms_) {
      Task task;
      task.base_arm = task.head_arm = &arm;
      task.pairing = Pairing::twin;
      task.operation_s = 1e-6;
      task.measured_s = gate::thresholds.short_run_s;
      subjects.emplace_back(
          PairedTask{.task = task, .wanted = gate::looks.front().pairs, .pair_s = pair_s / double(cores_.size())});
    }
    plan_runs(pointers_to(subjects), 0);
    return subjects;
  }

  // What is measured anew meets other hours: levels, drifts and shocks are drawn again.
  void begin_recheck(const Task& task) {
    if (fresh_.of.empty()) fresh_ = sources();
    is_rechecked_[benchmark_of(task)] = true;
  }
  void end_recheck() { is_rechecked_.assign(is_rechecked_.size(), false); }

  std::array<Launch, 2> pair(const Task& task, std::int64_t, harness::Random& random,
                             const Meanwhile& meanwhile) override {
    if (meanwhile) meanwhile();
    ++taken_;
    const std::size_t benchmark = benchmark_of(task);
    Sources& from = is_rechecked_[benchmark] ? fresh_ : first_;
    Source& source = from.of[benchmark];
    const std::lock_guard lock(one_at_a_time_[benchmark]);  // several cores may measure it
    bool is_lost = false;
    const auto values = source.launches.pair(from.shocks[source.launched++ % from.shocks.size()], is_lost);
    std::array<Launch, 2> launches = {blank_, blank_};
    launches[random() % 2].slot = 1;
    for (std::size_t side = 0; side < 2; ++side) {
      launches[side].samples[0].values[0] = values[side];
      if (is_lost) launches[side].steal = 1;  // the host took the core: a session repeats the pair
    }
    return launches;
  }
  Listing list(const SuiteSpec&, const std::vector<std::string>&) override { return {}; }
  Launch alone(const Task&, std::int64_t, harness::Random&, const Meanwhile&) override { return blank_; }
  Deadline now() const override { return Deadline() + taken_.load() * pair_time_; }
  std::vector<Launcher*> places() override {
    if (cores_.size() == 1) return {this};
    std::vector<Launcher*> places;
    for (const auto& core : cores_) places.push_back(core.get());
    return places;
  }

 private:
  std::size_t benchmark_of(const Task& task) const { return std::size_t(task.base_arm - arms_.data()); }

  struct Source {
    Launches launches;
    std::size_t launched = 0;
  };
  struct Sources {
    Shocks shocks;  // shared by all benchmarks
    std::vector<Source> of;
  };
  Sources sources() {
    Sources made{draw_shocks(*benchmarks_[0].kind, most_rounds, seeds_), {}};
    for (const Benchmark& b : benchmarks_) made.of.push_back({Launches(*b.kind, b.scale, b.change, seeds_())});
    return made;
  }

  const std::span<const Benchmark> benchmarks_;
  Random seeds_;
  std::vector<Arm> arms_;
  std::vector<std::mutex> one_at_a_time_;
  Sources first_, fresh_;
  std::vector<bool> is_rechecked_ = std::vector<bool>(benchmarks_.size());
  Launch blank_;
  const Deadline::duration pair_time_;  // of a pair, where every core has one at a time
  std::atomic<std::int64_t> taken_ = 0;
  std::vector<std::unique_ptr<Core>> cores_;
};

std::array<Launch, 2> Core::pair(const Task& task, std::int64_t round, harness::Random& random,
                                 const Meanwhile& meanwhile) {
  now_ += duration_of(pair_s);
  return whole_.pair(task, round, random, meanwhile);
}

}  // namespace

std::vector<Outcome> simulate(std::span<const Benchmark> benchmarks, const SimulatedSession& session,
                              std::uint64_t seed) {
  Simulation simulation(benchmarks, session.cores, seed);
  std::vector<TimeState> subjects = simulation.subjects();
  Policy policy{.tolerance = session.tolerance};
  if (!session.unsure_blocks) policy.fail_on = {Shown::slower, Shown::failed};
  Random random(seed + 1);
  sample_until_decided(pointers_to(subjects), simulation, random,
                       {.policy = policy, .time_limit_s = session.time_limit_s},
                       {.will_recheck = [&](PairedStates suspects) {
                         for (const PairedState* suspect : suspects) simulation.begin_recheck(suspect->measured.task);
                       }});
  simulation.end_recheck();
  std::vector<Outcome> outcomes;
  for (TimeState& subject : subjects) {
    Outcome outcome{.first = subject.judged.judgement.call,
                    .verdict = gate::decide(evidence_of(subject), policy, today()),
                    .pairs = subject.measured.pairs.size(),
                    .fresh = subject.fresh.pairs.size()};
    subject.measured.wanted = session.least_pairs;
    take_pairs(subject.measured, simulation, random, Deadline::max());
    outcome.contrast = contrast_of(subject.measured);
    outcomes.push_back(std::move(outcome));
  }
  return outcomes;
}

Verdict simulate(const Benchmark& benchmark, const StoppingRule& rule, std::uint64_t seed) {
  Simulation simulation(std::span(&benchmark, 1), 1, seed);
  std::vector<TimeState> subjects = simulation.subjects();
  Random random(seed + 1);
  run_by_rule(pointers_to(subjects), simulation, random, rule, Deadline::max());
  return gate::decide(evidence_of(subjects[0]), {}, today());
}

Measured::Measured(const Benchmark& benchmark, const Shocks& shocks, std::uint64_t seed)
    : launches_(*benchmark.kind, benchmark.scale, benchmark.change, seed), shocks_(shocks) {}

void Measured::until(std::size_t pairs) {
  while (contrast_.base.size() < pairs && launched_ < pairs + pairs / 4) {
    bool is_lost = false;
    const auto values = launches_.pair(shocks_[launched_ % shocks_.size()], is_lost);
    ++launched_;
    if (is_lost) continue;
    contrast_.base.push_back(values[0]);
    contrast_.head.push_back(values[1]);
  }
}

}  // namespace validate
