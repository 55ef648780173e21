// Implements AnchorHistory (anchor_history.h) for SQLite.
#include <fmt/format.h>

#include <cmath>
#include <nlohmann/json.hpp>

#include "harness/store/sqlite_history.h"

namespace harness {

std::vector<HistoryComparison> SqliteHistory::history_comparisons() {
  return connection_.guarded([&] {
    std::vector<HistoryComparison> all;
    SQLite::Statement& session = connection_.query(
        "SELECT session.id, run.id, session.details, build.commit_id FROM session "
        "JOIN session AS run ON run.id = session.parent JOIN build ON build.id = run.head "
        "WHERE session.kind = 'ab' AND session.state = 'done' ORDER BY session.id");
    while (session.executeStep()) {
      const auto details = nlohmann::json::parse(text(session.getColumn(2)), nullptr, false);
      const auto detail = [&](const char* key) {
        return details.contains(key) && details[key].is_string() ? details[key].get<std::string>() : "";
      };
      const auto role = Word<HistoryRole>::find(detail("history"));
      if (!role || detail("against").empty()) continue;
      all.push_back({session.getColumn(0).getInt64(), session.getColumn(1).getInt64(), *role, detail("against"),
                     text(session.getColumn(3))});
    }
    // A long history has hundreds of thousands of verdicts, but few series.
    std::map<std::int64_t, std::tuple<std::string, std::string, bool>> names;  // the benchmark, its key, and is_metric
    SQLite::Statement& stored = connection_.query(fmt::format("SELECT id, {} FROM series", columns<Series>("series.")));
    while (stored.executeStep()) {
      std::int64_t id = 0;
      Series series;
      read_row(stored, id, series);
      const bool is_metric = has_confirmed_steps_only(series);
      names[id] = {series.benchmark, is_metric || has_anchored_ratio(series) ? ratio_key(series) : "", is_metric};
    }
    for (HistoryComparison& comparison : all) {
      SQLite::Statement& row = connection_.query(
          "SELECT series, verdict, change, lo, hi, confirmed, unmeasured, base_median, cause FROM verdict WHERE "
          "session = ?",
          comparison.session);
      while (row.executeStep()) {
        std::int64_t series = 0;
        Word<VerdictKind> verdict;
        std::optional<double> change, lo, hi, base;
        std::optional<bool> is_confirmed;
        Word<Unmeasured> unmeasured;
        std::optional<Cause> cause;
        read_row(row, series, verdict, change, lo, hi, is_confirmed, unmeasured, base, cause);
        if (cause) comparison.causes.push_back(std::move(*cause));
        const auto& [benchmark, key, is_metric] = names[series];
        if (is_metric && !change && comparison.role != HistoryRole::step) continue;
        if (is_metric && !change) change = 0;
        const bool is_unconfirmed =
            verdict == VerdictKind::slower && is_confirmed == false && comparison.role == HistoryRole::step;
        const bool has_no_pair = verdict == VerdictKind::unsure && !change && unmeasured == Unmeasured::none;
        if (unmeasured == Unmeasured::no_time || is_unconfirmed || has_no_pair) comparison.unfinished.insert(benchmark);
        if (key.empty() || !change || !std::isfinite(*change)) continue;
        comparison.ratios[key] = {verdict,
                                  *change,
                                  lo.value_or(*change),
                                  hi.value_or(*change),
                                  is_confirmed.value_or(false),
                                  unmeasured == Unmeasured::unchanged_code,
                                  base.value_or(0)};
      }
    }
    return all;
  });
}

std::map<std::string, std::set<std::string>> SqliteHistory::editing_commits() {
  return connection_.guarded([&] {
    SQLite::Statement& row = connection_.query(
        "SELECT finding.subject, commit_id FROM finding JOIN session ON session.id = finding.session "
        "JOIN build ON build.id = session.head WHERE code = ? AND kind = 'run'",
        std::string(edited_benchmark_code));
    std::map<std::string, std::set<std::string>> commits;
    while (row.executeStep()) commits[text(row.getColumn(0))].insert(text(row.getColumn(1)));
    return commits;
  });
}

}  // namespace harness
