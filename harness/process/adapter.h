// Adapters for tools that don't use the suite protocol, such as Catch2 or go test. An adapter builds the tool's command
// line and parses its results. Each is one source file that registers itself with ADAPTER.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/process/process.h"
#include "harness/process/suite.h"

namespace harness {

// Suites that wait for a steady state report this metric for a benchmark whose times never became steady.
inline constexpr const char* unsteady_times = "unsteady_times";

// The work that one process of a tool is asked to do.
struct AdapterRequest {
  std::vector<Benchmark> benchmarks = {};  // to measure; if empty, the tool lists its benchmarks as quickly as it can
  double seconds = 0;                      // approximate measuring time for each benchmark
  std::int64_t repetitions = 3;            // tools that support repetitions divide that time among them
  bool shares_core = false;                // if so, a warm-up gets only half of the core
  std::optional<std::uint32_t> seed = {};  // the same for both versions; see same_seed.h
  bool is_head = false;                    // false for the base version
  std::string answer = {};                 // an unused path for the tool's result file or folder
  std::span<const Benchmark> all = {};     // all benchmarks that the suite has listed
  // Asks for one unbroken run of `seconds` and a single value, its mean, without settings that could hide a cost.
  bool is_plain = false;
  bool has_long_run = false;  // a longer plain run follows, so this one may quieten the runtime's background work
  std::int64_t calls = 0;     // If the tool takes a number of calls, this replaces `seconds`.
  std::vector<std::string> left_out = {};  // A listing skips these, because they've failed (Adapter::failed).
  // If it's positive, each benchmark runs for as long as the tool would run it: at least `seconds`, and at most this.
  double own_length_limit_s = 0;
};

// The versions of a tool that are known to work (docs/formats.md). Error messages point out if a different version is
// used.
struct TestedVersions {
  std::string tool;
  std::string oldest, newest;                          // "1.18" to "1.26" includes 1.26.3
  std::function<std::string(const Command&)> version;  // detects the version after a failure; "" if unknown
};
// Returns "" for a tested version, and otherwise a text such as "this is Vitest 9, and only ... are known to work".
std::string why_untested(const TestedVersions& tested, const std::string& version);

// Thrown by Adapter::read if the suite skips a benchmark. The message is the suite's reason.
struct SkippedBenchmark : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Thrown by adapted_samples() if the tool ended well, but its results lack a benchmark, or have an unknown format.
struct UnreadableResults : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct Adapter {
  SuiteKind kind;
  std::string lane;
  // Returns the platform of a tool whose command chooses it. Without this function, that is `lane`.
  std::function<std::string(const Command&)> lane_of = {};
  bool takes_several;         // whether one request may name several benchmarks
  bool measures_all = false;  // the tool ignores the selection and measures everything
  // Adds the request's arguments and variables to the command from bench.toml.
  std::function<void(const AdapterRequest&, Command&)> ask;
  // Parses the results, time first, under the suite's own names. Throws std::runtime_error with a short message.
  std::function<std::vector<Sample>(const AdapterRequest&, const Outcome&)> read;
  // Parses the tool's list of benchmarks. If unset, the names come from the results of an empty request.
  std::function<std::vector<std::string>(const std::string& output)> names = {};
  // Returns the part of the suite that contains a benchmark, such as a file, or "" if the suite has no parts. Only set
  // for tools that run a benchmark once when given no time, and load only what that part needs.
  std::function<std::string(const std::string& name)> part_of = {};
  // The version number given to the tool's benchmarks. Increment it if the tool is started differently, so that new
  // times aren't compared with old ones.
  std::int64_t version = 1;
  // Extracts the reason for a failure, or "", for tools whose last lines of output are about something else.
  std::function<std::string(const Outcome&)> reason = {};
  std::vector<TestedVersions> tested = {};
  // Determines `takes_several` at run time, for a tool whose older versions can't select several benchmarks. It
  // receives the command that listed the benchmarks.
  std::function<bool(Command, const Limits&)> can_select_several = {};
  // Returns the benchmarks that skipped themselves in a listing, for a tool that leaves them out of its results.
  std::function<std::vector<ListedSkip>(const AdapterRequest&, const Outcome&)> skipped = {};
  // For a tool whose listing runs the benchmarks: returns those that failed, or during which the process ended. If it
  // only knows a larger part, such as a file, it returns the beginning that the names in that part share. The listing
  // is then repeated without them, so that a crash costs only its benchmark.
  std::function<std::vector<std::string>(const AdapterRequest&, const Outcome&)> failed = {};
  bool reports_unawaited_work = false;  // Its hooks heed SWARMPERF_UNAWAITED (compare/times/unawaited_work.h).
};

// A listing has such a benchmark, with this in place of its time.
inline constexpr double failed_in_listing_s = -1;
inline bool has_failed_in_listing(const Benchmark& benchmark) { return benchmark.about_s == failed_in_listing_s; }

bool reports_unawaited_work(SuiteKind kind);

// Throws Error(usage) if this program has no adapter for the kind.
const Adapter& adapter_of(SuiteKind kind);

struct AdapterRegistration {
  explicit AdapterRegistration(Adapter adapter);
};

// Adds an option, unless the user's command already has it. The form is "--name=value", or two arguments if `joint` is
// a space.
void add_option(Command& command, const std::string& name, const std::string& value, char joint = '=');

// Runs `arguments` in the same folder as the command `like`, and returns the first group that `expression` matches in
// its output, or "".
std::string match_command_output(const std::vector<std::string>& arguments, const Command& like,
                                 const char* expression);

// These implement list_suite() and PreparedLaunch::finish() for suites that have an adapter.
Listing list_adapted(const SuiteSpec& suite);
std::vector<Sample> adapted_samples(const Adapter& adapter, const AdapterRequest& request,
                                    std::span<const Benchmark> benchmarks, const Outcome& outcome);

}  // namespace harness

#define ADAPTER static const ::harness::AdapterRegistration adapter_registration
