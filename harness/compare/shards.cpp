#include "harness/compare/shards.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

#include "harness/compare/comparison.h"
#include "harness/compare/diagnostics.h"
#include "harness/model/notices.h"
#include "harness/pairing/shuffled_launcher.h"
#include "harness/runs/session_details.h"
#include "harness/text/plural.h"
#include "harness/versions/preflight.h"

namespace harness {
namespace {

using SeriesKey = std::tuple<std::string, std::string, std::string>;  // benchmark, lane, implementation

// Returns the shard that a session measured, or nothing if it measured everything.
std::optional<Shard> shard_of(const Session& session) {
  if (session.kind != SessionKind::gate || session.parent) return std::nullopt;
  const std::optional<std::string> shard = parse_session_details(session).shard;
  if (!shard) return std::nullopt;
  return parse_shard(*shard);
}

bool is_release_problem(const Finding& finding) { return finding.code == notices::release_lost.code; }

bool is_same_shard_build(const Build& l, const Build& r) {
  return l.commit == r.commit && l.dirty == r.dirty && (!l.commit.empty() || l.key == r.key);
}

// Returns the newest session of each shard that compared the same versions.
std::map<std::size_t, Session> newest_shard_sessions(const std::vector<Session>& all, const std::string& commit) {
  std::map<std::size_t, Session> parts;
  std::size_t shard_count = 0;
  for (auto s = all.rbegin(); s != all.rend(); ++s) {
    if (s->state != SessionState::done || !s->base || !s->head || !s->head->commit.starts_with(commit)) continue;
    const auto shard = shard_of(*s);
    if (!shard) continue;
    if (parts.empty()) shard_count = shard->of;
    const Session& first = parts.empty() ? *s : parts.begin()->second;
    if (shard->of == shard_count && is_same_shard_build(*s->base, *first.base) &&
        is_same_shard_build(*s->head, *first.head))
      parts.emplace(shard->number, *s);
  }
  return parts;
}

// Returns one verdict per series. A shard reports the benchmarks of the others as missing, even if it has counted their
// instructions. So a benchmark stays missing unless a shard has rows for it, and none of those is missing.
std::vector<Verdict> merge_shard_verdicts(const std::vector<std::vector<Verdict>>& parts) {
  const auto series_key = [](const Verdict& v) { return SeriesKey{v.series.benchmark, v.series.lane, v.series.impl}; };
  std::set<SeriesKey> present;
  for (const auto& verdicts : parts) {
    std::set<SeriesKey> own;
    for (const Verdict& v : verdicts) own.insert(series_key(v));
    for (const Verdict& v : verdicts) {
      if (v.verdict == VerdictKind::missing) own.erase(series_key(v));
    }
    present.merge(own);
  }
  std::vector<Verdict> merged;
  std::map<std::pair<SeriesKey, std::string>, std::size_t> index_of;
  for (const auto& verdicts : parts) {
    for (Verdict v : verdicts) {
      if (v.verdict == VerdictKind::missing && present.contains(series_key(v))) continue;
      v.lacks_pairs = v.pairs > 0 && v.unmeasured == Unmeasured::no_time;
      if (v.lacks_pairs) v.unmeasured = Unmeasured::none;
      v.lacks_pairs |= v.fresh_pairs == 0;  // Shards of earlier versions stored only this.
      const auto [found, is_new] = index_of.try_emplace({series_key(v), v.series.metric}, merged.size());
      if (is_new) merged.push_back(v);
      if (v.pairs > merged[found->second].pairs) merged[found->second] = v;
    }
  }
  return merged;
}

// Returns one comparison from its shards. A shard without benchmarks has no self-check.
MeasuredComparison merged_shards(Store& store, const std::vector<Session>& parts, std::size_t shard_count) {
  MeasuredComparison whole{.release = parse_session_details(parts.front()).release.value_or("")};
  for (std::size_t number = 1; number <= shard_count; ++number) whole.absent_shards.push_back(number);
  Diagnostics diagnostics;
  std::vector<std::vector<Verdict>> verdicts;
  SelfCheck worst = SelfCheck::none;
  for (const Session& part : parts) {
    const SessionDetails details = parse_session_details(part);
    std::erase(whole.absent_shards, parse_shard(details.shard.value_or("1/1")).number);
    whole.is_strict |= details.is_strict;
    verdicts.push_back(store.verdicts(part.id));
    diagnostics.add(store.findings(part.id));
    const SelfCheck check = part.conclusion.self_check;
    if (worst != SelfCheck::failed && (check == SelfCheck::failed || check > worst)) worst = check;
  }
  std::erase_if(diagnostics.findings, is_release_problem);
  for (const Finding& f : diagnostics.findings) {
    if (f.urgency == Urgency::withholds) diagnostics.doubts.push_back(f);
  }
  whole.result = {parts.front(),
                  *parts.front().base,
                  *parts.front().head,
                  merge_shard_verdicts(verdicts),
                  diagnostics.findings,
                  diagnostics.doubts,
                  {}};
  whole.result.session.conclusion = {.result = {}, .self_check = worst};
  return whole;
}

// Adds the comparisons with one old version. `parts` has each shard's last one, which may name one before it.
void add_comparisons(Store& store, const std::vector<Session>& all, const std::vector<Session>& parts,
                     std::size_t shard_count, std::vector<MeasuredComparison>& comparisons) {
  std::vector<Session> as_committed;
  bool has_two = false;
  for (const Session& part : parts) {
    const std::optional<std::string> uuid = parse_session_details(part).as_committed;
    const auto first = std::ranges::find(all, uuid.value_or(part.uuid), &Session::uuid);
    if (first != all.end() && first->state == SessionState::done) as_committed.push_back(*first);
    has_two |= uuid.has_value();
  }
  if (as_committed.empty()) throw Error(Exit::incomparable, "no part of the gate has finished");
  if (has_two) comparisons.push_back(merged_shards(store, as_committed, shard_count));
  comparisons.push_back(merged_shards(store, parts, shard_count));
}

void add_release(Store& store, const std::vector<Session>& all, const std::vector<Session>& parts,
                 std::size_t shard_count, std::vector<MeasuredComparison>& comparisons) {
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
  if (!against_release.empty()) add_comparisons(store, all, against_release, shard_count, comparisons);
  if (problem) {
    if (against_release.empty()) comparisons.push_back({.release = problem->subject});
    const nlohmann::json facts = nlohmann::json::parse(problem->facts, nullptr, false);
    const int exit = facts.is_object() ? facts.value("exit", 0) : 0;  // Shards of earlier versions stored none.
    comparisons.back().problem = Error(exit == 0 ? Exit::incomparable : Exit(exit), problem->text);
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
  for (ComparisonResult& since : result.since_release) store_joined(since, store, session.id(), details);
  store.add(session.id(), result.verdicts);
  store.add(session.id(), result.findings);
  store.conclude(session.id(), conclusion);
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
  for (Verdict& v : result.verdicts) {
    if (v.lacks_pairs && v.pairs > 0) v.unmeasured = Unmeasured::no_time;  // `lacks_pairs` has no column.
  }
  result.findings.insert(result.findings.end(), last.causes.begin(), last.causes.end());
  if (const std::optional<Error>& problem = measured.back().problem) {
    result.findings.push_back(notices::release_lost(measured.back().release, problem->what()));
    result.findings.back().facts = facts_json({{"why", problem->what()}, {"exit", std::int64_t(problem->exit)}});
  }
  return result;
}

ComparisonResult join_shards(Store& store, const std::string& commit, bool strict) {
  const std::vector<Session> all = store.sessions();
  std::vector<Session> parts;
  for (const auto& [number, part] : newest_shard_sessions(all, commit)) parts.push_back(part);
  if (parts.empty()) {
    throw Error(Exit::incomparable,
                "no part of a gate was measured" + (commit.empty() ? "" : " for " + short_commit(commit)));
  }
  const std::size_t shard_count = shard_of(parts.front())->of;
  std::vector<MeasuredComparison> comparisons;
  add_comparisons(store, all, parts, shard_count, comparisons);
  add_release(store, all, parts, shard_count, comparisons);
  strict = strict || comparisons.front().is_strict;
  for (MeasuredComparison& comparison : comparisons) comparison.is_strict = strict;
  ComparisonResult result = conclude(comparisons);
  store_joined(result, store, {}, {{"joined", shard_count}, {"strict", strict}});
  return result;
}

}  // namespace harness
