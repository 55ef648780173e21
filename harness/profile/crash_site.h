// Finds the source line on which a benchmark crashed, by running it once more. Most runtimes print a trace, or can be
// asked for one. For machine code that prints none, a tracer reads the stack at the moment when the process ends.
#pragma once

#include <span>
#include <string>

#include "harness/versions/listed_versions.h"

namespace harness {

// Adds the line to the notes of the first few failed benchmarks, as in "shop.go:8 in head: ...". If the new version
// failed, that line also becomes the verdict's `source`. Throws only if the user interrupts it.
void locate_crashes(std::span<Verdict> verdicts, const ListedVersions& listed, const VersionPair& sides,
                    const Launcher& launcher, double limit_s);

// Returns the line on which a suite crashes while it's listed, as "shop.go:8", or "".
std::string line_of_failed_listing(const std::string& suite, const Version& version, const Launcher& launcher,
                                   double limit_s);

}  // namespace harness
