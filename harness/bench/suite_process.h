// The code that all native hosts of a suite share (docs/suite-protocol.md): parsing the harness's flags, listing the
// benchmarks, and running the batches of a case. Each host provides its own loop and clocks.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "harness/bench/bench.h"
#include "harness/bench/native_host.h"
#include "harness/bench/thread_cores.h"
#include "harness/bench/token.h"

// This is a separate function so that instruction counters can find the timed code by name (docs/suite-protocol.md).
extern "C" std::int64_t swarmperf_batch(bench::Work& work, std::int64_t operations);

namespace bench {

struct SuiteArguments {
  std::int64_t iterations = 0;  // 0 lets the host choose
  std::int64_t batches = 1;
  bool list = false;
  std::string out;
  std::string shown_format;  // the format of stdout: console, json or csv; empty for the host's default
  std::string out_format = "json";
  std::string filter;
  std::string impl;  // if empty, all implementations run under their own names
  Token token;
  std::string sweep;  // the JSON of --sweep
  Token meeting;
};

struct ScheduledCase {
  Case declared;
  SuiteArguments options;
};
// Returns the cases in the order in which they run, each with its own options. Throws std::exception if --sweep is
// wrong.
std::vector<ScheduledCase> schedule(const std::vector<Case>& cases, const SuiteArguments& options);

// Parses and removes the flags that all hosts share. Returns an error message, or "".
std::string take_own_flags(std::vector<char*>& arguments, SuiteArguments& options, const NativeLanes& lanes);
// Returns the selected cases. Throws std::regex_error.
std::vector<Case> filtered(const std::string& filter, const std::string& impl);
// Builds the suite's declaration, as specified in docs/suite-protocol.md.
nlohmann::json declaration(const std::vector<Case>& cases, const NativeLanes& lanes);
// Implements --benchmark_list_tests, and returns the exit code.
int list(const std::vector<Case>& cases, const nlohmann::json& declared, const SuiteArguments& options);

double monotonic_s();

// Runs one case. The case is set up before the first batch, and reused for later batches.
class Runner {
 public:
  Runner(Case declared, const SuiteArguments& options) : case_(std::move(declared)), options_(options) {}

  // State is benchmark::State, or a type with the same members.
  template <class State>
  void batch(State& state) {
    // The longest pause of a case may lie in its warm-up, so that mustn't run beside the other version either.
    const bool prepares_in_turn = !work_ && std::any_of(case_.spec->metrics.begin(), case_.spec->metrics.end(),
                                                        [](const Metric& m) { return m.tail; });
    if (prepares_in_turn) options_.token.wait();
    const bool is_ready = work_ || prepare(state.max_iterations);
    if (prepares_in_turn) options_.token.pass();
    if (!std::exchange(has_met_, true)) {  // A case that has failed takes part, too, so that the versions stay in step.
      options_.meeting.pass();
      options_.meeting.wait();
    }
    if (!is_ready) return state.SkipWithError(problem_.c_str());
    std::int64_t done = 0;
    options_.token.wait();
    const double start_s = monotonic_s();
    while (state.KeepRunningBatch(state.max_iterations)) done += swarmperf_batch(*work_, state.max_iterations);
    const double end_s = monotonic_s();
    // Reading a metric may measure something, so the turn lasts until this function returns.
    const std::unique_ptr<const Token, void (*)(const Token*)> turn(&options_.token,
                                                                    [](const Token* token) { token->pass(); });
    if (options_.iterations > 0) {  // the harness compares these times with the other arm's
      state.counters["batch_start_s"] = start_s;
      state.counters["batch_end_s"] = end_s;
    }
    if (done != state.iterations()) {
      problem_ = "asked for " + std::to_string(state.iterations()) + " operations, " + std::to_string(done) + " done";
      return state.SkipWithError(problem_.c_str());
    }
    ++batch_;
    const bool last = options_.iterations == 0 || batch_ == options_.batches;
    if (last && !checked()) return state.SkipWithError(problem_.c_str());
    if (work_->bytes_per_op > 0) state.SetBytesProcessed(std::int64_t(work_->bytes_per_op * double(done)));
    if (work_->items_per_op > 0) state.SetItemsProcessed(std::int64_t(work_->items_per_op * double(done)));
    if (!last) return;
    unpin_this_thread();  // A metric may start threads, which would all get this thread's core.
    for (const auto& [name, read] : work_->metrics) state.counters[name] = read();
    if (!options_.sweep.empty()) work_.reset();  // Its memory and threads would disturb the next case.
  }

  const Case& declared() const { return case_; }
  const std::string& problem() const { return problem_; }
  bool is_skipped() const { return !case_.spec->skip_reason.empty(); }
  bool has_failed() const { return !problem_.empty() && !is_skipped(); }

 private:
  bool prepare(std::int64_t batch_iterations);
  bool checked();

  Case case_;
  const SuiteArguments& options_;
  std::unique_ptr<Work> work_;
  std::int64_t batch_ = 0;
  std::string problem_;
  bool has_met_ = false;
};

}  // namespace bench
