// Where a process spends its processor time: every millisecond of it the kernel takes a sample of the instruction that
// runs (perf_event_open(2), by its software clock, because virtual machines have no counters). Each costs an interrupt,
// on a virtual machine some 3 % in all. A shell holds the process until it is watched, so that nothing of it is missed.
// If the kernel refuses, ptrace_sampler.h takes the samples.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/profile/perf_map.h"

namespace harness {

inline constexpr double sample_period_s = 0.001;              // of processor time
inline constexpr std::uint32_t copied_stack_bytes = 8 << 10;  // what `perf record --call-graph dwarf` copies, too

// One sample.
struct Hit {
  std::uint64_t address = 0;
  double at_s = 0;            // CLOCK_MONOTONIC
  bool in_kernel = false;     // seen only where the kernel lets us
  int process = 0;            // the watched one, or one that it started
  std::string function = {};  // where more than the address tells which one it is
};

// Executable memory of the process: [start, end) comes from `file` at `offset`.
struct Mapping {
  std::uint64_t start = 0, end = 0, offset = 0;
  std::string file;  // or such as "[vdso]"; "//anon" for code that was made while it ran
  int process = 0;
};

// What tells who called: registers and the top of the stack when a sample was taken.
struct StackCopy {
  std::size_t hit = 0;                        // its place among the hits
  std::vector<std::uint64_t> registers = {};  // in DWARF's order; the last one is the address of the instruction
  std::uint64_t address = 0;                  // of the bytes
  std::string bytes = {};
  std::vector<std::uint64_t> calls = {};  // once they are followed
  double periods = 1;                     // how many hits it stands for
};

// A thread got or lost a processor, or ended. One that was only preempted stays runnable.
struct ThreadSwitch {
  double at_s = 0;  // CLOCK_MONOTONIC
  int thread = 0;
  bool is_runnable = false;
};

struct Watched {
  std::vector<Hit> hits;
  std::vector<Mapping> mappings;
  std::vector<StackCopy> stacks = {};  // of every hit, or evenly chosen ones of a long launch
  std::size_t lost = 0;                // samples that the kernel had no room for
  std::map<int, int> parents = {};     // of the processes that were started meanwhile
  std::map<int, PerfMap> made = {};    // code that each process made while it ran, where that has names
  std::vector<ThreadSwitch> switches = {};
  std::size_t hits_per_stack = 1;

  bool wants_stack(std::size_t hit) const { return hit % hits_per_stack == 0; }
  // Drops every other stack if there are too many.
  void add_stack(StackCopy copy);
};

class PtraceSampler;

// With `crash`, there's only a stack for each fatal signal and each call of exit(), in their order. That needs ptrace.
enum class SampledMoment { each_period, crash };

class Sampler final : public Tap {
 public:
  explicit Sampler(SampledMoment moment = SampledMoment::each_period);
  ~Sampler() override;
  // Returns why neither perf_event_open nor ptrace can take samples here, or "".
  static std::string obstacle();
  // Throws Error(no_verdict) where the kernel does not let us watch.
  Command instead_of(const Command& command) override;
  void started() override;
  // All samples; call it once the launch has ended.
  Watched take();

 private:
  class Ring;
  static std::string perf_obstacle();
  void close_pipes();
  void read_rings();
  void keep_reading();

  const SampledMoment moment_;
  std::vector<int> cores_;
  int its_number_[2] = {-1, -1}, go_[2] = {-1, -1};  // pipes: the shell tells its process number, then waits
  int process_ = 0;
  std::vector<std::unique_ptr<Ring>> rings_;
  std::unique_ptr<PtraceSampler> tracer_;  // in place of the rings
  Watched watched_;
  std::atomic<bool> has_ended_ = false;
  std::thread reader_;  // the kernel's room is full after a twentieth of a second
};

}  // namespace harness
