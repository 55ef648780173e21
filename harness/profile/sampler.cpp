#include "harness/profile/sampler.h"

#include <asm/perf_regs.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/perf_event.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <ctime>
#include <numeric>
#include <set>

#include "harness/process/machine/machine.h"
#include "harness/profile/ptrace_sampler.h"
#include "harness/support/error.h"

namespace harness {
namespace {

const std::string refusal = "cannot take a profile: ";
constexpr auto period_ns = std::uint64_t(1e9 * sample_period_s);
constexpr unsigned preempted_flag = 1U << 14;  // PERF_RECORD_MISC_SWITCH_OUT_PREEMPT, since Linux 4.17
constexpr std::size_t ring_bytes = 512 << 10;  // what every user may lock for each core
constexpr std::size_t most_stacks = 2048;      // of a launch, 16 MB; a usual one has 1000 samples

// The kernel's numbers of registers in DWARF's order; the last one is the address of the instruction.
#if defined(__x86_64__)
constexpr std::array<int, 17> registers = {
    PERF_REG_X86_AX,  PERF_REG_X86_DX,  PERF_REG_X86_CX,  PERF_REG_X86_BX,  PERF_REG_X86_SI,  PERF_REG_X86_DI,
    PERF_REG_X86_BP,  PERF_REG_X86_SP,  PERF_REG_X86_R8,  PERF_REG_X86_R9,  PERF_REG_X86_R10, PERF_REG_X86_R11,
    PERF_REG_X86_R12, PERF_REG_X86_R13, PERF_REG_X86_R14, PERF_REG_X86_R15, PERF_REG_X86_IP};
constexpr std::size_t stack_pointer = 7;
#elif defined(__aarch64__)
constexpr auto registers = [] {
  std::array<int, PERF_REG_ARM64_PC + 1> all = {};
  std::iota(all.begin(), all.end(), 0);
  return all;
}();
constexpr std::size_t stack_pointer = PERF_REG_ARM64_SP;
#else
// No stack is copied, and each function stands without its callers.
constexpr std::array<int, 0> registers = {};
constexpr std::size_t stack_pointer = 0;
#endif
constexpr std::uint64_t stack_sample = registers.empty() ? 0 : PERF_SAMPLE_REGS_USER | PERF_SAMPLE_STACK_USER;

constexpr std::uint64_t register_mask() {
  std::uint64_t mask = 0;
  for (const int which : registers) mask |= std::uint64_t(1) << which;
  return mask;
}

perf_event_attr wanted(bool with_kernel) {
  perf_event_attr attributes = {};
  attributes.size = sizeof attributes;
  attributes.type = PERF_TYPE_SOFTWARE;
  attributes.config = PERF_COUNT_SW_CPU_CLOCK;
  attributes.sample_period = period_ns;
  attributes.sample_type = PERF_SAMPLE_IP | PERF_SAMPLE_TID | PERF_SAMPLE_TIME | stack_sample;
  attributes.sample_regs_user = register_mask();
  attributes.sample_stack_user = copied_stack_bytes;
  attributes.disabled = attributes.enable_on_exec = attributes.inherit = 1;
  attributes.mmap = attributes.mmap2 = attributes.task = 1;
  attributes.context_switch = attributes.sample_id_all = 1;
  attributes.exclude_kernel = attributes.exclude_hv = !with_kernel;
  attributes.use_clockid = 1;
  attributes.clockid = CLOCK_MONOTONIC;
  return attributes;
}

std::string not_allowed(const char* what) {
  return fmt::format(
      "{}: {}; allow it with sysctl kernel.perf_event_paranoid=2, in a container also by its seccomp profile", what,
      std::strerror(errno));
}

// A process that starts no program of its own has all that its parent had.
void share_mappings(Watched& watched) {
  std::map<int, std::vector<Mapping>> own;
  for (const Mapping& m : watched.mappings) own[m.process].push_back(m);
  const auto starts_program = [&](int process) {
    return std::ranges::any_of(own[process], [](const Mapping& m) { return m.file == "[vdso]"; });
  };
  std::vector<Mapping> shared;
  for (const auto& [process, parent] : watched.parents) {
    int from = process;
    for (auto next = watched.parents.find(from); !starts_program(from) && next != watched.parents.end();
         next = watched.parents.find(from)) {
      from = next->second;
      for (Mapping m : own[from]) {
        m.process = process;
        shared.push_back(std::move(m));
      }
    }
  }
  // Later mappings win, and a process's own ones are the later ones.
  watched.mappings.insert(watched.mappings.begin(), shared.begin(), shared.end());
}

}  // namespace

void Watched::add_stack(StackCopy copy) {
  stacks.push_back(std::move(copy));
  if (stacks.size() < most_stacks) return;
  hits_per_stack *= 2;
  std::erase_if(stacks, [this](const StackCopy& stack) { return !wants_stack(stack.hit); });
}

// The samples of one core, which the kernel writes.
class Sampler::Ring {
 public:
  Ring(int process, int core) {
    for (const bool with_kernel : {true, false}) {
      perf_event_attr attributes = wanted(with_kernel);
      event_ = int(syscall(SYS_perf_event_open, &attributes, process, core, -1, PERF_FLAG_FD_CLOEXEC));
      if (event_ >= 0 || (errno != EACCES && errno != EPERM)) break;
    }
    if (event_ < 0) throw Error(Exit::no_verdict, refusal + not_allowed("perf_event_open"));
    memory_ = mmap(nullptr, whole(), PROT_READ | PROT_WRITE, MAP_SHARED, event_, 0);
    if (memory_ != MAP_FAILED) return;
    close(event_);
    throw Error(Exit::no_verdict, refusal + not_allowed("memory for the samples"));
  }
  Ring(const Ring&) = delete;
  Ring& operator=(const Ring&) = delete;
  ~Ring() {
    munmap(memory_, whole());
    close(event_);
  }

  // Takes what the kernel has written, and gives it the room back.
  void read_into(Watched& watched) {
    auto* head = static_cast<perf_event_mmap_page*>(memory_);
    const std::uint64_t written = __atomic_load_n(&head->data_head, __ATOMIC_ACQUIRE);
    while (at_ + sizeof(perf_event_header) <= written) {
      const auto header = value<perf_event_header>(at_);
      if (header.size < sizeof header || at_ + header.size > written) break;
      if (header.type == PERF_RECORD_SAMPLE) {
        add_sample(watched, header);
      } else if (header.type == PERF_RECORD_MMAP2) {
        watched.mappings.push_back(mapping(at_, header.size));
      } else if (header.type == PERF_RECORD_FORK) {  // or a thread, whose parent is its own process
        const auto started = value<int>(at_ + 8), parent = value<int>(at_ + 12);
        if (started != parent) watched.parents[started] = parent;
      } else if (header.type == PERF_RECORD_SWITCH || header.type == PERF_RECORD_EXIT) {
        add_switch(watched, header);
      } else if (header.type == PERF_RECORD_LOST) {
        watched.lost += value<std::uint64_t>(at_ + 16);
      }
      at_ += header.size;
    }
    __atomic_store_n(&head->data_tail, at_, __ATOMIC_RELEASE);
  }

 private:
  static std::size_t whole() { return ring_bytes + std::size_t(sysconf(_SC_PAGESIZE)); }

  void copy(std::uint64_t from, void* to, std::size_t size) const {
    const char* data = static_cast<const char*>(memory_) + sysconf(_SC_PAGESIZE);
    const std::size_t start = from % ring_bytes, straight = std::min(size, ring_bytes - start);
    std::memcpy(to, data + start, straight);
    std::memcpy(static_cast<char*>(to) + straight, data, size - straight);
  }
  template <class T>
  T value(std::uint64_t at) const {
    T found;
    copy(at, &found, sizeof found);
    return found;
  }
  // After the header: instruction, process and thread, time; then a word and the registers, and the stack's size, bytes
  // and how many of them are real. A process that runs only in the kernel has neither.
  void add_sample(Watched& watched, const perf_event_header& header) {
    const std::uint64_t body = at_ + sizeof header, end = at_ + header.size;
    const bool in_kernel = (header.misc & PERF_RECORD_MISC_CPUMODE_MASK) == PERF_RECORD_MISC_KERNEL;
    watched.hits.push_back(
        {value<std::uint64_t>(body), double(value<std::uint64_t>(body + 16)) * 1e-9, in_kernel, value<int>(body + 8)});
    if (stack_sample == 0) return;
    const std::uint64_t first = body + 32, size_at = first + registers.size() * 8;
    if (value<std::uint64_t>(body + 24) == 0 || size_at + 16 > end) return;
    if (!watched.wants_stack(watched.hits.size() - 1)) return;
    StackCopy copy{.hit = watched.hits.size() - 1};
    for (const int which : registers) {
      const std::uint64_t before = register_mask() & ((std::uint64_t(1) << which) - 1);
      copy.registers.push_back(value<std::uint64_t>(first + std::uint64_t(__builtin_popcountll(before)) * 8));
    }
    copy.address = copy.registers[stack_pointer];
    const std::uint64_t size = value<std::uint64_t>(size_at);
    if (size == 0 || size_at + 16 + size > end) return;
    const std::uint64_t real = std::min(size, value<std::uint64_t>(size_at + 8 + size));
    copy.bytes.resize(real);
    this->copy(size_at + 8, copy.bytes.data(), real);
    watched.add_stack(std::move(copy));
  }
  // Each record but a sample ends with the process, the thread and the time.
  void add_switch(Watched& watched, const perf_event_header& header) const {
    const std::uint64_t end = at_ + header.size;
    const bool is_blocked = (header.misc & PERF_RECORD_MISC_SWITCH_OUT) != 0 && (header.misc & preempted_flag) == 0;
    watched.switches.push_back({double(value<std::uint64_t>(end - 8)) * 1e-9, value<int>(end - 12),
                                header.type == PERF_RECORD_SWITCH && !is_blocked});
  }
  // After the header: process and thread, then where, how long, offset; 32 bytes on, the name of the file.
  Mapping mapping(std::uint64_t at, std::size_t size) const {
    constexpr std::size_t name_at = 72;
    Mapping found;
    found.process = value<int>(at + 8);
    found.start = value<std::uint64_t>(at + 16);
    found.end = found.start + value<std::uint64_t>(at + 24);
    found.offset = value<std::uint64_t>(at + 32);
    if (size <= name_at) return found;
    std::string name(size - name_at, '\0');
    copy(at + name_at, name.data(), name.size());
    found.file = name.c_str();
    return found;
  }

  int event_ = -1;
  void* memory_ = nullptr;
  std::uint64_t at_ = 0;
};

std::string Sampler::perf_obstacle() {
  try {
    Ring(getpid(), allowed_cores().front());
  } catch (const Error& error) {
    return std::string(error.what()).substr(refusal.size());
  }
  return "";
}

std::string Sampler::obstacle() {
  const std::string perf = perf_obstacle(), tracing = perf.empty() ? "" : PtraceSampler::obstacle();
  return tracing.empty() ? "" : tracing + ", and " + perf;
}

Sampler::Sampler(SampledMoment moment) : moment_(moment) {}
Sampler::~Sampler() {
  has_ended_ = true;
  if (reader_.joinable()) reader_.join();
  close_pipes();
}

void Sampler::close_pipes() {
  for (int* fd : {&its_number_[0], &its_number_[1], &go_[0], &go_[1]}) {
    if (*fd >= 0) close(*fd);
    *fd = -1;
  }
}

Command Sampler::instead_of(const Command& command) {
  if (pipe2(its_number_, O_CLOEXEC) != 0 || pipe2(go_, O_CLOEXEC) != 0)
    throw Error(Exit::internal, std::string("pipe: ") + std::strerror(errno));
  cores_ = command.cores.empty() ? allowed_cores() : command.cores;
  Command held = command;
  ask_for_perf_map(held);
  held.inherited.insert(held.inherited.end(), {its_number_[1], go_[0]});
  held.arguments = {"/bin/sh", "-c",
                    fmt::format("echo $$ >/dev/fd/{}; read -r _ </dev/fd/{}; exec \"$@\"", its_number_[1], go_[0]),
                    "sh"};
  held.arguments.insert(held.arguments.end(), command.arguments.begin(), command.arguments.end());
  return held;
}

void Sampler::started() {
  close(its_number_[1]);  // so that a shell that is gone ends the reading
  its_number_[1] = -1;
  std::string number;
  for (char c = 0; read(its_number_[0], &c, 1) == 1 && c != '\n';) number += c;
  if (number.empty()) return;  // its outcome says why
  process_ = std::stoi(number);
  if (moment_ == SampledMoment::crash || (!perf_obstacle().empty() && PtraceSampler::obstacle().empty())) {
    tracer_ = std::make_unique<PtraceSampler>(process_, moment_);
  } else {
    for (const int core : cores_) rings_.push_back(std::make_unique<Ring>(process_, core));
    reader_ = std::thread([this] { keep_reading(); });
  }
  [[maybe_unused]] const auto sent = write(go_[1], "\n", 1);
  close_pipes();
}

void Sampler::read_rings() {
  for (const auto& ring : rings_) ring->read_into(watched_);
}

void Sampler::keep_reading() {
  while (!has_ended_) {
    read_rings();
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

Watched Sampler::take() {
  has_ended_ = true;
  if (reader_.joinable()) reader_.join();
  read_rings();
  rings_.clear();
  if (tracer_) watched_ = tracer_->take();
  share_mappings(watched_);
  std::set<int> processes;
  for (const Hit& hit : watched_.hits) processes.insert(hit.process);
  for (const int process : processes) {
    if (PerfMap map = take_perf_map(process); !map.empty()) watched_.made.emplace(process, std::move(map));
  }
  return std::move(watched_);
}

}  // namespace harness
