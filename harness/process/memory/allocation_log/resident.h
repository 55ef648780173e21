// Reads the kernel's count of this process's memory. It runs inside clock_gettime() and munmap(), so it allocates
// nothing.
#pragma once

#include <fcntl.h>

#include <cstdint>
#include <cstring>

#include "harness/process/clocks/fair_clock/system_call.h"

namespace allocation_log {

// Returns the resident bytes that no file backs, or a negative number. Shared anonymous mappings are under RssShmem.
inline std::int64_t read_anonymous_bytes() {
  using harness::address_of, harness::system_call;
  char text[4096];
  const long file = system_call(SYS_openat, AT_FDCWD, address_of("/proc/self/status"), O_RDONLY | O_CLOEXEC);
  if (file < 0) return -1;
  const long size = system_call(SYS_read, file, address_of(text), sizeof text - 1);
  system_call(SYS_close, file);
  text[size > 0 ? size : 0] = 0;
  std::int64_t bytes = 0;
  const char* const keys[] = {"RssAnon:", "RssShmem:"};
  for (const char* const key : keys) {
    const char* at = std::strstr(text, key);
    if (at == nullptr) return -1;
    std::int64_t kibibytes = 0;
    for (; *at != '\n' && *at != 0; ++at)
      kibibytes = *at >= '0' && *at <= '9' ? 10 * kibibytes + (*at - '0') : kibibytes;
    bytes += 1024 * kibibytes;
  }
  return bytes;
}

}  // namespace allocation_log
