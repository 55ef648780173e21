#include "harness/process/clocks/fair_clock/warm_up_jump.h"

#include <fcntl.h>

#include <cstdlib>
#include <cstring>

#include "harness/process/clocks/fair_clock/system_call.h"
#include "harness/process/clocks/fair_clock/thread_time.h"

namespace fair_clock {

bool may_jump = false;

namespace {

thread_local bool is_waiting_to_jump;  // Only the main thread jumps, and only once.
std::int64_t short_second_ns, first_reading_ns, last_reading_ns, first_write_count;

std::int64_t leading_number(const char* text) {
  std::int64_t number = 0;
  for (; *text >= '0' && *text <= '9'; ++text) number = 10 * number + (*text - '0');
  return number;
}

__attribute__((constructor)) void read_short_second() {
  const char* const value = std::getenv(short_second_variable);
  short_second_ns = value == nullptr ? 0 : leading_number(value);
  may_jump = is_waiting_to_jump = short_second_ns > 0;
}

// Returns how often this thread has called write(), or 0 if the kernel doesn't say.
std::int64_t write_count() {
  using harness::address_of;
  using harness::system_call;
  constexpr char label[] = "syscw: ";
  char text[256];
  const long fd = system_call(SYS_openat, AT_FDCWD, address_of("/proc/thread-self/io"), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return 0;
  const long size = system_call(SYS_read, fd, address_of(text), sizeof text - 1);
  system_call(SYS_close, fd);
  text[size > 0 ? size : 0] = '\0';
  const char* const found = std::strstr(text, label);
  return found == nullptr ? 0 : leading_number(found + sizeof label - 1);
}

}  // namespace

std::int64_t jump_during_warm_up(std::int64_t now_ns) {
  if (!is_waiting_to_jump) return 0;
  if (first_reading_ns == 0) {
    first_reading_ns = last_reading_ns = now_ns;
    first_write_count = write_count();
  }
  const std::int64_t elapsed_ns = now_ns - first_reading_ns, interval_ns = now_ns - last_reading_ns;
  last_reading_ns = now_ns;
  // iter_batched() divides a batch into twenty intervals. Far shorter ones may be timeouts of the benchmark itself.
  if (elapsed_ns <= short_second_ns || interval_ns < elapsed_ns / 100) return 0;
  is_waiting_to_jump = false;
  // criterion prints a line before its warm-up and another one after it. A later jump would spoil a sample.
  if (elapsed_ns >= second_ns || first_write_count == 0 || write_count() != first_write_count) return 0;
  const std::int64_t jump_ns = elapsed_ns * second_ns / short_second_ns - elapsed_ns;
  set_forward(jump_ns);
  return jump_ns;
}

}  // namespace fair_clock
