// Records which files of its version each benchmark touches, in a traced run. The trace shows which changed files can
// affect the benchmark, and whether the benchmark stays within its own version.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/builds/manifest.h"
#include "harness/model/listener.h"
#include "harness/pairing/launcher.h"

namespace harness {

// The brief runs of a version are its survey: they show each benchmark's files, cost and threads. A full trial lasts as
// long as a long run.
enum class TrialLength { brief, full };

// Recording every call of a script's functions makes it several times slower, so full trials never do that.
enum class RecordedCalls { all, first };

class CachedBuild;
struct CommitOrigin;  // version_isolation.cpp

// Describes one process of a suite, with all its children. Relative paths start at the root of the version's tree.
struct Footprint {
  std::set<std::string> benchmarks = {};  // The benchmarks that ran, by their names in the suite.
  std::set<std::string> read = {}, listed = {}, probed = {};
  std::set<std::string> outside = {};  // Files read from the user's checkout, the cache, or installed packages.
  bool reaches_build_folder = false;   // The process touched the folder in which all commits are built.
  bool is_full = false;
  bool keeps_files = false;  // The process left files in its TMPDIR or XDG_CACHE_HOME.
  bool has_failed = false, has_timed_out = false;
  std::string blind_spot = {};  // If set, explains why the lists of files may be incomplete.
  std::string functions = {};   // The functions that ran, in JavaScript and Python (executed_functions.h).
  // The programs and libraries in `read` that were only used as code.
  std::set<std::string> loaded = {};
  // The process looked for the `missing` paths in vain, and didn't make them itself.
  std::set<std::string> missing = {}, created = {};
  std::set<std::string> rewritten = {};             // the files in `read` that the process also wrote, or replaced
  std::map<std::string, std::string> skipped = {};  // the suite's reasons, by benchmark
  std::map<std::string, double> operation_s = {};   // by benchmark; not stored
  // These brief runs used one thread and didn't wait, so they can serve as the calibration.
  std::map<std::string, Launch> calibrations = {};
};

// The folders of a version. Only `root` is required.
struct VersionFolders {
  std::string root = {};
  std::string own_build = {};  // The folder in which only this version was built, if there is one.
  std::string cache = {}, checkout = {};
  std::set<std::string> data = {};  // The version got these files and folders of the checkout, by `[build] data`.

  // Returns the folders that a trace has to cover.
  std::vector<std::string> watched() const;
};

// Runs the benchmarks in one process, or lists the suite if there are none. The result isn't cached.
Footprint trace_benchmarks(const Arm& arm, const std::vector<Benchmark>& benchmarks, const VersionFolders& folders,
                           TrialLength length = TrialLength::brief, RecordedCalls calls = RecordedCalls::all);

// The arm's listing must have a trace.
Footprint footprint_of_listing(const Arm& arm, const VersionFolders& folders);

class Footprints {
 public:
  Footprints(VersionFolders folders, Manifest manifest)
      : folders_(std::move(folders)), manifest_(std::move(manifest)) {}

  const VersionFolders& folders() const { return folders_; }
  const Manifest& manifest() const { return manifest_; }

  // ensure_isolation() sets this, so that later trials can be checked, too.
  std::shared_ptr<CommitOrigin> origin = {};
  // Undoes all that benchmarks have written into the version. It does nothing by default.
  std::function<void()> restore = [] {};
  std::shared_ptr<CachedBuild> cached_build = {};  // for stale_builds.h

  // Returns the footprint from the benchmark's longest recorded trial. If it has none, a brief trial is run first. The
  // result lives as long as this object.
  const Footprint& of(const Arm& arm, const Benchmark& benchmark);
  // The same, but returns null instead of running a trial.
  const Footprint* known(const Arm& arm, const Benchmark& benchmark);
  // Like known(), but falls back on a listing that ran the benchmark. That has the files of the whole suite, and no
  // functions.
  const Footprint* surveyed(const Arm& arm, const Benchmark& benchmark);
  void add(const Arm& arm, Footprint footprint);
  void add_listing(const Arm& arm, Footprint footprint);
  // Traces how the suite lists its benchmarks, which may depend on files that no listed benchmark touches.
  Footprint of_listing(const SuiteSpec& suite) const;
  // Returns the footprints from all recorded trials of the suite, and from its listing.
  std::vector<const Footprint*> all_of(const Arm& arm);

  // Reuses each trial of another version if it touched none of the files that differ between the two versions. This
  // version would behave the same, because two runs can only diverge where they touch something that differs.
  void adopt(const Arm& arm, Footprints& other, const Arm& other_arm);
  // Stores another version's full trial of a benchmark that runs the same code in both, so that a later comparison with
  // this version as its base needn't repeat it.
  void inherit(const Arm& arm, const Benchmark& benchmark, const Footprint& trial) const;

  struct TraceRequest {
    Footprints* footprints;
    const Arm* arm;
    std::vector<Benchmark> benchmarks;
    // If set, this copy of the program, which exits as soon as it enters changed code, runs instead of `arm`, even if a
    // trial is cached. Only successful runs are kept.
    const Arm* trapped = nullptr;
  };
  struct TraceResult {
    std::set<std::pair<const Arm*, std::string>> succeeded = {};  // These benchmarks ran to completion in this call.
  };
  // A caller that traces in several rounds passes its own count, so that the progress line doesn't start over.
  struct TrialCount {
    std::size_t done, total;
  };
  // Traces many benchmarks in parallel, so that of() only has to look them up. `announce` is called with the names of
  // the benchmarks that have to run, if there are any.
  static TraceResult trace_all(
      std::span<const TraceRequest> requests, TrialLength length, std::size_t cores, Listener& listener,
      const std::function<void(const std::set<std::string>&)>& announce = [](const auto&) {},
      std::optional<TrialCount> count = std::nullopt);

 private:
  using FootprintsByBenchmark = std::map<std::string, std::shared_ptr<const Footprint>>;  // by benchmark
  FootprintsByBenchmark& known_for(const Arm& arm);
  void remember(FootprintsByBenchmark& known, const std::shared_ptr<const Footprint>& footprint);
  void store(const Arm& arm, const Footprint& footprint) const;
  std::string key_of(const Arm& arm) const;

  const VersionFolders folders_;
  const Manifest manifest_;
  std::map<std::string, FootprintsByBenchmark> known_;      // by key_of()
  std::map<std::string, Footprint> listings_;               // by key_of()
  std::vector<std::shared_ptr<const Footprint>> replaced_;  // Callers may still refer to them.
};

std::string survey_line(const std::set<std::string>& benchmarks);

// If only documents differ, hardly any benchmark will be measured.
bool differ_only_in_documents(const Footprints& first, const Footprints& last);

}  // namespace harness
