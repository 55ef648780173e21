// The options for every Node process that a suite starts.
//
// V8 compiles hot functions on another thread, while the function keeps running and collects type feedback. So the same
// program may be compiled in two ways: uuid.v1() takes 350 ns in some processes, and 630 ns in others. If the running
// thread does the compiling, the call takes 630 ns in all of them.
//
// V8 also lets the space for new objects grow from 1 MB to 16 MB, in some processes and not in others, and a larger
// space is collected less often: fast-uri serializes a long path in 13 µs or in 17 µs. With our options, the space is
// 16 MB from the start.
//
// A plain run has neither option: the first would add the compiler's time to the mean, and the second would hide some
// of the cost of creating more garbage. In a plain run on a shared core, the benchmark's own thread collects all
// garbage, because the clock would leave out any time spent waiting for V8's other threads.
//
// A full collection of Vitest's own objects takes 100 ms, which is longer than a short run, and hits only one version.
// So short runs put full collections off, provided that a long run follows to show what they cost.
//
// The last option passes the seed of same_seed.h to V8, which also seeds Math.random() with it. Vitest derives the name
// of its temporary folder from Math.random(), and removes that folder at the end, so each version needs its own TMPDIR
// (private_folders.h).
//
// Node rejects these options in NODE_OPTIONS. Suites are started by npm and by scripts, which look for `node` in PATH,
// so a wrapper script of that name is put first in PATH.
#pragma once

#include <cstdint>

#include "harness/process/adapter.h"
#include "harness/process/process.h"

namespace harness {

// The version of benchmarks that are measured with these options. Version 1 used no options, so its times aren't
// comparable.
constexpr std::int64_t version_with_node_options = 2;

// options.mjs passes the options on to the processes that Node itself starts.
void add_node_options(Command& command, const AdapterRequest& request);

}  // namespace harness
