#include "harness/profile/ptrace_sampler.h"

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <ctime>
#include <future>
#include <map>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "harness/process/machine/machine.h"
#include "harness/process/starting/file_descriptor.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"

#ifndef sigev_notify_thread_id  // glibc only has this name since 2.41
#define sigev_notify_thread_id _sigev_un._tid
#endif

namespace harness {
namespace {

constexpr auto tick_period_ns = std::int64_t(1e9 * sample_period_s);

double tracer_clock_s() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

// Returns "" if the thread is gone.
std::string read_thread_file(int thread, const char* name, std::size_t max_bytes = 512, std::uint64_t offset = 0) {
  const FileDescriptor file(open(fmt::format("/proc/{0}/task/{0}/{1}", thread, name).c_str(), O_RDONLY | O_CLOEXEC));
  std::string bytes(max_bytes, '\0');
  bytes.resize(std::size_t(std::max<ssize_t>(0, pread(file.get(), bytes.data(), max_bytes, off_t(offset)))));
  return bytes;
}

struct ScheduledTime {
  std::int64_t cpu_ns = 0;
  std::int64_t slices = 0;  // how often the thread got a processor
};

ScheduledTime scheduled_time_of(int thread) {
  ScheduledTime time;
  std::int64_t waited_ns = 0;
  std::istringstream(read_thread_file(thread, "schedstat")) >> time.cpu_ns >> waited_ns >> time.slices;
  return time;
}

// Returns whether a stopped thread is at the end of a system call whose purpose is to wait.
bool returns_from_waiting(int thread) {
  constexpr long waiting_calls[] = {SYS_futex,    SYS_nanosleep, SYS_clock_nanosleep, SYS_epoll_pwait, SYS_ppoll,
                                    SYS_pselect6, SYS_wait4,     SYS_waitid,          SYS_sched_yield, SYS_accept4,
#ifdef SYS_poll
                                    SYS_poll,     SYS_select,    SYS_epoll_wait
#endif
  };
  return std::ranges::count(waiting_calls, std::atol(read_thread_file(thread, "syscall").c_str())) > 0;
}

// Returns a stopped thread's registers and the top of its stack, or no registers if they can't be read.
StackCopy copy_stack_of(int thread) {
  StackCopy copy;
#if defined(__x86_64__) || defined(__aarch64__)
  user_regs_struct r = {};
  iovec into = {&r, sizeof r};
  if (ptrace(PTRACE_GETREGSET, thread, long(NT_PRSTATUS), &into) != 0 || into.iov_len != sizeof r) return copy;
#ifdef __x86_64__
  copy.registers = {r.rax, r.rdx, r.rcx, r.rbx, r.rsi, r.rdi, r.rbp, r.rsp, r.r8,
                    r.r9,  r.r10, r.r11, r.r12, r.r13, r.r14, r.r15, r.rip};
  copy.address = r.rsp;
#else
  copy.registers.assign(std::begin(r.regs), std::end(r.regs));
  copy.registers.insert(copy.registers.end(), {r.sp, r.pc});
  copy.address = r.sp;
#endif
#endif
  copy.bytes = read_thread_file(thread, "mem", copied_stack_bytes, copy.address);
  return copy;
}

// Interrupts the waits of the thread that creates it, once in each sampling period.
class SamplingTimer {
 public:
  SamplingTimer() {
    struct sigaction action = {};  // without SA_RESTART
    action.sa_handler = [](int) {};
    sigaction(SIGRTMIN, &action, nullptr);
    sigemptyset(&action.sa_mask);
    sigaddset(&action.sa_mask, SIGRTMIN);
    pthread_sigmask(SIG_UNBLOCK, &action.sa_mask, nullptr);
    sigevent event = {};
    event.sigev_notify = SIGEV_THREAD_ID;
    event.sigev_signo = SIGRTMIN;
    event.sigev_notify_thread_id = int(syscall(SYS_gettid));
    if (timer_create(CLOCK_MONOTONIC, &event, &timer_) != 0)
      throw Error(Exit::no_verdict, fmt::format("cannot take a profile: timer_create: {}", std::strerror(errno)));
    const itimerspec periodic = {{0, tick_period_ns}, {0, tick_period_ns}};
    timer_settime(timer_, 0, &periodic, nullptr);
  }
  SamplingTimer(const SamplingTimer&) = delete;
  SamplingTimer& operator=(const SamplingTimer&) = delete;
  ~SamplingTimer() { timer_delete(timer_); }

 private:
  timer_t timer_ = {};
};

class SamplingTracer {
 public:
  SamplingTracer(int process, SampledMoment moment, Watched& watched)
      : first_process_(process), awaits_crash_(moment == SampledMoment::crash), watched_(watched) {
    constexpr long follow_all = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC;
    if (ptrace(PTRACE_SEIZE, process, nullptr, follow_all | (awaits_crash_ ? long(PTRACE_O_TRACEEXIT) : 0)) != 0)
      throw Error(Exit::no_verdict, fmt::format("cannot take a profile: ptrace: {}", std::strerror(errno)));
    threads_[process] = {.process = process, .sampled_cpu_ns = scheduled_time_of(process).cpu_ns};
  }

  void run_until(const std::atomic<bool>& has_ended) {
    for (double last_tick_s = 0; !has_ended;) {
      int status = 0;
      const int id = waitpid(-1, &status, __WALL | __WNOTHREAD);
      if (id < 0 && errno != EINTR) return;  // All processes have ended.
      if (id > 0 && WIFSTOPPED(status)) {
        handle_stop(id, status);
      } else if (id > 0) {
        watched_.switches.push_back({tracer_clock_s(), id, false});
        threads_.erase(id);
      }
      if (awaits_crash_) continue;
      // The timer's signal is missed if it comes between two waits.
      if (id > 0 && tracer_clock_s() < last_tick_s + 2 * sample_period_s) continue;
      interrupt_running_threads();
      last_tick_s = tracer_clock_s();
    }
  }

 private:
  struct Thread {
    int process = 0;
    std::int64_t sampled_cpu_ns = 0;  // the part of its CPU time that earlier samples stand for
    std::int64_t slices = -1;         // when it was last interrupted or stopped
    bool is_runnable = false, is_interrupted = false;
  };

  void interrupt_running_threads() {
    for (auto& [id, thread] : threads_) {
      const std::string stat = read_thread_file(id, "stat");
      const std::size_t name_end = stat.rfind(") ");
      const char state = name_end == std::string::npos ? 'X' : stat[name_end + 2];
      const bool is_runnable = state == 'R' || state == 't';  // 't' is a stop for us.
      if (std::exchange(thread.is_runnable, is_runnable) != is_runnable)
        watched_.switches.push_back({tracer_clock_s(), id, is_runnable});
      if (state != 'R' || thread.is_interrupted) continue;
      const std::int64_t slices = scheduled_time_of(id).slices;
      if (std::exchange(thread.slices, slices) == slices) continue;  // It's still waiting for a processor.
      thread.is_interrupted = ptrace(PTRACE_INTERRUPT, id, nullptr, nullptr) == 0;
    }
  }

  void handle_stop(int id, int status) {
    const int event = status >> 16, signal = WSTOPSIG(status);
    Thread& thread = threads_[id];
    if (thread.process == 0) {
      const std::string text = read_thread_file(id, "status");
      const std::size_t field = text.find("\nTgid:");
      thread.process = field == std::string::npos ? id : std::atoi(text.c_str() + field + 6);
    }
    if (event == PTRACE_EVENT_EXEC) address_spaces_.erase(thread.process);
    if (awaits_crash_ && is_crashing(id, thread, event, signal)) add_crash_stack(id, thread);
    // Any stop ends an interruption, but the others aren't at random places.
    const bool is_sample = std::exchange(thread.is_interrupted, false) && event == PTRACE_EVENT_STOP;
    if (is_sample) take_sample(id, thread);
    if (!is_sample) thread.slices = scheduled_time_of(id).slices;
    if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) {
      ptrace(PTRACE_LISTEN, id, nullptr, nullptr);  // It stays stopped until it gets SIGCONT.
    } else {
      ptrace(PTRACE_CONT, id, nullptr, long(event == 0 ? signal : 0));
    }
  }

  // A helper process that exits with 0 has only finished its work.
  bool is_crashing(int id, const Thread& thread, int event, int signal) const {
    constexpr int faults[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP, SIGSYS};
    if (event != PTRACE_EVENT_EXIT) return event == 0 && std::ranges::count(faults, signal) > 0;
    constexpr long ending_calls[] = {SYS_exit_group, SYS_kill, SYS_tgkill};
    unsigned long status = 0;
    ptrace(PTRACE_GETEVENTMSG, id, nullptr, &status);
    return (status != 0 || thread.process == first_process_) &&
           std::ranges::count(ending_calls, std::atol(read_thread_file(id, "syscall").c_str())) > 0;
  }

  void add_crash_stack(int id, const Thread& thread) {
    constexpr std::size_t max_stacks = 20;  // Some runtimes handle faults all the time.
    StackCopy copy = copy_stack_of(id);
    if (copy.registers.empty() || watched_.stacks.size() == max_stacks) return;
    copy.hit = watched_.hits.size();
    watched_.hits.push_back({.address = copy.registers.back(), .process = thread.process});
    update_mappings(id, watched_.hits.back());
    watched_.stacks.push_back(std::move(copy));
  }

  // A sample counts once for each period of CPU time since the last one, however late it comes.
  void take_sample(int id, Thread& thread) {
    const ScheduledTime time = scheduled_time_of(id);
    const bool waited_for_processor = std::exchange(thread.slices, time.slices) != time.slices;
    const std::int64_t periods = (time.cpu_ns - thread.sampled_cpu_ns) / tick_period_ns;
    // A thread that has just been woken is still in the call in which it slept, and didn't spend its time there.
    if (periods < 1 || (waited_for_processor && returns_from_waiting(id))) return;
    StackCopy copy = copy_stack_of(id);
    if (copy.registers.empty()) return;
    thread.sampled_cpu_ns += periods * tick_period_ns;
    const Hit hit = {.address = copy.registers.back(), .at_s = tracer_clock_s(), .process = thread.process};
    update_mappings(id, hit);
    copy.hit = watched_.hits.size();
    copy.periods = double(periods);
    watched_.hits.insert(watched_.hits.end(), std::size_t(periods), hit);
    if (watched_.wants_stack(copy.hit)) watched_.add_stack(std::move(copy));
  }

  // A new library may only ever be a caller, so the list is also read now and then if the address is known.
  void update_mappings(int id, const Hit& hit) {
    auto& [ranges, samples] = address_spaces_[hit.process];
    const auto has_hit = [&](const auto& range) { return hit.address >= range.first && hit.address < range.second; };
    if (!std::has_single_bit(++samples) && std::ranges::any_of(ranges, has_hit)) return;
    std::istringstream lines(whole_file(fmt::format("/proc/{}/maps", id)).value_or(""));
    for (std::string line; std::getline(lines, line);) {
      Mapping mapping = {.file = "", .process = hit.process};
      std::istringstream fields(line);
      std::string permissions, device, inode;
      char dash = 0;
      fields >> std::hex >> mapping.start >> dash >> mapping.end >> permissions >> mapping.offset >> device >> inode;
      if (permissions.find('x') == std::string::npos || !ranges.emplace(mapping.start, mapping.end).second) continue;
      if (!std::getline(fields >> std::ws, mapping.file)) mapping.file = "//anon";
      watched_.mappings.push_back(std::move(mapping));
    }
  }

  struct AddressSpace {
    std::set<std::pair<std::uint64_t, std::uint64_t>> ranges = {};  // These mappings are known.
    std::size_t samples = 0;
  };

  const int first_process_;
  const bool awaits_crash_;
  Watched& watched_;
  const SamplingTimer timer_;
  std::map<int, Thread> threads_;
  std::map<int, AddressSpace> address_spaces_;  // by process
};

}  // namespace

std::string PtraceSampler::obstacle() {
  if (!can_trace_files()) return "ptrace isn't allowed";
  if (beside_this_executable("swarmperf-launch").empty()) return "swarmperf-launch isn't next to swarmperf";
  return scheduled_time_of(getpid()).slices > 0 ? "" : "this kernel has no /proc/PID/schedstat";
}

PtraceSampler::PtraceSampler(int process, SampledMoment moment) {
  std::promise<void> attaching;
  std::future<void> attached = attaching.get_future();
  tracer_ = std::thread([this, process, moment, attaching = std::move(attaching)]() mutable {
    try {
      SamplingTracer tracer(process, moment, watched_);
      attaching.set_value();
      tracer.run_until(has_ended_);
    } catch (const Error&) {
      attaching.set_exception(std::current_exception());
    }
  });
  try {
    attached.get();
  } catch (const Error&) {
    stop_tracing();
    throw;
  }
}

PtraceSampler::~PtraceSampler() { stop_tracing(); }

// When the tracer ends, the kernel lets go of any process that's left.
void PtraceSampler::stop_tracing() {
  has_ended_ = true;
  if (tracer_.joinable()) tracer_.join();
}

Watched PtraceSampler::take() {
  stop_tracing();
  return std::move(watched_);
}

}  // namespace harness
