// Lists the benchmarks of a suite, and launches it (docs/suite-protocol.md).
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/process/process.h"
#include "harness/support/temporary.h"

namespace harness {

// `benchmark` suites take Google Benchmark's flags. `command` is any program, timed as a process, and `metric` any
// program that prints its own numbers. A `server` runs while another command sends it requests. The others are tools
// that need an adapter (adapter.h).
enum class SuiteKind {
  benchmark,
  command,
  benchmarkjs,
  catch2,
  criterion,
  go,
  jmh,
  mitata,
  nanobench,
  pytest,
  tinybench,
  vitest,
  asv,
  divan,
  metric,
  server
};
constexpr std::array<std::string_view, 16> words_of(SuiteKind) {
  return {"benchmark", "command", "benchmarkjs", "catch2", "criterion", "go",    "jmh",    "mitata",
          "nanobench", "pytest",  "tinybench",   "vitest", "asv",       "divan", "metric", "server"};
}

// Whether a suite is a program that's measured as a whole: it can't be told what to run, and may start other programs.
constexpr bool is_whole_program(SuiteKind kind) {
  return kind == SuiteKind::command || kind == SuiteKind::metric || kind == SuiteKind::server;
}

// What a suite of the kind `metric` prints (printed_numbers.h).
struct PrintedNumbers {
  struct Number {
    std::string name = {};              // "loss" of "METRIC loss=2.31"; "" if there's only one
    std::optional<Better> better = {};  // without it, the number isn't judged
  };
  std::vector<Number> all = {{}};
  std::string pattern = {};  // a regular expression that captures a number, or a name and a number
  std::string unit = "1";
  bool is_exact = false;  // each run of a version prints the same

  // Says where a figure is in a script's output. The strings are patterns, which figure_place.h explains.
  struct Place {
    std::string line = {};
    std::string column = {};              // the title above it, if it's in a table
    std::vector<std::string> under = {};  // the headings that come before it, the outermost first
    std::string until = {};               // the heading that ends its section
    std::string prefer = {};              // This heading only matters if several lines match.
    std::size_t nth = 0, of = 0;          // for lines that nothing else tells apart; 0 otherwise
  };
  // A result that a project's own script reports (script_suite.h).
  struct Figure {
    std::string name = {};
    std::string unit = {};              // as the script writes it; "" if it has none
    std::optional<Place> place = {};    // Without it, the figure is found by its name.
    std::optional<Better> better = {};  // for a unit that has no direction
  };
  std::vector<Figure> figures = {};  // If any are listed, no others are measured.
  std::string file = {};             // The script writes its results there; "" if it prints them.
};

// How a suite of the kind `server` is loaded (docs/servers.md). In its commands, {port} stands for the server's port.
struct ServerSettings {
  struct Load {
    std::string name = {};  // "" if there's only one
    std::vector<std::string> command = {};
  };
  std::vector<Load> loads = {};
  std::vector<std::string> ready = {};  // succeeds once the server is ready; without it, an open port is enough
  std::string pattern = {};             // a regular expression whose first group is a load's number of requests
  double warm_up_s = 0;                 // the least time for which each server is loaded before it's measured
  std::string command_warning = {};     // about shell syntax in a load or in `ready`
};

struct MetricInfo {
  std::string name, unit = "1";
  Word<Better> better = Better::less;
  Word<MetricKind> kind = MetricKind::count;
  bool exact = false, primary = false;
  bool judged = true;       // false: nobody said which way is better
  bool is_tail = false;     // A percentile or a pause would include the other version's turns on a shared core.
  double least_change = 0;  // in `unit`; a smaller change doesn't count
};

// How to start a suite.
struct SuiteSpec {
  std::string name = {};
  Word<SuiteKind> kind = SuiteKind::benchmark;
  std::vector<std::string> command = {};
  std::string folder = {};                               // where to start it; "" = here
  std::string clock = "wall";                            // of a command: wall | cpu
  std::vector<std::string> tags = {};                    // for all its benchmarks, if the suite declares none
  double limit_s = 60;                                   // of one launch
  std::string_view limit_from = "default of --timeout";  // named in the message if a launch reaches the limit
  std::vector<std::string> layouts = {};                 // copies with another order of functions, linked when needed
  PrintedNumbers numbers = {};
  std::string prefix = {};   // added to the stored names of its benchmarks
  std::string prepare = {};  // a shell command that runs before each process, untimed
  double long_run_s = 0.5;   // A run that looks for rare costs lasts at least this long.
  ServerSettings server = {};
  bool has_explicit_long_run = false;    // It then replaces the length that the tool or a benchmark has.
  std::vector<MetricInfo> metrics = {};  // bench.toml gives these counters a direction.
  // If the listing runs the benchmarks, it also serves as their survey, and traces the files in these folders.
  std::vector<std::string> surveyed_folders = {};
  std::string command_warning = {};  // about shell syntax that stays an argument (typed_command.h)

  void limit_to(double seconds) {
    limit_s = seconds;
    limit_from = "--timeout";
  }
};

struct Benchmark {
  std::string name;        // as stored: without impl
  std::string suite_name;  // as the suite knows it
  std::string impl = "own";
  std::int64_t version = 1;
  std::vector<std::string> tags;
  std::string clock = "cpu";
  bool single_threaded = false;  // uses only one thread
  bool twin = false;             // both versions can share a core
  std::string source;
  std::vector<MetricInfo> metrics;
  std::size_t times = 1;          // how many benchmarks of the suite have this name (duplicate_names.h)
  double about_s = 0;             // how long an operation took while listing; 0 if unknown
  bool is_fresh_process = false;  // Each operation is a process, so it can't retain memory.
};

// A benchmark that skipped itself while the suite was listed.
struct ListedSkip {
  std::string name, reason;
};

struct WatchedRun;

struct Listing {
  std::vector<Benchmark> benchmarks;
  std::string lane = "native";
  std::string about;  // of a competitor: version, chosen core, threads
  std::vector<std::pair<std::string, std::vector<std::string>>> lanes;  // name, arguments
  bool fixed_iterations = false;                                        // takes --iterations and --batches
  bool lockstep = false;                                                // takes --lockstep
  bool pins_threads = false;                                            // gives each thread a core in lockstep
  bool marks_batches = false;                                           // runs what it times in a separate function
  bool declared = false;
  bool takes_several = false;            // a launch can measure several benchmarks, and the suite decides for how long
  bool measures_all = false;             // always measures all of them
  double start_s = 0;                    // how long listing took, which is about how long a launch takes to start
  bool loads_libraries = false;          // it worked with a preloaded library, unlike programs with AddressSanitizer
  std::vector<ListedSkip> skipped = {};  // these aren't among `benchmarks`, and are never launched
  bool sweeps = false;                   // takes --sweep and --meet
  bool has_sandboxed_modules = false;    // Benchmarks in its WebAssembly modules can't open files.
  bool reports_retention = false;        // It watches its own heap if SWARMPERF_RETENTION_S is set.
  bool has_run_all = false;              // Each benchmark ran during the listing.
  std::shared_ptr<const WatchedRun> trace = {};  // see SuiteSpec::surveyed_folders
};

// Lists the suite's benchmarks. Throws Error(benchmark) if it can't be started, fails, or prints something else.
Listing list_suite(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments = {});

// Whether a suite of Google Benchmark, which declares nothing, can be told how many iterations to run: since 1.8.
bool takes_iterations(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments);

struct LaunchRequest {
  std::vector<Benchmark> benchmarks;
  std::vector<std::string> lane_arguments;
  std::int64_t iterations = 0;  // 0: the suite chooses, for at least min_time_s
  bool told_by_time = false;    // by --benchmark_min_time=100x, for suites that declare nothing: takes_iterations()
  std::int64_t batches = 1;
  double min_time_s = 0.05;
  std::optional<int> core;
  std::uint64_t seed = 0;                  // for the environment's random size, which shifts the stack
  std::optional<std::uint32_t> same_seed;  // for both versions of a pair: same_seed.h
  bool is_head = false;                    // whether this is the new one of these two
  std::optional<std::size_t> layout;       // which of the suite's layouts; nothing: the build's own
  // Asks for one unbroken run and its mean, without the settings that make times quieter and could hide a cost.
  bool is_plain = false;
  bool compares_clocks = false;  // loads the clock for a shared core even if the benchmark is judged by CPU time
  bool warms_up = false;         // asks Google Benchmark for a few calls before it chooses the number of iterations
  bool has_long_run = false;     // this is a short plain run, and a long one will show what its settings hide
  // For a suite that sweeps, this has the iterations and batches of each benchmark.
  std::vector<std::pair<std::int64_t, std::int64_t>> sweep;
  // If it's positive, each benchmark runs for as long as its tool would run it: at least min_time_s, and at most this.
  double own_length_limit_s = 0;
  bool leaves_out_waiting = false;  // loads the clock for a shared core, although the process may use all cores
  bool is_in_suite_order = false;   // The suite's limit then applies to each benchmark, and not to all together.
};

struct AdapterRequest;

// Prepares the command of one launch, and reads its results. The constructor runs the suite's `prepare` command, so
// make one right before the launch. The destructor removes the result file.
class PreparedLaunch {
 public:
  PreparedLaunch(const SuiteSpec& suite, const Listing& listing, LaunchRequest request);
  PreparedLaunch(const PreparedLaunch&) = delete;
  PreparedLaunch& operator=(const PreparedLaunch&) = delete;
  ~PreparedLaunch();

  const Command& command() const { return command_; }
  // Before each batch, the suite waits for its turn on one file descriptor, and afterwards passes it on by the other.
  void take_turns(int in, int out);
  // Before each benchmark of a sweep, the suite writes a byte to one file descriptor, and waits for one on the other.
  void meet(int in, int out);
  // Tells suites that support it which launch runs at the same time. Each keeps measuring until the other is ready.
  void run_beside(const PreparedLaunch& other);
  // Is enough for a launch that runs at the same time as the other, but on a core of its own.
  void keep_files_apart_from(const PreparedLaunch& other);
  // Tells suites that support it which launch had its turn before this one, so that they do the same work.
  void run_after(const PreparedLaunch& other);
  // Returns the folder in which a tool's hook leaves its reports, or "".
  std::string report_folder() const { return folder_ ? folder_->path : ""; }
  Limits limits() const;
  // Reads the samples. If there are none, Launch::failure says why.
  Launch finish(const Outcome& outcome) const;
  // The same for each requested benchmark, as if it had been launched alone: with its share of the process's time, and
  // its own failure.
  std::vector<Launch> finish_each(const Outcome& outcome) const;

 private:
  Launch without_results(const Outcome& outcome) const;
  void read_all(const Outcome& outcome, std::span<const Benchmark> benchmarks, Launch& launch) const;
  void read_program(const Outcome& outcome, std::span<const Benchmark> benchmarks, Launch& launch) const;
  void read_results(std::span<const Benchmark> benchmarks, Launch& launch) const;

  const SuiteSpec& suite_;
  const Listing& listing_;
  LaunchRequest request_;
  Command command_;
  std::string out_file_;
  std::string prepare_failure_;                    // why the suite's `prepare` command failed, or ""
  std::unique_ptr<const TemporaryFolder> folder_;  // for an adapter's files
  std::unique_ptr<const AdapterRequest> question_;
};

// Returns a regular expression for exactly this text. The caller anchors it.
std::string escaped(const std::string& text);

}  // namespace harness
