#include "harness/compare/times/resume.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/compare/times/paired_state.h"
#include "harness/process/machine/machine.h"
#include "harness/support/error.h"

namespace harness {

Session reopen_newest(Store& store, SessionKind kind, const Build& base, const Build& head) {
  const std::vector<Session> all = store.sessions();
  const auto found = std::find_if(all.rbegin(), all.rend(), [&](const Session& s) {
    return s.kind == kind && s.state != SessionState::done && s.base && s.head && s.base->key == base.key &&
           s.head->key == head.key;
  });
  if (found == all.rend()) {
    throw Error(Exit::usage,
                fmt::format("there is no interrupted {} of {} against {} to continue; start a new one", text_of(kind),
                            head.label, base.label),
                Setting::resume);
  }
  return store.reopen(found->id, this_machine().fingerprint);
}

void restore_pairs(Store& store, std::int64_t session, PairedStates states) {
  using Key = std::tuple<std::string, std::string, std::string>;  // lane, impl, benchmark
  std::map<Key, std::map<std::int64_t, std::array<std::optional<Launch>, 2>>> rounds;
  // Plain runs that replaced short batches can't be mixed with new short ones, so such benchmarks start over.
  std::map<Key, std::vector<Launch>> restarted;
  for (Launch& launch : store.launches(session)) {
    const bool is_pair = launch.mode == Mode::time && launch.side != Side::solo;  // excludes instruction counts
    if (!is_pair || launch.benchmarks.size() != 1) continue;
    const Key key{launch.lane, launch.impl, launch.benchmarks[0]};
    if (launch.aside == Aside::replaced) restarted[key].push_back(launch);
    if (!launch.failure.empty()) continue;
    const bool is_head = launch.side == Side::head;
    rounds[key][launch.round][is_head] = std::move(launch);
  }
  for (const auto& [key, launches] : restarted) {
    rounds.erase(key);
    store.replace_pairs(session, launches);
  }
  for (PairedState* state : states) {
    Task& task = state->measured.task;
    for (auto& [round, pair] : rounds[{task.base_arm->listing.lane, task.base.impl, task.base.name}]) {
      if (!pair[0] || !pair[1] || pair[0]->pairing != task.pairing) continue;
      if (pair[0]->samples.at(0).series.clock != task.base.clock) continue;
      if (task.iterations > 0 && !task.is_plain) task.iterations = pair[0]->samples.at(0).iterations;
      state->measured.pairs.push_back({std::move(*pair[0]), std::move(*pair[1])});
    }
  }
}

}  // namespace harness
