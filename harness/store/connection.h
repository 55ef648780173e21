// An open SQLite file: its schema, errors and prepared statements, and how values are bound and read. It uses a
// rollback journal, so that the database is a single file, which can be copied while nobody writes to it.
#pragma once

#include <cstdint>
// SQLiteCpp 3.2 uses the types of <cstdint> without including it.
#include <SQLiteCpp/SQLiteCpp.h>

#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/model/model.h"
#include "harness/store/busy_handler.h"
#include "harness/store/fields.h"
#include "harness/store/json_columns.h"
#include "harness/store/store.h"

namespace harness {

inline constexpr int application_id = 0x53574D50;  // "SWMP"

// Throws Error(store) that names the file, what happened, and what to do.
[[noreturn]] void refuse(const std::string& path, const SQLite::Exception& error);

std::string text(const SQLite::Column& column);
std::optional<std::int64_t> whole(const SQLite::Column& column);
std::optional<double> real(const SQLite::Column& column);
std::vector<double> doubles(const SQLite::Column& column);

// A column contains one name per line.
std::string lines_of(const std::vector<std::string>& names);
std::vector<std::string> names_in(const std::string& lines);

// Binds the parameters after `index`. A struct needs one for each field.
template <class Value>
void bind_next(SQLite::Statement& statement, int& index, const Value& value) {
  if constexpr (IsJsonColumn<Value>) {
    value == Value() ? statement.bind(++index) : statement.bind(++index, json_column(value));
  } else if constexpr (HasFields<Value>) {
    fields(value, [&](FieldName, const auto& member) { bind_next(statement, index, member); });
  } else if constexpr (requires { value.has_value(); }) {
    value ? bind_next(statement, index, *value) : statement.bind(++index);
  } else if constexpr (requires { value.text(); }) {
    statement.bind(++index, value.text());  // a Word or a Note
  } else if constexpr (std::same_as<Value, std::vector<std::string>>) {
    statement.bind(++index, lines_of(value));
  } else if constexpr (std::same_as<Value, std::vector<double>>) {
    value.empty() ? statement.bind(++index) : statement.bind(++index, value.data(), int(value.size() * sizeof(double)));
  } else {
    statement.bind(++index, value);
  }
}

// Binds the values in order, optionals as NULL.
template <class... Values>
SQLite::Statement& bound(SQLite::Statement& statement, const Values&... values) {
  [[maybe_unused]] int index = 0;
  (bind_next(statement, index, values), ...);
  return statement;
}

// The counterpart of bind_next.
template <class Value>
void read_next(SQLite::Statement& row, int& index, Value& into) {
  if constexpr (IsJsonColumn<Value>) {
    if (const SQLite::Column column = row.getColumn(index++); !column.isNull()) read_json_column(text(column), into);
  } else if constexpr (std::same_as<Value, Note>) {
    into = {Reason::unknown, text(row.getColumn(index++))};  // The column `remarks` follows, with its parts.
  } else if constexpr (HasFields<Value>) {
    fields(into, [&](FieldName, auto& member) { read_next(row, index, member); });
  } else if constexpr (requires { into.has_value(); }) {
    row.getColumn(index).isNull() ? void(++index) : read_next(row, index, into.emplace());
  } else if constexpr (requires { into.text(); }) {
    // A word that a later version added, or an imported file made up, says nothing.
    if (const auto word = Value::find(row.getColumn(index++).getText())) into = *word;
  } else if constexpr (std::same_as<Value, std::vector<std::string>>) {
    into = names_in(text(row.getColumn(index++)));
  } else if constexpr (std::same_as<Value, std::vector<double>>) {
    into = doubles(row.getColumn(index++));
  } else if constexpr (std::same_as<Value, std::string>) {
    into = text(row.getColumn(index++));
  } else if constexpr (std::same_as<Value, double>) {
    into = row.getColumn(index++).getDouble();
  } else {
    into = Value(row.getColumn(index++).getInt64());
  }
}

// Reads a row into the values, which are in the order of its SELECT.
template <class... Values>
void read_row(SQLite::Statement& row, Values&... into) {
  int index = 0;
  (read_next(row, index, into), ...);
}

class Connection {
 public:
  // Opens `path`. Writers create the file if it doesn't exist. Both readers and writers migrate an older schema. A
  // reader that isn't allowed to gets a copy (readable_file.h).
  Connection(const std::string& path, Access access);

  SQLite::Database& database() { return database_; }
  // Waits until nobody else writes. By default, SQLite would fail at once if a transaction reads before it writes.
  SQLite::Transaction transaction() { return SQLite::Transaction(database_, SQLite::TransactionBehavior::IMMEDIATE); }

  // Returns a statement that's ready to be bound. Each text is prepared only once, so don't use the same text twice at
  // a time.
  SQLite::Statement& prepared(const std::string& sql);
  template <class... Values>
  void run(const std::string& sql, const Values&... values) {
    bound(prepared(sql), values...).exec();
  }
  // Adds a row and returns its id. `into` is "INSERT INTO" and the table.
  template <class... Values>
  std::int64_t insert(const std::string& into, const std::string& columns, const Values&... values) {
    std::string places = "?";
    for (const char c : columns) places += c == ',' ? ",?" : "";
    run(into + "(" + columns + ") VALUES (" + places + ")", values...);
    return database_.getLastInsertRowid();
  }
  template <class... Values>
  SQLite::Statement& query(const std::string& sql, const Values&... values) {
    return bound(prepared(sql), values...);
  }

  // Calls `work`, and turns SQLite's exceptions into Error.
  template <class F>
  auto guarded(F&& work) -> decltype(work()) {
    try {
      return work();
    } catch (const SQLite::Exception& error) {
      refuse(path_, error);
    }
  }

 private:
  void prepare_schema(Access access);
  void migrate(int version, bool empty);
  void keep_copy(int version);
  void leave_wal();

  std::string path_;
  SQLite::Database database_;
  BusyHandler busy_;
  std::unordered_map<std::string, std::unique_ptr<SQLite::Statement>> statements_;
};

}  // namespace harness
