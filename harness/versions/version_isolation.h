// Checks that each version runs only its own files. All versions are built in one folder, and a package may be
// installed from the user's checkout. The old version could then load the new one's code, and both would seem equally
// fast.
#pragma once

#include <span>

#include "harness/error.h"
#include "harness/pairing/launcher.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/git/repository.h"
#include "harness/versions/version_pair.h"

namespace harness {

// The versions have to be built again, each in a folder of its own. By the time this is thrown, the project's cache has
// recorded that requirement.
struct NeedsSeparateFolders : Error {
  explicit NeedsSeparateFolders(const std::string& why) : Error(Exit::no_verdict, why) {}
};

struct BuiltCommit {
  Version* version;
  const Checkout* checkout;
};

// Traces each selected benchmark of these versions. If Python imported another version's packages, PYTHONPATH is set to
// prefer the version's own packages. Throws NeedsSeparateFolders if a benchmark uses the shared build folder, and
// Error(usage) if it reads any other project file that differs from the version's own. Returns a file that the last
// version read from an npm-installed copy of the project, or ""; such a comparison may be intentional. If
// `skips_unchanged` is set, the trials may also be used to skip benchmarks.
std::string ensure_isolation(std::span<const BuiltCommit> commits, Repository& repository, const Selection& selection,
                             const MeasurementOptions& measuring, Launcher& launcher, Listener& listener,
                             bool skips_unchanged = false);

// Checks all benchmarks of a single version.
std::string ensure_isolation(Version& version, Repository& repository, const Checkout& checkout, Launcher& launcher);

}  // namespace harness

#include "compat/names/version_isolation.h"
