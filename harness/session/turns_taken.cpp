#include "harness/session/turns_taken.h"

#include <map>

#include "harness/notices.h"

namespace harness {
namespace {

const char* reason(TurnsFor why) {
  switch (why) {
    case TurnsFor::nothing:
      break;
    case TurnsFor::not_loaded:
      return "the program can't load swarmperf's clock for a shared core, because it is static or set-uid, preloads a "
             "library of its own, or fails with that clock";
    case TurnsFor::other_clock:
      return "the program does not read the time from the C library's steady clock";
    case TurnsFor::several_threads:
      return "the program shares its work among threads or processes, or waits for theirs";
    case TurnsFor::wrong_clock:
      return "swarmperf's clock for a shared core failed its self-check on this machine, or is missing";
    case TurnsFor::collision:
      return "two processes of the benchmark can't run at once, because they need the same port, file or lock";
  }
  return "";
}

}  // namespace

std::vector<Finding> turns_taken(std::span<const Subject> states) {
  std::map<TurnsFor, std::vector<std::string>> names;
  for (const Subject& state : states) {
    // The first collision may come with the pairs that confirm a change.
    const Task& task = state.fresh.task.turns_for == TurnsFor::collision ? state.fresh.task : state.measured.task;
    if (task.turns_for != TurnsFor::nothing) names[task.turns_for].push_back(task.base.name);
  }
  std::vector<Finding> findings;
  for (const auto& [why, benchmarks] : names) {
    findings.push_back(benchmarks.size() == 1 ? notices::takes_turns(benchmarks[0], reason(why))
                                      : notices::several_take_turns(benchmarks[0], benchmarks.size() - 1, reason(why)));
  }
  return findings;
}

}  // namespace harness
