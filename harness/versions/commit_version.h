// Turns a commit into a version that can be measured. Its own bench.toml defines the build and the suites.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/builds/builder.h"
#include "harness/config/config.h"
#include "harness/git/repository.h"
#include "harness/pairing/launcher.h"
#include "harness/support/error.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Reads the bench.toml of a checkout. If it's missing or has no suite, this sets `was_absent` and returns `fallback`.
// Throws Error(usage) if `fallback` has no suite either. The result always includes the data of `fallback`.
Config config_of(Repository& repository, const Checkout& checkout, const std::optional<Config>& fallback,
                 bool& was_absent);

// Returns the suites with their available layouts, and with their working directory set to the build in `folder`.
std::vector<SuiteSpec> started_in(std::vector<SuiteSpec> suites, const std::string& folder);

// Builds the commit, or takes it from the cache. Throws Error(build) if the build fails.
Version built_version(Repository& repository, const Checkout& checkout, const Config& config, Layout layout,
                      const std::function<void(const std::string&)>& say);

// These are for commands that process many commits. The first returns whether an error concerns only one commit, so
// that the others can still be measured. The second returns the reason to show for that commit.
bool is_commit_specific(const Error& error);
std::string commit_failure_reason(const Error& error);

}  // namespace harness
