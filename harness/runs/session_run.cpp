// Loads runs from the database. This file is separate from find_run(), so that users of the engine don't have to link
// the file formats.
#include <fmt/format.h>

#include <algorithm>

#include "harness/runs/stored_run.h"

namespace harness {

StoredRun stored_run(Store& store, const Session& session) {
  StoredRun run;
  const std::string build = session.head ? session.head->label : "";
  run.label =
      fmt::format("#{} {}{}", session.id, build, session.state == SessionState::done ? "" : ", " + session.state);
  run.machine_class = session.machine.machine_class;
  run.commit = session.head ? session.head->commit : "";
  run.conditions = session.machine.details;
  if (session.head) run.packages = packages_of(*session.head);
  run.started_ns = session.started_ns;
  run.launches = store.launches(session.id);
  return run;
}

bool has_sides(const StoredRun& run) {
  const auto has = [&](Side side) {
    return std::any_of(run.launches.begin(), run.launches.end(), [&](const Launch& l) { return l.side == side; });
  };
  return has(Side::base) || has(Side::head);
}

bool has_pairs(const StoredRun& run) {
  return has_sides(run) && std::any_of(run.launches.begin(), run.launches.end(), [](const Launch& l) {
           return l.side != Side::solo && l.pairing != Pairing::solo;
         });
}

StoredRun side_of(const StoredRun& run, Side side) {
  StoredRun result = run;
  result.label = text_of(side) + " of " + run.label;
  std::erase_if(result.launches, [&](const Launch& l) { return l.side != side; });
  return result;
}

}  // namespace harness
