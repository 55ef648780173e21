// Samples call stacks with their source lines while a benchmark runs. Each language has a sampler (language.h), and all
// of them deliver the same kind of profile, which extra_time.h compares.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/profile/sampled_runtime.h"
#include "harness/support/temporary.h"

namespace harness {

// An inlined function has a frame of its own.
struct SourceFrame {
  std::string function = {};
  std::string file = {};  // as the compiler or runtime names it; "" if unknown
  int line = 0;           // 0 if unknown
};

// Stands for the file of a function in a WebAssembly module, because V8 only knows the function's name.
inline constexpr const char* webassembly_file = "WebAssembly";
// Stands for all functions of a module without names. Otherwise, the script that calls them would get their time.
inline constexpr const char* unnamed_webassembly_function = "unnamed_wasm_function";

// Identical samples may share an entry.
struct StackSample {
  std::vector<SourceFrame> frames = {};  // innermost first
  double weight = 1;                     // proportional to the time that the sample represents
  std::size_t count = 1;
  // The function whose own time this is, if that isn't the innermost frame. Inlined code counts for its caller, so this
  // function may have several of the innermost frames.
  std::string running_function = {};
  std::size_t running_frames = 1;
};

struct StackProfile {
  std::vector<StackSample> samples = {};
  // The fraction of the measured time that the samples represent. A sampler that can't determine the fraction reports a
  // number that is proportional to it.
  double seen_share = 1;
  bool has_untimed_work = false;  // Many of the samples may come from the benchmark's setup.
  std::string program = {};       // the executable or library with the most samples, if any
  // If this is set, the weights are seconds of this time. They may add up to more, because processes overlap.
  double elapsed_s = 0;
  // Only samples of machine code have these.
  std::size_t lost = 0;
  std::optional<Runtime> runtime = {};
  std::string why_empty = {};
};

// Returns the weight that stands for the benchmark's whole time.
double total_weight(const StackProfile& profile);

class StackSampler : public Tap {
 public:
  // Returns the profile once the launch has ended. The benchmark was timed for about `timed_s`.
  virtual StackProfile take(const Launch& launch, double timed_s) = 0;
  // Cleans up after a launch whose samples aren't taken.
  virtual void discard() {}

  std::string named_modules;  // as in NamedModules::folder()
};

// Asks a hook inside the suite to sample, by setting SWARMPERF_STACKS to the name of a file. The hook appends a line of
// JSON for each stack: {"seconds": 0.004, "count": 4, "frames": [["parse", "/src/a.py", 12], ...]}. A line such as
// {"overhead": 0.02} has seconds that the hook itself took.
class HookStackSampler : public StackSampler {
 public:
  Command instead_of(const Command& command) override;
  void started() override {}
  StackProfile take(const Launch& launch, double timed_s) override;

 protected:
  const std::string& folder() const { return folder_.path; }
  double overhead_s() const { return overhead_s_; }  // take() reads it.

 private:
  const TemporaryFolder folder_;
  double overhead_s_ = 0;
};

// Warming up and searching for the number of iterations can double the time of a run. If the sampled time exceeds the
// measured time by more than this factor, it means that the process does other work, too.
inline constexpr double most_sampled_per_timed = 2.5;

}  // namespace harness
