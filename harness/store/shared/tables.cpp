#include "harness/store/shared/tables.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "harness/store/schema.h"

namespace harness {
namespace {

using Kind = SharedTable::Kind;
using Type = SharedColumn::Type;

std::vector<SharedTable> table_definitions() {
  return {
      {"machine", Kind::thing, {"fingerprint"}, "", {}},
      {"build", Kind::thing, {"key"}, "", {}},
      {"code_identity", Kind::fact, {"build", "lane", "benchmark"}, "", {}},
      {"arm", Kind::thing, {"build", "impl", "lane"}, "", {}},
      {"series",
       Kind::thing,
       {"benchmark", "version", "metric", "impl", "lane", "clock", "mode", "machine_class"},
       "*",
       {}},
      {"session", Kind::thing, {"uuid"}, "*", {}},
      {"launch", Kind::part, {"session", "id"}, "", {}},
      {"sample", Kind::part, {"session", "launch", "series"}, "", {}},
      {"thinned", Kind::part, {"session", "series", "side"}, "", {}},
      {"verdict", Kind::part, {"session", "id"}, "", {}},
      {"finding", Kind::part, {"session", "id"}, "", {}},
      {"regression", Kind::thing, {"series", "session", "opened_by", "opened_ns"}, "changed_ns", {}},
      {"regression_event", Kind::thing, {"regression", "at_ns", "state", "session", "who", "note"}, "", {}},
      {"trend_look", Kind::fact, {"series"}, "at_ns", {}},
      {"change_point", Kind::part, {"series", "id"}, "", {}},
      {"scorecard", Kind::thing, {"at_ns", "machine_class", "policy"}, "", {}},
      {"budget_result", Kind::fact, {"scorecard", "budget"}, "", {}},
      {"metric_value", Kind::fact, {"scorecard", "metric_group", "metric"}, "", {}},
      {"score", Kind::fact, {"scorecard", "part"}, "", {}},
  };
}

std::string type_name(Type type) {
  switch (type) {
    case Type::integer:
      return "bigint";
    case Type::real:
      return "double precision";
    case Type::text:
      return "text";
    case Type::values:
      return "double precision[]";
  }
  return "";
}

std::string definition_of(const SharedColumn& c) {
  return fmt::format("\"{}\" {}{}{}", c.name, type_name(c.type), c.is_required ? " NOT NULL" : "",
                     c.default_value.empty() ? "" : " DEFAULT " + c.default_value);
}

std::string quoted_names(const std::vector<std::string>& names) {
  return fmt::format("\"{}\"", fmt::join(names, "\", \""));
}

}  // namespace

const char* const session_stamp =
    "session.state || ':' || coalesce(session.ended_ns, 0) || ':' || "
    "CASE WHEN EXISTS (SELECT 1 FROM thinned WHERE thinned.session = session.id) THEN 1 ELSE 0 END";

bool SharedTable::has(const std::string& column) const {
  return std::any_of(columns.begin(), columns.end(), [&](const SharedColumn& c) { return c.name == column; });
}

std::string SharedTable::names() const {
  std::vector<std::string> all;
  if (kind == Kind::thing) all = {"id"};
  if (kind != Kind::part) all.emplace_back("place");
  if (name == "sample") all = {"session"};
  if (kind == Kind::part && std::find(key.begin(), key.end(), "id") != key.end()) all = {"id"};
  for (const SharedColumn& c : columns) all.push_back(c.name);
  return quoted_names(all);
}

std::vector<SharedTable> shared_tables(Connection& file) {
  const std::map<std::string, Type> types = {
      {"INTEGER", Type::integer}, {"REAL", Type::real}, {"TEXT", Type::text}, {"BLOB", Type::values}};
  std::vector<SharedTable> tables = table_definitions();
  for (SharedTable& table : tables) {
    std::map<std::string, std::string> referenced_tables;
    SQLite::Statement& foreign_keys =
        file.query("SELECT \"from\", \"table\" FROM pragma_foreign_key_list(?)", table.name);
    while (foreign_keys.executeStep())
      referenced_tables[text(foreign_keys.getColumn(0))] = text(foreign_keys.getColumn(1));
    SQLite::Statement& row =
        file.query("SELECT name, type, \"notnull\", dflt_value FROM pragma_table_info(?)", table.name);
    while (row.executeStep()) {
      const std::string name = text(row.getColumn(0));
      if (name == "id") continue;
      table.columns.push_back({name, types.at(text(row.getColumn(1))), row.getColumn(2).getInt() != 0,
                               referenced_tables[name], text(row.getColumn(3))});
    }
  }
  return tables;
}

std::string create_tables_sql(const std::vector<SharedTable>& tables) {
  std::string sql =
      "CREATE SCHEMA swarmperf;"
      "CREATE TABLE store(id text NOT NULL, schema integer NOT NULL, revision bigint NOT NULL);"
      "COMMENT ON TABLE store IS 'revision counts the uploads; every row that others may need says which brought it';";
  sql +=
      fmt::format("INSERT INTO store VALUES (md5(random()::text || clock_timestamp()::text), {}, 0);", schemas.size());
  for (const SharedTable& table : tables) {
    const bool has_id =
        table.kind == Kind::thing || std::find(table.key.begin(), table.key.end(), "id") != table.key.end();
    sql += fmt::format("CREATE TABLE {}(", table.name);
    if (has_id) sql += "id bigint NOT NULL, ";
    if (table.kind != Kind::part) sql += "revision bigint NOT NULL, place bigint NOT NULL, ";
    if (table.name == "sample") sql += "session bigint NOT NULL, ";
    for (const SharedColumn& c : table.columns) sql += definition_of(c) + ", ";
    sql += fmt::format("PRIMARY KEY ({}));", table.kind == Kind::thing ? "id" : quoted_names(table.key));
    if (table.kind != Kind::part) sql += fmt::format("CREATE INDEX ON {}(revision, place);", table.name);
  }
  return sql;
}

std::string add_column_sql(const SharedTable& table, const SharedColumn& column) {
  return fmt::format("ALTER TABLE {} ADD COLUMN {}", table.name, definition_of(column));
}

}  // namespace harness
