// Finds what other commits of a history have shown about the same code, so that a benchmark isn't started for a commit
// that can't reach it.
#pragma once

#include <span>
#include <vector>

#include "harness/impact/benchmark_dependencies.h"
#include "harness/record/timed_task.h"
#include "harness/store/store.h"
#include "harness/versions/commit_version.h"

namespace harness {

// Takes over the survey of each task whose program and files are as in one of these runs, if the cache still has that
// run's build. The version would have touched the same files, because two runs can only part at a difference.
void reuse_surveys(const Version& version, BuildCode& code, std::span<const Task> tasks, std::span<const Session> runs,
                   Store& store, const Repository& repository);

// Copies the launches of each task whose code one of these runs has timed into `session`, and removes that task. The
// copies keep their own start times.
void reuse_launches(std::vector<TimedTask>& tasks, std::int64_t session, std::span<const Session> runs, Store& store);

}  // namespace harness
