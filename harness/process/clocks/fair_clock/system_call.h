// Raw system calls, for code that runs inside other people's programs. They don't touch errno, aren't cancellation
// points, and bypass any wrappers.
#pragma once

#include <sys/syscall.h>

namespace harness {

// Returns a negated errno on failure.
inline long system_call(long number, long a = 0, long b = 0, long c = 0, long d = 0, long e = 0) {
#ifdef __aarch64__
  register long which asm("x8") = number;
  register long first asm("x0") = a;
  register long second asm("x1") = b;
  register long third asm("x2") = c;
  register long fourth asm("x3") = d;
  register long fifth asm("x4") = e;
  asm volatile("svc 0" : "+r"(first) : "r"(which), "r"(second), "r"(third), "r"(fourth), "r"(fifth) : "memory");
  return first;
#else
  register long fourth asm("r10") = d;
  register long fifth asm("r8") = e;
  asm volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(fourth), "r"(fifth) : "rcx", "r11", "memory");
  return number;
#endif
}

template <class T>
long address_of(const T* pointer) {
  return reinterpret_cast<long>(pointer);
}

}  // namespace harness
