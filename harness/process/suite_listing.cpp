// Asks a suite for its benchmarks. suite.h declares these functions.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <sstream>
#include <string>

#include "harness/process/adapter.h"
#include "harness/process/clocks/shared_core.h"
#include "harness/process/errors/last_words.h"
#include "harness/process/language.h"
#include "harness/process/protocol/declaration.h"
#include "harness/process/protocol/duplicate_names.h"
#include "harness/process/protocol/emscripten.h"
#include "harness/process/protocol/google_benchmark.h"
#include "harness/process/protocol/samples.h"
#include "harness/process/scripts/printed_numbers.h"
#include "harness/process/scripts/result_file.h"
#include "harness/process/scripts/script_suite.h"
#include "harness/process/server/server_suite.h"
#include "harness/process/starting/started_program.h"
#include "harness/process/suite.h"
#include "harness/process/suite_start.h"
#include "harness/support/error.h"
#include "harness/support/input_limits.h"
#include "harness/support/secrets.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

// Google Benchmark then lists nothing, so that all of the output is the program's own.
constexpr const char* matches_nothing = "--benchmark_filter=^no benchmark has this name$";

struct RemovedFile {
  std::string path = temporary_file();
  ~RemovedFile() {
    std::error_code none;
    std::filesystem::remove(path, none);
  }
};

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> found;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with('\r')) line.pop_back();
    if (!line.empty()) found.push_back(line);
  }
  return found;
}

// Whether both say the same, but for numbers: a program may print how long something took.
bool say_the_same(const std::string& a, const std::string& b) {
  const auto without_numbers = [](const std::string& line) {
    std::string out;
    for (const char c : line) {
      const bool is_digit = (c >= '0' && c <= '9') || c == '.';
      if (!is_digit || !out.ends_with('0')) out += is_digit ? '0' : c;
    }
    return out;
  };
  return a == b || without_numbers(a) == without_numbers(b);
}

// Leaves out what the program prints by itself, whatever it is asked for. Who prints all of it again does not heed the
// question.
void leave_out(std::vector<std::string>& names, const std::vector<std::string>& printed) {
  std::vector<std::string> left;
  std::size_t next = 0;
  for (const std::string& line : names) {
    if (next < printed.size() && say_the_same(line, printed[next])) {
      ++next;
    } else {
      left.push_back(line);
    }
  }
  if (!left.empty()) names = std::move(left);
}

void add_names(const std::vector<std::string>& names, const SuiteSpec& suite, Listing& listing) {
  for (const std::string& name : names) {
    Benchmark b;
    b.name = b.suite_name = name;
    b.tags = suite.tags;
    b.clock = clock_named_in(name);
    b.twin = b.clock == cpu_clock || (b.clock == wall_clock && !names_several_threads(name));
    listing.benchmarks.push_back(std::move(b));
  }
}

// Leaves each name once, and notes how often it was there.
void join_doubled(std::vector<Benchmark>& benchmarks) {
  std::map<std::string, std::size_t> times;
  for (const Benchmark& b : benchmarks) ++times[b.suite_name];
  std::set<std::string> seen;
  std::erase_if(benchmarks, [&](const Benchmark& b) { return !seen.insert(b.suite_name).second; });
  for (Benchmark& b : benchmarks) b.times = times[b.suite_name];
}

// A name may have the absolute path of an input file, and each version has another folder. The file may also lie above
// the suite's folder, in the same version.
std::string without_own_folder(std::string name, const std::string& folder) {
  constexpr std::string_view versions = "/copies/";
  const std::size_t marker = folder.find(versions);
  const std::string root =
      marker == folder.npos ? folder : folder.substr(0, folder.find('/', marker + versions.size()));
  for (const std::string& own : {folder + "/", root + "/"}) {
    if (!own.starts_with('/') || own.size() <= 2) continue;
    for (std::size_t at = name.find(own); at != name.npos; at = name.find(own, at)) name.erase(at, own.size());
  }
  return name;
}

// Lists the benchmarks by the names that the suite itself gives them.
Listing own_listing(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) {
  Listing listing;
  if (suite.kind == SuiteKind::command) {
    Benchmark b;
    b.name = b.suite_name = suite.name;
    b.tags = suite.tags;
    b.clock = suite.clock;
    b.twin = true;
    listing.lane = "process";
    listing.benchmarks.push_back(b);
    return listing;
  }
  if (suite.kind == SuiteKind::metric) {
    if (std::optional<Listing> of_script = list_script(suite)) return std::move(*of_script);
    listing.lane = "process";
    listing.benchmarks = benchmarks_of_numbers(suite);
    listing.takes_several = listing.measures_all = true;
    return listing;
  }
  if (suite.kind == SuiteKind::server) return list_server(suite);
  // Many tools run their benchmarks to list them.
  if (const std::string failure = run_prepare(suite, command_to_start(suite, {})); !failure.empty())
    throw Error(Exit::benchmark, fmt::format("suite {}: {}", suite.name, failure));
  const std::string module = emscripten_module_of(suite);
  const bool is_other_cpp_tool =
      suite.kind != SuiteKind::benchmark && &language_of(suite.kind) == &language_of(SuiteKind::benchmark);
  if (!module.empty() && is_other_cpp_tool) {
    throw Error(Exit::benchmark,
                fmt::format("suite {}: {} can't be measured under Node; build it natively, or use Google Benchmark",
                            suite.name, tool_of(suite.kind).title));
  }
  if (suite.kind != SuiteKind::benchmark) return list_adapted(suite);
  const bool has_emscripten = contains_google_benchmark(module);
  const RemovedFile out;
  Command command = command_to_start(suite, lane_arguments);
  // Newer versions list in the format that they print in. Only a version that has the flag gets it.
  const bool has_format = std::any_of(suite.command.begin(), suite.command.end(), [](const std::string& argument) {
    return argument.starts_with("--benchmark_format=");
  });
  if (has_format) command.arguments.push_back("--benchmark_format=console");
  command.arguments.emplace_back("--benchmark_list_tests=true");
  if (!has_emscripten)
    command.arguments.insert(command.arguments.end(), {"--benchmark_out=" + out.path, "--benchmark_out_format=json"});
  command.output = Command::Keep::whole;
  const Limits limits{suite.limit_s, out.path, max_result_bytes, {}, suite.limit_from};
  const RunWithClock listed = run_with_clock(command, limits);
  const Outcome& outcome = listed.outcome;
  listing.start_s = double(outcome.elapsed_ns) * 1e-9;
  listing.loads_libraries = listed.loads_clock;
  // An executable without a bench.toml has its own name already.
  const bool is_named = suite.name != std::filesystem::path(suite.command[0]).filename();
  const auto fail = [&](const std::string& what) {
    const std::string failed =
        fmt::format("{}{} did not list its benchmarks: {}", is_named ? "suite " + suite.name + ": " : "",
                    fmt::join(suite.command, " "), what);
    refuse_full_disk(failed);
    throw Error(Exit::benchmark,
                failed +
                    "; check that the command runs a Google Benchmark executable, or give its kind, such as go, "
                    "pytest or command",
                outcome.took_too_long ? Setting::launch_limit : Setting::none);
  };
  if (const std::string ended = how_it_ended(outcome); !ended.empty()) fail(ended);
  const std::string written = whole_file(out.path).value_or("");
  try {
    const std::string declaration = written.empty() ? "" : parse_gbench_json(written).declaration;
    if (declaration.empty()) {
      std::vector<std::string> names = lines_of(outcome.output);
      command.arguments.emplace_back(matches_nothing);
      leave_out(names, lines_of(run(command, limits).output));
      add_names(names, suite, listing);
    } else {
      read_declaration(declaration, listing);
    }
  } catch (const std::exception& error) {
    fail(error.what());
  }
  if (listing.benchmarks.empty()) fail("it has none");
  for (const Benchmark& b : listing.benchmarks) {
    if (b.suite_name.size() > longest_name) {
      throw Error(Exit::benchmark,
                  fmt::format("{} lists a name of {} bytes, and {} are the limit: {}...", fmt::join(suite.command, " "),
                              b.suite_name.size(), longest_name, b.suite_name.substr(0, 60)));
    }
    if (b.suite_name.find('\0') != std::string::npos) fail("its output is not a list of names");
  }
  if (has_emscripten) {
    listing.lane = emscripten_platform;
    for (Benchmark& b : listing.benchmarks) b.clock = wall_clock;
  }
  for (Benchmark& b : listing.benchmarks) b.twin = b.twin && (b.clock != wall_clock || listed.loads_clock);
  join_doubled(listing.benchmarks);
  listing.takes_several = !listing.fixed_iterations;  // those are of one benchmark
  return listing;
}

}  // namespace

Listing list_suite(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) {
  Listing listing = own_listing(suite, lane_arguments);
  for (Benchmark& b : listing.benchmarks) {
    b.name = masked_name(suite.prefix + without_own_folder(b.name, suite.folder));
    const bool is_named_after_suite = b.name.find(first_run_suffix) != std::string::npos;
    if (measures_first_runs(suite) && !is_named_after_suite) b.name += first_run_suffix;
  }
  for (ListedSkip& skip : listing.skipped) skip.reason = masked(skip.reason);
  return listing;
}

bool takes_iterations(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) {
  if (suite.kind != SuiteKind::benchmark) return false;
  Command command = command_to_start(suite, lane_arguments);
  command.arguments.insert(command.arguments.end(), {matches_nothing, "--benchmark_min_time=1x"});
  Limits limits;
  limits.seconds = suite.limit_s;
  const Outcome outcome = run(command, limits);
  return outcome.failure.empty() && outcome.exit == 0;  // older versions refuse the value
}

}  // namespace harness
