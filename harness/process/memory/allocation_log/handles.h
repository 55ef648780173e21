// Counts the open files and the threads of this process. It runs inside clock_gettime(), so it allocates nothing, and
// takes the same time however many there are.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>

#include "harness/process/clocks/fair_clock/system_call.h"
#include "harness/process/memory/allocation_log/layout.h"

namespace allocation_log {

// Linux hands out the lowest free descriptor. After the gaps that temporary files have left, the next one therefore
// rises with each file that stays open.
inline Handles count_handles() {
  using harness::address_of, harness::system_call;
  constexpr int max_gaps = 32;
  Handles handles;
  struct stat status {};
  if (system_call(SYS_newfstatat, AT_FDCWD, address_of("/proc/self/task"), address_of(&status)) == 0)
    handles.threads = std::int32_t(status.st_nlink);
  long probes[max_gaps] = {system_call(SYS_openat, AT_FDCWD, address_of("/"), O_PATH | O_CLOEXEC)};
  long newest = probes[0] - 1;
  for (int i = 1; i < max_gaps; ++i) {
    probes[i] = system_call(SYS_fcntl, probes[0], F_DUPFD_CLOEXEC);
    if (probes[i] > probes[i - 1] + 1) newest = probes[i] - 1;
  }
  for (const long probe : probes) {
    if (probe >= 0) system_call(SYS_close, probe);
    if (probe == -EMFILE) handles.is_out_of_files = 1;
  }
  handles.files = std::int32_t(probes[max_gaps - 1]);
  handles.is_newest_a_socket = system_call(SYS_fstat, newest, address_of(&status)) == 0 && S_ISSOCK(status.st_mode);
  return handles;
}

}  // namespace allocation_log
