#include "harness/engine.h"

#include "harness/bisect/gate_bisection.h"
#include "harness/compare/comparison.h"
#include "harness/compare/conclusion.h"
#include "harness/compare/release_comparison.h"
#include "harness/compare/stopping_rule.h"
#include "harness/pairing/shuffled_launcher.h"
#include "harness/record/kept_build.h"
#include "harness/versions/preflight.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

struct BuiltVersions {
  VersionPair sides;
  std::optional<Release> release;
};

// Everything is built before anything is measured.
BuiltVersions build_versions(const Request& request, Tools& tools) {
  const bool are_refs = request.base.kind == Source::Kind::ref && request.head.kind == Source::Kind::ref;
  if (!request.release.empty() && !are_refs)
    throw Error(Exit::usage, "a release is a ref: it goes with refs, not with builds or commands", Setting::release);
  if (are_refs) warn_if_filter_matches_nothing(request.measuring, "", tools);
  VersionPair sides = prepare_versions(request, tools);
  std::optional<Release> release = release_of(request, sides, tools);
  return {std::move(sides), std::move(release)};
}

ComparisonResult build_and_compare(const Request& request, const StoppingRule* rule, Tools& tools) {
  const Deadline start = tools.launcher.now();
  const BuiltVersions versions = [&] {
    try {
      return build_versions(request, tools);
    } catch (const Error& error) {
      store_failed_gate(tools.store, {.kind = request.kind, .parent = {}, .base = {}, .head = {}}, error);
      throw;
    }
  }();
  if (rule != nullptr) return compare(request, versions.sides, tools, *rule);
  ComparisonOptions options{.prepared_s = seconds_since(tools.launcher, start)};
  options.find_commits = [&](ComparisonResult& result, double measuring_s, double limit_s) {
    bisect_worst_cause(result, request, tools, measuring_s, limit_s);
  };
  if (versions.release)
    options.then = [&](ComparisonResult& result) { compare_with_release(*versions.release, tools, result); };
  return compare(request, versions.sides, tools, options);
}

Listener& silent_listener() {
  static Listener listener;
  return listener;
}

}  // namespace

Engine::Engine(Store& store) : Engine(store, silent_listener()) {}

Engine::Engine(Store& store, Listener& listener)
    : processes_(std::make_unique<ShuffledLauncher>()), tools_{store, *processes_, listener} {}

Engine::Engine(Store& store, Listener& listener, Launcher& launcher) : tools_{store, launcher, listener} {}

ComparisonResult Engine::compare(const Request& request) { return compare(request, nullptr); }
ComparisonResult Engine::compare(const Request& request, const StoppingRule& rule) { return compare(request, &rule); }

ComparisonResult Engine::compare(const Request& request, const StoppingRule* rule) {
  try {
    return build_and_compare(request, rule, tools_);
  } catch (const NeedsIsolation& why) {
    tools_.listener.remark(std::string("note: ") + why.what() + "; the comparison begins again");
    Request again = request;
    again.resume = false;  // The pairs so far may have run the other version's files.
    return build_and_compare(again, rule, tools_);
  }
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
