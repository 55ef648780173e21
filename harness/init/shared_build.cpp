#include "harness/init/shared_build.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/error.h"
#include "harness/versions/builds/builder.h"

namespace setup {

using namespace harness;

SharedBuild::SharedBuild(std::function<void(const std::string&)> say) : say_(std::move(say)) {}

// Errors are ignored, because init works without a repository or a cache. The gate reports such problems later.
bool SharedBuild::attempt(const std::function<bool()>& step) {
  try {
    return step();
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    build_.reset();
  } catch (const std::filesystem::filesystem_error&) {
    build_.reset();
  }
  return false;
}

bool SharedBuild::run(const std::vector<std::string>& commands, const std::vector<std::string>& products) {
  const auto exists = [](const std::string& path) { return std::filesystem::exists(path); };
  return attempt([&] {
    if (std::ranges::any_of(products, exists)) return false;
    if (!std::exchange(has_begun_, true)) build_ = begin_first_build({".", cache_folder(), "swarmperf.db"}, say_);
    if (!build_) return false;
    if (build_->run(commands) && std::ranges::all_of(products, exists)) return true;
    say_("the build in the cache can't be used in your folder; building there");
    return false;
  });
}

void SharedBuild::keep_for(const std::vector<std::string>& commands) {
  attempt([&] {
    if (build_) build_->keep_for(commands);
    return true;
  });
  build_.reset();
}

}  // namespace setup
