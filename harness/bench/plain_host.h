// A portable host for suites. It needs no library, and supports only those flags of Google Benchmark that the harness
// passes (docs/suite-protocol.md). native_host.h supports all of them.
#pragma once

#include "harness/bench/native_host.h"

namespace bench {

// Returns the exit code, as native_main does.
int plain_main(int argc, char** argv, const NativeLanes& lanes);

}  // namespace bench
