#include "harness/record/backfill_stored.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/process/machine/machine.h"
#include "harness/runs/configuration.h"
#include "harness/store/anchor_history.h"
#include "harness/store/liveness.h"

namespace harness {

std::vector<Session> runs_of_request(Store& store, const std::string& asked) {
  const RunPurpose wanted = run_purpose_of(asked);
  std::vector<Session> runs = store.sessions();
  const std::map<std::int64_t, RunPurpose> requests = run_purposes_of(runs, wanted.configuration);
  std::erase_if(runs, [&](const Session& s) {
    if (s.kind != SessionKind::run || !s.head) return true;
    const RunPurpose& request = requests.at(s.id);
    return request.configuration != wanted.configuration ||
           (wanted.backfill.empty() ? s.details != asked : request.backfill != wanted.backfill);
  });
  return runs;
}

StoredBackfill::StoredBackfill(Store& store, std::string asked)
    : store_(store), asked_(std::move(asked)), machine_(this_machine()), runs_(runs_of_request(store, asked_)) {
  auto* const anchors = dynamic_cast<AnchorHistory*>(&store.history());
  for (const HistoryComparison& c : anchors ? anchors->history_comparisons() : std::vector<HistoryComparison>()) {
    if (std::ranges::binary_search(runs_, c.run, {}, &Session::id)) commits_with_ratios_.insert({c.base, c.head});
  }
}

bool StoredBackfill::has(const std::string& commit) const {
  return std::any_of(runs_.begin(), runs_.end(), [&](const Session& s) {
    return s.state == SessionState::done && s.head->commit == commit &&
           (s.machine.machine_class == machine_.machine_class || commits_with_ratios_.contains(commit));
  });
}

std::optional<std::int64_t> StoredBackfill::left_of(const Build& build) const {
  const auto is_free = [](const Session& s) {
    const Life life = life_of(s.process, s.process_started);
    return life == Life::gone || (life == Life::unseen && s.state == SessionState::partial);
  };
  const auto left = std::find_if(runs_.begin(), runs_.end(), [&](const Session& s) {
    return s.state != SessionState::done && s.head->key == build.key && s.machine.fingerprint == machine_.fingerprint &&
           is_free(s);
  });
  return left == runs_.end() ? std::nullopt : std::optional(left->id);
}

std::unique_ptr<OpenSession> StoredBackfill::open(const Build& build, std::uint64_t seed) {
  if (const auto left = left_of(build))
    return std::make_unique<OpenSession>(store_, store_.reopen(*left, machine_.fingerprint));
  return std::make_unique<OpenSession>(store_,
                                       NewSession{SessionKind::run, std::nullopt, std::nullopt, build, seed, asked_});
}

std::vector<TimedTask> StoredBackfill::tasks_of(const OpenSession& session, const std::vector<Task>& tasks) {
  std::map<std::tuple<std::string, std::string, std::string>, std::int64_t> taken;  // by lane, impl and benchmark
  for (const Launch& l : store_.launches(session.id())) {
    if (l.failure.empty() && l.mode == Mode::time) ++taken[{l.lane, l.impl, l.benchmarks.at(0)}];
  }
  std::vector<TimedTask> timed;
  for (const Task& t : tasks) timed.push_back({t, taken[{t.base_arm->listing.lane, t.base.impl, t.base.name}]});
  return timed;
}

}  // namespace harness
