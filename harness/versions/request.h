// The settings of a comparison, as plain values. The command line fills them in, and so can any other program.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/builds/toolchain.h"
#include "harness/config/filter.h"
#include "harness/config/policy.h"
#include "harness/model/model.h"
#include "harness/process/suite.h"

namespace harness {

// Settings for all measurements.
struct MeasurementOptions {
  Filter filter = {};
  std::vector<std::string> lanes = {};        // globs; if empty, each suite's best lane
  std::optional<double> time_limit_s = {};    // for the whole measurement
  std::optional<double> launch_limit_s = {};  // for one process; overrides bench.toml
  std::optional<std::uint64_t> seed = {};     // for all random choices; default: a random one
  std::optional<std::size_t> cores = {};      // upper limit for a comparison; default: all suitable cores
  Word<SuiteKind> suite_kind = {};            // for a suite that's given as a command, not in bench.toml
  PrintedNumbers numbers = {};                // the numbers that the suite prints, if its kind is `metric`
  std::string prepare = {};                   // a shell command that runs before each process of that suite
  ServerSettings server = {};                 // for that suite, if its kind is `server`
};

// One side of a comparison, as the user named it.
struct Source {
  enum class Kind { ref, build, command };
  Kind kind = Kind::ref;
  // A git ref, a folder with a build, or a command line that starts a suite. If the ref is "", head is the work tree,
  // and base is found by default_base.h.
  std::string text = {};
};

struct Request {
  Source base = {}, head = {};  // both of the same kind
  SessionKind kind = SessionKind::ab;
  MeasurementOptions measuring = {};
  std::optional<double> tolerance = {};  // a fraction; overrides the policy
  std::optional<double> precision = {};  // keep measuring decided benchmarks until the interval is this narrow
  std::optional<Layout> layout = {};     // how to build refs; default: shuffled if times are measured
  std::optional<Pairing> pairing = {};   // default: the best one for each benchmark
  std::vector<std::string> tags = {};    // overrides the policy
  std::vector<Word<Metric>> metrics = {};
  std::string release = {};                  // a ref or pattern of tags; head is also compared with this release
  bool all = false;                          // also measure benchmarks that run unchanged code
  bool strict = false;                       // give no verdict if any benchmark is unsure
  bool resume = false;                       // continue the most recent matching comparison that was interrupted
  bool own_only = false;                     // leave competitors out
  std::vector<std::string> head_files = {};  // paths that base takes from head, such as new benchmarks; for refs
  std::size_t versions = 1;            // number of requests that compare with this base; they share the error rate
  std::string pair = {};               // "old,new": compare these two benchmarks of base; head is the same build
  bool find_causes = false;            // profile the worst confirmed slowdowns, and report their causes as findings
  bool fail_fast = false;              // stop measuring at the first confirmed slowdown
  std::optional<FailOn> fail_on = {};  // overrides the policy, and its overrides
  // If the real base doesn't build, `base` is one of its ancestors, and this commit still provides the policy.
  std::string broken_base = {};
  bool skips_broken_commits = false;  // head is then `base` with only the changes since `broken_base`
  bool is_thorough = false;           // Every benchmark gets at least eight pairs, and a long one.
  // Only this declared metric is judged. With the metric `time`, it takes the place of the time.
  std::string metric_name = {};
  bool skips_conflicts = false;  // With `skips_broken_commits`, head also lacks its edits of those commits' lines.
  // Both versions take `head_files` from this ref; "" is the work tree.
  std::optional<std::string> head_files_from = {};
  // The caller begins again after NeedsIsolation, so benchmarks needn't all be traced while the versions are prepared.
  bool can_restart = false;
  // No benchmark uses the uncommitted changes, so the default base is the same as without them.
  bool has_only_unused_changes = false;
};

// Returns the policy with the request's overrides applied. A requested tolerance replaces all others, even those that
// are set for name patterns.
Policy in_force(const Policy& policy, const Request& request);
// Returns the requested layout, or else shuffled if times are measured. Counts don't depend on the layout.
Layout layout_of(const Request& request, const Policy& in_force);

}  // namespace harness
