// Describes how the allocations of a kind of suite are counted (docs/allocations.md). A counter changes the command of
// an ordinary launch, whose times are then thrown away. Each counter registers itself with ALLOCATION_COUNTER, next to
// the ADAPTER.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/model/model.h"
#include "harness/process/process.h"
#include "harness/process/suite.h"

namespace harness {

// A location in native code, which still has to be looked up in the file's symbols.
struct CodePlace {
  std::string file;
  std::uint64_t offset = 0;
};

struct AllocatingStack {
  std::vector<CodePlace> callers = {};  // innermost first
  double calls = 0;                     // per operation
};

// This stack allocated live memory. Native code has `callers`, and other code has files and lines, innermost first.
struct RetainingStack {
  double bytes = 0;
  std::vector<CodePlace> callers = {};
  std::vector<std::pair<std::string, int>> lines = {};
};

// By how much the live heap grew over so many operations, after a collection. For files, threads and goroutines,
// `bytes` is their number.
struct Retention {
  double bytes = 0, operations = 1;
  double error_bytes = 0;                   // how much the runtime's own work may add
  std::vector<RetainingStack> stacks = {};  // if functions were requested
  double requested_fraction = 1;            // The rest of the stacks' bytes is malloc's padding.
};

// Describes a benchmark's memory after a run.
struct HeapReport {
  std::map<std::string, Retention> figures = {};  // by metric (model/memory_metrics.h); a peak has one operation
  std::string blind_spot = {};                    // why a leak could have been missed
  bool is_out_of_files = false;                   // The process couldn't open another file.
};

// The allocations of one operation of a benchmark, in one process.
struct AllocationCount {
  std::optional<double> calls = {};  // the JVM and V8 only count bytes
  double bytes = 0;
  double operations = 1;   // how many operations were counted
  double bytes_error = 0;  // the largest error in `bytes` due to the counter's own allocations
  // If functions were requested, a counter fills in one of these two.
  std::map<std::string, double> calls_by_function = {};
  std::vector<AllocatingStack> stacks = {};

  enum class Problem {
    none,
    unsupported,    // swarmperf can't count benchmarks of this sort, however they're built
    own_allocator,  // no other counter would see its allocations either
    failed
  };
  Problem problem = Problem::none;
  std::string why = {};  // describes the problem
  HeapReport heap = {};

  static AllocationCount none_because(Problem problem, std::string why);
};

// The work of one counting process.
struct CountingJob {
  const SuiteSpec& suite;
  const Listing& listing;
  std::vector<Benchmark> benchmarks;
  std::vector<std::int64_t> operations;  // how many to count for each benchmark; the same in both versions
  bool finds_functions = false;
  std::string folder = {};  // an initially empty folder for the counter's files
  std::string output = {};  // stdout, once the process has ended, if the adapter keeps it
  double retention_s =
      0;  // If set, only the retention is wanted, of a run this long. SWARMPERF_RETENTION_S has it, too.
};

struct AllocationCounter {
  SuiteKind kind;
  double seconds;  // the measuring time that the tool is asked for
  // Changes the command that the adapter has prepared. Returns why the suite can't be counted here, or "".
  std::function<std::string(const CountingJob&, Command&)> prepare;
  // Returns a count for each of the job's benchmarks. It receives their launches, which have all succeeded.
  std::function<std::vector<AllocationCount>(const CountingJob&, const Command&, std::span<const Launch>)> read;
  // Returns whether one process can count several benchmarks, given that it can measure several.
  std::function<bool(const SuiteSpec&, const Listing&)> takes_several = [](auto&&...) { return true; };
  bool chooses_operations = false;  // the tool ignores the job's numbers, and runs for `seconds` instead
  // Functions whose names begin with one of these prefixes allocate on behalf of their callers.
  std::vector<std::string_view> library_prefixes = {};
  bool is_only_on_request = false;  // counting takes so long that it's only done if allocations are a metric
  bool has_peaks = true;            // It's false if a garbage collector decides the peak.
};

// Returns null if the kind has no counter.
const AllocationCounter* allocation_counter_of(SuiteKind kind);

struct AllocationCounterRegistration {
  explicit AllocationCounterRegistration(AllocationCounter counter);
};

// Replaces the value of an option that the command has as "--name=value" or as two arguments, or else adds it. `joint`
// chooses the form, as in add_option().
void replace_option(Command& command, const std::string& name, const std::string& value, char joint = '=');

// These two functions communicate with a hook inside the suite. SWARMPERF_ALLOCATIONS gives the hook the path of a file
// with one line "OPERATIONS NAME" per benchmark. For each benchmark, the hook appends a line of JSON with "name",
// "calls" and "bytes" to that path plus ".counts". If SWARMPERF_ALLOCATING_FUNCTIONS is set, the hook adds "functions",
// an object with each function's number of calls. "heap" has the members of Retention for each metric, and "blind_spot"
// and "out_of_files" are those of HeapReport.
void ask_hook_to_count(const CountingJob& job, Command& command);
std::vector<AllocationCount> counts_from_hook(const CountingJob& job);
// Parses a JSON list of objects with "bytes" and "lines".
std::vector<RetainingStack> parse_retaining_stacks(const std::string& text);
// Reads the counters in which a suite under Node reports its memory.
AllocationCount reported_retention(const Launch& launch);

}  // namespace harness

#define ALLOCATION_COUNTER static const ::harness::AllocationCounterRegistration allocation_counter_registration
