#include "harness/profile/call_stacks.h"

#include <elfutils/libdwfl.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>

namespace harness {
namespace {

constexpr std::size_t max_stack_depth = 200;  // frames to unwind

// On arm64, a function may sign its return address (pointer authentication), and libdw doesn't remove the signature.
// Unsigned addresses stay as they are, and a processor that can't sign ignores the instruction.
std::uint64_t without_signature(std::uint64_t address) {
#ifdef __aarch64__
  asm("mov x30, %0\n\thint #7\n\tmov %0, x30" : "+r"(address) : : "x30");  // The hint is xpaclri.
#endif
  return address;
}

// Unwinds copied stacks with the tables used for C++ exception handling, so programs don't need frame pointers. Like
// Linux perf, it reads the tables with libdw from elfutils.
class Unwinder {
 public:
  explicit Unwinder(const std::vector<Mapping>& mappings) : files_(dwfl_begin(&no_debug_files)) {
    for (const Mapping& mapping : mappings) {
      if (mapping.file.starts_with('/')) add(mapping);
    }
    dwfl_report_end(files_, nullptr, nullptr);
    dwfl_attach_state(files_, nullptr, only_thread, &thread_callbacks, this);
  }
  Unwinder(const Unwinder&) = delete;
  Unwinder& operator=(const Unwinder&) = delete;
  ~Unwinder() { dwfl_end(files_); }

  std::vector<std::uint64_t> calls(const StackCopy& copy) {
    copy_ = &copy;
    calls_.clear();
    dwfl_getthread_frames(files_, only_thread, add_call, this);
    return calls_.empty() ? std::vector{copy.registers.back()} : calls_;
  }

 private:
  void add(const Mapping& mapping) {
    const int file = open(mapping.file.c_str(), O_RDONLY | O_CLOEXEC);
    Elf* const elf = elf_begin(file, ELF_C_READ_MMAP, nullptr);
    const auto page = std::uint64_t(sysconf(_SC_PAGESIZE));
    std::size_t segment_count = 0;
    elf_getphdrnum(elf, &segment_count);
    GElf_Phdr segment;
    for (std::size_t i = 0; i < segment_count && gelf_getphdr(elf, int(i), &segment) != nullptr; ++i) {
      if (segment.p_type != PT_LOAD || (segment.p_flags & PF_X) == 0 ||
          segment.p_offset / page != mapping.offset / page)
        continue;
      // A mapping starts at a page boundary, which may lie before the start of its segment.
      const std::uint64_t load_bias = mapping.start - (segment.p_vaddr - segment.p_offset + mapping.offset);
      dwfl_report_elf(files_, mapping.file.c_str(), mapping.file.c_str(), -1, load_bias, true);
    }
    elf_end(elf);
    close(file);
  }

  static int add_call(Dwfl_Frame* frame, void* self) {
    auto& calls = static_cast<Unwinder*>(self)->calls_;
    Dwarf_Addr address = 0;
    bool is_exact_address = false;  // true for the innermost frame, and for one that a signal interrupted
    if (!dwfl_frame_pc(frame, &address, &is_exact_address) || address == 0) return DWARF_CB_ABORT;
    // A return address follows the call, and may already belong to the next function, so step back one byte.
    calls.push_back(is_exact_address ? address : address - 1);
    const bool is_known = dwfl_addrmodule(static_cast<Unwinder*>(self)->files_, calls.back()) != nullptr;
    return is_known && calls.size() < max_stack_depth ? DWARF_CB_OK : DWARF_CB_ABORT;
  }
  static pid_t next_thread(Dwfl*, void* self, void** thread) {
    return std::exchange(*thread, self) == nullptr ? only_thread : 0;
  }
  static bool read_stack(Dwfl*, Dwarf_Addr address, Dwarf_Word* value, void* self) {
    const StackCopy& copy = *static_cast<Unwinder*>(self)->copy_;
    const std::uint64_t at = address - copy.address;
    if (at > copy.bytes.size() || copy.bytes.size() - at < sizeof *value) return false;
    std::memcpy(value, copy.bytes.data() + at, sizeof *value);
    *value = without_signature(*value);
    return true;
  }
  static bool read_registers(Dwfl_Thread* thread, void* self) {
    std::vector<std::uint64_t> registers = static_cast<Unwinder*>(self)->copy_->registers;
    for (std::uint64_t& value : registers) value = without_signature(value);
    dwfl_thread_state_register_pc(thread, registers.back());
    return dwfl_thread_state_registers(thread, 0, unsigned(registers.size() - 1), registers.data());
  }

  static constexpr pid_t only_thread = 1;
  static constexpr Dwfl_Callbacks no_debug_files = {.find_elf = nullptr,
                                                    .find_debuginfo = [](auto...) { return -1; },
                                                    .section_address = nullptr,
                                                    .debuginfo_path = nullptr};
  static constexpr Dwfl_Thread_Callbacks thread_callbacks = {.next_thread = next_thread,
                                                             .get_thread = nullptr,
                                                             .memory_read = read_stack,
                                                             .set_initial_registers = read_registers,
                                                             .detach = nullptr,
                                                             .thread_detach = nullptr};

  Dwfl* const files_;
  const StackCopy* copy_ = nullptr;
  std::vector<std::uint64_t> calls_;
};

// Returns the innermost Python function on the stack, or nullptr.
const PerfMap::Function* python_function(const StackCopy& copy, const Watched& watched) {
  const auto map = watched.made.find(watched.hits[copy.hit].process);
  if (map == watched.made.end()) return nullptr;
  for (const std::uint64_t address : copy.calls) {
    const PerfMap::Function* const function = map->second.at(address);
    if (function != nullptr && function->is_python) return function;
  }
  return nullptr;
}

// Matches C extension modules, such as "_json.cpython-312-x86_64-linux-gnu.so".
bool is_python_module(const Mapping& mapping) { return mapping.file.find(".cpython-") != std::string::npos; }

std::string name_by_calls(const StackCopy& copy, const Watched& watched, FunctionNames& names) {
  const Hit& hit = watched.hits[copy.hit];
  const auto hit_at = [&](std::uint64_t address) { return Hit{.address = address, .process = hit.process}; };
  const Mapping* const leaf_mapping = mapping_of(hit, watched);
  if (const PerfMap::Function* const function = python_function(copy, watched)) {
    for (const std::uint64_t address : copy.calls) {
      const Mapping* const file = mapping_of(hit_at(address), watched);
      if (file == nullptr || file->file.starts_with("//anon")) break;
      if (is_python_module(*file)) return names.of(hit_at(address), watched);
    }
    return function->name;
  }
  if (leaf_mapping == nullptr || !leaf_mapping->file.starts_with('/') || !names.in_file(hit, watched).empty())
    return "";
  for (std::size_t i = 1; i < copy.calls.size(); ++i) {
    const Hit caller = hit_at(copy.calls[i]);
    const Mapping* const file = mapping_of(caller, watched);
    if (file == nullptr) break;
    const bool is_in_other_file = file->file != leaf_mapping->file;
    const std::string name =
        is_in_other_file ? names.called_before(hit_at(caller.address + 1), watched) : names.in_file(caller, watched);
    if (!name.empty()) return name;
    if (is_in_other_file) break;
  }
  return names.in_debug_package(hit, watched);
}

}  // namespace

void unwind_stacks(Watched& watched, FunctionNames& names) {
  std::map<int, std::unique_ptr<Unwinder>> unwinders;
  for (StackCopy& copy : watched.stacks) {
    const int process = watched.hits[copy.hit].process;
    std::unique_ptr<Unwinder>& unwinder = unwinders[process];
    if (!unwinder) {
      std::vector<Mapping> process_mappings = watched.mappings;
      std::erase_if(process_mappings, [&](const Mapping& m) { return m.process != process; });
      unwinder = std::make_unique<Unwinder>(process_mappings);
    }
    copy.calls = unwinder->calls(copy);
    if (Hit& hit = watched.hits[copy.hit]; !hit.in_kernel) hit.function = name_by_calls(copy, watched, names);
  }
}

std::vector<std::uint64_t> unwind(const StackCopy& copy, const std::vector<Mapping>& mappings) {
  return Unwinder(mappings).calls(copy);
}

}  // namespace harness
