#include "harness/builds/cached_build.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <mutex>

#include "harness/builds/build_cache.h"
#include "harness/builds/builder.h"
#include "harness/builds/differing_code.h"

namespace harness {
namespace {

const std::chrono::nanoseconds process_start = std::chrono::system_clock::now().time_since_epoch();

enum class BuildProgress { none, built, checked };

// Returns what this process has done about the version, after raising that to `reached`.
BuildProgress advance_progress(const std::string& key, BuildProgress reached = BuildProgress::none) {
  static std::mutex mutex;
  static std::map<std::string, BuildProgress> progress;
  const std::lock_guard lock(mutex);
  return progress[key] = std::max(progress[key], reached);
}

}  // namespace

void CachedBuild::note_built(const std::string& key) { advance_progress(key, BuildProgress::built); }

bool CachedBuild::may_be_stale(const Manifest& other) const {
  const BuildProgress progress = advance_progress(order_.key);
  if (order_.config.build.commands.empty() || progress == BuildProgress::checked) return false;
  if (progress == BuildProgress::none) return true;
  // The build was incremental, so it may have reused an output that was made anew for the other version.
  const Manifest own = read_manifest(repository_.build_folder(order_.key)).value_or(Manifest());
  return std::ranges::any_of(own, [&](const Manifest::value_type& file) {
    const auto& [path, entry] = file;
    const auto twin = other.find(path);
    return !entry.is_tracked && entry.type == ManifestEntry::Type::file && entry.changed_ns < process_start.count() &&
           twin != other.end() && twin->second.hash != entry.hash && !is_bookkeeping(path, entry);
  });
}

std::string CachedBuild::compare_with_clean_build(const std::function<void(const std::string&)>& say) {
  advance_progress(order_.key, BuildProgress::checked);
  try {
    const std::set<std::string> files = rebuild_and_compare(repository_, order_, say);
    return files.empty() ? "" : "a clean build has another " + *files.begin();
  } catch (const Error& error) {
    if (error.exit != Exit::build) throw;
    return "a clean build fails";  // The next attempt reports why.
  }
}

void CachedBuild::discard() const { remove_build(repository_, order_.key); }

}  // namespace harness
