// Gradle's JMH plugin turns the block `jmh { }` into options of JMH. swarmperf starts JMH itself, without them, so it
// can't measure a change to them.
#pragma once

#include <filesystem>
#include <string>

#include "harness/process/suite.h"

namespace harness {

// Throws Error(no_verdict) if `file` is a Gradle script whose settings for JMH differ between
// the two folders. Settings that only say how long to measure don't count.
void refuse_changed_jmh_settings(const SuiteSpec& suite, const std::string& file, const std::filesystem::path& base,
                                 const std::filesystem::path& head);

}  // namespace harness
