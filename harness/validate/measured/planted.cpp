// Injects slowdowns into real code, and judges them by swarmperf's full rule, including confirmation. Other tools'
// rules are applied to the first launches of the same pairs.
#include <fmt/format.h>

#include <cmath>
#include <memory>

#include "harness/compare/times/long_runs.h"
#include "harness/compare/times/sampling.h"
#include "harness/pairing/controls.h"
#include "harness/support/error.h"
#include "harness/validate/measured/study.h"
#include "harness/validate/peers.h"

namespace study {
namespace {

using namespace harness;
constexpr double tolerance = 0.05;
constexpr std::size_t max_launches_for_peers = 24;  // for the rules of other tools

void run_planted_session(const Task& task, Launcher& launcher, Random& random, Planted& row) {
  const Policy policy{.tolerance = tolerance};
  TimeState states[] = {TimeState({.task = task, .wanted = gate::looks.front().pairs})};
  plan_runs(pointers_to(states), 0);
  sample_until_decided(pointers_to(states), launcher, random, {.policy = policy});
  PairedTask& measured = states[0].measured;
  const Verdict verdict = gate::decide(evidence_of(states[0]), policy, today());
  if (verdict.verdict == VerdictKind::failed) throw Error(Exit::benchmark, task.base.name + ": " + verdict.note.text());
  row.pairs.push_back(measured.pairs.size());
  ++row.sessions;
  row.slower += verdict.verdict == VerdictKind::slower;
  row.same += verdict.verdict == VerdictKind::same;
  row.unsure += verdict.verdict == VerdictKind::unsure;
  row.faster += verdict.verdict == VerdictKind::faster;
  if (verdict.verdict == VerdictKind::slower)
    row.errors_points.push_back(100 * (std::expm1(*verdict.change) - row.planted));

  measured.wanted = std::max(measured.pairs.size(), max_launches_for_peers);
  take_pairs(measured, launcher, random, Deadline::max());
  if (!measured.failure.empty()) throw Error(Exit::benchmark, task.base.name + ": " + measured.failure);
  const gate::Contrast all = contrast_of(measured);
  for (std::size_t p = 0; p < validate::peers().size(); ++p) {
    const validate::Peer& peer = validate::peers()[p];
    const std::size_t n = std::min(peer.launches, max_launches_for_peers);
    row.peers[p] += peer.slower(std::span(all.base).first(n), std::span(all.head).first(n), random);
  }
}

}  // namespace

std::vector<Planted> planted(std::size_t sessions, Launcher& launcher, Random& random, const Say& say) {
  std::vector<Planted> rows;
  std::vector<std::unique_ptr<Arm>> arms;
  for (const char* kind : {"compute", "cache", "memory", "allocation"}) {
    for (const int percent : {0, 1, 2, 3, 5, 6, 10}) {
      auto task = control_task(kind, 0, percent, launcher, arms);
      if (!task) continue;
      say(fmt::format("{} +{} %", kind, percent));
      const Launch first = calibrate(*task, {}, launcher, random);
      if (!first.failure.empty()) throw Error(Exit::benchmark, task->base.name + ": " + first.failure);
      Planted row{.kind = kind, .planted = percent / 100.0};
      row.peers.resize(validate::peers().size());
      for (std::size_t i = 0; i < sessions; ++i) run_planted_session(*task, launcher, random, row);
      rows.push_back(std::move(row));
    }
  }
  return rows;
}

}  // namespace study
