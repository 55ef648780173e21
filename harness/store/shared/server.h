// A connection to a PostgreSQL server, and the only wrapper around libpq. Every wait has a timeout, because a server
// that hangs must not hang a measurement. Closing the connection in the middle of a transaction rolls it back.
//
// This uses libpq rather than libpqxx. Version 6 of libpqxx can copy a row into a table only if the columns are known
// at compile time, and version 7 has a different interface.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/support/error.h"

namespace harness {

// The server rejected this data, and would reject it again. The server may still accept other data.
struct DataRejected : Error {
  DataRejected(const std::string& text, std::string why, Exit code = Exit::store)
      : Error(code, text, Setting::store), reason(std::move(why)) {}
  std::string reason;
};

// The server is up, but refuses this role, its password or the database's name. Waiting won't help.
struct AccessDenied : Error {
  explicit AccessDenied(const std::string& text) : Error(Exit::store, text, Setting::store) {}
};

struct ConnectionOption {
  std::string keyword, value;
  bool is_secret = false;
};

// Returns the options that a URI or a string of keywords sets, or nothing if libpq can't read it.
std::optional<std::vector<ConnectionOption>> parse_connection_string(const std::string& address);

class Server {
 public:
  // Throws Error(store), as all member functions do, and Error(usage) for an address that cannot be parsed.
  explicit Server(const std::string& address);
  ~Server();
  Server(const Server&) = delete;

  // Called repeatedly during every operation. It may throw to cancel the operation, for example after Ctrl-C.
  static inline std::function<void()> each_step = [] {};

  // Begins a transaction. The settings are repeated for each one, because behind pgbouncer, each transaction may run on
  // a different server connection.
  void begin(const std::string& mode = "");
  // Runs statements, and discards their rows.
  void run(const std::string& sql);
  // Returns the single value that a query selects, or "" if it's NULL or there is no row.
  std::string value(const std::string& sql);
  // read() passes the rows of a query to `on_row` one by one, as text. NULL is a null pointer.
  using Row = std::span<const char* const>;
  void read(const std::string& sql, const std::function<void(Row)>& on_row);
  // Writes rows to a table. `columns` is a comma-separated list. `next` appends lines in COPY's text format, and
  // returns whether there may be more.
  void copy(const std::string& table, const std::string& columns, const std::function<bool(std::string& lines)>& next);

 private:
  struct Open;
  std::unique_ptr<Open> open_;
};

}  // namespace harness
