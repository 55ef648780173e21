// Lists the benchmarks of a suite of the kind `server`, and traces the files that it reads. Each load has two
// benchmarks: NAME/cpu is the server's CPU time, and NAME/wall the time that the load takes.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/process/server/running_server.h"
#include "harness/process/suite.h"
#include "harness/process/tracing/opened_files.h"

namespace harness {

// Starts the server once, so that a server that never becomes ready is reported once rather than for each benchmark.
// Throws Error(benchmark) in that case, or if a load runs for a fixed time.
Listing list_server(const SuiteSpec& suite);

ServerLoad load_of(const SuiteSpec& suite, const Benchmark& benchmark);

// Lets `trace` run the server's command, while another thread runs the benchmarks' loads and then ends the server.
// The run counts as successful if the server became ready.
WatchedRun trace_server(const SuiteSpec& suite, const std::vector<Benchmark>& benchmarks,
                        const std::function<WatchedRun(Command)>& trace);

}  // namespace harness
