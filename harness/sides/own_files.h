// Does a version run its own files? All versions are built in one folder, and a package may be installed from the
// user's checkout: then a process of the old version can load code of the new one, and both take equally long.
#pragma once

#include <span>

#include "harness/error.h"
#include "harness/launches/launcher.h"
#include "harness/refs/repository.h"
#include "harness/sides/arms.h"
#include "harness/sides/sides.h"

namespace harness {

// The versions have to be built again, each in a folder of its own. The project's cache already remembers that.
struct NeedsSeparateFolders : Error {
  explicit NeedsSeparateFolders(const std::string& why) : Error(Exit::no_verdict, why) {}
};

struct BuiltCommit {
  Version* version;
  const Checkout* checkout;
};

// Traces each selected benchmark of these versions. Python is told to look for packages in the version first, if it
// found those of another one. Throws NeedsSeparateFolders, or Error(usage) for any other file whose content isn't that
// of the version. Returns a file of this very project that npm installed from elsewhere and the last version read, or
// "": it may be there to be compared with. If `skips_unchanged`, the trials may also serve to leave benchmarks out.
std::string keep_to_own_files(std::span<const BuiltCommit> commits, Repository& repository, const Selection& selection,
                              const Measuring& measuring, Launcher& launcher, Listener& listener,
                              bool skips_unchanged = false);

// The same for all benchmarks of one version.
std::string keep_to_own_files(Version& version, Repository& repository, const Checkout& checkout, Launcher& launcher);

}  // namespace harness
