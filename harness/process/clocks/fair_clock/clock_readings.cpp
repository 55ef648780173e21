#include "harness/process/clocks/fair_clock/clock_readings.h"

#include <fcntl.h>

#include <cstddef>
#include <cstdlib>

#include "harness/process/clocks/fair_clock/system_call.h"
#include "harness/process/clocks/fair_clock/thread_time.h"

namespace fair_clock {

bool keeps_readings = false;

namespace {

constexpr std::size_t max_intervals = 1 << 18;  // twice as many as 50 benchmarks with 1200 samples need

std::int64_t intervals[max_intervals];  // untouched pages take no memory
std::size_t interval_count;
IntervalFilter interval_filter;
const char* readings_file;
thread_local bool is_main_thread;

__attribute__((constructor)) void find_readings_file() {
  readings_file = std::getenv(readings_variable);
  keeps_readings = is_main_thread = readings_file != nullptr;
}

__attribute__((destructor)) void write_readings() {
  using harness::address_of;
  using harness::system_call;
  if (interval_count == 0) return;
  const long fd = system_call(SYS_openat, AT_FDCWD, address_of(readings_file),
                              O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (fd < 0) return;
  system_call(SYS_write, fd, address_of(intervals), long(interval_count * sizeof intervals[0]));
  system_call(SYS_close, fd);
}

int trials_to_shorten = 2;
constexpr std::int64_t longest_trial_ns = second_ns / 2;
ResolutionTrialDetector trial_detector;

}  // namespace

bool keep_reading(std::int64_t now_ns) {
  if (!is_main_thread) return false;
  const std::int64_t interval_ns = interval_filter.until(now_ns);
  if (interval_ns != 0 && interval_count < max_intervals) intervals[interval_count++] = interval_ns;
  if (trials_to_shorten == 0 || !trial_detector.end_with_reading(interval_filter.follows_a_pause())) return false;
  --trials_to_shorten;
  set_forward(longest_trial_ns);
  return true;
}

}  // namespace fair_clock
