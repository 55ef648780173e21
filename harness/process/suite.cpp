#include "harness/process/suite.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>
#include <numeric>
#include <set>
#include <sstream>
#include <string>

#include "harness/process/adapter.h"
#include "harness/process/clocks/shared_core.h"
#include "harness/process/clocks/sweep_barrier.h"
#include "harness/process/errors/last_words.h"
#include "harness/process/errors/resource_collision.h"
#include "harness/process/memory/freed_memory.h"
#include "harness/process/memory/heap_offset.h"
#include "harness/process/process.h"
#include "harness/process/protocol/declaration.h"
#include "harness/process/protocol/duplicate_names.h"
#include "harness/process/protocol/emscripten.h"
#include "harness/process/protocol/google_benchmark.h"
#include "harness/process/protocol/samples.h"
#include "harness/process/scripts/printed_numbers.h"
#include "harness/process/scripts/result_file.h"
#include "harness/process/scripts/script_suite.h"
#include "harness/process/server/server_suite.h"
#include "harness/process/starting/private_folders.h"
#include "harness/process/starting/same_seed.h"
#include "harness/process/starting/started_program.h"
#include "harness/process/suite_start.h"
#include "harness/support/error.h"
#include "harness/support/input_limits.h"
#include "harness/support/secrets.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

// Returns the first few distinct warnings, one per line, without their leading file name and line number. pytest prints
// warnings on stdout, so stdout is searched, too.
std::string printed_warnings(const Outcome& outcome) {
  constexpr std::size_t max_bytes = 4000;
  std::string warnings;
  for (const std::string* text : {&outcome.errors, &outcome.output}) {
    std::istringstream lines(*text);
    for (std::string line; warnings.size() < max_bytes && std::getline(lines, line);) {
      const std::size_t keyword_at = std::min({line.find("arning:"), line.find("WARN"), line.find("warn:")});
      if (keyword_at == std::string::npos) continue;
      const std::string warning = quotable_line(line.substr(line.rfind(' ', keyword_at) + 1)) + "\n";
      if (warnings.find(warning) == std::string::npos) warnings += warning;
    }
  }
  return warnings;
}

constexpr std::uint64_t max_padding_bytes = 4096;  // a page: what moves the stack by less than the kernel does itself

// What a suite itself wrote of a benchmark that has no time.
struct WrittenError : std::runtime_error {
  WrittenError(const std::string& text, bool skips) : std::runtime_error(text), is_skip(skips) {}
  bool is_skip;
};

// What reads the wall clock has a core for itself and its twin, or all of them.
bool shares_core_by_clock(const LaunchRequest& request) {
  const Benchmark& b = request.benchmarks.at(0);
  return b.twin && b.clock == wall_clock && request.core.has_value();
}

// A tool's last words are often a summary. If the process collided with another, the failure has to say so.
void add_collision(const Outcome& outcome, Launch& launch) {
  if (launch.failure.empty() || launch.skipped || !find_collision_error(launch.failure).empty()) return;
  const std::string line = find_collision_error(outcome.errors + "\n" + outcome.output);
  if (!line.empty()) launch.failure += "; it also printed: " + line;
}

// A program without our clock also counts as real time how long it waited for the core. Only the total is known, so all
// of it is taken from each batch.
void subtract_waiting(std::int64_t waited_ns, Launch& launch) {
  if (waited_ns <= 0 || launch.samples.size() < 2 || launch.samples[1].series.clock != wall_clock) return;
  const Sample& cpu = launch.samples[0];
  Sample& real = launch.samples[1];
  const double operations = double(real.iterations) * double(real.values.size());
  for (std::size_t i = 0; i < real.values.size(); ++i)
    real.values[i] = std::max(cpu.values[i], real.values[i] - 1e-9 * double(waited_ns) / operations);
}

// A median of batches would drop the few that hold a rare cost.
void keep_means(Launch& launch) {
  if (!launch.batches.empty()) launch.batches = {{launch.batches.front().start_s, launch.batches.back().end_s}};
  for (Sample& sample : launch.samples) {
    if (sample.values.size() < 2 || sample.series.exact) continue;
    const double count = double(sample.values.size());
    sample.iterations *= std::int64_t(count);
    sample.values = {std::accumulate(sample.values.begin(), sample.values.end(), 0.0) / count};
  }
}

}  // namespace

std::string escaped(const std::string& name) {
  std::string out;
  for (const char c : name) {
    // Not the closing ] and }: alone they mean themselves, and libstdc++ refuses their escapes.
    if (std::string_view("\\^$.|?*+()[{").find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return out;
}

namespace {

std::string min_time_text(const SuiteSpec& suite, const LaunchRequest& request) {
  if (request.told_by_time) return fmt::format("{}x", request.iterations);
  if (request.own_length_limit_s > 0)
    return own_min_time(suite.command, request.min_time_s, request.own_length_limit_s);
  return fmt::format("{:.6f}", request.min_time_s);
}

// Returns one file on each line, or "" if a benchmark doesn't name its source.
std::string declaring_files(const std::vector<Benchmark>& benchmarks) {
  std::set<std::string> files;
  for (const Benchmark& benchmark : benchmarks) files.insert(benchmark.source.substr(0, benchmark.source.rfind(':')));
  return files.contains("") ? "" : fmt::format("{}", fmt::join(files, "\n"));
}

}  // namespace

PreparedLaunch::PreparedLaunch(const SuiteSpec& suite, const Listing& listing, LaunchRequest request)
    : suite_(suite), listing_(listing), request_(std::move(request)) {
  command_ = command_to_start(suite, request_.lane_arguments);
  prepare_failure_ =
      suite.kind == SuiteKind::server ? "a server can't run without its load" : run_prepare(suite, command_);
  if (!prepare_failure_.empty()) {
    command_.arguments = {"false"};  // the program isn't started in a state that it doesn't expect
    return;
  }
  if (request_.layout) command_.arguments[program_index(suite.command)] = suite.layouts.at(*request_.layout);
  if (request_.core) command_.cores = {*request_.core};
  command_.measured = true;
  command_.added["SWARMPERF_PADDING"] = std::string(request_.seed % max_padding_bytes, 'x');
  if (request_.same_seed) set_hash_seeds(command_, *request_.same_seed);
  const bool shares_by_clock = shares_core_by_clock(request_) || request_.leaves_out_waiting ||
                               (request_.compares_clocks && listing.loads_libraries);
  const bool moves_heap = request_.same_seed && listing.loads_libraries;
  if (shares_by_clock || request_.compares_clocks || moves_heap || suite.kind != SuiteKind::benchmark)
    folder_ = std::make_unique<const TemporaryFolder>();
  if (suite.kind == SuiteKind::command) {  // a whole program is measured as its users have it
    if (shares_by_clock) ask_for_waiting(command_, folder_->path);
    return;
  }
  const bool may_read_time_of_day =
      suite.kind == SuiteKind::metric || (suite.kind == SuiteKind::benchmark && !listing.declared);
  if (shares_by_clock)
    load_shared_core_clock(command_, folder_->path, may_read_time_of_day ? TimeOfDay::stops : TimeOfDay::runs_on);
  if (!shares_by_clock && request_.compares_clocks) ask_for_waiting(command_, folder_->path);
  if (moves_heap) move_heap(command_, *request_.same_seed, folder_->path);
  if (suite.kind == SuiteKind::metric) {
    command_.output = Command::Keep::with_errors;
    prepare_result_file(suite, command_, folder_->path);
    return;
  }
  // A suite that declares itself may compare allocators.
  if (!listing.declared && !request_.is_plain) keep_freed_memory(command_);
  if (suite.kind != SuiteKind::benchmark) {
    question_ =
        std::make_unique<const AdapterRequest>(AdapterRequest{.benchmarks = request_.benchmarks,
                                                              .seconds = request_.min_time_s * double(request_.batches),
                                                              .repetitions = request_.batches,
                                                              .shares_core = shares_core_by_clock(request_),
                                                              .seed = request_.same_seed,
                                                              .is_head = request_.is_head,
                                                              .answer = folder_->path + "/answer",
                                                              .all = listing.benchmarks,
                                                              .is_plain = request_.is_plain,
                                                              .has_long_run = request_.has_long_run,
                                                              .calls = request_.iterations,
                                                              .own_length_limit_s = request_.own_length_limit_s});
    command_.output = Command::Keep::whole;
    command_.added["SWARMPERF_LIMIT_S"] =
        fmt::format("{:.0f}", std::min(suite.limit_s, 1e9));  // Hooks end a warm-up in time.
    adapter_of(suite.kind).ask(*question_, command_);
    return;
  }
  out_file_ = temporary_file();
  std::string filter;
  for (const Benchmark& b : request_.benchmarks) filter += (filter.empty() ? "" : "|") + escaped(b.suite_name);
  command_.arguments.push_back("--benchmark_filter=^(" + filter + ")$");
  if (runs_with_emscripten(suite, listing)) {
    command_.arguments.emplace_back("--benchmark_format=json");
    command_.output = Command::Keep::whole;
  } else {
    command_.arguments.push_back("--benchmark_out=" + out_file_);
    command_.arguments.push_back("--benchmark_out_format=json");
  }
  if (listing.declared) command_.added["SWARMPERF_SOURCES"] = declaring_files(request_.benchmarks);
  if (!request_.sweep.empty()) {
    nlohmann::json sweep = nlohmann::json::array();
    for (const auto& [iterations, batches] : request_.sweep)
      sweep.push_back({request_.benchmarks.at(sweep.size()).suite_name, iterations, batches});
    command_.arguments.push_back("--sweep=" + sweep.dump());
  } else if (listing.fixed_iterations && request_.iterations > 0) {
    command_.arguments.push_back(fmt::format("--iterations={}", request_.iterations));
    command_.arguments.push_back(fmt::format("--batches={}", request_.batches));
  } else {
    command_.arguments.push_back("--benchmark_min_time=" + min_time_text(suite, request_));
    command_.arguments.push_back(fmt::format("--benchmark_repetitions={}", request_.batches));
    // Versions before 1.7 would refuse the flag, but ignore the variable.
    if (request_.warms_up) command_.added["BENCHMARK_MIN_WARMUP_TIME"] = "0.00002";
  }
}

PreparedLaunch::~PreparedLaunch() {
  std::error_code none;
  if (!out_file_.empty()) std::filesystem::remove(out_file_, none);
}

void PreparedLaunch::take_turns(int in, int out) {
  unload_shared_core_clock(command_);  // nobody else runs meanwhile
  command_.inherited = {in, out};
  command_.arguments.push_back(fmt::format("--lockstep={},{}", in, out));
}

void PreparedLaunch::meet(int in, int out) {
  command_.inherited = {in, out};
  command_.arguments.push_back(fmt::format("--meet={},{}", in, out));
}

void PreparedLaunch::run_beside(const PreparedLaunch& other) {
  if (folder_ && other.folder_) {
    command_.added["SWARMPERF_BESIDE"] = other.folder_->path;
    if (request_.benchmarks.size() > 1 && can_use_sweep_barrier(suite_.kind, listing_) &&
        can_use_sweep_barrier(other.suite_.kind, other.listing_))
      add_sweep_barrier(suite_.kind, command_, folder_->path, other.folder_->path);
  }
  keep_files_apart_from(other);
}

void PreparedLaunch::keep_files_apart_from(const PreparedLaunch& other) {
  if (request_.is_head && command_.added["TMPDIR"] == other.command_.added.at("TMPDIR"))
    command_.added["TMPDIR"] = second_temporary_folder(suite_);
}

void PreparedLaunch::run_after(const PreparedLaunch& other) {
  if (other.folder_) command_.added["SWARMPERF_AFTER"] = other.folder_->path;
  if (other.folder_) save_result_file(other.suite_, other.folder_->path);
}

Limits PreparedLaunch::limits() const {
  const std::size_t runs = request_.is_in_suite_order && !listing_.measures_all ? request_.benchmarks.size() : 1;
  return {double(runs) * suite_.limit_s, out_file_, max_result_bytes, {}, suite_.limit_from};
}

Launch PreparedLaunch::without_results(const Outcome& outcome) const {
  Launch launch;
  launch.lane = listing_.lane;
  launch.impl = request_.benchmarks.at(0).impl;
  launch.seed = std::int64_t(request_.seed);
  launch.started_ns = outcome.started_ns;
  launch.elapsed_ns = outcome.elapsed_ns;
  launch.core = request_.core;
  if (request_.layout) launch.layout_seed = std::int64_t(*request_.layout) + 1;
  launch.user_ns = outcome.user_ns;
  launch.system_ns = outcome.system_ns;
  launch.peak_rss_bytes = outcome.peak_rss_bytes;
  launch.switches = outcome.switches;
  launch.exit = outcome.exit;
  launch.only_waited = outcome.only_waited;
  launch.printed_errors = printed_warnings(outcome);
  return launch;
}

Launch PreparedLaunch::finish(const Outcome& outcome) const {
  Launch launch = without_results(outcome);
  for (const Benchmark& b : request_.benchmarks) launch.benchmarks.push_back(b.name);
  read_all(outcome, request_.benchmarks, launch);
  launch.failure = masked(launch.failure);
  add_collision(outcome, launch);
  if (!launch.failure.empty()) refuse_full_disk(launch.benchmarks[0] + ": " + launch.failure);
  return launch;
}

std::vector<Launch> PreparedLaunch::finish_each(const Outcome& outcome) const {
  std::vector<Launch> launches;
  const auto count = std::int64_t(request_.benchmarks.size());
  for (const Benchmark& b : request_.benchmarks) {
    Launch& launch = launches.emplace_back(without_results(outcome));
    for (std::int64_t* whole : {&launch.elapsed_ns, &launch.user_ns, &launch.system_ns, &launch.switches})
      *whole /= count;
    launch.impl = b.impl;
    launch.benchmarks = {b.name};
    read_all(outcome, std::span(&b, 1), launch);
    launch.failure = masked(launch.failure);
    if (request_.compares_clocks)
      subtract_waiting(outcome.elapsed_ns - elapsed_without_waiting_ns(command_, outcome), launch);
    if (request_.is_plain) {
      keep_means(launch);
      launch.used_several_threads =
          loads_shared_core_clock(command_) && no_sharing_reason(command_) == NoSharingReason::several_threads;
    }
    add_collision(outcome, launch);
    if (!launch.failure.empty()) refuse_full_disk(b.name + ": " + launch.failure);
  }
  return launches;
}

void PreparedLaunch::read_all(const Outcome& outcome, std::span<const Benchmark> benchmarks, Launch& launch) const {
  if (!prepare_failure_.empty()) {
    launch.failure = prepare_failure_;
    return;
  }
  const std::string ended = how_it_ended(outcome);
  if (is_whole_program(suite_.kind)) {
    launch.failure = ended;
    if (ended.empty()) read_program(outcome, benchmarks, launch);
    launch.has_unreadable_results = ended.empty() && !launch.failure.empty();
    return;
  }
  std::error_code missing;
  if (std::filesystem::file_size(question_ ? question_->answer : out_file_, missing) > max_result_bytes && !missing) {
    launch.failure = fmt::format("its result file outgrew {} MiB", max_result_bytes >> 20);
    return;
  }
  if (question_) {
    try {
      launch.samples = adapted_samples(adapter_of(suite_.kind), *question_, benchmarks, outcome);
      for (Sample& sample : launch.samples) sample.series.lane = listing_.lane;
      apply_directions(suite_, launch.samples);
    } catch (const SkippedBenchmark& skipped) {
      launch.failure = skipped.what();
      launch.skipped = true;
    } catch (const UnreadableResults& error) {
      launch.failure = error.what();
      launch.has_unreadable_results = true;
    } catch (const std::runtime_error& error) {
      launch.failure = error.what();
    }
    return;
  }
  if (!outcome.failure.empty() || outcome.exit < 0) {
    launch.failure = ended;
    return;
  }
  if (runs_with_emscripten(suite_, listing_)) std::ofstream(out_file_) << printed_benchmark_json(outcome.output);
  if (outcome.exit == 0 && whole_file(out_file_).value_or("").empty()) {
    const std::string said = last_words(outcome.errors);
    launch.failure = said.empty() ? "it wrote no results" : "it wrote no results; its last message: " + said;
    launch.has_unreadable_results = true;
    return;
  }
  try {
    read_results(benchmarks, launch);
    apply_directions(suite_, launch.samples);
    launch.failure = ended;
  } catch (const WrittenError& error) {
    launch.failure = error.what();  // its own words for what went wrong
    launch.skipped = error.is_skip && ended.empty();
  } catch (const std::exception& error) {
    launch.failure = ended.empty() ? error.what() : ended;
    launch.has_unreadable_results = ended.empty();
  }
}

void PreparedLaunch::read_program(const Outcome& outcome, std::span<const Benchmark> benchmarks, Launch& launch) const {
  Entry entry;
  entry.iterations = 1;
  entry.real_time_s = double(elapsed_without_waiting_ns(command_, outcome)) * 1e-9;
  entry.cpu_time_s = double(outcome.user_ns + outcome.system_ns) * 1e-9;
  try {
    Outcome from_file;
    if (!suite_.numbers.file.empty()) from_file.output = read_result_file(suite_, folder_->path, outcome);
    const Outcome& reported = suite_.numbers.file.empty() ? outcome : from_file;
    for (const Benchmark& b : benchmarks) {
      Reading number;
      if (suite_.kind == SuiteKind::metric) {
        number = is_script_figure(b) ? read_script_figure(suite_, b, reported)
                                     : Reading{printed_number(suite_, b, reported)};
        entry.counters = {{b.metrics.at(0).name, number.value}};
      }
      std::vector<Sample> samples = samples_of(b, listing_.lane, {entry});
      for (Sample& sample : samples) {
        if (suite_.kind != SuiteKind::metric || !sample.series.primary) continue;
        sample.series.printed = printed_name(suite_, b, reported);
        sample.step = number.step;
      }
      std::ranges::move(samples, std::back_inserter(launch.samples));
    }
  } catch (const std::runtime_error& error) {
    launch.failure = error.what();
  }
}

void PreparedLaunch::read_results(std::span<const Benchmark> benchmarks, Launch& launch) const {
  const SuiteOutput out = parse_gbench_json(whole_file(out_file_).value_or(""));
  std::map<std::string, std::vector<Entry>> by_name;
  for (const Entry& entry : out.entries) by_name[entry.name].push_back(entry);
  for (const Benchmark& b : benchmarks) {
    for (const Entry& entry : by_name[b.suite_name]) {
      // Before 1.8 Google Benchmark had no other word for a skip than an error. Who declares benchmarks has both.
      if (!entry.error.empty()) throw WrittenError(entry.error, entry.skipped || !listing_.declared);
    }
    std::vector<Entry>& entries = by_name[b.suite_name];
    const auto batches = take_batches(entries);
    // Clocks that stand still do not show the same in both versions.
    if ((request_.benchmarks.size() == 1 || !request_.sweep.empty()) && !loads_shared_core_clock(command_))
      launch.batches = batches;
    for (const Entry& entry : entries) launch.has_medians = launch.has_medians || entry.is_median;
    auto samples = samples_of(b, listing_.lane, merge_duplicates(entries, b.times));
    launch.samples.insert(launch.samples.end(), std::make_move_iterator(samples.begin()),
                          std::make_move_iterator(samples.end()));
  }
}

}  // namespace harness
