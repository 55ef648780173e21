// Profiles a benchmark round by round, in one version or in two. `profile` shows these samples, and the cause of a
// slowdown is read from them (cause_reading.h).
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <vector>

#include "harness/profile/compared_sources.h"

namespace harness {

enum class SamplingMethod {
  usual,         // the sampler of the suite's language, or else the kernel's samples with debug information
  symbols,       // the kernel's samples, for a program without debug information
  script_hooks,  // the hooks of interpreters, for a whole program
};

struct ProfiledLaunch {
  Launch launch;
  StackProfile stacks;  // Only the project's own frames have a file.
};

// Returns how long the launch timed its benchmark.
double timed_seconds_of(const Launch& launch);

class Profiler {
 public:
  // Each launch times the calibrated task for about `run_s`, unless it's a whole program. The samples of all
  // rounds are added to `profiles`.
  Profiler(Task task, SamplingMethod method, double run_s, ComparedSources& sources, Launcher& launcher,
           ComparedProfiles& profiles);
  Profiler(const Profiler&) = delete;  // The task points to this object's arms.

  // Launches each version once, and returns base and head, or the only one. With `limit_s`, it returns nothing if that
  // time runs out. Throws Error(benchmark) if a launch fails.
  std::vector<ProfiledLaunch> take_round(std::optional<double> limit_s = {});
  // Samples only the new version, and ends it early. That may miss the slow part, so it's only good for suspects.
  void sample_beginning(double limit_s);

 private:
  std::unique_ptr<StackSampler> make_sampler(bool is_head);
  std::unique_ptr<StackSampler> sampler_for_suite();
  void limit_launches(double limit_s);
  StackProfile add_samples(StackSampler& sampler, const Launch& launch, double timed_s, bool is_head);

  Task task_;
  std::array<Arm, 2> arms_;  // base, head
  const SamplingMethod method_;
  const double run_s_;
  double sampled_overrun_ = 1;  // how many times as long the benchmark runs as it is timed
  ComparedSources& sources_;
  Launcher& launcher_;
  Random random_;
  ComparedProfiles& profiles_;
  std::int64_t rounds_ = 0;
  double log_ratio_sum_ = 0;
};

}  // namespace harness
