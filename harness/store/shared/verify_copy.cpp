#include "harness/store/shared/verify_copy.h"

#include <fmt/format.h>

#include <array>
#include <cmath>
#include <map>

#include "harness/store/connection.h"
#include "harness/store/shared/address.h"
#include "harness/store/shared/server.h"

namespace harness {
namespace {

constexpr std::array session_total_names = {"launches", "nanoseconds", "samples",  "operations",         "values",
                                            "medians",  "verdicts",    "findings", "headline characters"};

struct SessionTotals {
  std::array<std::int64_t, session_total_names.size()> counts{};
  double sum = 0;  // the sum of the values; its last digits depend on the order of summation
};

struct DatabaseSummary {
  std::map<std::string, SessionTotals> sessions;  // by uuid
  std::map<std::string, std::int64_t> row_counts;
};

// A query that both databases understand. It selects a UUID and `count` totals, which are stored from index `first` on.
struct TotalsQuery {
  std::size_t first, count;
  const char* sql;
};
constexpr std::array session_total_queries = {
    TotalsQuery{
        0, 2,
        "SELECT session.uuid, count(*), sum(launch.elapsed_ns) FROM launch JOIN session ON session.id = launch.session "
        "GROUP BY session.uuid"},
    TotalsQuery{6, 1,
                "SELECT session.uuid, count(*) FROM verdict JOIN session ON session.id = verdict.session GROUP BY "
                "session.uuid"},
    TotalsQuery{7, 1,
                "SELECT session.uuid, count(*) FROM finding JOIN session ON session.id = finding.session GROUP BY "
                "session.uuid"},
    TotalsQuery{8, 1, "SELECT session.uuid, length(session.headline) FROM session WHERE state <> 'running'"},
};
constexpr std::array derived_table_names = {"regression",   "regression_event", "trend_look",
                                            "change_point", "scorecard",        "score"};

DatabaseSummary contents_of_file(const std::string& path) {
  Connection file(path, Access::read);
  return file.guarded([&] {
    DatabaseSummary out;
    for (const TotalsQuery& query : session_total_queries) {
      SQLite::Statement& row = file.query(query.sql);
      while (row.executeStep()) {
        SessionTotals& totals = out.sessions[text(row.getColumn(0))];
        for (std::size_t i = 0; i < query.count; ++i)
          totals.counts[query.first + i] = row.getColumn(int(i) + 1).getInt64();
      }
    }
    SQLite::Statement& sample = file.query(
        "SELECT session.uuid, sample.iterations, sample.data FROM session JOIN launch ON launch.session = session.id "
        "JOIN "
        "sample ON sample.launch = launch.id");
    while (sample.executeStep()) {
      SessionTotals& totals = out.sessions[text(sample.getColumn(0))];
      const std::vector<double> values = doubles(sample.getColumn(2));
      ++totals.counts[2];
      totals.counts[3] += sample.getColumn(1).getInt64();
      totals.counts[4] += std::int64_t(values.size());
      for (const double value : values) totals.sum += value;
    }
    SQLite::Statement& thinned =
        file.query("SELECT session.uuid, thinned.data FROM thinned JOIN session ON session.id = thinned.session");
    while (thinned.executeStep()) {
      SessionTotals& totals = out.sessions[text(thinned.getColumn(0))];
      for (const double value : doubles(thinned.getColumn(1))) {
        ++totals.counts[5];
        totals.sum += value;
      }
    }
    SQLite::Statement& running = file.query("SELECT uuid FROM session WHERE state = 'running'");
    while (running.executeStep()) out.sessions.erase(text(running.getColumn(0)));
    for (const char* table : derived_table_names) {
      SQLite::Statement& row = file.query(fmt::format("SELECT count(*) FROM {}", table));
      row.executeStep();
      out.row_counts[table] = row.getColumn(0).getInt64();
    }
    return out;
  });
}

DatabaseSummary contents_on_server(const std::string& address) {
  Server server(address);
  DatabaseSummary out;
  server.begin("ISOLATION LEVEL REPEATABLE READ READ ONLY");
  for (const TotalsQuery& query : session_total_queries) {
    server.read(query.sql, [&](Server::Row row) {
      SessionTotals& totals = out.sessions[row[0]];
      for (std::size_t i = 0; i < query.count; ++i) totals.counts[query.first + i] = std::stoll(row[i + 1]);
    });
  }
  server.read(
      "SELECT session.uuid, count(*), sum(iterations), sum(cardinality(data)), sum((SELECT sum(v) FROM unnest(data) AS "
      "v)) "
      "FROM sample JOIN session ON session.id = sample.session GROUP BY session.uuid",
      [&](Server::Row row) {
        SessionTotals& totals = out.sessions[row[0]];
        for (std::size_t i = 0; i < 3; ++i) totals.counts[i + 2] = std::stoll(row[i + 1]);
        if (row[4] != nullptr) totals.sum += std::stod(row[4]);
      });
  server.read(
      "SELECT session.uuid, sum(cardinality(data)), sum((SELECT sum(v) FROM unnest(data) AS v)) FROM thinned JOIN "
      "session ON "
      "session.id = thinned.session GROUP BY session.uuid",
      [&](Server::Row row) {
        SessionTotals& totals = out.sessions[row[0]];
        totals.counts[5] = std::stoll(row[1]);
        if (row[2] != nullptr) totals.sum += std::stod(row[2]);
      });
  for (const char* table : derived_table_names)
    out.row_counts[table] = std::stoll(server.value(fmt::format("SELECT count(*) FROM {}", table)));
  return out;
}

DatabaseSummary contents_of(const std::string& db) {
  return is_shared(db) ? contents_on_server(db) : contents_of_file(db);
}

}  // namespace

std::vector<std::string> differences(const std::string& from, const std::string& to) {
  constexpr std::size_t max_differences = 5;
  const DatabaseSummary source = contents_of(from), copy = contents_of(to);
  std::vector<std::string> out;
  for (const auto& [uuid, totals] : source.sessions) {
    if (out.size() == max_differences) return out;
    const auto found = copy.sessions.find(uuid);
    if (found == copy.sessions.end()) {
      out.push_back(fmt::format("session {} is missing", uuid.substr(0, 8)));
      continue;
    }
    for (std::size_t i = 0; i < session_total_names.size(); ++i) {
      if (totals.counts[i] == found->second.counts[i]) continue;
      out.push_back(fmt::format("session {} has {} {} instead of {}", uuid.substr(0, 8), found->second.counts[i],
                                session_total_names[i], totals.counts[i]));
      break;
    }
    const double source_sum = totals.sum, copy_sum = found->second.sum;
    if (std::isfinite(source_sum) && !(std::abs(source_sum - copy_sum) <= 1e-9 * std::abs(source_sum)))
      out.push_back(
          fmt::format("the values of session {} add up to {} instead of {}", uuid.substr(0, 8), copy_sum, source_sum));
  }
  for (const auto& [table, rows] : source.row_counts) {
    if (copy.row_counts.at(table) < rows)
      out.push_back(fmt::format("{} has {} rows instead of {}", table, copy.row_counts.at(table), rows));
  }
  return out;
}

}  // namespace harness
