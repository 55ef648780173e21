// swarmperf-sweep.so: whenever a benchmarking tool has written a result, it waits until the other version has written
// as many. Each version counts its results by the size of a file. sweep_barrier.h gives the reason.
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <ctime>

#include "harness/process/clocks/fair_clock/system_call.h"

namespace {

using harness::address_of;
using harness::system_call;

const char *own_counter, *other_counter, *result_text, *result_ending;
std::size_t ending_size;  // 0 turns the barrier off.

__attribute__((constructor)) void read_settings() {
  own_counter = std::getenv("SWARMPERF_OWN_COUNTER");
  other_counter = std::getenv("SWARMPERF_OTHER_COUNTER");
  result_text = std::getenv("SWARMPERF_RESULT_TEXT");
  result_ending = std::getenv("SWARMPERF_RESULT_ENDING");
  if (own_counter != nullptr && other_counter != nullptr && result_text != nullptr && result_ending != nullptr)
    ending_size = std::strlen(result_ending);
}

// Checks the size and the ending first, so that a benchmark's own writes cost next to nothing more.
bool is_result(const char* bytes, std::size_t size) {
  constexpr std::size_t max_result_bytes = 8192;
  return ending_size > 0 && size >= ending_size && size <= max_result_bytes &&
         std::memcmp(bytes + size - ending_size, result_ending, ending_size) == 0 &&
         memmem(bytes, size, result_text, std::strlen(result_text)) != nullptr;
}

long open_counter(const char* path) {
  return system_call(SYS_openat, AT_FDCWD, address_of(path), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
}

void wait_for_other_version() {
  constexpr timespec pause = {0, 500'000};
  constexpr int max_pauses = 4000;  // The other version may have crashed.
  const long own = open_counter(own_counter), other = open_counter(other_counter);
  system_call(SYS_write, own, address_of("."), 1);
  const long results = system_call(SYS_lseek, own, 0, SEEK_END);
  for (int pauses = 1; ending_size > 0 && system_call(SYS_lseek, other, 0, SEEK_END) < results; ++pauses) {
    if (pauses == max_pauses) ending_size = 0;
    system_call(SYS_nanosleep, address_of(&pause));
  }
  system_call(SYS_close, own);
  system_call(SYS_close, other);
}

}  // namespace

extern "C" __attribute__((visibility("default"))) ssize_t write(int fd, const void* buf, std::size_t n) {
  const long written = system_call(SYS_write, fd, address_of(buf), long(n));
  if (written < 0) {
    errno = int(-written);
    return -1;
  }
  if (is_result(static_cast<const char*>(buf), std::size_t(written))) wait_for_other_version();
  return written;
}
