// Records which files of its version each benchmark touches, in a short traced run. That shows which changed files can
// affect it, and whether it stays within its own version.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/launches/launcher.h"
#include "harness/listener.h"
#include "harness/refs/manifest.h"

namespace harness {

// Describes one process of a suite, with all its children. Relative paths begin at the root of the version's tree.
struct Footprint {
  std::set<std::string> benchmarks = {};  // These ran, by the names that the suite gives them.
  std::set<std::string> read = {}, listed = {}, probed = {};
  std::set<std::string> outside =
      {};                             // These were read in the user's checkout, in the cache, or in installed packages.
  bool reaches_build_folder = false;  // It touched the folder in which all commits are built.
  bool has_failed = false, has_timed_out = false;
  std::string blind_spot = {};  // If there is one, it says why the benchmarks may depend on any other file, too.
  std::string functions = {};   // A suite in JavaScript or Python reports these (unchanged/ran_functions.h).
};

// Says where a version lies. Only `root` is needed.
struct VersionFolders {
  std::string root = {};
  std::string own_build = {};  // This version, and no other one, was built there.
  std::string cache = {}, checkout = {};
};

// Runs the benchmarks in one process. The result isn't cached.
Footprint trace_benchmarks(const Arm& arm, const std::vector<Benchmark>& benchmarks, const VersionFolders& folders);

class Footprints {
 public:
  Footprints(VersionFolders folders, Manifest manifest)
      : folders_(std::move(folders)), manifest_(std::move(manifest)) {}

  const VersionFolders& folders() const { return folders_; }
  const Manifest& manifest() const { return manifest_; }

  // Traces the benchmark, unless this or an earlier command did. The result lives as long as this object.
  const Footprint& of(const Arm& arm, const Benchmark& benchmark);

  struct Wanted {
    Footprints* footprints;
    const Arm* arm;
    std::vector<Benchmark> benchmarks;
  };
  // Traces many benchmarks on several cores at once, so that of() only has to look them up.
  static void trace_all(std::span<const Wanted> wanted, std::size_t cores, Listener& listener);

 private:
  using Known = std::map<std::string, std::shared_ptr<const Footprint>>;  // by benchmark
  Known& known_for(const Arm& arm);
  void add(const Arm& arm, Footprint footprint);
  std::string key_of(const Arm& arm) const;

  const VersionFolders folders_;
  const Manifest manifest_;
  std::map<std::string, Known> known_;  // by key_of()
};

}  // namespace harness
