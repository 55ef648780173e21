#include "harness/process/tracing/breakpoint_tracer.h"

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <new>
#include <utility>

#include "harness/process/starting/file_descriptor.h"

namespace harness {
namespace {

// Rewinds the instruction pointer of a process that has hit a breakpoint, and returns the breakpoint's address. The
// processor stops before arm64's brk, but after x86-64's int3.
#ifdef __x86_64__
constexpr std::size_t breakpoint_size = 1;
std::uint64_t rewind_to_breakpoint(user_regs_struct& registers) { return --registers.rip; }
#else
constexpr std::size_t breakpoint_size = 4;
#endif
#ifdef __aarch64__
std::uint64_t rewind_to_breakpoint(user_regs_struct& registers) { return registers.pc; }
#endif

std::map<std::uint64_t, std::string> replaced_instructions(const Breakpoints& breakpoints) {
  std::map<std::uint64_t, std::string> instructions;
  for (const auto& [offset, byte] : breakpoints.originals) instructions[offset - offset % breakpoint_size] += byte;
  return instructions;
}

// Returns 0 for the clock of a process that is gone.
double read_clock_s(clockid_t clock) {
  timespec now = {};
  clock_gettime(clock, &now);
  return double(now.tv_sec) + 1e-9 * double(now.tv_nsec);
}

pid_t process_of_thread(pid_t thread) {
  std::ifstream status(fmt::format("/proc/{}/status", thread));
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("Tgid:")) return std::stoi(line.substr(5));
  }
  return thread;
}

// Returns nothing if `file` isn't mapped at this address.
std::optional<std::uint64_t> mapped_offset(pid_t thread, std::uint64_t address, const std::string& file) {
  std::ifstream maps(fmt::format("/proc/{}/maps", thread));
  for (std::string line; std::getline(maps, line);) {
    unsigned long long begin = 0, end = 0, offset = 0;
    if (std::sscanf(line.c_str(), "%llx-%llx %*s %llx", &begin, &end, &offset) != 3) continue;
    if (address >= begin && address < end && line.ends_with(file)) return address - begin + offset;
  }
  return std::nullopt;
}

// Returns the bytes that were there before, or "" if it failed.
std::string exchange_code(pid_t thread, off_t address, const std::string& code) {
  const FileDescriptor memory(open(fmt::format("/proc/{}/mem", thread).c_str(), O_RDWR | O_CLOEXEC));
  std::string before = code;
  const bool is_done = pread(memory.get(), before.data(), code.size(), address) == std::ssize(code) &&
                       pwrite(memory.get(), code.data(), code.size(), address) == std::ssize(code);
  return is_done ? before : "";
}

}  // namespace

BreakpointTracer::BreakpointTracer(std::string file, std::map<std::uint64_t, std::string> originals,
                                   std::optional<BreakpointRenewal> renewal)
    : file_(std::move(file)), originals_(std::move(originals)), renewal_(renewal) {
  if (originals_.empty()) return;
  void* const shared = mmap(nullptr, originals_.size() * sizeof(CodeActivity), PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (shared == MAP_FAILED) throw std::bad_alloc();
  activity_ = {static_cast<CodeActivity*>(shared), originals_.size()};
  for (std::size_t i = 0; const auto& [offset, code] : originals_) activity_[i++] = {.offset = offset};
}

BreakpointTracer::BreakpointTracer(const Breakpoints& breakpoints)
    : BreakpointTracer(breakpoints.file, replaced_instructions(breakpoints), std::nullopt) {}

BreakpointTracer::~BreakpointTracer() {
  if (!activity_.empty()) munmap(activity_.data(), activity_.size_bytes());
}

void BreakpointTracer::start() const {
  if (!renewal_) return;
  cpu_set_t cores = {};
  CPU_SET(std::size_t(renewal_->core), &cores);
  sched_setaffinity(0, sizeof cores, &cores);
  struct sigaction action = {};  // without SA_RESTART
  action.sa_handler = [](int) {};
  sigaction(SIGALRM, &action, nullptr);
  constexpr timeval period = {0, suseconds_t(1e6 * breakpoint_period_s)};
  const itimerval periodic = {period, period};
  setitimer(ITIMER_REAL, &periodic, nullptr);
}

void BreakpointTracer::update_idle_times() {
  const double now_s = clock_ ? read_clock_s(*clock_) : 0;
  if (now_s <= updated_s_) return;
  for (CodeActivity& code : activity_) code.idle_s += now_s - updated_s_;
  updated_s_ = now_s;
}

void BreakpointTracer::renew_if_due() {
  // The timer's signal may come a little less than a period after the last renewal.
  if (!renewal_ || read_clock_s(CLOCK_MONOTONIC) < renewed_s_ + 0.8 * breakpoint_period_s) return;
  update_idle_times();
  for (const Removed& piece : std::exchange(removed_, {})) {
    // The process may have started another program since.
    if (mapped_offset(piece.process, std::uint64_t(piece.address), file_))
      exchange_code(piece.process, piece.address, piece.breakpoints);
  }
  renewed_s_ = read_clock_s(CLOCK_MONOTONIC);
}

bool BreakpointTracer::remove_breakpoints([[maybe_unused]] pid_t thread) {
#if defined(__x86_64__) || defined(__aarch64__)
  user_regs_struct registers{};
  iovec register_set{&registers, sizeof registers};
  if (originals_.empty() || ptrace(PTRACE_GETREGSET, thread, NT_PRSTATUS, &register_set) != 0) return false;
  const std::uint64_t address = rewind_to_breakpoint(registers);
  const std::optional<std::uint64_t> offset = mapped_offset(thread, address, file_);
  if (!offset || *offset < originals_.begin()->first) return false;
  const auto piece = std::prev(originals_.upper_bound(*offset));
  if (*offset >= piece->first + piece->second.size()) return false;
  const auto start = off_t(address - (*offset - piece->first));
  std::string breakpoints = exchange_code(thread, start, piece->second);
  if (breakpoints.empty()) return false;
  if (renewal_ && breakpoints != piece->second) {  // Another thread may have hit the piece first.
    const pid_t process = process_of_thread(thread);
    removed_.push_back({process, start, std::move(breakpoints)});
    if (clockid_t clock = CLOCK_MONOTONIC; !clock_) {
      if (renewal_->uses_wall_clock || clock_getcpuclockid(process, &clock) == 0) clock_ = clock;
    }
    update_idle_times();
  }
  CodeActivity& code = activity_[std::size_t(std::distance(originals_.begin(), piece))];
  ++code.hits;
  code.idle_s = 0;
  return ptrace(PTRACE_SETREGSET, thread, NT_PRSTATUS, &register_set) == 0;
#else
  return false;
#endif
}

}  // namespace harness
