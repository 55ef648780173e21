// A version in the cache, which can be checked against a build from scratch with today's tools.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "harness/builds/build_job.h"

namespace harness {

class CachedBuild {
 public:
  CachedBuild(Repository repository, BuildOrder order) : repository_(std::move(repository)), order_(std::move(order)) {}

  // Call this whenever this process has built the version with that key.
  static void note_built(const std::string& key);

  // Whether an earlier command built this version, or an output in which it differs from the `other` one. It's false
  // once this process has checked the version.
  bool may_be_stale(const Manifest& other) const;
  // Builds the commit from scratch, and leaves the cached copy as it is. Returns how the two differ, or "".
  std::string compare_with_clean_build(const std::function<void(const std::string&)>& say);
  // Removes the version from the cache, so that the next comparison builds it.
  void discard() const;

 private:
  Repository repository_;
  const BuildOrder order_;
};

}  // namespace harness
