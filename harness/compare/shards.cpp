#include "harness/compare/shards.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>
#include <utility>

#include "harness/compare/comparison.h"
#include "harness/model/notices.h"
#include "harness/model/uncompared.h"
#include "harness/pairing/shuffled_launcher.h"
#include "harness/runs/session_details.h"
#include "harness/text/cause_finding.h"
#include "harness/text/plural.h"
#include "harness/versions/preflight.h"

namespace harness {
namespace {

using SeriesKey = std::tuple<std::string, std::string, std::string>;  // benchmark, lane, implementation

bool is_release_problem(const Finding& finding) { return finding.code == notices::release_lost.code; }

bool is_same_shard_build(const Build& l, const Build& r) {
  return l.commit == r.commit && l.dirty == r.dirty && (!l.commit.empty() || l.key == r.key);
}

Shard shard_of(const Session& session) { return parse_shard(parse_session_details(session).shard.value_or("1/1")); }

// Returns the last session of each shard of the newest gate. Shards belong together if they compared the same versions.
std::map<std::size_t, Session> newest_shard_sessions(const std::vector<Session>& all, const std::string& commit) {
  std::map<std::size_t, Session> parts;
  std::set<std::optional<std::string>> followed;
  for (auto s = all.rbegin(); s != all.rend(); ++s) {
    if (s->kind != SessionKind::gate || s->parent || s->state != SessionState::done || !s->base || !s->head) continue;
    followed.insert(parse_session_details(*s).as_committed);
    if (!s->head->commit.starts_with(commit) || shard_of(*s).of == 1 || followed.contains(s->uuid)) continue;
    const Session& first = parts.empty() ? *s : parts.begin()->second;
    if (shard_of(*s).of == shard_of(first).of && is_same_shard_build(*s->base, *first.base) &&
        is_same_shard_build(*s->head, *first.head))
      parts.emplace(shard_of(*s).number, *s);
  }
  return parts;
}

// Returns one verdict per series. A shard reports the benchmarks of the others as missing, even if it has counted their
// instructions. So a benchmark stays missing unless a shard has rows for it, and none of those is missing.
std::vector<Verdict> merge_shard_verdicts(const std::vector<std::vector<Verdict>>& parts) {
  const auto series_key = [](const Verdict& v) { return SeriesKey{v.series.benchmark, v.series.lane, v.series.impl}; };
  const auto is_absent = [](const Verdict& v) {
    return v.verdict == VerdictKind::missing && !is_secondary_metric(v.series);
  };
  std::set<SeriesKey> present;
  for (const auto& verdicts : parts) {
    std::map<SeriesKey, bool> is_missing;
    for (const Verdict& v : verdicts) is_missing[series_key(v)] |= is_absent(v);
    for (const auto& [key, lacks_it] : is_missing) {
      if (!lacks_it) present.insert(key);
    }
  }
  std::vector<Verdict> merged;
  std::map<std::pair<SeriesKey, std::string>, std::size_t> index_of;
  for (const auto& verdicts : parts) {
    std::set<std::string> own_lanes;
    for (const Verdict& v : verdicts) own_lanes.insert(v.series.lane);
    for (const Verdict& v : verdicts) {
      // Another machine may have another instruction set.
      const auto stands_in = [&](const SeriesKey& key) {
        const auto& [benchmark, lane, impl] = key;
        return benchmark == v.series.benchmark && impl == v.series.impl && !own_lanes.contains(lane) &&
               platform_family(lane) == platform_family(v.series.lane);
      };
      if (is_absent(v) && present.contains(series_key(v))) continue;
      if (lacks_shard(v) && std::ranges::any_of(present, stands_in)) continue;
      const auto [found, is_new] = index_of.try_emplace({series_key(v), v.series.metric}, merged.size());
      if (is_new) merged.push_back(v);
      if (v.pairs > merged[found->second].pairs) merged[found->second] = v;
    }
  }
  return merged;
}

// Returns one comparison from its shards. A shard without benchmarks has no self-check.
MeasuredComparison merged_shards(Store& store, const std::vector<Session>& parts) {
  const Session& first = parts.front();
  MeasuredComparison whole{.result = ComparisonResult(first),
                           .release = parse_session_details(first).release.value_or("")};
  for (std::size_t number = 1; number <= shard_of(first).of; ++number) whole.absent_shards.push_back(number);
  std::vector<std::vector<Verdict>> verdicts;
  Word<SelfCheck>& worst = whole.result.session.conclusion.self_check;
  for (const Session& part : parts) {
    std::erase(whole.absent_shards, shard_of(part).number);
    const SessionDetails details = parse_session_details(part);
    const bool is_strict = whole.policy.strict || details.is_strict;
    whole.policy = details.blocking;
    whole.policy.strict = is_strict;
    verdicts.push_back(store.verdicts(part.id));
    for (const Finding& f : store.findings(part.id)) {
      if (is_release_problem(f) || std::ranges::count(whole.result.findings, f) > 0) continue;
      whole.result.findings.push_back(f);
      if (f.urgency == Urgency::withholds) whole.result.doubts.push_back(f);
    }
    const Word<SelfCheck> check = part.conclusion.self_check;
    if (worst != SelfCheck::failed && (check == SelfCheck::failed || check > worst)) worst = check;
  }
  whole.result.verdicts = merge_shard_verdicts(verdicts);
  return whole;
}

// Adds the comparisons with one old version. `parts` has each shard's last one, which may name one before it.
void add_comparisons(Store& store, const std::vector<Session>& all, const std::vector<Session>& parts,
                     std::vector<MeasuredComparison>& comparisons) {
  std::vector<Session> as_committed;
  bool has_two = false;
  for (const Session& part : parts) {
    const std::optional<std::string> uuid = parse_session_details(part).as_committed;
    const auto first = std::ranges::find(all, uuid.value_or(part.uuid), &Session::uuid);
    if (first != all.end() && first->state == SessionState::done) as_committed.push_back(*first);
    has_two |= uuid.has_value();
  }
  if (as_committed.empty()) throw Error(Exit::incomparable, "no part of the gate has finished");
  if (has_two) comparisons.push_back(merged_shards(store, as_committed));
  comparisons.push_back(merged_shards(store, parts));
}

void add_release(Store& store, const std::vector<Session>& all, const std::vector<Session>& parts,
                 std::vector<MeasuredComparison>& comparisons) {
  std::vector<Session> against_release;
  std::optional<Finding> problem;
  for (const Session& part : parts) {
    for (const Finding& f : store.findings(part.id)) {
      if (is_release_problem(f)) problem = f;
    }
    const auto last = std::find_if(all.rbegin(), all.rend(), [&](const Session& s) {
      return s.parent == part.id && s.kind == SessionKind::gate && s.state == SessionState::done &&
             parse_session_details(s).release;
    });
    if (last != all.rend()) against_release.push_back(*last);
  }
  if (!against_release.empty()) add_comparisons(store, all, against_release, comparisons);
  if (problem) {
    if (against_release.empty()) comparisons.push_back({.release = problem->subject});
    const nlohmann::json facts = nlohmann::json::parse(problem->facts, nullptr, false);
    const int exit = facts.is_object() ? facts.value("exit", 0) : 0;  // Shards of earlier versions stored none.
    comparisons.back().problem =
        Error(exit == 0 ? Exit::incomparable : Exit(exit), problem->text,
              exit != 0 && facts.value("old_version", 0) != 0 ? Setting::old_version : Setting::none);
  } else if (const std::size_t lacking = parts.size() - against_release.size(); lacking > 0 && lacking < parts.size()) {
    comparisons.back().problem = Error(
        Exit::incomparable, number_of(lacking, "part") + " found no such release; fetch all tags on every machine");
  }
}

// Gives the result a session of its own, and the same for its comparison with the release.
void store_joined(ComparisonResult& result, Store& store, std::optional<std::int64_t> parent, nlohmann::json details) {
  if (const auto release = parse_session_details(result.session).release) details["release"] = *release;
  OpenSession session(store, {SessionKind::gate, parent, result.base, result.head, 0, details.dump()});
  const Conclusion conclusion = std::exchange(result.session, session.record()).conclusion;
  result.session.conclusion = conclusion;
  for (ComparisonResult& since : result.since_release) {
    store_joined(since, store, session.id(), details);
    result.release_session = since.session.uuid;
  }
  store.save(result);
  session.done();
}

}  // namespace

ComparisonResult measure_shard(const Request& request, const Shard& shard, Store& store, Listener& listener) {
  ShuffledLauncher launcher;
  Tools tools{store, launcher, listener};
  if (request.base.kind == Source::Kind::ref) warn_if_filter_matches_nothing(request.measuring, "", tools);
  Request part = request;
  part.versions = shard.of;
  return build_and_compare(part, tools, {.shard = shard});
}

ComparisonResult shard_result(std::span<const MeasuredComparison> measured, const Shard& shard) {
  const auto has_same_base = [&](const MeasuredComparison& m) { return m.release == measured.front().release; };
  const MeasuredComparison& last = *std::find_if(measured.rbegin(), measured.rend(), has_same_base);
  ComparisonResult result = last.result;
  result.exits = {Exit::ok};
  result.session.conclusion.headline = fmt::format("Part {} of {} was measured", shard.number, shard.of);
  for (const Cause& cause : causes_of(result.verdicts)) result.findings.push_back(finding_of(cause));
  if (const std::optional<Error>& problem = measured.back().problem) {
    result.findings.push_back(notices::release_lost(measured.back().release, problem->what()));
    result.findings.back().facts =
        facts_json({{"why", problem->what()},
                    {"exit", std::int64_t(problem->exit)},
                    {"old_version", std::int64_t(problem->setting == Setting::old_version)}});
  }
  return result;
}

ComparisonResult join_shards(Store& store, const std::string& commit, bool strict,
                             const std::optional<FailOn>& fail_on) {
  const std::vector<Session> all = store.sessions();
  std::vector<Session> parts;
  for (const auto& [number, part] : newest_shard_sessions(all, commit)) parts.push_back(part);
  if (parts.empty()) {
    throw Error(Exit::incomparable,
                "no part of a gate was measured" + (commit.empty() ? "" : " for " + short_commit(commit)));
  }
  std::vector<MeasuredComparison> comparisons;
  add_comparisons(store, all, parts, comparisons);
  add_release(store, all, parts, comparisons);
  const Policy policy =
      in_force(comparisons.front().policy, {.kind = SessionKind::gate, .strict = strict, .fail_on = fail_on});
  for (MeasuredComparison& comparison : comparisons) comparison.policy = policy;
  ComparisonResult result = conclude(comparisons);
  const nlohmann::json details = {{"joined", shard_of(parts.front()).of}, {"strict", policy.strict}};
  store_joined(result, store, {}, nlohmann::json::parse(with_blocking_details(details.dump(), policy)));
  return result;
}

}  // namespace harness
