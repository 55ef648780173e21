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
        "SELECT session.id, parent, session.details, base.commit_id, head.commit_id FROM session "
        "JOIN build AS base ON base.id = session.base JOIN build AS head ON head.id = session.head "
        "WHERE kind = 'ab' AND state = 'done' AND parent IS NOT NULL ORDER BY session.id");
    while (session.executeStep()) {
      const auto details = nlohmann::json::parse(text(session.getColumn(2)), nullptr, false);
      if (!details.contains("history") || !details["history"].is_string()) continue;
      const auto role = Word<HistoryRole>::find(details["history"].get<std::string>());
      if (!role || *role == HistoryRole::kept_build) continue;
      all.push_back({session.getColumn(0).getInt64(), session.getColumn(1).getInt64(), *role,
                     text(session.getColumn(3)), text(session.getColumn(4))});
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
