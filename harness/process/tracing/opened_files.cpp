// A seccomp filter stops the process before selected system calls, and ptrace reports them to a tracer, so other calls
// aren't slowed down. Child processes are traced, too, and are killed when the tracer ends.
#include "harness/process/tracing/opened_files.h"

#include <elf.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <chrono>
#include <climits>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <set>
#include <string_view>
#include <tuple>

#include "harness/process/clocks/fair_clock/tracing.h"
#include "harness/process/starting/busybox.h"
#include "harness/process/starting/hidden_variables.h"
#include "harness/process/starting/interrupt.h"
#include "harness/process/starting/step_log.h"
#include "harness/process/tracing/breakpoint_tracer.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

#ifdef __aarch64__
constexpr std::uint32_t native_audit_arch = AUDIT_ARCH_AARCH64;
#else
constexpr std::uint32_t native_audit_arch = AUDIT_ARCH_X86_64;
#endif

constexpr long faccessat2_number = 439;  // Headers before Linux 5.8 lack it; it's the same on all processors.

// The arguments of a system call that takes a path: the folder that it's relative to, the path, and the open flags.
struct PathCall {
  long number;
  int folder, path, flags;  // argument positions; -1 if there is none
  bool reads = false;       // Other calls only probe the path.
  bool creates = false;
};
constexpr PathCall path_calls[] = {
#ifdef SYS_open
    {SYS_open, -1, 0, 1, true},
    {SYS_stat, -1, 0, -1},
    {SYS_lstat, -1, 0, -1},
    {SYS_access, -1, 0, -1},
    {SYS_readlink, -1, 0, -1},
    {SYS_link, -1, 0, -1, true},  // counts as a read through the new name
    {SYS_rename, -1, 0, -1, true},
    {SYS_mkdir, -1, 0, -1, false, true},
#endif
    {SYS_openat, 0, 1, 2, true},
    {SYS_openat2, 0, 1, -1, true},
    {SYS_execve, -1, 0, -1, true},
    {SYS_execveat, 0, 1, -1, true},
    {SYS_linkat, 0, 1, -1, true},
    {SYS_renameat, 0, 1, -1, true},
    {SYS_renameat2, 0, 1, -1, true},
    {SYS_newfstatat, 0, 1, -1},
    {SYS_statx, 0, 1, -1},
    {SYS_faccessat, 0, 1, -1},
    {faccessat2_number, 0, 1, -1},
    {SYS_readlinkat, 0, 1, -1},
    {SYS_mkdirat, 0, 1, -1, false, true},
    {SYS_chdir, -1, 0, -1},
    {SYS_connect, -1, 1, -1},
    {SYS_name_to_handle_at, 0, 1, -1, true},
};

// These calls take their normal course, because a program that was refused one would run its fallback instead of the
// code that is measured. But the trace proves nothing afterwards.
struct BlindingCall {
  long number;
  const char* blind_spot;
};
constexpr const char* other_file_system = "it changes its view of the file system, so swarmperf can't follow its paths";
constexpr BlindingCall blinding_calls[] = {
    {SYS_io_uring_setup, "it uses io_uring, which can open files unseen"},
    {SYS_ptrace, "it uses ptrace, which doesn't work while swarmperf watches its files"},
    {SYS_chroot, other_file_system},
    {SYS_pivot_root, other_file_system},
    {SYS_mount, other_file_system},
    {SYS_move_mount, other_file_system},
    {SYS_setns, other_file_system},
};

constexpr std::uint32_t foreign_architecture = 1;   // The filter passes this number to the tracer.
constexpr std::uint32_t x32_call_bit = 0x40000000;  // x32 programs report x86-64, but have their own call numbers.

// pytest asks for the status of every file next to the tests, to see whether it's a folder. Our plugin probes these two
// marker paths before and after that scan, so that the scan is ignored: it only affects which tests are found.
constexpr std::string_view ignore_probes_path = "/swarmperf/ignore-probes",
                           resume_probes_path = "/swarmperf/heed-probes";

// The tracer prefixes each record with one of these, and ends it with a NUL.
constexpr char read_mark = 'r', listed_mark = 'l', probed_mark = 'p', connected_mark = 'c', slowed_mark = 's',
               blind_mark = '?', missing_mark = 'm', created_mark = 'w';
// An ELF file that is read gets a second record, which shows whether it's loaded as code or opened as data.
constexpr char loaded_mark = 'x', data_mark = 'd';

// Each ptrace stop takes tens of microseconds. No interpreter accesses the files of one folder this often at startup,
// but a benchmark that opens a file in its loop does.
constexpr int max_stops_per_cause = 5000;

bool install_seccomp_filter() {
  std::vector<sock_filter> rules = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, native_audit_arch, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE | foreign_architecture),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, x32_call_bit, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE),
      // The clock opens a file for most of its readings, and would spend the trial's time waiting for the tracer.
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_openat, 0, 4),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args[4])),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, fair_clock::untraced_open_mark, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE),
  };
  const auto stop_at = [&](long number) {
    rules.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, std::uint32_t(number), 0, 1));
    rules.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE));
  };
  for (const PathCall& call : path_calls) stop_at(call.number);
  for (const BlindingCall& call : blinding_calls) stop_at(call.number);
  rules.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  const sock_fprog program{static_cast<unsigned short>(rules.size()), rules.data()};
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

std::string read_tracee_string(pid_t process, std::uint64_t address) {
  std::string text;
  std::array<char, 256> part;
  while (text.size() < PATH_MAX) {
    // Never read across a page boundary, because the next page may be unmapped.
    const std::size_t size = part.size() - address % part.size();
    const iovec local{part.data(), size}, remote{std::bit_cast<void*>(std::uintptr_t(address)), size};
    const ssize_t bytes_read = process_vm_readv(process, &local, 1, &remote, 1, 0);
    if (bytes_read <= 0) return "";
    const std::string_view read(part.data(), std::size_t(bytes_read));
    text += read.substr(0, read.find('\0'));
    if (read.find('\0') != std::string_view::npos) return text;
    address += std::uint64_t(bytes_read);
  }
  return "";
}

bool is_in_any_folder(const std::vector<std::string>& folders, std::string_view path) {
  return std::any_of(folders.begin(), folders.end(), [&](const std::string& folder) {
    return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
  });
}

bool has_elf_magic(const fs::path& file) {
  std::array<char, SELFMAG> magic = {};
  std::ifstream(file, std::ios::binary).read(magic.data(), SELFMAG);
  return std::string_view(magic.data(), SELFMAG) == ELFMAG;
}

// musl's loader doesn't count: it's also the C library, which opens files for the program.
bool is_in_dynamic_loader(const std::string& proc_folder, std::uint64_t address) {
  std::ifstream maps(proc_folder + "maps");
  for (std::string line; std::getline(maps, line);) {
    unsigned long long begin = 0, end = 0;
    if (std::sscanf(line.c_str(), "%llx-%llx", &begin, &end) != 2 || address < begin || address >= end) continue;
    const std::string name = line.substr(line.rfind('/') + 1);
    return name.starts_with("ld-linux") || name.starts_with("ld-2.");
  }
  return false;
}

// Since libuv 1.49, Node always makes a ring of this size. It only batches calls of epoll_ctl, and opens no files.
bool is_epoll_ring_of_node(const std::string& proc_folder, std::uint64_t entries) {
  std::error_code ignored;
  const fs::path program = fs::read_symlink(proc_folder + "exe", ignored).filename();
  return entries == 256 && (program == "node" || program == "nodejs");
}

// A traced program doesn't get the privileges that its file grants.
bool gains_privileges(const std::string& program) {
  struct stat info = {};
  if (geteuid() == 0 || stat(program.c_str(), &info) != 0) return false;
  return (info.st_mode & (S_ISUID | S_ISGID)) != 0 || getxattr(program.c_str(), "security.capability", nullptr, 0) > 0;
}

// Linux before 5.3 and gVisor can't describe the call at which a process has stopped, so this reads its registers.
bool read_system_call(pid_t process, __ptrace_syscall_info& info) {
  if (ptrace(PTRACE_GET_SYSCALL_INFO, process, sizeof info, &info) > 0) return true;
  user_regs_struct registers = {};
  iovec set = {&registers, sizeof registers};
  unsigned long filter_data = 0;
  if (ptrace(PTRACE_GETREGSET, process, long(NT_PRSTATUS), &set) != 0 ||
      ptrace(PTRACE_GETEVENTMSG, process, 0, &filter_data) != 0)
    return false;
  info.arch = filter_data == foreign_architecture ? 0 : native_audit_arch;
#ifdef __aarch64__
  info.seccomp.nr = registers.regs[8];
  std::copy_n(registers.regs, std::size(info.seccomp.args), info.seccomp.args);
  info.instruction_pointer = registers.pc;
#else
  info.seccomp.nr = registers.orig_rax;
  std::ranges::copy(std::array{registers.rdi, registers.rsi, registers.rdx, registers.r10, registers.r8, registers.r9},
                    info.seccomp.args);
  info.instruction_pointer = registers.rip;
#endif
  return true;
}

class FileTracer {
 public:
  FileTracer(const std::vector<std::string>& folders, int record_fd) : folders_(folders), record_fd_(record_fd) {}

  void record_system_call(pid_t process) {
    __ptrace_syscall_info info{};
    if (!read_system_call(process, info)) return;
    if (info.arch != native_audit_arch || (info.seccomp.nr & x32_call_bit) != 0)
      return send(blind_mark, "it makes system calls of another architecture, which swarmperf can't follow");
    const long number = long(info.seccomp.nr);
    const auto& arguments = info.seccomp.args;
    const std::string proc_folder = "/proc/" + std::to_string(process) + "/";
    if (number == SYS_io_uring_setup && is_epoll_ring_of_node(proc_folder, arguments[0])) return;
    const auto blinding = std::ranges::find(blinding_calls, number, &BlindingCall::number);
    if (blinding != std::end(blinding_calls)) return send(blind_mark, blinding->blind_spot);
    const auto call = std::ranges::find(path_calls, number, &PathCall::number);
    if (call == std::end(path_calls)) return;
    if (call->number == SYS_connect) return record_connection(process, arguments[call->path]);
    errno = 0;
    std::string path = read_tracee_string(process, arguments[call->path]);
    if (errno == EPERM) return send(blind_mark, "it protects its memory, so swarmperf can't read its paths");
    if (path.empty()) return;
    if (path == ignore_probes_path) return void(ignoring_probes_.insert(process));
    if (path == resume_probes_path) return void(ignoring_probes_.erase(process));
    if (!call->reads && ignoring_probes_.contains(process)) return;
    // In the tracer, these links would lead to its own files.
    if (path.starts_with("/dev/fd/")) path.replace(0, std::string_view("/dev/").size(), proc_folder);
    for (const std::string_view self : {"/proc/self/", "/proc/thread-self/"}) {
      if (path.starts_with(self)) path.replace(0, self.size(), proc_folder);
    }
    if (path[0] != '/') {
      const int folder = call->folder < 0 ? AT_FDCWD : int(arguments[call->folder]);
      std::error_code ignored;
      path =
          fs::read_symlink(proc_folder + (folder == AT_FDCWD ? "cwd" : "fd/" + std::to_string(folder)), ignored) / path;
    }
    count_stop(path.substr(0, path.rfind('/')));
    const bool only_writes = call->flags >= 0 && (arguments[call->flags] & O_ACCMODE) == O_WRONLY;
    const bool reads = call->reads && !only_writes;
    const bool creates = call->creates || (call->flags >= 0 && (arguments[call->flags] & O_CREAT) != 0);
    const bool executes = number == SYS_execve || number == SYS_execveat;
    if (executes && gains_privileges(path))
      send(blind_mark, "it starts a program with privileges, which it doesn't get while it's watched");
    const auto [resolved, is_new] = elf_files_.try_emplace({path, reads, creates});
    if (is_new) resolved->second = resolve_and_record(path, reads, creates);
    const std::string& elf_file = resolved->second;
    if (elf_file.empty() || sent_records_.contains(data_mark + elf_file)) return;
    const bool loads = executes || is_in_dynamic_loader(proc_folder, info.instruction_pointer);
    send(loads ? loaded_mark : data_mark, elf_file);
  }

  void count_stop(const std::string& cause) {
    if (++stops_[cause] == max_stops_per_cause) send(slowed_mark, "");
  }

 private:
  // Ignores connections to nscd and systemd, which the C library uses to look up the names of users and hosts.
  void record_connection(pid_t process, std::uint64_t address) {
    const std::string path = read_tracee_string(process, address + sizeof(sa_family_t));
    if (path.find("/nscd/") == std::string::npos && !path.starts_with("/run/systemd/")) send(connected_mark, "");
  }

  // Resolves the path as the kernel does, because each link on the way, and the first missing part, affect the result.
  // Returns the result if that's an ELF file in one of the folders, and is read. Otherwise returns "".
  std::string resolve_and_record(const fs::path& path, bool reads, bool creates) {
    constexpr int max_links = 40;
    std::deque<fs::path> parts(path.begin(), path.end());
    fs::path at = "/";
    struct stat info = {};
    for (int links = 0; !parts.empty() && links <= max_links;) {
      const fs::path part = std::move(parts.front());
      parts.pop_front();
      if (part.empty() || part == ".") continue;
      at = part == ".." ? at.parent_path() : at / part;
      if (lstat(at.c_str(), &info) != 0) {
        record_if_watched(probed_mark, at);
        for (const fs::path& rest : parts) at /= rest;
        record_if_watched(creates ? created_mark : missing_mark, at.lexically_normal());
        return "";
      }
      if (!S_ISLNK(info.st_mode)) continue;
      record_if_watched(probed_mark, at);
      std::error_code ignored;
      const fs::path target = fs::read_symlink(at, ignored);
      parts.insert(parts.begin(), target.begin(), target.end());
      at = at.parent_path();
      ++links;
    }
    if (creates) record_if_watched(created_mark, at);
    record_if_watched(reads && S_ISREG(info.st_mode)   ? read_mark
                      : reads && S_ISDIR(info.st_mode) ? listed_mark
                                                       : probed_mark,
                      at);
    return reads && S_ISREG(info.st_mode) && is_in_any_folder(folders_, at.native()) && has_elf_magic(at) ? at.string()
                                                                                                          : "";
  }

  void record_if_watched(char mark, const std::string& path) {
    const bool is_opened = mark == read_mark || mark == listed_mark;
    if (is_in_any_folder(folders_, path) || (is_opened && !path_in_packages(path).empty())) send(mark, path);
  }

  void send(char mark, const std::string& path) {
    const std::string record = mark + path;
    if (!sent_records_.insert(record).second) return;
    [[maybe_unused]] const auto written = write(record_fd_, record.c_str(), record.size() + 1);
  }

  std::set<pid_t> ignoring_probes_;                                       // by thread
  std::map<std::string, int> stops_;                                      // by folder
  std::map<std::tuple<std::string, bool, bool>, std::string> elf_files_;  // from resolve_and_record()
  const std::vector<std::string>& folders_;
  const int record_fd_;
  std::set<std::string> sent_records_;
};

// The tracer's main function, which runs in its own process. It forks a child that executes the command, and exits when
// that child does, with 0 if it succeeded.
[[noreturn]] void run_tracer(const std::vector<std::string>& folders, BreakpointTracer& breakpoints, int record_fd,
                             const std::function<void()>& exec_command) {
  int ready[2] = {-1, -1};
  char is_traced = 0;
  if (pipe2(ready, O_CLOEXEC) != 0) _exit(127);
  const pid_t process = fork();
  if (process < 0) _exit(127);
  if (process == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (read(ready[0], &is_traced, 1) == 1 && is_traced != 0 && install_seccomp_filter()) exec_command();
    _exit(127);
  }
  constexpr long options =
      PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACECLONE | PTRACE_O_EXITKILL;
  is_traced = ptrace(PTRACE_SEIZE, process, 0, options) == 0;
  [[maybe_unused]] const auto written = write(ready[1], &is_traced, 1);
  FileTracer tracer(folders, record_fd);
  breakpoints.start();
  while (true) {
    breakpoints.renew_if_due();
    int status = 0;
    const pid_t tracee = waitpid(-1, &status, __WALL);
    if (tracee < 0 && errno == EINTR) continue;
    if (tracee < 0) _exit(127);
    if (!WIFSTOPPED(status)) {
      if (tracee == process) _exit(status == 0 ? 0 : 1);
      continue;
    }
    const int event = status >> 16, signal = WSTOPSIG(status);
    if (event == PTRACE_EVENT_SECCOMP) tracer.record_system_call(tracee);
    if (event == PTRACE_EVENT_CLONE || event == PTRACE_EVENT_FORK || event == PTRACE_EVENT_VFORK)
      tracer.count_stop("new threads and processes");
    const bool is_stopped = event == PTRACE_EVENT_STOP && signal != SIGTRAP;  // by job control, until it's continued
    const bool forwards_signal = event == 0 && !(signal == SIGTRAP && breakpoints.remove_breakpoints(tracee));
    ptrace(is_stopped ? PTRACE_LISTEN : PTRACE_CONT, tracee, 0, forwards_signal ? signal : 0);
  }
}

void exec_traced_command(const Command& command, int output) {
  const int null_device = open("/dev/null", O_RDWR | O_CLOEXEC);
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(null_device, fd);
  if (command.output != Command::Keep::nothing) dup2(output, STDOUT_FILENO);
  std::signal(SIGPIPE, SIG_DFL);
  if (command.gives_way) setpriority(PRIO_PROCESS, 0, 10);
  cpu_set_t cores;
  CPU_ZERO(&cores);
  for (const int core : command.cores) CPU_SET(std::size_t(core), &cores);
  if (!command.cores.empty()) sched_setaffinity(0, sizeof cores, &cores);
  if (!command.folder.empty() && chdir(command.folder.c_str()) != 0) _exit(127);
  for (const std::string& name : command.removed) unsetenv(name.c_str());
  for (const std::string& name : hidden_variables()) unsetenv(name.c_str());
  for (const auto& [name, value] : command.added) setenv(name.c_str(), value.c_str(), 1);
  setenv(fair_clock::tracer_variable, ("/proc/" + std::to_string(getppid()) + "/schedstat").c_str(), 1);
  // LeakSanitizer uses ptrace itself, and a process can have only one tracer.
  setenv("LSAN_OPTIONS", "detect_leaks=0", 1);
  // With io_uring, some versions of Node open files without making a system call for each file.
  setenv("UV_USE_IO_URING", "0", 1);
  std::vector<char*> arguments;
  for (const std::string& argument : command.arguments) arguments.push_back(const_cast<char*>(argument.c_str()));
  arguments.push_back(nullptr);
  execvp(arguments[0], arguments.data());
  _exit(127);
}

// The tracer's process. Destroying it kills the tracer and everything that it traces.
class TracerProcess {
 public:
  explicit TracerProcess(const std::function<void()>& run) : process_(fork()) {
    if (process_ == 0) {
      setpgid(0, 0);
      prctl(PR_SET_PDEATHSIG, SIGKILL);
      run();
      _exit(127);
    }
  }
  TracerProcess(const TracerProcess&) = delete;
  TracerProcess& operator=(const TracerProcess&) = delete;
  ~TracerProcess() {
    if (process_ < 0 || has_exited_) return;
    kill(process_, SIGKILL);
    waitpid(process_, nullptr, 0);
  }
  bool has_exited() {
    return has_exited_ = has_exited_ || process_ < 0 || waitpid(process_, &status_, WNOHANG) == process_;
  }
  bool has_succeeded() const { return status_ == 0; }

 private:
  const pid_t process_;
  bool has_exited_ = false;
  int status_ = -1;
};

struct MemoryFile {
  const int file = memfd_create("traced", MFD_CLOEXEC);
  ~MemoryFile() { close(file); }

  // A program that prints endlessly would use up the memory.
  bool is_full() const {
    constexpr off_t max_bytes = 256 << 20;
    struct stat status = {};
    return fstat(file, &status) == 0 && status.st_size > max_bytes;
  }

  std::string text() const {
    std::string all;
    std::array<char, 65536> part;
    for (ssize_t bytes_read = 0; (bytes_read = pread(file, part.data(), part.size(), off_t(all.size()))) > 0;)
      all.append(part.data(), std::size_t(bytes_read));
    return all;
  }
};

std::vector<std::string> split_records(const std::string& text) {
  std::vector<std::string> records;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\0', at), text.size());
    records.push_back(text.substr(at, end - at));
    at = end + 1;
  }
  return records;
}

}  // namespace

WatchedRun watched_run(const Command& command, double limit_s, const std::vector<std::string>& folders) {
  return watched_run(command, limit_s, folders, {});
}

WatchedRun watched_run(const Command& command, double limit_s, const std::vector<std::string>& folders,
                       const Breakpoints& breakpoints) {
  BreakpointTracer tracer(breakpoints);
  WatchedRun run = watched_run(command, limit_s, folders, tracer);
  for (const CodeActivity& code : tracer.activity()) {
    if (code.hits > 0) run.hit_breakpoints.push_back(code.offset);
  }
  return run;
}

WatchedRun watched_run(const Command& command, double limit_s, const std::vector<std::string>& folders,
                       BreakpointTracer& breakpoints) {
  constexpr int tick_ms = 5;
  const MemoryFile records, output;
  const Command portable = for_busybox_env(command);
  ++started_processes;
  TracerProcess process(
      [&] { run_tracer(folders, breakpoints, records.file, [&] { exec_traced_command(portable, output.file); }); });
  const auto end = std::chrono::steady_clock::now() + std::chrono::duration<double>(limit_s);
  while (!process.has_exited() && std::chrono::steady_clock::now() < end && !output.is_full()) {
    pollfd interrupt = {interrupt_fd(), POLLIN, 0};
    poll(&interrupt, 1, tick_ms);
    throw_if_interrupted();
  }
  WatchedRun run{.files = {}, .folders = {}, .has_succeeded = process.has_succeeded()};
  run.has_timed_out = !process.has_exited();
  run.output = output.text();
  std::set<std::string> read_as_data;
  for (const std::string& record : split_records(records.text())) {
    if (record[0] == loaded_mark) {
      run.loaded.push_back(record.substr(1));
    } else if (record[0] == data_mark) {
      read_as_data.insert(record.substr(1));
    } else if (record[0] == connected_mark) {
      run.has_connected = true;
    } else if (record[0] == slowed_mark) {
      run.was_slowed = true;
    } else if (record[0] == blind_mark) {
      run.blind_spot = record.substr(1);
    } else if (record[0] == missing_mark) {
      run.missing.push_back(record.substr(1));
    } else if (record[0] == created_mark) {
      run.created.push_back(record.substr(1));
    } else {
      (record[0] == read_mark     ? run.files
       : record[0] == listed_mark ? run.folders
                                  : run.probed)
          .push_back(record.substr(1));
    }
  }
  std::erase_if(run.loaded, [&](const std::string& file) { return read_as_data.contains(file); });
  return run;
}

bool can_trace_files() {
  static const bool is_possible = [] {
    Command command;
    command.arguments = {"/bin/sh", "-c", ":"};
    command.folder = "/";
    const WatchedRun run = watched_run(command, 60, {""});
    return run.has_succeeded && !run.files.empty();
  }();
  return is_possible;
}

void record_functions(Command& command, const std::string& file, const std::string& root) {
  command.added["SWARMPERF_FUNCTIONS"] = file;
  command.added["SWARMPERF_ROOT"] = root;
}

std::string source_of(const std::string& file) {
  const std::filesystem::path path = file;
  if (path.extension() != ".pyc" || path.parent_path().filename() != "__pycache__") return file;
  const std::string name = path.filename();
  const std::filesystem::path source = path.parent_path().parent_path() / (name.substr(0, name.find('.')) + ".py");
  std::error_code ignored;
  return std::filesystem::is_regular_file(source, ignored) ? source.string() : file;
}

std::string path_in_packages(const std::string& file) {
  for (const std::string_view folder : {"/site-packages/", "/dist-packages/"}) {
    const std::size_t at = file.rfind(folder);
    if (at != std::string::npos) return file.substr(at + folder.size());
  }
  return "";
}

}  // namespace harness
