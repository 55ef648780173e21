#include "harness/profile/profiler.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "harness/model/figure.h"
#include "harness/model/platforms.h"
#include "harness/pairing/batch_length.h"
#include "harness/pairing/call_cost.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/process/language.h"
#include "harness/process/protocol/emscripten.h"
#include "harness/profile/program_stack_sampler.h"
#include "harness/profile/untimed_code.h"
#include "harness/stats/summary.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// Returns "parse (parse.py)". A method of Java has its class instead, and WebAssembly has no file.
std::string name_of_innermost(const std::vector<SourceFrame>& frames) {
  const auto frame = std::ranges::find_if(frames, [](const SourceFrame& f) { return !f.function.empty(); });
  if (frame == frames.end()) return "[interpreter]";
  if (frame->file.empty() || frame->file.ends_with(".java") || frame->file == webassembly_file) return frame->function;
  return frame->function + " (" + frame->file.substr(frame->file.rfind('/') + 1) + ")";
}

// Returns the log of how many times as long the new version took. A script may report a rate.
double log_ratio_of(const Launch& base, const Launch& head) {
  const Sample &before = primary_sample(base), &after = primary_sample(head);
  return Figure(after.series).turned(std::log(stats::median(after.values) / stats::median(before.values)));
}

// A tool that pauses its timer runs for longer than it's asked to.
Task as_profiled_run(Task task, double run_s) {
  constexpr double max_overrun_factor = 2;
  const double timed_s = run_s * std::min(1.0, max_overrun_factor / overrun_factor(task.call_cost));
  return has_plain_run(task) ? as_plain_run(std::move(task), timed_s) : task;
}

}  // namespace

double timed_seconds_of(const Launch& launch) {
  const Sample& sample = primary_sample(launch);
  return double(sample.iterations) * std::accumulate(sample.values.begin(), sample.values.end(), 0.0);
}

Profiler::Profiler(Task task, SamplingMethod method, double run_s, ComparedSources& sources, Launcher& launcher,
                   ComparedProfiles& profiles)
    : task_(as_profiled_run(std::move(task), run_s)),
      arms_{*task_.base_arm, task_.head_arm != nullptr ? *task_.head_arm : *task_.base_arm},
      method_(runs_with_emscripten(arms_[1].suite, arms_[1].listing) ? SamplingMethod::script_hooks : method),
      run_s_(run_s),
      sources_(sources),
      launcher_(launcher),
      profiles_(profiles) {
  // Lockstep can't be sampled. On a shared core, the samples of a whole script would include the other's turns.
  const bool takes_turns = task_.pairing == Pairing::lockstep || method_ == SamplingMethod::script_hooks;
  if (takes_turns && task_.head_arm != nullptr) task_.pairing = Pairing::alternate;
  // Only the program as it was built has debug information; its copies with other layouts don't.
  for (Arm& arm : arms_) arm.suite.layouts.clear();
  task_.held_layouts.reset();
  task_.base_arm = &arms_[0];
  if (task_.head_arm != nullptr) task_.head_arm = &arms_[1];
}

std::unique_ptr<StackSampler> Profiler::make_sampler(bool is_head) {
  std::unique_ptr<StackSampler> sampler = sampler_for_suite();
  sampler->named_modules = sources_.named_modules.folder(is_head);
  return sampler;
}

std::unique_ptr<StackSampler> Profiler::sampler_for_suite() {
  const SuiteKind kind = arms_[1].suite.kind;
  if (runs_with_emscripten(arms_[1].suite, arms_[1].listing)) return std::make_unique<EmscriptenStackSampler>();
  if (method_ == SamplingMethod::script_hooks) return std::make_unique<ProgramStackSampler>(kind);
  if (is_webassembly(arms_[1].listing.lane)) return std::make_unique<HookStackSampler>();
  if (const auto make = language_of(kind).make_stack_sampler) return make();
  return std::make_unique<NativeStackSampler>(sources_.debug_files, kind, method_ == SamplingMethod::symbols);
}

void Profiler::limit_launches(double limit_s) {
  // A whole program does a fixed amount of work, so its slower version needs more of the time.
  const bool is_fixed_work = is_whole_program(arms_[1].suite.kind);
  const double head_share = is_fixed_work ? std::min(0.8, profiles_.ratio / (1 + profiles_.ratio)) : 0.5;
  const bool run_together = task_.pairing == Pairing::twin;
  arms_[0].suite.limit_s = run_together ? limit_s : limit_s * (1 - head_share);
  arms_[1].suite.limit_s = run_together ? limit_s : limit_s * head_share;
}

std::vector<ProfiledLaunch> Profiler::take_round(std::optional<double> limit_s) {
  if (limit_s) limit_launches(*limit_s);
  const std::array samplers = {make_sampler(false), make_sampler(true)};
  const std::vector<Launch> launches =
      launcher_.watched(task_, rounds_, random_, {samplers[0].get(), samplers[1].get()});
  const std::size_t head = launches.size() - 1;
  for (std::size_t side = 0; side <= head; ++side) {
    const Launch& launch = launches[side];
    if (launch.failure.empty()) continue;
    const bool is_out_of_time = limit_s && 1e-9 * double(launch.elapsed_ns) >= 0.9 * arms_[side].suite.limit_s;
    if (is_out_of_time && rounds_ == 0) add_samples(*samplers[head], launches[head], arms_[1].suite.limit_s, true);
    if (is_out_of_time) return {};
    for (std::size_t i = 0; i <= head; ++i) samplers[i]->discard();
    if (head > 0 && task_.pairing == Pairing::twin && separate_if_collided(task_, launches)) return take_round(limit_s);
    throw Error(Exit::benchmark, launch.side + ": " + launch.failure);
  }
  // Some tools don't report how many operations they timed.
  const double min_timed_s = task_.iterations > 0 ? 0 : 0.6 * task_.min_time_s * double(task_.batches);
  std::vector<ProfiledLaunch> round;
  for (std::size_t side = 0; side <= head; ++side) {
    const double timed_s = std::max(timed_seconds_of(launches[side]), min_timed_s);
    round.push_back({launches[side], add_samples(*samplers[side], launches[side], timed_s, side == head)});
  }
  // A calibration only notices long pauses, but the samples show all of them.
  if (rounds_ == 0 && sampled_overrun_ > overrun_factor(task_.call_cost) && task_.operation_s > 0) {
    task_.call_cost = {.timed_s = task_.operation_s, .untimed_s = task_.operation_s * (sampled_overrun_ - 1)};
    task_ = as_profiled_run(std::move(task_), run_s_);
  }
  ++rounds_;
  log_ratio_sum_ += log_ratio_of(launches[0], launches[head]);
  profiles_.is_reproduced = log_ratio_sum_ / double(rounds_) >= std::log(profiles_.ratio) / 3;
  return round;
}

void Profiler::sample_beginning(double limit_s) {
  constexpr double sampled_s = 2.5, min_sampled_s = 0.6;
  Arm& head = arms_[1];
  head.suite.limit_s = std::min(limit_s, head.listing.start_s + sampled_s);
  if (head.suite.limit_s < head.listing.start_s + min_sampled_s || head.suite.kind == SuiteKind::server) return;
  Task alone = task_;
  alone.base = alone.head;
  alone.base_arm = &head;
  alone.head_arm = nullptr;
  const std::unique_ptr<StackSampler> sampler = make_sampler(true);
  add_samples(*sampler, launcher_.watched(alone, 0, random_, {sampler.get(), nullptr}).at(0), head.suite.limit_s, true);
}

StackProfile Profiler::add_samples(StackSampler& sampler, const Launch& launch, double timed_s, bool is_head) {
  StackProfile taken = sampler.take(launch, timed_s * overrun_factor(task_.call_cost));
  for (StackSample& sample : taken.samples) {
    if (sample.running_function.empty()) sample.running_function = name_of_innermost(sample.frames);
  }
  const double overrun = leave_out_untimed_samples(taken, is_head ? sources_.head : sources_.base);
  keep_project_paths(taken, is_head ? sources_.head : sources_.base);
  sampled_overrun_ = std::max(sampled_overrun_, overrun);
  StackProfile& all = is_head ? profiles_.head : profiles_.base;
  for (StackSample sample : taken.samples) {
    for (SourceFrame& frame : sample.frames) frame.file = is_head ? frame.file : sources_.changes.new_path(frame.file);
    profiles_.with_libraries[is_head].push_back(sample);
    std::erase_if(sample.frames, [](const SourceFrame& frame) { return frame.file.empty(); });
    all.samples.push_back(std::move(sample));
  }
  all.seen_share = (all.seen_share * double(rounds_) + taken.seen_share) / double(rounds_ + 1);
  all.elapsed_s += taken.elapsed_s;
  all.has_untimed_work |= taken.has_untimed_work;
  all.program = taken.program;
  return taken;
}

}  // namespace harness
