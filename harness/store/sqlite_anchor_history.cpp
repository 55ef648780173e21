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
    for (HistoryComparison& comparison : all) {
      SQLite::Statement& row = connection_.query(
          fmt::format("SELECT {}, verdict, change, lo, hi, confirmed FROM verdict JOIN series ON series.id = series "
                      "WHERE session = ? AND change IS NOT NULL",
                      columns<Series>("series.")),
          comparison.session);
      while (row.executeStep()) {
        Series series;
        PairedRatio ratio;
        std::optional<double> lo, hi;
        std::optional<bool> is_confirmed;
        read_row(row, series, ratio.verdict, ratio.change, lo, hi, is_confirmed);
        if (!has_anchored_ratio(series) || !std::isfinite(ratio.change)) continue;
        comparison.ratios[ratio_key(series)] = {ratio.verdict, ratio.change, lo.value_or(ratio.change),
                                                hi.value_or(ratio.change), is_confirmed.value_or(false)};
      }
      if (comparison.role != HistoryRole::step) continue;
      SQLite::Statement& finding = connection_.query(
          fmt::format("SELECT {} FROM finding WHERE session = ? ORDER BY id", columns<Finding>("finding.")),
          comparison.session);
      while (finding.executeStep()) read_row(finding, comparison.findings.emplace_back());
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
