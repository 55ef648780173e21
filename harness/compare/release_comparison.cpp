#include "harness/compare/release_comparison.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/builds/builder.h"
#include "harness/model/notices.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace harness {
namespace {

bool is_pattern(const std::string& name) { return name.find_first_of("*?[") != std::string::npos; }

// Returns the ref to compare with, or "" if no tag matches the pattern yet. Throws Error(usage) if the ref isn't a
// commit.
std::string release_ref(const std::string& release_name, const Build& base, const std::string& store) {
  Repository repository = repository_here(store);
  if (is_pattern(release_name)) return repository.newest_tag(release_name, base.commit);
  repository.resolve(release_name);
  return release_name;
}

std::string change_of(const Verdict& v) {
  if (v.change) return change_text(*v.change, v) + " " + interval_text(v);
  return fmt::format("from {} to {}", with_unit(v.base_median.value_or(0), shown_unit(v.series)),
                     with_unit(v.head_median.value_or(0), shown_unit(v.series)));
}

bool is_in_both(const Verdict& v) {
  return v.verdict != VerdictKind::added && v.verdict != VerdictKind::missing && v.verdict != VerdictKind::incomparable;
}

void add_findings(const ComparisonResult& against_release, const std::string& ref, ComparisonResult& result) {
  for (const Verdict& v : against_release.verdicts) {
    if (v.verdict == VerdictKind::failed)
      result.findings.push_back(notices::not_run_in_release(ref, v.series.benchmark, v.series.lane, v.note));
    if (v.verdict != VerdictKind::slower) continue;
    const auto& [benchmark, lane] = std::tie(v.series.benchmark, v.series.lane);
    result.findings.push_back(
        v.accepted.empty()
            ? notices::slower_than_release(benchmark, change_of(v), ref, lane, v.pairs)
            : notices::accepted_since_release(benchmark, change_of(v), ref, lane, v.pairs, v.accepted.text()));
  }
  for (Finding f : against_release.doubts) {
    f.text = "against " + ref + ": " + f.text;
    result.findings.push_back(std::move(f));
  }
  for (const Exit exit : against_release.exits) {
    if (exit != Exit::ok && exit != Exit::incomparable) add_exit(result.exits, exit);
  }
  if (std::none_of(against_release.verdicts.begin(), against_release.verdicts.end(), is_in_both))
    throw Error(Exit::incomparable, "none of its benchmarks can be compared with the new version's");
}

}  // namespace

void add_exit(std::vector<Exit>& exits, Exit exit) {
  if (std::find(exits.begin(), exits.end(), exit) != exits.end()) return;
  std::erase(exits, Exit::ok);
  exits.push_back(exit);
  // Sort the worst first. An error that prevented judging is worse than any verdict.
  const auto rank = [](Exit e) {
    constexpr Exit verdict_exits[] = {Exit::no_verdict, Exit::incomparable, Exit::regression, Exit::benchmark};
    return std::find(std::begin(verdict_exits), std::end(verdict_exits), e) - std::begin(verdict_exits);
  };
  std::stable_sort(exits.begin(), exits.end(), [&](Exit a, Exit b) { return rank(a) > rank(b); });
}

std::optional<Release> release_of(const Request& request, VersionPair& sides, Tools& tools) {
  const std::string release_name = request.release.empty() ? sides.policy.release : request.release;
  if (request.kind != SessionKind::gate || release_name.empty()) return std::nullopt;
  if (request.base.kind != Source::Kind::ref) {
    sides.findings.push_back(notices::no_release_of_builds(release_name));
    return std::nullopt;
  }
  const std::string ref = release_ref(release_name, sides.base.build, tools.store.path());
  if (ref.empty()) {
    sides.findings.push_back(notices::no_release_tag(release_name));
    return std::nullopt;
  }
  tools.listener.say("release  " + ref);
  Release release{request, {}, {}};
  release.request.base.text = ref;
  release.request.release.clear();
  release.request.resume = release.request.find_causes = false;
  release.request.measuring.seed.reset();
  try {
    release.sides = prepare_versions(release.request, tools);
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    release.problem = error;
    return release;
  }
  if (release.sides.base.build.key == sides.base.build.key) return std::nullopt;
  release.sides.policy = sides.policy;
  release.sides.findings.clear();  // already reported for base
  return release;
}

void add_release_error(const std::string& release, const Error& error, ComparisonResult& result) {
  result.findings.push_back(notices::release_lost(release, error.what()));
  add_exit(result.exits, error.exit);
}

void add_release_result(ComparisonResult against_release, const std::string& release, ComparisonResult& result) {
  try {
    add_findings(against_release, release, result);
    result.since_release.push_back(std::move(against_release));
  } catch (const Error& error) {
    add_release_error(release, error, result);
  }
}

void compare_with_release(const Release& release, Tools& tools, ComparisonResult& result) {
  const std::string& ref = release.request.base.text;
  try {
    if (release.problem) throw Error(*release.problem);
    tools.listener.say("release  " + ref);
    add_release_result(compare(release.request, release.sides, tools, {.parent = result.session.id, .release = ref}),
                       ref, result);
  } catch (const Error& error) {
    add_release_error(ref, error, result);
  }
}

void measure_shard_against_release(const Release& release, const Shard& shard, Tools& tools, ComparisonResult& result) {
  const std::string& ref = release.request.base.text;
  try {
    if (release.problem) throw Error(*release.problem);
    tools.listener.say("release  " + ref);
    compare(release.request, release.sides, tools, {.parent = result.session.id, .release = ref, .shard = shard});
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    add_release_error(ref, error, result);
  }
}

}  // namespace harness
