// Keeps the cache of builds within its limit, and remembers how a project has to be built.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "harness/git/repository.h"

namespace harness {

// Reserves the build in `folder`, which needn't exist yet, until this process exits. No other command runs or removes
// it meanwhile. Returns false if another process has reserved it.
bool claim_build(const std::string& folder);

// Removes the kept version, its private build folder, and the metadata that is stored next to them. The caller has to
// claim it first.
void remove_build(const Repository& repository, const std::string& key);

struct CacheLimit {
  std::uint64_t bytes = std::uint64_t{10} << 30;
  std::size_t builds = 64;
  bool includes_own = false;  // This process is done with the builds that it has claimed.
  bool covers_all_checkouts = true;
};

// Removes the least recently used builds until the cache is within `limit`. Claimed builds are kept. Another
// checkout's whole folder goes with its last build.
void prune_builds(const Repository& repository, const CacheLimit& limit = {});

// Whether each version is built in a folder of its own, which is necessary if benchmarks use absolute paths into the
// build folder, or if the system doesn't allow the tracing that would detect such paths.
bool needs_separate_folders(const Repository& repository);
void remember_separate_folders(const Repository& repository);

// Whether all benchmarks are traced before the first measurement, because a trial afterwards once came too late.
bool needs_all_trials_first(const Repository& repository);
void remember_all_trials_first(const Repository& repository);

}  // namespace harness
