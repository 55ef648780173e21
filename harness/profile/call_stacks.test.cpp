#include "harness/profile/call_stacks.h"

#include <execinfo.h>
#include <gtest/gtest.h>
#include <pthread.h>

#include <algorithm>
#include <fstream>
#include <sstream>

namespace harness {
namespace {

#if defined(__x86_64__) || defined(__aarch64__)  // capture_stack_copy() supports only these.

std::vector<Mapping> mappings_of_this_process() {
  std::vector<Mapping> found;
  std::ifstream maps("/proc/self/maps");
  for (std::string line; std::getline(maps, line);) {
    std::istringstream words(line);
    Mapping m;
    std::string access, device, node;
    char dash = 0;
    words >> std::hex >> m.start >> dash >> m.end >> access >> m.offset >> device >> node >> m.file;
    if (access.find('x') != std::string::npos) found.push_back(m);
  }
  return found;
}

// When a test runs alone, there are only a few frames above it, so the copy must stop at the end of the stack.
std::uint64_t end_of_stack() {
  pthread_attr_t attributes;
  void* begin = nullptr;
  std::size_t size = 0;
  pthread_getattr_np(pthread_self(), &attributes);
  pthread_attr_getstack(&attributes, &begin, &size);
  pthread_attr_destroy(&attributes);
  return reinterpret_cast<std::uint64_t>(begin) + size;
}

// Captures what the kernel would copy for a sample here: the registers, and the stack above them.
[[gnu::noinline]] StackCopy capture_stack_copy(std::vector<void*>& expected) {
  StackCopy copy;
  std::uint64_t stack = 0, frame = 0, here = 0;
#ifdef __aarch64__
  asm volatile("mov %0, sp\n\tmov %1, x29\n\tadr %2, ." : "=r"(stack), "=r"(frame), "=r"(here));
  copy.registers.resize(29);
  copy.registers.insert(copy.registers.end(), {frame, 0, stack, here});
#else
  asm volatile("mov %%rsp, %0\n\tmov %%rbp, %1\n\tlea 0(%%rip), %2" : "=r"(stack), "=r"(frame), "=r"(here));
  std::uint64_t b = 0, r12 = 0, r13 = 0, r14 = 0, r15 = 0;
  asm volatile("mov %%rbx, %0\n\tmov %%r12, %1\n\tmov %%r13, %2" : "=m"(b), "=m"(r12), "=m"(r13));
  asm volatile("mov %%r14, %0\n\tmov %%r15, %1" : "=m"(r14), "=m"(r15));
  copy.registers = {0, 0, 0, b, 0, 0, frame, stack, 0, 0, 0, 0, r12, r13, r14, r15, here};
#endif
  copy.address = stack;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): registers hold numbers
  copy.bytes.assign(reinterpret_cast<const char*>(stack), std::min<std::uint64_t>(8 << 10, end_of_stack() - stack));
  expected.resize(100);
  expected.resize(std::size_t(backtrace(expected.data(), 100)));
  return copy;
}

[[gnu::noinline]] StackCopy capture_at_depth(int levels, std::vector<void*>& expected) {
  [[maybe_unused]] volatile char room[100] = {};
  StackCopy copy = levels == 0 ? capture_stack_copy(expected) : capture_at_depth(levels - 1, expected);
  room[0] = char(levels);
  return copy;
}

TEST(CallStacks, MatchBacktrace) {
  std::vector<void*> expected;
  const StackCopy copy = capture_at_depth(5, expected);
  const std::vector<std::uint64_t> found = unwind(copy, mappings_of_this_process());
  // Both start in capture_stack_copy(), at different instructions. backtrace() yields return addresses.
  ASSERT_GE(found.size(), 8u);
  ASSERT_GE(expected.size(), found.size());
  for (std::size_t i = 1; i < found.size(); ++i) EXPECT_EQ(found[i] + 1, std::uint64_t(expected[i])) << i;
}

TEST(CallStacks, EndWhereTheCopyOfTheStackEnds) {
  std::vector<void*> expected;
  StackCopy copy = capture_at_depth(5, expected);
  const std::vector<Mapping> mappings = mappings_of_this_process();
  const std::size_t all = unwind(copy, mappings).size();
  std::size_t before = all;
  while (!copy.bytes.empty()) {
    copy.bytes.resize(copy.bytes.size() / 2);
    const std::size_t now = unwind(copy, mappings).size();
    EXPECT_LE(now, before);
    before = now;
  }
  EXPECT_EQ(before, 1u);
}

#endif

}  // namespace
}  // namespace harness
