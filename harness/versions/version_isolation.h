// Checks that each version runs only its own files. All versions are built in one folder, and a package may be
// installed from the user's checkout. The old version could then load the new one's code, and both would seem equally
// fast.
#pragma once

#include <span>

#include "harness/git/repository.h"
#include "harness/pairing/launcher.h"
#include "harness/support/error.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/version_pair.h"

namespace harness {

// The versions have to be prepared again, so that each keeps to its own files. By the time this is thrown, the
// project's cache has recorded how.
struct NeedsIsolation : Error {
  explicit NeedsIsolation(const std::string& why) : Error(Exit::no_verdict, why) {}
};
// They have to be built again, each in a folder of its own.
struct NeedsSeparateFolders : NeedsIsolation {
  using NeedsIsolation::NeedsIsolation;
};

struct BuiltCommit {
  Version* version;
  const Checkout* checkout;
};

// Traces each selected benchmark of these versions. If Python imported another version's packages, PYTHONPATH is set to
// prefer the version's own packages. Throws NeedsSeparateFolders if a benchmark uses the shared build folder, and
// Error(usage) if it reads any other project file that differs from the version's own. Returns a file that the last
// version read from an npm-installed copy of the project, or ""; such a comparison may be intentional. If
// `checks_again` is set, only listings and whole programs are traced, and the caller has to use trace_briefly() and
// check_isolation_again() for the rest. `skips_unchanged` has no effect.
std::string ensure_isolation(std::span<const BuiltCommit> commits, Repository& repository, const Selection& selection,
                             const MeasurementOptions& measuring, Launcher& launcher, Listener& listener,
                             bool skips_unchanged = false, bool checks_again = false);

// Gives each task a brief trial in each version in which it has had none. Both versions must be commits.
void trace_briefly(const VersionPair& sides, std::span<const Task> tasks, std::size_t cores, Listener& listener);

// Checks the trials that the tasks have had so far. If `may_pass` is set, a task's trial in only one version stands for
// both, because the task was skipped on its word. Throws like ensure_isolation(), or NeedsIsolation instead of changing
// PYTHONPATH.
void check_isolation_again(const VersionPair& sides, std::span<const Task> tasks, bool may_pass);

// Checks all benchmarks of a single version.
std::string ensure_isolation(Version& version, Repository& repository, const Checkout& checkout, Launcher& launcher);

}  // namespace harness
