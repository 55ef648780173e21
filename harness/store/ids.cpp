#include "harness/store/ids.h"

#include <fmt/format.h>

namespace harness {

namespace {

// The lane of suites that print their numbers, or are timed as a whole. They can't declare a version.
constexpr std::string_view lane_of_programs = "process";

Error changed_unit(const std::string& series, const std::string& now, const std::string& before, const char* remedy) {
  return {Exit::usage,
          fmt::format("{}: this result is {}, but the stored ones are {}; the unit and direction of a metric cannot "
                      "change. Nothing was stored. {}, or use another database",
                      series, now, before, remedy)};
}

}  // namespace

Error two_units(const std::string& series, const std::string& now, const std::string& before) {
  return changed_unit(series, now, before, "Give the benchmark another name or version");
}

std::string unit_text(const std::string& kind, const std::string& unit, const std::string& better) {
  return fmt::format("{} in {}, {} is better", kind, unit, better);
}

template <class Find, class Add>
std::int64_t Ids::known(std::string key, Find&& find, Add&& add) {
  if (const auto found = known_.find(key); found != known_.end()) return found->second;
  SQLite::Statement& row = find();
  std::int64_t id = 0;
  if (row.executeStep()) {
    id = row.getColumn(0).getInt64();
    row.tryReset();
  } else {
    add();
    id = connection_.database().getLastInsertRowid();
  }
  known_.emplace(std::move(key), id);
  return id;
}

std::int64_t Ids::machine(const Machine& m) {
  return known(
      "m" + m.fingerprint,
      [&]() -> auto& { return connection_.query("SELECT id FROM machine WHERE fingerprint = ?", m.fingerprint); },
      [&] { connection_.insert("INSERT INTO machine", columns<Machine>(), m); });
}

std::int64_t Ids::build(const Build& b) {
  return known(
      "b" + b.key, [&]() -> auto& { return connection_.query("SELECT id FROM build WHERE key = ?", b.key); },
      [&] {
        // Whoever made the build wrote what people call its commit into the details.
        connection_.run(
            "INSERT INTO build(" + columns<Build>() + ", subject, author) SELECT " + columns<Build>(":") +
                ", coalesce(json_extract(known, '$.subject'), ''), coalesce(json_extract(known, '$.author'), '') "
                "FROM (SELECT iif(json_valid(:details), :details, '{}') AS known)",
            b);
      });
}

std::int64_t Ids::arm(std::int64_t build, const std::string& impl, const std::string& lane) {
  return known(
      fmt::format("a{}\n{}\n{}", build, impl, lane),
      [&]() -> auto& {
        return connection_.query("SELECT id FROM arm WHERE build = ? AND impl = ? AND lane = ?", build, impl, lane);
      },
      [&] { connection_.run("INSERT INTO arm(build, impl, lane) VALUES (?,?,?)", build, impl, lane); });
}

std::int64_t Ids::series(const Series& s, const std::string& machine_class) {
  const std::string& where = s.machine_class.empty() ? machine_class : s.machine_class;
  std::string key = fmt::format("s{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}", s.benchmark, s.version, s.metric, s.impl, s.lane,
                                s.clock, s.mode, where);
  return known(
      std::move(key),
      [&]() -> auto& {
        return connection_.query(
            "SELECT id FROM series WHERE benchmark=? AND version=? AND metric=? AND impl=? AND lane=? AND clock=? AND "
            "mode=? AND machine_class=?",
            s.benchmark, s.version, s.metric, s.impl, s.lane, s.clock, s.mode, where);
      },
      [&] {
        Series added = s;
        added.machine_class = where;
        connection_.insert("INSERT INTO series", columns<Series>(), added);
      });
}

// As long as nobody says which way is better, a series has no direction.
void Ids::refuse_turned(std::int64_t id, const Series& s) {
  SQLite::Statement& row = connection_.query(
      "SELECT kind, unit, iif(judged AND ?2, better, ?3) FROM series WHERE id = ?1", id, s.judged, s.better);
  row.executeStep();
  const std::string now = unit_text(s.kind, s.unit, s.better);
  const std::string before = unit_text(text(row.getColumn(0)), text(row.getColumn(1)), text(row.getColumn(2)));
  const bool is_turned = text(row.getColumn(2)) != s.better.text();
  row.tryReset();
  // A plain number and a percentage have the same metric and unit, but the percentage is stored as a share of 1.
  const bool is_printed = s.lane == lane_of_programs && s.primary;
  if (is_printed ? before == now : !is_turned) return;
  labels_.erase(id);
  const std::string series = s.metric + " of " + s.benchmark;
  if (!is_printed) throw two_units(series, now, before);
  throw changed_unit(series, now, before, "Give the suite another name in bench.toml, which begins a new history");
}

std::int64_t Ids::measured(const Series& s, const std::string& machine_class) {
  const std::int64_t id = series(s, machine_class);
  const std::array<int, 3> now = {s.primary ? 1 : 0, s.exact ? 1 : 0, s.judged ? 1 : 0};
  const auto [stored, fresh] = labels_.try_emplace(id, now);
  if (!fresh && stored->second == now) return id;
  if (fresh && (s.judged || s.lane == lane_of_programs)) refuse_turned(id, s);
  connection_.run(
      "UPDATE series SET better = iif(judged, better, ?5), is_primary = ?1, exact = ?2, judged = ?3 WHERE id = ?4 AND "
      "(is_primary, exact, judged) <> (?1, ?2, ?3)",
      now[0], now[1], now[2], id, s.better);
  stored->second = now;
  return id;
}

}  // namespace harness
