#include "harness/process/clocks/fair_clock/line.h"

#include <fcntl.h>

#include "harness/process/clocks/fair_clock/system_call.h"

namespace fair_clock {
namespace {

constexpr int max_digits = 20;

char* write_number(char* at, std::int64_t number) {
  char digits[max_digits];
  int count = 0;
  do digits[count++] = char('0' + number % 10);
  while ((number /= 10) > 0);
  while (count > 0) *at++ = digits[--count];
  return at;
}

}  // namespace

void add_line(const char* file, std::initializer_list<std::int64_t> numbers) {
  using harness::address_of;
  using harness::system_call;
  char line[4 * (max_digits + 1)], *at = line;
  for (const std::int64_t number : numbers) {
    at = write_number(at, number < 0 ? 0 : number);
    *at++ = ' ';
  }
  at[-1] = '\n';
  const long fd = system_call(SYS_openat, AT_FDCWD, address_of(file), O_WRONLY | O_APPEND | O_CLOEXEC);
  if (fd < 0) return;
  system_call(SYS_write, fd, address_of(line), at - line);
  system_call(SYS_close, fd);
}

}  // namespace fair_clock
