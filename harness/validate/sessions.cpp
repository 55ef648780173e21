// Whole sessions: what one unchanged pull request of 50 benchmarks risks, and whether one planted change is found
// alone. Shocks hit all benchmarks of a round, so their alarms could come together.
#include <algorithm>
#include <functional>

#include "harness/pairing/parallel_for_each.h"
#include "harness/process/machine/machine.h"
#include "harness/validate/false_alarms.h"
#include "harness/validate/session.h"
#include "harness/validate/study.h"

namespace validate {
namespace {

std::vector<Benchmark> benchmarks_of(const NoiseKind& kind, bool hard) {
  std::vector<Benchmark> benchmarks;
  std::vector<Scale> scales;
  for (const double spread : spreads) {
    if (hard ? spread == hard_spread : spread <= settled_spread) scales.push_back(scale_of(kind, spread));
  }
  for (std::size_t i = 0; i < session_benchmarks; ++i) benchmarks.push_back({&kind, scales[i % scales.size()], 0});
  return benchmarks;
}

std::size_t called(const std::vector<Outcome>& outcomes, harness::VerdictKind verdict) {
  return std::size_t(
      std::count_if(outcomes.begin(), outcomes.end(), [&](const Outcome& o) { return o.verdict.verdict == verdict; }));
}

SessionRow row(const NoiseKind& kind, bool hard, bool is_limited, const StudySize& size, bool plants, Random& random) {
  SessionRow r{.kind = kind.name, .hard = hard, .is_limited = is_limited};
  SimulatedSession session{.tolerance = tolerance, .cores = size.cores};
  if (is_limited) session.time_limit_s = short_limit_s;
  std::vector<Benchmark> benchmarks = benchmarks_of(kind, hard);
  std::size_t pairs = 0;
  for (std::size_t i = 0; i < size.sessions; ++i) {
    const auto outcomes = simulate(benchmarks, session, random());
    const auto suspects = std::size_t(std::count_if(outcomes.begin(), outcomes.end(),
                                                    [](const Outcome& o) { return o.first == gate::Call::suspect; }));
    r.with_suspect += {suspects > 0, 1};
    r.with_slower += {called(outcomes, harness::VerdictKind::slower) > 0, 1};
    r.with_faster += {called(outcomes, harness::VerdictKind::faster) > 0, 1};
    r.benchmarks_suspect += {suspects, outcomes.size()};
    r.benchmarks_same += {called(outcomes, harness::VerdictKind::same), outcomes.size()};
    for (const Outcome& o : outcomes) pairs += o.pairs + o.fresh;
  }
  r.pairs_per_benchmark = double(pairs) / double(r.benchmarks_same.of);
  for (std::size_t i = 0; i < size.sessions && plants && !hard; ++i) {
    const std::size_t planted = random() % benchmarks.size();
    benchmarks[planted].change = 0.10;
    const auto outcomes = simulate(benchmarks, session, random());
    r.planted_alone += {outcomes[planted].verdict.verdict == harness::VerdictKind::slower &&
                            called(outcomes, harness::VerdictKind::slower) == 1,
                        1};
    benchmarks[planted].change = 0;
  }
  return r;
}

// Each row has its own seed, so the results don't depend on the number of cores.
std::vector<SessionRow> session_rows(const StudySize& size, bool plants) {
  std::vector<std::function<SessionRow()>> jobs;
  Random seeds(size.seed + 1);
  for (const bool is_limited : {false, true}) {
    for (const bool hard : {false, true}) {
      for (const NoiseKind& kind : noise_kinds()) {
        const std::uint64_t seed = seeds();
        if (hard && kind.own_base == 0) continue;  // a constant has no spread
        jobs.emplace_back([=, &kind] {
          Random random(seed);
          return row(kind, hard, is_limited, size, plants, random);
        });
      }
    }
  }
  std::vector<SessionRow> rows(jobs.size());
  harness::parallel_for_each<SessionRow>(
      jobs.size(), std::clamp<std::size_t>(harness::allowed_cores().size(), 1, jobs.size()), [] { return true; },
      [&](std::size_t i, std::size_t) { return jobs[i](); },
      [&](std::size_t i, const SessionRow& finished) { rows[i] = finished; });
  return rows;
}

}  // namespace

std::vector<SessionRow> session_table(const StudySize& size) { return session_rows(size, true); }

std::vector<SessionRow> unchanged_session_table(const StudySize& size) { return session_rows(size, false); }

}  // namespace validate
