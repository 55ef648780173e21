#include "harness/engine.h"

#include "harness/bisect/gate_bisection.h"
#include "harness/compare/comparison.h"
#include "harness/pairing/shuffled_launcher.h"
#include "harness/record/kept_build.h"
#include "harness/versions/preflight.h"

namespace harness {
namespace {

Listener& silent_listener() {
  static Listener listener;
  return listener;
}

}  // namespace

Engine::Engine(Store& store) : Engine(store, silent_listener()) {}

Engine::Engine(Store& store, Listener& listener)
    : processes_(std::make_unique<ShuffledLauncher>()), tools_{store, *processes_, listener} {}

Engine::Engine(Store& store, Listener& listener, Launcher& launcher) : tools_{store, launcher, listener} {}

ComparisonResult Engine::compare(const Request& request) {
  const bool are_refs = request.base.kind == Source::Kind::ref && request.head.kind == Source::Kind::ref;
  if (!request.release.empty() && !are_refs)
    throw Error(Exit::usage, "a release is a ref: it goes with refs, not with builds or commands", Setting::release);
  if (are_refs) warn_if_filter_matches_nothing(request.measuring, "", tools_);
  const auto find_commits = [&](ComparisonResult& result, double measuring_s, double limit_s) {
    bisect_worst_cause(result, request, tools_, measuring_s, limit_s);
  };
  return build_and_compare(request, tools_, {.find_commits = find_commits});
}

RunResult Engine::run(const RunRequest& request) {
  if (!request.kept_build.empty()) check_kept_build_folder(request.kept_build);
  RunResult result = run_alone(request, tools_);
  if (!request.kept_build.empty())
    compare_with_kept_build(request.kept_build, result.session, request.measuring, tools_);
  return result;
}

ProfileResult Engine::profile(const ProfileRequest& request) { return harness::profile(request, tools_); }
Bisected Engine::bisect(const BisectRequest& request) { return harness::bisect(request, tools_); }
Backfilled Engine::backfill(const BackfillRequest& request) { return harness::backfill(request, tools_); }

}  // namespace harness
