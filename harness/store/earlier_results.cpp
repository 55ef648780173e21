#include "harness/store/earlier_results.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>

#include "harness/stats/pair_values.h"
#include "harness/stats/summary.h"
#include "harness/store/anchor_history.h"
#include "harness/store/field_json.h"
#include "harness/store/sqlite_read.h"
#include "harness/store/sqlite_write.h"
#include "harness/support/limited_json.h"

namespace harness {

// If long runs replaced a benchmark's pairs, its rounds began again from 0, after a launch that was measured apart.
const char* const mark_replaced_launches = R"(
  UPDATE launch SET aside = 'replaced', failure = 'replaced: long runs decide instead'
  FROM (SELECT session, arm, side, benchmarks, max(again.id) AS id FROM launch AS again
        JOIN (SELECT session, arm, side, benchmarks, min(id) AS id FROM launch
              WHERE aside = 'apart' AND mode = 'time' AND side <> 'solo'
                AND session IN (SELECT id FROM session WHERE outcome = '' AND base IS NOT NULL)
              GROUP BY session, arm, side, benchmarks) AS long_run USING (session, arm, side, benchmarks)
        WHERE again.round = 0 AND again.failure = '' AND again.mode = 'time' AND again.id > long_run.id
        GROUP BY session, arm, side, benchmarks) AS restart
  WHERE (launch.session, launch.arm, launch.side, launch.benchmarks)
      = (restart.session, restart.arm, restart.side, restart.benchmarks)
    AND launch.id < restart.id AND launch.failure = '' AND launch.mode = 'time')";

namespace {

using LaunchPairs = std::vector<std::array<Launch, 2>>;
using PairsByBenchmark = std::map<std::tuple<std::string, std::string, std::string>, LaunchPairs>;

std::vector<std::int64_t> selected_ids(SQLite::Statement& row) {
  std::vector<std::int64_t> ids;
  while (row.executeStep()) ids.push_back(row.getColumn(0).getInt64());
  return ids;
}

std::vector<std::int64_t> child_sessions(Connection& c, std::int64_t parent, Word<SessionKind> kind) {
  return selected_ids(c.query("SELECT id FROM session WHERE parent = ? AND kind = ? ORDER BY id", parent, kind));
}

const Sample* main_sample(const Launch& launch) {
  const auto is_main = [](const Sample& s) { return s.series.primary && !s.values.empty(); };
  const auto found = std::ranges::find_if(launch.samples, is_main);
  return found == launch.samples.end() ? nullptr : &*found;
}

// Rounds that lack one version are dropped.
PairsByBenchmark counted_pairs(Connection& c, const std::vector<std::int64_t>& sessions) {
  std::map<PairsByBenchmark::key_type, std::map<std::int64_t, std::array<Launch, 2>>> by_round;
  for (const std::int64_t session : sessions) {
    for (const Launch& l : read_launches(c, session)) {
      const Sample* const sample = main_sample(l);
      if (l.side == Side::solo || l.mode != Mode::time || !l.failure.empty() || sample == nullptr) continue;
      by_round[{sample->series.benchmark, l.impl, l.lane}][l.round][l.side == Side::head ? 1 : 0] = l;
    }
  }
  PairsByBenchmark found;
  for (auto& [benchmark, rounds] : by_round) {
    for (auto& [round, pair] : rounds) {
      if (!pair[0].samples.empty() && !pair[1].samples.empty()) found[benchmark].push_back(std::move(pair));
    }
  }
  return found;
}

void infer_pairs(const PairsByBenchmark& first, const PairsByBenchmark& confirmations, Verdict& v) {
  const PairsByBenchmark::key_type benchmark{v.series.benchmark, v.series.impl, v.series.lane};
  const bool was_settled_again = v.confirmed && (*v.confirmed || v.verdict == VerdictKind::same);
  const PairsByBenchmark& deciding = was_settled_again && confirmations.contains(benchmark) ? confirmations : first;
  const auto pairs = deciding.find(benchmark);
  if (!v.series.primary || v.series.mode != Mode::time || pairs == deciding.end()) return;
  stats::Contrast contrast{v.series, {}, {}};
  for (const auto& [base, head] : pairs->second)
    stats::add_pair(*main_sample(base), *main_sample(head), base.pairing, contrast);
  // If only the new version's median differs from the verdict's, its times were scaled to the old amount of work.
  if (v.base_median == stats::median(contrast.base) && v.head_median > 0) {
    const double growth = stats::median(contrast.head) / v.head_median.value_or(1);
    for (double& head : contrast.head) head /= growth;
    for (auto& [base, head] : contrast.compared) head /= growth;
  }
  v.values = stats::pair_values(contrast);
  v.other_metrics = stats::other_metrics(pairs->second);
}

Cause cause_in_facts(const std::string& benchmark, nlohmann::json facts) {
  using nlohmann::json;
  // The source lines and the stacks were arrays without names.
  const auto named = [](const json& parts, const std::array<const char*, 3>& names) {
    json object = json::object();
    for (std::size_t i = 0; parts.is_array() && i < std::min(parts.size(), names.size()); ++i)
      object[names[i]] = parts[i];
    return object;
  };
  facts.update(named(facts["source"], {"lines_before", "indented_line", "lines_after"}));
  json stacks = json::array();
  for (const json& stack : facts["stacks"]) stacks.push_back(named(stack, {"functions", "base", "head"}));
  facts["stacks"] = std::move(stacks);
  Cause cause{.benchmark = benchmark};
  fields_from_json(facts, cause);
  return cause;
}

void infer_from_finding(const Finding& finding, ComparisonResult& result) {
  if (finding.urgency == Urgency::withholds) result.doubts.push_back(finding);
  nlohmann::json facts = json_or_discarded(finding.facts);
  if (!facts.is_object()) return;
  const auto is_one_of = [&](std::initializer_list<std::string_view> codes) {
    return std::ranges::contains(codes, finding.code);
  };
  if (is_one_of({"N070", "N071", "N072"}) && facts.contains("lane")) {
    const Cause cause = cause_in_facts(finding.subject, std::move(facts));
    set_cause(result.verdicts, cause);
    if (result.session.kind == SessionKind::profile) result.profiled_cause = cause;
  } else if (is_one_of({"N080"})) {
    Series benchmark{.benchmark = finding.subject};
    AllocationChange change;
    fields_from_json(facts, benchmark);
    fields_from_json(facts, change);
    set_allocations(result.verdicts, benchmark, change);
  } else if (is_one_of({edited_benchmark_code})) {
    std::vector<std::string> edited;
    fields_from_json(facts["benchmarks"], edited);
    for (Verdict& v : result.verdicts) v.is_edited |= std::ranges::contains(edited, v.series.benchmark);
  }
}

void split_note(Verdict& v) {
  const std::string whole = std::exchange(v.note, {}).text();
  for (const auto part : std::views::split(whole, std::string_view("; "))) {
    const std::string remark(part.begin(), part.end());
    const bool names_edit = v.is_edited && v.note.empty() && remark.starts_with("edited in ");
    v.note.remarks.push_back({names_edit ? Reason::edited_benchmark : Reason::unknown, remark});
  }
}

// Shards stored in another column that time had run out.
void infer_lack_of_pairs(Verdict& v) {
  const bool is_marked = v.pairs > 0 && v.unmeasured == Unmeasured::no_time;
  v.lacks_pairs = is_marked || v.fresh_pairs == 0;
  if (is_marked) v.unmeasured = Unmeasured::none;
}

// A gate may compare with the release twice. This returns the first comparison that found a slowdown, or else the last.
std::string release_session_of(Connection& c, std::int64_t gate) {
  SQLite::Statement& row = c.query(
      "SELECT uuid, EXISTS (SELECT 1 FROM verdict WHERE session = session.id AND shown = 'slower') AS is_slower "
      "FROM session WHERE parent = ? AND kind = 'gate' AND state = 'done' "
      "ORDER BY is_slower DESC, iif(is_slower, id, -id) LIMIT 1",
      gate);
  std::string uuid;
  while (row.executeStep()) uuid = text(row.getColumn(0));
  return uuid;
}

void complete_session(Connection& c, const Session& session) {
  ComparisonResult result = read_result(c, session);
  if (session.conclusion.exit) result.exits = {Exit(*session.conclusion.exit)};
  if (session.kind == SessionKind::gate) result.release_session = release_session_of(c, session.id);
  for (const Finding& finding : result.findings) infer_from_finding(finding, result);
  write_outcome(c, session.id, result);
  if (result.verdicts.empty()) return;
  const PairsByBenchmark first = counted_pairs(c, {session.id});
  const PairsByBenchmark confirmations = counted_pairs(c, child_sessions(c, session.id, SessionKind::confirm));
  const std::vector<std::int64_t> ids =
      selected_ids(c.query("SELECT id FROM verdict WHERE session = ? ORDER BY id", session.id));
  static const std::string update =
      "UPDATE verdict SET (" + columns<Verdict>() + ") = (" + columns<Verdict>(":") + ") WHERE id = ?";
  for (auto [id, v] : std::views::zip(ids, result.verdicts)) {
    infer_pairs(first, confirmations, v);
    infer_lack_of_pairs(v);
    split_note(v);
    c.run(update, v, id);
  }
}

}  // namespace

void complete_earlier_results(Connection& c) {
  const std::vector<std::int64_t> sessions = selected_ids(c.query(
      "SELECT id FROM session WHERE outcome = '' AND (base IS NOT NULL OR id IN (SELECT session FROM verdict))"));
  if (!sessions.empty()) c.run(mark_replaced_launches);
  for (const std::int64_t id : sessions) {
    if (const std::optional<Session> session = read_session(c, id)) complete_session(c, *session);
  }
  c.run("UPDATE session SET outcome = '{}' WHERE outcome = ''");
}

}  // namespace harness
