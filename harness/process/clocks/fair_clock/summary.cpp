#include "harness/process/clocks/fair_clock/summary.h"

#include <dlfcn.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include <algorithm>
#include <climits>
#include <cstdlib>
#include <cstring>

#include "harness/process/clocks/fair_clock/line.h"
#include "harness/process/clocks/fair_clock/system_call.h"
#include "harness/process/clocks/fair_clock/thread_time.h"

namespace fair_clock {
namespace {

using harness::address_of;
using harness::system_call;

const char* summary_file;
const char* measuring_thread_name;  // null if it's unknown
ThreadActivity busiest;             // the clock-reading thread with the most CPU time
ThreadActivity measuring;           // the thread that is assumed to measure
long measuring_rank = LONG_MAX;
long original_pid;             // keeps a forked child from reporting for its parent
std::int64_t pre_exec_cpu_ns;  // CPU time of other threads and children before exec(), as in a shell script that ends
                               // with `exec`

__attribute__((constructor)) void init_summary() {
  summary_file = std::getenv(summary_variable);
  if (summary_file == nullptr) return;
  measuring_thread_name = std::getenv(thread_variable);
  original_pid = system_call(SYS_getpid);
  timespec own = {};
  kernel_clock(CLOCK_THREAD_CPUTIME_ID, &own);
  pre_exec_cpu_ns = processor_time_ns() - ns_of(own);
}

// Linux limits a thread's name to 15 bytes. Java keeps the beginning, and newer versions drop the middle.
bool has_measuring_thread_name() {
  constexpr std::size_t prefix_length = 6;
  if (measuring_thread_name == nullptr) return false;
  char name[16] = {};
  system_call(SYS_prctl, PR_GET_NAME, address_of(name));
  return std::strncmp(name, measuring_thread_name, prefix_length) == 0;
}

// Ranks the calling thread. The clock-reading thread with the lowest rank is assumed to measure. Threads are ranked in
// order of creation, with 0 for the main thread, and a thread with the given name comes first.
long thread_rank() {
  if (has_measuring_thread_name()) return -1;
  // Thread ids wrap around after a few million. The difference is then negative, and the cast makes it large.
  return std::uint32_t(system_call(SYS_gettid) - original_pid);
}

// Before version 17, the JVM gets clock_gettime directly from librt, which bypasses this library. Only newer versions
// export the symbol below.
bool reads_another_clock() {
  void* const jvm = dlopen("libjvm.so", RTLD_LAZY | RTLD_NOLOAD);
  return jvm != nullptr && dlsym(jvm, "JVM_ReferenceRefersTo") == nullptr;
}

__attribute__((destructor)) void write_summary() {
  if (summary_file == nullptr || system_call(SYS_getpid) != original_pid) return;
  if (reads_another_clock()) busiest = {};
  if (busiest.ran_ns > 0) behind_ns();  // updates the counters, in case this thread is the busiest
  const char* const path = summary_file;
  summary_file = nullptr;
  const std::int64_t others_ns = processor_time_ns() - busiest.ran_ns;
  add_line(path, {busiest.ran_ns, std::max(busiest.blocked_ns, measuring.blocked_ns), others_ns});
}

}  // namespace

bool is_summed_up() { return summary_file != nullptr; }

void sum_up(const ThreadActivity& thread) {
  if (thread.ran_ns >= busiest.ran_ns) busiest = thread;
  if (!thread.has_read_before) return;
  const long rank = thread_rank();
  if (rank > measuring_rank) return;
  measuring_rank = rank;
  measuring = thread;
}

std::int64_t processor_time_ns() {
  timespec own = {};
  system_call(SYS_clock_gettime, CLOCK_PROCESS_CPUTIME_ID, address_of(&own));
  rusage children = {};
  system_call(SYS_getrusage, RUSAGE_CHILDREN, address_of(&children));
  const auto children_ns = (children.ru_utime.tv_sec + children.ru_stime.tv_sec) * second_ns +
                           (children.ru_utime.tv_usec + children.ru_stime.tv_usec) * 1000;
  return ns_of(own) + children_ns - pre_exec_cpu_ns;
}

}  // namespace fair_clock

// Shells exit through _exit(), which skips destructors.
extern "C" __attribute__((visibility("default"))) void _exit(int code) {
  fair_clock::write_summary();
  while (true) harness::system_call(SYS_exit_group, code);
}
