// Options for every Node that a suite starts.
//
// V8 compiles hot functions on another thread, while the function goes on and learns which types it sees. So the same
// program may be compiled in two ways: uuid.v1() takes 350 ns in some processes, and 630 ns in others. Compiled by the
// thread that runs the function, it takes 630 ns in all of them.
//
// V8 also lets the space for new objects grow from 1 MB to 16 MB, in some processes and not in others, and then
// collects them less often: fast-uri serializes a long path in 13 µs or in 17 µs. Here it has 16 MB from the start.
//
// A plain run has neither option: the first would add the compiler's time to the mean, and the second would hide some
// of the cost of more garbage. On a shared core, its own thread collects all garbage, because the clock would leave out
// the time for which it waits for V8's other threads.
//
// The last option is the seed of suite/same_seed.h for V8, which also draws Math.random() from it. Vitest names its
// temporary folder by that, and removes it in the end, so each version needs its own TMPDIR (suite/own_folders.h).
//
// Node refuses them in NODE_OPTIONS. Suites are started by npm and by scripts, which look for `node` in PATH, so a
// script of that name stands first there.
#pragma once

#include <cstdint>

#include "harness/suite/adapter.h"
#include "harness/suite/process.h"

namespace harness {

// Of the benchmarks that are measured so. Without these options, the first version had other times.
constexpr std::int64_t version_with_node_options = 2;

// node/options.mjs passes them on to what Node itself starts.
void add_node_options(Command& command, const Question& question);

}  // namespace harness
