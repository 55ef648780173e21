// The settings of a comparison, as plain values. The command line fills them in, and so can any other program.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/config/filter.h"
#include "harness/config/policy.h"
#include "harness/model.h"
#include "harness/process/suite.h"
#include "harness/versions/builds/toolchain.h"

namespace harness {

// Settings for all measurements.
struct MeasurementOptions {
  Filter filter = {};
  std::vector<std::string> lanes = {};        // globs; none: the best lane of each suite
  std::optional<double> time_limit_s = {};    // for the whole measurement
  std::optional<double> launch_limit_s = {};  // for one process, instead of that of bench.toml
  std::optional<std::uint64_t> seed = {};     // for all random choices; default: a random one
  std::optional<std::size_t> cores = {};      // the most that a comparison may use; default: all suitable ones
  Word<SuiteKind> suite_kind = {};            // for a suite that's given as a command, not in bench.toml
  PrintedNumbers numbers = {};                // printed by such a suite of the kind `metric`
  std::string prepare = {};                   // a shell command that runs before each process of such a suite
  ServerSettings server = {};                 // for such a suite of the kind `server`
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
  Source base = {}, head = {};  // both of one kind
  SessionKind kind = SessionKind::ab;
  MeasurementOptions measuring = {};
  std::optional<double> tolerance = {};  // a fraction; overrides the policy's
  std::optional<double> precision = {};  // keep measuring decided benchmarks until the interval is this narrow
  std::optional<Layout> layout = {};     // how to build refs; default: shuffled if times are measured
  std::optional<Pairing> pairing = {};   // default: the best one for each benchmark
  std::vector<std::string> tags = {};    // override the policy's
  std::vector<Word<Metric>> metrics = {};
  std::string release = {};                  // a ref or pattern of tags; head is also compared with this release
  bool all = false;                          // also measure benchmarks that run unchanged code
  bool strict = false;                       // an unsure benchmark prevents a verdict
  bool resume = false;                       // continue the newest such comparison that was interrupted
  bool own_only = false;                     // leave competitors out
  std::vector<std::string> head_files = {};  // paths that base takes from head, such as new benchmarks; for refs
  std::size_t versions = 1;  // number of requests that compare with this base; they share the error rate
  std::string pair = {};     // "old,new": two benchmarks of base that are compared with each other; head is base
  bool find_causes = false;  // profile the worst confirmed slowdowns, and report their causes as findings
};

// Returns the policy with the changes of the request. A tolerance replaces all others, even those for patterns.
Policy in_force(const Policy& policy, const Request& request);
// Returns the requested layout, or else shuffled if times are measured. Counts don't depend on the layout.
Layout layout_of(const Request& request, const Policy& in_force);

}  // namespace harness

#include "compat/names/request.h"
