#include "harness/compare/shards.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <tuple>

#include "harness/compare/comparison.h"
#include "harness/compare/conclusion.h"
#include "harness/compare/release_comparison.h"
#include "harness/gate/decide.h"
#include "harness/gate/unsure.h"
#include "harness/model/notices.h"
#include "harness/pairing/shuffled_launcher.h"
#include "harness/runs/open_session.h"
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

bool was_strict(const Session& session) { return parse_session_details(session).is_strict; }

bool is_same_shard_build(const Build& l, const Build& r) {
  return l.commit == r.commit && l.dirty == r.dirty && (!l.commit.empty() || l.key == r.key);
}

// Returns the newest session of each shard that compared the same versions.
std::map<std::size_t, Session> newest_shard_sessions(Store& store, const std::string& commit) {
  const std::vector<Session> all = store.sessions();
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

// Returns one verdict per series, from the shard that measured it. All other shards report it as missing.
std::vector<Verdict> merge_shard_verdicts(const std::vector<std::vector<Verdict>>& parts) {
  std::vector<Verdict> merged;
  std::map<std::pair<SeriesKey, std::string>, std::size_t> index_of;
  std::map<SeriesKey, bool> is_present;
  const auto series_key = [](const Verdict& v) { return SeriesKey{v.series.benchmark, v.series.lane, v.series.impl}; };
  for (const auto& verdicts : parts) {
    for (const Verdict& v : verdicts) is_present[series_key(v)] |= v.verdict != VerdictKind::missing;
  }
  for (const auto& verdicts : parts) {
    for (const Verdict& v : verdicts) {
      if (v.verdict == VerdictKind::missing && is_present[series_key(v)]) continue;
      const auto [found, is_new] = index_of.try_emplace({series_key(v), v.series.metric}, merged.size());
      if (is_new) {
        merged.push_back(v);
      } else if (v.pairs > merged[found->second].pairs) {
        merged[found->second] = v;
      }
    }
  }
  return merged;
}

// Returns the worst self-check of all shards. A shard without benchmarks has none.
SelfCheck worst_self_check(const std::vector<Session>& parts) {
  SelfCheck worst = SelfCheck::none;
  for (const SelfCheck check : {SelfCheck::passed, SelfCheck::unfinished, SelfCheck::failed}) {
    if (std::ranges::any_of(parts, [&](const Session& part) { return part.conclusion.self_check == check; }))
      worst = check;
  }
  return worst;
}

// Judges the shards of one comparison together, in a session of its own.
class ShardJoiner {
 public:
  ShardJoiner(Store& store, const std::vector<Session>& parts, std::optional<std::int64_t> parent,
              const nlohmann::json& details, bool strict)
      : store_(store),
        session_(store, NewSession{.kind = SessionKind::gate,
                                   .parent = parent,
                                   .base = parts.front().base,
                                   .head = parts.front().head,
                                   .details = details.dump()}) {
    result_.session = session_.record();
    result_.base = *parts.front().base;
    result_.head = *parts.front().head;
    std::vector<std::vector<Verdict>> verdicts;
    for (const Session& part : parts) {
      verdicts.push_back(store.verdicts(part.id));
      for (const Finding& f : store.findings(part.id)) {
        if (std::find(result_.findings.begin(), result_.findings.end(), f) != result_.findings.end()) continue;
        result_.findings.push_back(f);
        if (f.urgency == Urgency::withholds) result_.doubts.push_back(f);
      }
    }
    result_.session.conclusion.self_check = worst_self_check(parts);
    result_.verdicts = merge_shard_verdicts(verdicts);
    gate::fail_if_nothing_was_measured(result_.verdicts);
    const bool is_trustworthy = result_.session.conclusion.self_check != SelfCheck::failed;
    if (is_trustworthy) {
      const std::vector<bool> withholds = gate::withholding(result_.verdicts, strict);
      for (std::size_t i = 0; i < result_.verdicts.size(); ++i) result_.verdicts[i].withholds = withholds[i];
      for (const Finding& f : gate::withheld_by(result_.verdicts, strict)) {
        result_.findings.push_back(f);
        result_.doubts.push_back(f);
      }
    }
    result_.exits = gate::exits(result_.verdicts, strict, is_trustworthy);
  }

  ComparisonResult& result() { return result_; }

  // Stores the result. Nothing can be added afterwards.
  ComparisonResult conclude_session() {
    result_.session.conclusion = conclusion_of(result_);
    store_.add(session_.id(), result_.verdicts);
    store_.add(session_.id(), result_.findings);
    store_.conclude(session_.id(), result_.session.conclusion);
    session_.done();
    return std::move(result_);
  }

 private:
  Store& store_;
  OpenSession session_;
  ComparisonResult result_;
};

// The shards' comparisons with the last release.
struct ReleaseShards {
  std::string release;         // the release's name
  std::vector<Session> parts;  // each shard's comparison with the release
  bool is_lost = false;        // a shard's comparison failed, and the shard reported why
};
ReleaseShards release_shards_of(Store& store, const std::vector<Session>& parts) {
  ReleaseShards out;
  const std::vector<Session> all = store.sessions();
  for (const Session& part : parts) {
    const std::vector<Finding> findings = store.findings(part.id);
    out.is_lost |= std::any_of(findings.begin(), findings.end(),
                               [](const Finding& f) { return f.code == notices::release_lost.code; });
    for (const Session& s : all) {
      if (s.parent != part.id || s.kind != SessionKind::gate || s.state != SessionState::done) continue;
      const std::optional<std::string> release = parse_session_details(s).release;
      if (!release) continue;
      out.release = *release;
      out.parts.push_back(s);
    }
  }
  return out;
}

}  // namespace

ComparisonResult measure_shard(const Request& request, const Shard& shard, Store& store, Listener& listener) {
  ShuffledLauncher launcher;
  Tools tools{store, launcher, listener};
  if (request.base.kind == Source::Kind::ref) warn_if_filter_matches_nothing(request.measuring, "", tools);
  Request part = request;
  part.versions = shard.of;
  VersionPair sides = prepare_versions(part, tools);
  const std::optional<Release> release = release_of(part, sides, tools);
  ComparisonOptions options{.shard = shard};
  if (release)
    options.then = [&](ComparisonResult& result) { measure_shard_against_release(*release, shard, tools, result); };
  return compare(part, sides, tools, options);
}

ComparisonResult join_shards(Store& store, const std::string& commit, bool strict) {
  const std::map<std::size_t, Session> found = newest_shard_sessions(store, commit);
  if (found.empty()) {
    throw Error(Exit::incomparable,
                "no part of a gate was measured" + (commit.empty() ? "" : " for " + short_commit(commit)));
  }
  std::vector<Session> parts;
  parts.reserve(found.size());
  for (const auto& [number, part] : found) parts.push_back(part);
  strict = strict || std::ranges::any_of(parts, was_strict);
  const std::size_t shard_count = shard_of(parts.front())->of;
  ShardJoiner combined(store, parts, {}, {{"joined", shard_count}, {"strict", strict}}, strict);
  const ReleaseShards against_release = release_shards_of(store, parts);
  if (!against_release.parts.empty()) {
    ShardJoiner release(store, against_release.parts, combined.result().session.id,
                        {{"joined", shard_count}, {"strict", strict}, {"release", against_release.release}}, strict);
    add_release_result(release.conclude_session(), against_release.release, combined.result());
    if (against_release.parts.size() < parts.size() && !against_release.is_lost) {
      add_release_error(against_release.release,
                        Error(Exit::incomparable, number_of(parts.size() - against_release.parts.size(), "part") +
                                                      " found no such release; fetch all tags on every machine"),
                        combined.result());
    }
  }
  // The shard's own explanation is already among the findings.
  if (against_release.is_lost) add_exit(combined.result().exits, Exit::incomparable);
  return combined.conclude_session();
}

}  // namespace harness
