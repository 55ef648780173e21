// `cargo bench` starts a benchmark through the runner that its settings name. A suite that starts the executable
// directly bypasses the runner, so it would miss a change to the runner.
#pragma once

#include "harness/git/repository.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Throws Error(no_verdict) if the two commits name different runners, and the new version has such a suite.
void refuse_changed_cargo_runner(VersionPair& sides, Repository& repository, const Checkout& base,
                                 const Checkout& head);

}  // namespace harness
