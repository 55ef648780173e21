// Finds the original of a wrapped function: the one that the program would have called without this library.
#pragma once

#include <dlfcn.h>

#include <initializer_list>

// The declaration is weak because musl doesn't have it.
extern "C" void* dlvsym(void* handle, const char* name, const char* version) noexcept __attribute__((weak));

namespace fair_clock {

// Before glibc 2.36, dlsym(RTLD_NEXT) finds the oldest version of a function, whose arguments may have a different
// layout. `since` names the symbol version that current programs use.
inline void* find_next(const char* name, const char* since) {
  void* found = dlsym(RTLD_NEXT, name);
  if (since != nullptr && dlvsym != nullptr && found == dlvsym(RTLD_NEXT, name, "GLIBC_2.2.5"))
    found = dlvsym(RTLD_NEXT, name, since);
  // Before glibc 2.34, threads and timers had their own libraries, which may have been loaded only by a plugin.
  for (const char* const library : {"libpthread.so.0", "librt.so.1"}) {
    void* const loaded = found == nullptr ? dlopen(library, RTLD_LAZY | RTLD_NOLOAD) : nullptr;
    if (loaded != nullptr) found = dlsym(loaded, name);
  }
  return found;
}

// Caches the result in `cached`. Concurrent lookups are harmless, because they find the same function.
template <class Function>
inline Function next(Function& cached, const char* name, const char* since = nullptr) {
  Function found = __atomic_load_n(&cached, __ATOMIC_RELAXED);
  if (__builtin_expect(found == nullptr, false)) {
    found = reinterpret_cast<Function>(find_next(name, since));
    __atomic_store_n(&cached, found, __ATOMIC_RELAXED);
  }
  return found;
}

}  // namespace fair_clock
