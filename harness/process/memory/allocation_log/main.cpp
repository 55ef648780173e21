// swarmperf-allocations.so: counts the calls to malloc, new and related functions, and logs the totals whenever the
// program reads a clock. allocation_log.h explains how the totals become counts per operation. The library is never
// loaded into timed runs.
#include <fcntl.h>
#include <link.h>
#include <sys/mman.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <ctime>

#include "harness/process/clocks/fair_clock/next.h"
#include "harness/process/clocks/fair_clock/system_call.h"
#include "harness/process/memory/allocation_log/handles.h"
#include "harness/process/memory/allocation_log/layout.h"
#include "harness/process/memory/allocation_log/resident.h"

#define EXPORTED __attribute__((visibility("default")))

extern "C" {
int backtrace(void** returns, int most) __attribute__((weak));                           // musl doesn't have it
extern char is_single_threaded __asm__("__libc_single_threaded") __attribute__((weak));  // since glibc 2.32

// Python's hook (swarmperf_allocations.py) accesses these directly, because calling a function would allocate.
EXPORTED std::uint64_t swarmperf_allocation_calls = 0;
EXPORTED std::uint64_t swarmperf_allocation_bytes = 0;
EXPORTED int swarmperf_allocations_paused = 0;
EXPORTED std::int64_t swarmperf_live_bytes = 0;         // This one goes on during a pause.
EXPORTED allocation_log::Peak swarmperf_peaks[2] = {};  // one for each ring of readings
EXPORTED std::int64_t swarmperf_troughs[2] = {};
EXPORTED std::int64_t swarmperf_resident_peak = 0;
EXPORTED std::int64_t swarmperf_read_resident() noexcept;  // also raises that peak
}

namespace {

using allocation_log::Reading;
using allocation_log::Stack;
using harness::address_of;
using harness::system_call;

// The log is a ring buffer. Only the last readings are needed, because they enclose the batches that are counted.
constexpr std::size_t max_readings = std::size_t(1) << 21, prefaulted_readings = std::size_t(1) << 16;

struct AddressRange {
  std::uintptr_t start, end;
};
AddressRange c_library_ranges[8];
std::size_t c_library_range_count = 0;

char log_folder[4000];
// CPU clocks have a ring of their own, because a benchmark that reads the steady clock may fill the other one.
Reading* readings = nullptr;
std::uint64_t ring_counts[2] = {};
std::int64_t lowest_live_bytes = 0;
std::size_t (*usable_size)(void*) = nullptr;
// This cache finds the stack of a block. If two blocks need one slot, the older one counts as freed.
constexpr std::size_t block_slots = 4194301;
Stack** stacks_by_block = nullptr;
Stack* stacks = nullptr;
std::uint64_t reading_count = 0, program_calls = 0;
thread_local bool is_in_nested_call = false;  // dlsym() and backtrace() allocate
thread_local std::int32_t thread_id = 0;
thread_local std::uint64_t counted_in_thread = 0;  // allocations and releases
bool counts_handles = false;

// Locked instructions would triple the time of code that allocates many small objects.
template <class Number>
Number add_to(Number& total, Number more) {
  if (&is_single_threaded != nullptr && is_single_threaded != 0) return total += more;
  return __atomic_add_fetch(&total, more, __ATOMIC_RELAXED);
}

// Counting takes dozens of system calls, so a clock that's read in a loop only causes it once a millisecond.
allocation_log::Handles recent_handles(clockid_t clock, std::int64_t ns, bool must_count, bool is_first) {
  constexpr unsigned clocks = 8;
  thread_local std::int64_t counted_ns[clocks] = {};
  thread_local allocation_log::Handles handles;
  static bool is_counting = false;  // Two threads would see each other's probes.
  std::int64_t& last_ns = counted_ns[unsigned(clock) % clocks];
  if (!counts_handles || (!must_count && !is_first && ns - last_ns < 1'000'000)) return handles;
  // The wait is limited, because a signal handler or a forked child would wait in vain.
  for (int tries = 0; __atomic_test_and_set(&is_counting, __ATOMIC_ACQUIRE) && tries < 1000; ++tries)
    system_call(SYS_sched_yield);
  handles = allocation_log::count_handles();
  if (is_first) __atomic_store_n(&swarmperf_resident_peak, 0, __ATOMIC_RELAXED);
  handles.resident_bytes = swarmperf_read_resident();
  handles.resident_peak = __atomic_load_n(&swarmperf_resident_peak, __ATOMIC_RELAXED);
  __atomic_clear(&is_counting, __ATOMIC_RELEASE);
  last_ns = ns;
  return handles;
}

bool is_in_c_library(const void* code) {
  const auto address = reinterpret_cast<std::uintptr_t>(code);
  for (std::size_t i = 0; i < c_library_range_count; ++i) {
    if (address >= c_library_ranges[i].start && address < c_library_ranges[i].end) return true;
  }
  return false;
}

std::size_t slot_of(const void* block) { return reinterpret_cast<std::uintptr_t>(block) / 8 % block_slots; }

void release_slot(const void* block) {
  Stack* const stack = __atomic_exchange_n(&stacks_by_block[slot_of(block)], nullptr, __ATOMIC_RELAXED);
  if (stack == nullptr || slot_of(stack->block) != slot_of(block)) return;
  stack->freed_at = reading_count;
  stack->freed_before = swarmperf_allocation_calls;
}

std::size_t size_of(void* block) { return block == nullptr || usable_size == nullptr ? 0 : usable_size(block); }

void count_free(const void* block, std::size_t usable_bytes) {
  const std::int64_t live = add_to(swarmperf_live_bytes, -std::int64_t(usable_bytes));
  if (live < __atomic_load_n(&lowest_live_bytes, __ATOMIC_RELAXED))
    __atomic_store_n(&lowest_live_bytes, live, __ATOMIC_RELAXED);
  for (std::int64_t& trough : swarmperf_troughs) {
    if (live < __atomic_load_n(&trough, __ATOMIC_RELAXED)) __atomic_store_n(&trough, live, __ATOMIC_RELAXED);
  }
  ++counted_in_thread;
  if (stacks != nullptr && block != nullptr) release_slot(block);
}

void* count_allocation(void* block, std::size_t bytes, const void* caller) {
  const std::size_t usable_bytes = size_of(block);
  ++counted_in_thread;
  const std::int64_t live = add_to(swarmperf_live_bytes, std::int64_t(usable_bytes));
  for (allocation_log::Peak& peak : swarmperf_peaks) {
    if (live < __atomic_load_n(&peak.live_bytes, __ATOMIC_RELAXED)) continue;
    __atomic_store_n(&peak.live_bytes, live, __ATOMIC_RELAXED);
    __atomic_store_n(&peak.call, __atomic_load_n(&swarmperf_allocation_calls, __ATOMIC_RELAXED), __ATOMIC_RELAXED);
  }
  if (is_in_nested_call || swarmperf_allocations_paused != 0) return block;
  const std::uint64_t number = add_to<std::uint64_t>(swarmperf_allocation_calls, 1) - 1;
  add_to<std::uint64_t>(swarmperf_allocation_bytes, bytes);
  if (__atomic_load_n(&reading_count, __ATOMIC_RELAXED) == 0) return block;
  if (!is_in_c_library(caller)) add_to<std::uint64_t>(program_calls, 1);
  if (stacks == nullptr) return block;
  release_slot(block);
  Stack& stack = stacks[number % allocation_log::kept_stacks];
  stack = {{}, block, bytes, usable_bytes, 0, 0};
  stacks_by_block[slot_of(block)] = &stack;
  is_in_nested_call = true;
  backtrace(stack.returns, int(allocation_log::stack_depth));
  is_in_nested_call = false;
  return block;
}

// Returns null if it's called from within the lookup itself. Older versions of dlsym() call calloc(), and tolerate a
// null result.
template <class Function>
Function find_original(Function& cached, const char* name) {
  if (const Function known = __atomic_load_n(&cached, __ATOMIC_RELAXED); known != nullptr || is_in_nested_call)
    return known;
  is_in_nested_call = true;
  const Function found = fair_clock::next(cached, name);
  is_in_nested_call = false;
  return found;
}

template <class... Arguments>
void* allocate(void* (*&cached)(Arguments...), const char* name, Arguments... arguments) {
  const auto function = find_original(cached, name);
  return function == nullptr ? nullptr : function(arguments...);
}

int record_c_library_ranges(dl_phdr_info* library, std::size_t /*size*/, void* /*data*/) {
  const char* const slash = std::strrchr(library->dlpi_name, '/');
  bool matches = false;
  for (const char* prefix : {"/libc.so", "/libc-", "/libpthread", "/libdl", "/ld-"})
    matches = matches || (slash != nullptr && std::strncmp(slash, prefix, std::strlen(prefix)) == 0);
  for (int i = 0; matches && i < library->dlpi_phnum; ++i) {
    const auto& segment = library->dlpi_phdr[i];
    if (segment.p_type != PT_LOAD || (segment.p_flags & PF_X) == 0) continue;
    const std::uintptr_t start = library->dlpi_addr + segment.p_vaddr;
    if (c_library_range_count < sizeof c_library_ranges / sizeof c_library_ranges[0])
      c_library_ranges[c_library_range_count++] = {start, start + segment.p_memsz};
  }
  return 0;
}

template <class Item>
Item* reserve(std::size_t items) {
  void* const memory =
      mmap(nullptr, items * sizeof(Item), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  return memory == MAP_FAILED ? nullptr : static_cast<Item*>(memory);
}

bool belongs_to_allocator(void* function) {
  Dl_info own, allocator;
  return dladdr(function, &own) != 0 && dladdr(dlsym(RTLD_NEXT, "malloc"), &allocator) != 0 &&
         own.dli_fbase == allocator.dli_fbase;
}

// Another library's malloc_usable_size() would misread the allocator's blocks.
void find_usable_size() {
  void* const function = dlsym(RTLD_NEXT, "malloc_usable_size");
  if (belongs_to_allocator(function)) usable_size = reinterpret_cast<std::size_t (*)(void*)>(function);
}

// The original of one form of `new` or `delete`. All forms have at most three arguments, which are passed in registers.
struct Operator {
  void* (*function)(std::uintptr_t, std::uintptr_t, std::uintptr_t) = nullptr;  // null if only a plugin uses C++
  bool bypasses_malloc = false;  // jemalloc, tcmalloc and mimalloc have operators of their own.
  bool is_known = false;
};

const Operator& find_operator(Operator& cached, const char* name) {
  if (__atomic_load_n(&cached.is_known, __ATOMIC_ACQUIRE)) return cached;
  const bool was_nested = is_in_nested_call;
  is_in_nested_call = true;
  void* const found = dlsym(RTLD_NEXT, name);
  cached.function = reinterpret_cast<decltype(cached.function)>(found);
  cached.bypasses_malloc = found != nullptr && belongs_to_allocator(found);
  is_in_nested_call = was_nested;
  __atomic_store_n(&cached.is_known, true, __ATOMIC_RELEASE);
  return cached;
}

void* call_new(const Operator& original, bool is_aligned, std::size_t size, std::uintptr_t second, std::uintptr_t third,
               const void* caller) {
  if (original.function == nullptr) {
    void* const block = is_aligned ? aligned_alloc(second, (size / second + 1) * second) : std::malloc(size);
    if (block == nullptr) std::abort();  // This library can't throw.
    return block;
  }
  const std::uint64_t before = counted_in_thread;
  void* const block = original.function(size, second, third);
  return original.bypasses_malloc && counted_in_thread == before ? count_allocation(block, size, caller) : block;
}

void call_delete(const Operator& original, void* block, std::uintptr_t second, std::uintptr_t third) {
  if (original.function == nullptr) return std::free(block);
  const std::uint64_t before = counted_in_thread;
  const std::size_t usable_bytes = original.bypasses_malloc ? size_of(block) : 0;
  original.function(reinterpret_cast<std::uintptr_t>(block), second, third);
  if (original.bypasses_malloc && counted_in_thread == before) count_free(block, usable_bytes);
}

// The kernel only keeps a peak that includes files, so ours is read whenever much memory is about to be given back.
void read_resident_before_release(std::size_t bytes) {
  constexpr std::size_t min_bytes = 256 << 10;
  if (counts_handles && bytes >= min_bytes) swarmperf_read_resident();
}

int with_errno(long result) {
  if (result < 0) errno = int(-result);
  return result < 0 ? -1 : 0;
}

void publish_address() {
  char* const digits = std::getenv(allocation_log::address_variable);
  if (digits == nullptr || usable_size == nullptr) return;
  auto address = reinterpret_cast<std::uintptr_t>(&swarmperf_live_bytes);
  for (std::size_t i = std::strlen(digits); i-- > 0; address /= 16) digits[i] = "0123456789abcdef"[address % 16];
}

__attribute__((constructor)) void start_log() {
  find_usable_size();
  publish_address();
  // Only a free-threaded Python has this function, and it refuses to start with PYTHONMALLOC=malloc.
  if (std::getenv("PYTHONMALLOC") != nullptr && dlsym(RTLD_DEFAULT, "_Py_DecRefShared") != nullptr)
    unsetenv("PYTHONMALLOC");
  counts_handles = std::getenv("SWARMPERF_RETENTION_S") != nullptr;
  const char* const requested_folder = std::getenv(allocation_log::folder_variable);
  if (requested_folder == nullptr || std::strlen(requested_folder) >= sizeof log_folder) return;
  std::memcpy(log_folder, requested_folder, std::strlen(requested_folder) + 1);
  dl_iterate_phdr(record_c_library_ranges, nullptr);
  if (std::getenv(allocation_log::stacks_variable) != nullptr && backtrace != nullptr) {
    void* first[1];
    backtrace(first, 1);  // the first call loads a library, which isn't safe inside malloc
    stacks_by_block = reserve<Stack*>(block_slots);
    if (stacks_by_block != nullptr) stacks = reserve<Stack>(allocation_log::kept_stacks);
  }
  readings = reserve<Reading>(2 * max_readings);
  // Touch the first pages now. Page faults during the first readings would keep the fair clock from detecting Catch2's
  // resolution trials (fair_clock/clock_readings.h), which take seconds unless it shortens them.
  if (readings != nullptr) std::memset(static_cast<void*>(readings), 0, prefaulted_readings * sizeof(Reading));
}

long create_log(const char* extension) {
  char path[sizeof log_folder + 40];
  char* end = stpcpy(stpcpy(path, log_folder), "/");
  long process = system_call(SYS_getpid);
  for (long divisor = 1'000'000'000; divisor > 0; process %= divisor, divisor /= 10)
    *end++ = char('0' + process / divisor);
  stpcpy(end, extension);
  return system_call(SYS_openat, AT_FDCWD, address_of(path), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
}

void write_all(long file, const void* data, std::size_t bytes) {
  for (long done = 0, written = 1; done < long(bytes) && written > 0; done += written)
    written = system_call(SYS_write, file, address_of(data) + done, long(bytes) - done);
}

void write_stacks(std::uint64_t calls) {
  const long file = create_log(".stacks");
  write_all(file, stacks, sizeof(Stack) * (calls < allocation_log::kept_stacks ? calls : allocation_log::kept_stacks));
  const long maps = system_call(SYS_openat, AT_FDCWD, address_of("/proc/self/maps"), O_RDONLY | O_CLOEXEC);
  const long copy = create_log(".maps");
  char text[4096];
  for (long size = 0; (size = system_call(SYS_read, maps, address_of(text), sizeof text)) > 0;)
    write_all(copy, text, std::size_t(size));
  for (const long descriptor : {file, maps, copy}) system_call(SYS_close, descriptor);
}

__attribute__((destructor)) void write_log() {
  if (readings == nullptr || reading_count == 0) return;
  const allocation_log::Header header{swarmperf_allocation_calls, program_calls, usable_size != nullptr};
  if (counts_handles) system_call(SYS_close, 0);  // A leak may have taken all other descriptors.
  const long file = create_log(".readings");
  write_all(file, &header, sizeof header);
  for (std::size_t ring = 0; ring < 2; ++ring) {
    const Reading* const first = readings + ring * max_readings;
    const std::size_t next = ring_counts[ring] % max_readings;
    if (ring_counts[ring] >= max_readings) write_all(file, first + next, sizeof(Reading) * (max_readings - next));
    write_all(file, first, sizeof(Reading) * next);
  }
  system_call(SYS_close, file);
  if (stacks != nullptr) write_stacks(header.calls);
}

}  // namespace

extern "C" {

EXPORTED int clock_gettime(clockid_t clock, timespec* time) noexcept {
  static int (*cached)(clockid_t, timespec*) = nullptr;
  const auto function = find_original(cached, "clock_gettime");
  const int result =
      function != nullptr ? function(clock, time) : int(system_call(SYS_clock_gettime, clock, address_of(time)));
  if (result != 0 || readings == nullptr || is_in_nested_call) return result;
  if (thread_id == 0) thread_id = std::int32_t(system_call(SYS_gettid));
  const std::size_t ring = clock == CLOCK_THREAD_CPUTIME_ID || clock == CLOCK_PROCESS_CPUTIME_ID ? 1 : 0;
  const std::uint64_t position = __atomic_fetch_add(&ring_counts[ring], 1, __ATOMIC_RELAXED);
  const std::int64_t live = __atomic_load_n(&swarmperf_live_bytes, __ATOMIC_RELAXED);
  const std::int64_t ns = time->tv_sec * 1'000'000'000 + time->tv_nsec;
  readings[ring * max_readings + position % max_readings] = {
      thread_id,
      clock,
      ns,
      __atomic_load_n(&swarmperf_allocation_calls, __ATOMIC_RELAXED),
      __atomic_load_n(&swarmperf_allocation_bytes, __ATOMIC_RELAXED),
      live,
      __atomic_exchange_n(&lowest_live_bytes, live, __ATOMIC_RELAXED),
      __atomic_fetch_add(&reading_count, 1, __ATOMIC_RELAXED),
      {__atomic_exchange_n(&swarmperf_peaks[ring].live_bytes, live, __ATOMIC_RELAXED),
       __atomic_load_n(&swarmperf_peaks[ring].call, __ATOMIC_RELAXED)},
      __atomic_exchange_n(&swarmperf_troughs[ring], live, __ATOMIC_RELAXED),
      recent_handles(clock, ns, ring == 1 && position < 200, position == 0)};
  return result;
}

EXPORTED std::int64_t swarmperf_read_resident() noexcept {
  static std::int64_t last = 0;  // A process without a free descriptor can't read it.
  std::int64_t bytes = allocation_log::read_anonymous_bytes();
  if (bytes < 0) return __atomic_load_n(&last, __ATOMIC_RELAXED);
  for (std::size_t ring = 0; ring < 2; ++ring) {  // The log's own pages don't count.
    const std::size_t count = ring_counts[ring] < max_readings ? ring_counts[ring] : max_readings;
    const std::size_t touched = ring == 0 ? prefaulted_readings : 0;
    if (count > touched) bytes -= std::int64_t((count - touched) * sizeof(Reading));
  }
  __atomic_store_n(&last, bytes, __ATOMIC_RELAXED);
  if (bytes > __atomic_load_n(&swarmperf_resident_peak, __ATOMIC_RELAXED))
    __atomic_store_n(&swarmperf_resident_peak, bytes, __ATOMIC_RELAXED);
  return bytes;
}

EXPORTED int munmap(void* addr, std::size_t len) noexcept {
  read_resident_before_release(len);
  return with_errno(system_call(SYS_munmap, address_of(addr), long(len)));
}

EXPORTED int madvise(void* addr, std::size_t len, int advice) noexcept {
  read_resident_before_release(len);
  return with_errno(system_call(SYS_madvise, address_of(addr), long(len), advice));
}

// NOLINTBEGIN(bugprone-macro-parentheses): This defines a function, not an expression.
#define DEFINE_NEW(name, is_aligned)                                                                             \
  EXPORTED void* name(std::size_t size, std::uintptr_t second, std::uintptr_t third) {                           \
    static Operator cached;                                                                                      \
    return call_new(find_operator(cached, #name), is_aligned, size, second, third, __builtin_return_address(0)); \
  }
// NOLINTEND(bugprone-macro-parentheses)
#define DEFINE_DELETE(name)                                                               \
  EXPORTED void name(void* block, std::uintptr_t second, std::uintptr_t third) noexcept { \
    static Operator cached;                                                               \
    call_delete(find_operator(cached, #name), block, second, third);                      \
  }
// These define the operator for an object and the one for an array, by the mangled types of their further arguments.
#define NEW_OPERATORS(types, is_aligned) DEFINE_NEW(_Znwm##types, is_aligned) DEFINE_NEW(_Znam##types, is_aligned)
#define DELETE_OPERATORS(types) DEFINE_DELETE(_ZdlPv##types) DEFINE_DELETE(_ZdaPv##types)

NEW_OPERATORS(, false)
NEW_OPERATORS(RKSt9nothrow_t, false)
NEW_OPERATORS(St11align_val_t, true)
NEW_OPERATORS(St11align_val_tRKSt9nothrow_t, true)
DELETE_OPERATORS()
DELETE_OPERATORS(m)
DELETE_OPERATORS(RKSt9nothrow_t)
DELETE_OPERATORS(St11align_val_t)
DELETE_OPERATORS(mSt11align_val_t)
DELETE_OPERATORS(St11align_val_tRKSt9nothrow_t)

EXPORTED void* malloc(std::size_t size) noexcept {
  static void* (*cached)(std::size_t) = nullptr;
  return count_allocation(allocate(cached, "malloc", size), size, __builtin_return_address(0));
}

EXPORTED void* calloc(std::size_t nmemb, std::size_t size) noexcept {
  static void* (*cached)(std::size_t, std::size_t) = nullptr;
  return count_allocation(allocate(cached, "calloc", nmemb, size), nmemb * size, __builtin_return_address(0));
}

EXPORTED void* realloc(void* ptr, std::size_t size) noexcept {
  static void* (*cached)(void*, std::size_t) = nullptr;
  const std::size_t old_bytes = size_of(ptr);
  void* const block = allocate(cached, "realloc", ptr, size);
  // The lowest level mustn't dip by the size of an array that only moves.
  if (block != nullptr || size == 0)
    __atomic_fetch_sub(&swarmperf_live_bytes, std::int64_t(old_bytes), __ATOMIC_RELAXED);
  if (block != nullptr && ptr != nullptr && stacks != nullptr) release_slot(ptr);
  return count_allocation(block, size, __builtin_return_address(0));
}

EXPORTED void* memalign(std::size_t alignment, std::size_t size) noexcept {
  static void* (*cached)(std::size_t, std::size_t) = nullptr;
  return count_allocation(allocate(cached, "memalign", alignment, size), size, __builtin_return_address(0));
}

EXPORTED void* aligned_alloc(std::size_t alignment, std::size_t size) noexcept {
  static void* (*cached)(std::size_t, std::size_t) = nullptr;
  return count_allocation(allocate(cached, "aligned_alloc", alignment, size), size, __builtin_return_address(0));
}

EXPORTED int posix_memalign(void** memptr, std::size_t alignment, std::size_t size) noexcept {
  static int (*cached)(void**, std::size_t, std::size_t) = nullptr;
  const auto function = find_original(cached, "posix_memalign");
  const int error = function == nullptr ? ENOMEM : function(memptr, alignment, size);
  count_allocation(error == 0 ? *memptr : nullptr, size, __builtin_return_address(0));
  return error;
}

EXPORTED void free(void* ptr) noexcept {
  static void (*cached)(void*) = nullptr;
  count_free(ptr, size_of(ptr));
  if (const auto function = find_original(cached, "free")) function(ptr);
}

}  // extern "C"
