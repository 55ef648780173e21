// Takes samples where the kernel refuses perf_event_open, as Debian, Ubuntu, Docker and GitHub's runners do for
// ordinary users. Every millisecond, it briefly stops each running thread, as a debugger would. Nothing is loaded into
// the program, so this also works for Go and for static executables.
#pragma once

#include <atomic>
#include <string>
#include <thread>

#include "harness/profile/sampler.h"

namespace harness {

class PtraceSampler {
 public:
  // Returns why this sampler can't work here, or "".
  static std::string obstacle();

  // Watches the process, which must have only one thread so far, and all that it starts. It mustn't be our own child,
  // because whoever waits for a child would also be told of its stops. Throws Error(no_verdict) if it can't be traced.
  PtraceSampler(int process, SampledMoment moment);
  ~PtraceSampler();

  // Returns all samples, once the process has ended.
  Watched take();

 private:
  void stop_tracing();

  Watched watched_;
  std::atomic<bool> has_ended_ = false;
  std::thread tracer_;  // The kernel only takes requests from the thread that attached.
};

}  // namespace harness
