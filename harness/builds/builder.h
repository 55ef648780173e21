// From a checkout to a build that can be measured: the project's own commands, with flags that keep a change in one
// function from moving the others, and a cache of what was built.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "harness/builds/toolchain.h"
#include "harness/config/config.h"
#include "harness/git/repository.h"
#include "harness/model/model.h"
#include "harness/support/error.h"

namespace harness {

class CachedBuild;

struct Built {
  Build build;
  std::string folder;  // the folder of bench.toml in the version's own tree
  // Undoes all that benchmarks have written into that tree. This builds it again if there is no other way.
  std::function<void()> restore = [] {};
  std::shared_ptr<CachedBuild> cached = {};
};

// A part of bench.toml that a build can't make. An older version of the project may not have it yet.
struct Unbuilt {
  std::string command = {};   // that failed
  std::string target = {};    // of that command, if the build system doesn't know it
  std::string artefact = {};  // that no command made
};

struct FailedBuild : Error {
  FailedBuild(Unbuilt what, const std::string& text) : Error(Exit::build, text), unbuilt(std::move(what)) {}
  Unbuilt unbuilt;
};

// Checks out, runs the build commands of `config`, copies the whole checkout and returns where it is, with what the
// layouts of its suites are linked from beside them; one build at a time. A kept version is restored to what its build
// left, and belongs to this process until it exits. Throws Error(build) with the last lines of
// the compiler, and Error(usage) for a suite that would not run what was built, Error(store) where there is no room for
// it. `say` is told what is being done.
Built build_ref(Repository& repository, const Checkout& checkout, const Config& config, Layout layout,
                const std::function<void(const std::string&)>& say);

// The shuffled layouts of an executable in a build folder, relative to it; empty where it could not be linked anew.
// link_layouts() makes them.
std::vector<std::string> layouts_of(const std::string& folder, const std::string& executable);

// Why it has none, as far as the build knows.
std::string layouts_obstacle(const std::string& folder, const std::string& executable);

// Where clones and builds are kept: $SWARMPERF_CACHE, else $XDG_CACHE_HOME/swarmperf, else ~/.cache/swarmperf.
std::string cache_folder();

// The repository of the project here, or of this folder where there is none, with its clone in the cache folder.
// `store` is the database in use.
Repository repository_here(const std::string& store);

}  // namespace harness
