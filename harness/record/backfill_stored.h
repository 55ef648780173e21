// What earlier calls of backfill left in the store: commits that have their run, and sessions that were interrupted.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/record/timing.h"
#include "harness/runs/open_session.h"
#include "harness/store/store.h"

namespace harness {

// Returns the runs that measured the same as these details of a session ask for, in the same configuration.
std::vector<Session> runs_of_request(Store& store, const std::string& asked);

class StoredBackfill {
 public:
  // `asked` is what was to be measured, as the sessions keep it. Only a run that was chosen in the same way counts;
  // what `run` measured was built with other flags.
  StoredBackfill(Store& store, std::string asked);

  // Whether the commit has its run, measured on this class of machines, or on any if it has ratios, too.
  bool has(const std::string& commit) const;
  // The session that an earlier call left of this build on this machine: interrupted, or without any value.
  std::optional<std::int64_t> left_of(const Build& build) const;
  // Goes on with that one, or begins one.
  std::unique_ptr<OpenSession> open(const Build& build, std::uint64_t seed);
  // The tasks of a session, with the launches that it has of each.
  std::vector<TimedTask> tasks_of(const OpenSession& session, const std::vector<Task>& tasks);

 private:
  Store& store_;
  std::string asked_;
  Machine machine_;
  std::vector<Session> runs_;  // that asked the same
  std::set<std::string> commits_with_ratios_;
};

}  // namespace harness
