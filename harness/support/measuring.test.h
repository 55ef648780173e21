// Marks a test whose result depends on real times. scripts/run_tests.py repeats only such a test if it fails.
#pragma once

#include <cstdio>

namespace harness {

inline void mark_as_measuring() { std::puts("[ MEASURES ] real times"); }

}  // namespace harness
