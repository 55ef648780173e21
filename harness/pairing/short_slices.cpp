#include "harness/pairing/short_slices.h"

#include <sched.h>
#include <sys/prctl.h>

#include <chrono>

namespace harness {

ShortSlices::ShortSlices(int core)
    : sleeper_([core](const std::stop_token& stop) {
        constexpr std::chrono::microseconds slice(250);
        cpu_set_t cores;
        CPU_ZERO(&cores);
        CPU_SET(std::size_t(core), &cores);
        if (sched_setaffinity(0, sizeof cores, &cores) != 0) return;
        prctl(PR_SET_TIMERSLACK, 1);
        while (!stop.stop_requested()) std::this_thread::sleep_for(slice);
      }) {}

}  // namespace harness
