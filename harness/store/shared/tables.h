// Describes how the tables of a database file map to a server. The server's tables are in the schema `swarmperf` and
// have the same columns, so that people can query them. The columns are read from the file, so that only store/schema/
// defines them.
//
// A file's ids are meaningless elsewhere. An entity that several files may share (a `thing`) gets a server id that is
// derived from its key. Clients therefore never have to request an id, and an upload that is retried finds the rows of
// its first attempt.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/store/connection.h"

namespace harness {

struct SharedColumn {
  std::string name;
  enum class Type { integer, real, text, values } type;
  bool is_required;
  std::string refers_to;      // the table that this foreign key refers to, or ""
  std::string default_value;  // as SQL, or ""
};

struct SharedTable {
  std::string name;
  enum class Kind {
    thing,  // an entity: has an id in the file, and one derived from its key on the server
    fact,   // describes entities, and is identified only by its key
    part,   // belongs to a session or a series, and is replaced with it; `id` is its position in the owner
  } kind;
  std::vector<std::string> key;
  // Decides which row wins a conflict: "" keeps the existing row, "*" takes the latest write, and a column name takes
  // the row with the greater value in that column.
  std::string newer;
  std::vector<SharedColumn> columns;  // as in the file, without `id`

  bool has(const std::string& column) const;
  // Returns the comma-separated column names, in the order of an upload.
  std::string names() const;
};

// Returns the tables, ordered so that none refers to a later one. Only a session's parent may be a forward reference.
std::vector<SharedTable> shared_tables(Connection& file);

// Returns the statements that create the tables on a server.
std::string create_tables_sql(const std::vector<SharedTable>& tables);

// Returns the statement that adds the column to the table on a server.
std::string add_column_sql(const SharedTable& table, const SharedColumn& column);

// An SQL expression over a row of `session` that changes whenever a finished session changes. It's valid in both SQLite
// and PostgreSQL.
extern const char* const session_stamp;

}  // namespace harness
