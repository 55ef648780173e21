// swarmperf-launch REPORT FILE ARGUMENTS...: starts FILE, waits for it, and writes its resource usage to the file
// descriptor REPORT. ARGUMENTS begin with the program's name. On Linux, a process's peak memory is at least what its
// parent held when it was started, because fork() inherits the high-water mark and exec() keeps it. So programs
// are started by this launcher, which is smaller than all of them, and not by the harness, which is larger than most.
// It also kills any daemons that a program leaves behind, and the program with all its descendants if the harness dies.
//
// It runs for every launch, so it avoids the C library, whose startup queries the CPU's features. In a virtual machine
// that takes 0.5 ms, four times as long as this whole program. It therefore supports only Linux on x86-64 and aarch64.
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <ctime>

#include "harness/process/clocks/fair_clock/line.h"
#include "harness/process/clocks/fair_clock/summary.h"
#include "harness/process/clocks/fair_clock/system_call.h"
#include "harness/process/starting/launch/report.h"

namespace {

using harness::address_of;
using harness::system_call;

#ifdef __aarch64__
long fork_process() { return system_call(SYS_clone, SIGCHLD); }  // aarch64 has no fork system call
asm(".globl _start\n_start: mov x0, sp\n and sp, x0, #-16\n bl launch\n");
#else
long fork_process() { return system_call(SYS_fork); }
asm(".globl _start\n_start: mov %rsp, %rdi\n and $-16, %rsp\n call launch\n");
#endif
[[noreturn]] void exit_process(int code) {
  while (true) system_call(SYS_exit_group, code);
}

// The kernel's struct sigaction.
struct SignalAction {
  std::uintptr_t handler, flags, restorer, mask;
};

// These are static, so that they're zeroed without a memset().
harness::LaunchReport report;
SignalAction ignore_action, original_action, kill_tree_action;

std::int64_t now_ns() {
  timespec now;
  system_call(SYS_clock_gettime, CLOCK_MONOTONIC, address_of(&now));
  return now.tv_sec * 1'000'000'000LL + now.tv_nsec;
}

// The time that a process's main thread spent on a processor, and waiting for one. Linux keeps these counters until the
// process is reaped (see the kernel's Documentation/scheduler/sched-stats.rst).
struct SchedulerTimes {
  std::int64_t ran_ns, waited_ns;
};

SchedulerTimes scheduler_times(long process) {
  char path[40] = "/proc/", digits[20], text[96];
  char* end = path + 6;
  int count = 0;
  for (long rest = process; rest > 0; rest /= 10) digits[count++] = char('0' + rest % 10);
  while (count > 0) *end++ = digits[--count];
  for (const char* c = "/schedstat"; *c != 0; ++c) *end++ = *c;
  *end = 0;
  const long file = system_call(SYS_openat, AT_FDCWD, address_of(path), O_RDONLY);
  const long size = system_call(SYS_read, file, address_of(text), sizeof text);
  system_call(SYS_close, file);
  std::int64_t numbers[2] = {0, 0};
  int field = 0;
  for (long i = 0; i < size && field < 2; ++i) {
    if (text[i] < '0' || text[i] > '9') {
      ++field;
    } else {
      numbers[field] = 10 * numbers[field] + (text[i] - '0');
    }
  }
  return {numbers[0], numbers[1]};
}

std::int64_t ns_of(const timeval& time) { return time.tv_sec * 1'000'000'000LL + time.tv_usec * 1000LL; }

const char* environment_value(const char* name, char** environment) {
  for (; *environment != nullptr; ++environment) {
    const char *variable = *environment, *expected = name;
    while (*expected != 0 && *variable == *expected) ++variable, ++expected;
    if (*expected == 0 && *variable == '=') return variable + 1;
  }
  return nullptr;
}

// Kills the daemons that a program left behind in any group or session; they have been reparented to this process. If
// there are none, this costs one system call.
void kill_daemons() {
  constexpr int max_rounds = 1000;  // a daemon may start another one
  for (int round = 0; round < max_rounds; ++round) {
    long ended = 0;
    while ((ended = system_call(SYS_wait4, -1, 0, WNOHANG, 0)) > 0) continue;
    if (ended < 0) return;  // no children are left
    char text[4096];
    const long file = system_call(SYS_openat, AT_FDCWD, address_of("/proc/thread-self/children"), O_RDONLY);
    const long size = system_call(SYS_read, file, address_of(text), sizeof text);
    system_call(SYS_close, file);
    if (size <= 0) return;
    long process = 0;
    for (long i = 0; i < size; ++i) {
      if (text[i] != ' ') {
        process = 10 * process + (text[i] - '0');
        continue;
      }
      system_call(SYS_kill, process, SIGKILL);
      process = 0;
    }
    system_call(SYS_wait4, -1, 0, 0, 0);
  }
}

[[noreturn]] void kill_tree(int /*signal*/) {
  kill_daemons();
  system_call(SYS_kill, -system_call(SYS_getpid), SIGKILL);  // the group, in case the kernel doesn't list children
  exit_process(128 + SIGKILL);
}

// The harness arranged for this process to get SIGKILL if the harness dies, but that would leave the program's children
// running. This switches to a signal whose handler kills the whole tree.
void kill_tree_if_harness_dies() {
  constexpr std::uintptr_t has_restorer = 0x04000000;  // x86-64 requires one, although the handler never returns
  kill_tree_action.handler = kill_tree_action.restorer = reinterpret_cast<std::uintptr_t>(&kill_tree);
  kill_tree_action.flags = has_restorer;
  system_call(SYS_rt_sigaction, harness::kill_tree_signal, address_of(&kill_tree_action), 0,
              sizeof kill_tree_action.mask);
  system_call(SYS_prctl, PR_SET_PDEATHSIG, harness::kill_tree_signal);
}

void write_report(int report_fd) { system_call(SYS_write, report_fd, address_of(&report), sizeof report); }

[[noreturn]] void exec_program(int report_fd, const char** command, char** environment, long launcher) {
  system_call(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (system_call(SYS_getppid) != launcher) exit_process(127);  // the launcher has already died
  system_call(SYS_rt_sigaction, SIGTERM, address_of(&original_action), 0, sizeof original_action.mask);
  long result = system_call(SYS_execve, address_of(command[0]), address_of(command + 1), address_of(environment));
  if (result == -ENOEXEC) {  // a script without #!, which execvp() also runs with the shell
    command[1] = command[0];
    command[0] = "/bin/sh";
    result = system_call(SYS_execve, address_of(command[0]), address_of(command), address_of(environment));
  }
  report.error = int(-result);
  report.status = harness::not_started;
  write_report(report_fd);  // the harness reads only the first report
  exit_process(127);
}

}  // namespace

// `stack` is the kernel's initial stack: argc, the arguments, a null pointer, and the environment.
extern "C" [[noreturn]] void launch(long* stack) {
  const long argument_count = stack[0];
  auto* const arguments = reinterpret_cast<char**>(stack + 1);
  if (argument_count < 4) exit_process(2);
  int report_fd = 0;
  for (const char* digit = arguments[1]; *digit != 0; ++digit) report_fd = 10 * report_fd + (*digit - '0');
  system_call(SYS_fcntl, report_fd, F_SETFD, FD_CLOEXEC);
  ignore_action.handler = reinterpret_cast<std::uintptr_t>(SIG_IGN);
  // SIGTERM is sent to the whole group. The launcher ignores it, and exits after its child.
  system_call(SYS_rt_sigaction, SIGTERM, address_of(&ignore_action), address_of(&original_action),
              sizeof ignore_action.mask);
  system_call(SYS_prctl, PR_SET_CHILD_SUBREAPER, 1);
  kill_tree_if_harness_dies();
  const long launcher = system_call(SYS_getpid);
  const std::int64_t started_ns = now_ns();
  const long child = fork_process();
  if (child == 0)
    exec_program(report_fd, const_cast<const char**>(arguments + 2), arguments + argument_count + 1, launcher);
  if (child < 0) exit_process(1);
  // From here on, the launcher only waits for a processor after the child has ended. Its earlier waits overlap time
  // in which the child waited or ran.
  const std::int64_t waited_before_ns = scheduler_times(launcher).waited_ns;
  while (system_call(SYS_waitid, P_PID, child, 0, WEXITED | WNOWAIT) == -EINTR) continue;
  report.elapsed_ns = now_ns() - started_ns;
  const SchedulerTimes child_times = scheduler_times(child);
  const std::int64_t waited_ns = child_times.waited_ns + scheduler_times(launcher).waited_ns - waited_before_ns;
  while (system_call(SYS_wait4, child, address_of(&report.status), 0, address_of(&report.used)) == -EINTR) continue;
  if (const char* const file = environment_value(fair_clock::waiting_variable, arguments + argument_count + 1)) {
    const std::int64_t total_cpu_ns = ns_of(report.used.ru_utime) + ns_of(report.used.ru_stime);
    fair_clock::add_line(file, {child_times.ran_ns, total_cpu_ns - child_times.ran_ns, waited_ns});
  }
  write_report(report_fd);
  kill_daemons();
  exit_process(0);
}
