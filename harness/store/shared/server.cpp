#include "harness/store/shared/server.h"

#include <fmt/format.h>

#include "harness/store/shared/address.h"

#ifdef SWARMPERF_WITH_POSTGRESQL

#include <libpq-fe.h>
#include <poll.h>

#include <cerrno>
#ifdef SWARMPERF_WITHOUT_SHARED_LIBRARIES
#include <nss.h>
#endif

namespace harness {
namespace {

// A working server responds within seconds, even to a large batch.
constexpr int response_timeout_ms = 60'000;

struct ResultDeleter {
  void operator()(PGresult* result) const { PQclear(result); }
};
using Result = std::unique_ptr<PGresult, ResultDeleter>;

// Returns the first line of an error message. The other lines only repeat the statement.
std::string first_line(const char* message) {
  std::string text = message == nullptr ? "" : message;
  text = text.substr(0, text.find('\n'));
  for (const std::string_view word : {"ERROR:  ", "FATAL:  "}) {
    if (const std::size_t at = text.find(word); at != std::string::npos) text.erase(at, word.size());
  }
  return text.empty() ? "the connection was lost" : masked(text);
}

std::string field(const PGresult* result, int name) {
  const char* const text = PQresultErrorField(result, name);
  return text == nullptr ? "" : masked(std::string_view(text).substr(0, std::string_view(text).find('\n')));
}

// Returns the server's message along with its hint, for example to free some space.
std::string reason_of(const PGresult* result) {
  const std::string what = field(result, PG_DIAG_MESSAGE_PRIMARY), hint = field(result, PG_DIAG_MESSAGE_HINT);
  if (what.empty()) return first_line(PQresultErrorMessage(result));
  return hint.empty() ? what : fmt::format("{} (hint: {})", what, hint);
}

// Returns whether the data caused the error, judging by the class of the SQLSTATE
// (https://www.postgresql.org/docs/current/errcodes-appendix.html): cardinality violations, data exceptions, constraint
// and view check violations, exceeded limits, errors from triggers, and internal errors such as a value that is too
// large.
bool is_data_error(const PGresult* result) {
  const std::string state = field(result, PG_DIAG_SQLSTATE).substr(0, 2);
  return state == "21" || state == "22" || state == "23" || state == "44" || state == "54" || state == "P0" ||
         state == "XX";
}

// libpq gives no SQLSTATE for a failed connection. A server's own messages have two spaces after their severity in
// every language. A server that starts or stops says so to a ping, but one without a free connection doesn't.
bool is_login_refused(PGconn* connection, const char* const* names, const char* const* values) {
  const std::string_view message = PQerrorMessage(connection);
  const auto has = [&](std::string_view words) { return message.find(words) != std::string_view::npos; };
  if (PQconnectionNeedsPassword(connection) != 0) return true;
  if (!has(":  ") || has("too many") || has("connection slots") || has("no more connections")) return false;
  return PQpingParams(names, values, 1) == PQPING_OK;
}

std::string sql_name(const std::string& name) {
  const bool is_plain = name.find_first_not_of("abcdefghijklmnopqrstuvwxyz_0123456789") == std::string::npos;
  if (is_plain && name.find_first_of("0123456789") != 0) return name;
  std::string quoted = "\"";
  for (const char c : name) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

// Returns the statements that let the connection's role store results.
std::string grant_advice(PGconn* connection, bool is_about_database) {
  const std::string role = sql_name(PQuser(connection)), database = sql_name(PQdb(connection));
  if (is_about_database)
    return fmt::format("; ask the database's owner to run: GRANT ALL ON DATABASE {} TO {};", database, role);
  return fmt::format(
      "; ask the schema's owner to run this in {0}: GRANT ALL ON SCHEMA swarmperf TO {1}; GRANT ALL ON ALL TABLES IN "
      "SCHEMA swarmperf TO {1};",
      database, role);
}

// glibc looks up host and user names either itself or through the NSS modules listed in nsswitch.conf. A static
// program must not load those modules, because they're built for the system's own C library.
void disable_nss_modules() {
#ifdef SWARMPERF_WITHOUT_SHARED_LIBRARIES
  __nss_configure_lookup("hosts", "files dns");
  __nss_configure_lookup("passwd", "files");
#endif
}

}  // namespace

std::optional<std::vector<ConnectionOption>> parse_connection_string(const std::string& address) {
  const std::string compatible_address = address_for_libpq(address, PQlibVersion(), trusted_authorities());
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> parsed(
      PQconninfoParse(compatible_address.c_str(), nullptr), PQconninfoFree);
  if (!parsed) return std::nullopt;
  std::vector<ConnectionOption> options;
  for (const PQconninfoOption* option = parsed.get(); option->keyword != nullptr; ++option) {
    if (option->val != nullptr) options.push_back({option->keyword, option->val, *option->dispchar == '*'});
  }
  return options;
}

struct Server::Open {
  PGconn* connection;
  std::string masked_db_address;
  bool needs_database_rights = false;  // for the pending statement

  ~Open() { PQfinish(connection); }

  [[noreturn]] void fail(const std::string& why) const {
    throw Error(Exit::store, fmt::format("database {}: {}", masked_db_address, why), Setting::store);
  }
  [[noreturn]] void fail() const { fail(first_line(PQerrorMessage(connection))); }
  [[noreturn]] void fail(const PGresult* result) const {
    const std::string why = reason_of(result);
    if (is_data_error(result)) throw DataRejected(fmt::format("database {}: {}", masked_db_address, why), why);
    constexpr std::string_view insufficient_privilege = "42501";
    if (field(result, PG_DIAG_SQLSTATE) == insufficient_privilege)
      deny(why + grant_advice(connection, needs_database_rights));
    fail(why);
  }
  [[noreturn]] void deny(const std::string& why) const {
    AccessDenied denied(fmt::format("database {}: {}", masked_db_address, why));
    if (why.ends_with(';')) denied.setting = Setting::none;  // No flag may follow the SQL that people copy.
    throw denied;
  }

  void wait(short events) const {
    pollfd socket{PQsocket(connection), events, 0};
    int ready = 0;
    do {
      each_step();
      ready = poll(&socket, 1, response_timeout_ms);
    } while (ready < 0 && errno == EINTR);
    if (ready == 0) fail(fmt::format("the server has not answered for {} seconds", response_timeout_ms / 1000));
  }
  void flush() const {
    each_step();
    for (int unsent = PQflush(connection); unsent != 0; unsent = PQflush(connection)) {
      if (unsent < 0) fail();
      wait(POLLIN | POLLOUT);
      if (PQconsumeInput(connection) == 0) fail();
    }
  }
  void send(const std::string& sql) {
    needs_database_rights = sql.starts_with("CREATE SCHEMA") || sql.starts_with("CREATE TEMP");
    if (PQsendQuery(connection, sql.c_str()) == 0) fail();
  }
  // Returns the next result of the pending query, or null. An error throws, and the connection isn't used afterwards.
  Result next() const {
    flush();
    while (PQisBusy(connection) != 0) {
      wait(POLLIN);
      if (PQconsumeInput(connection) == 0) fail();
    }
    Result result(PQgetResult(connection));
    if (result) {
      const ExecStatusType status = PQresultStatus(result.get());
      if (status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE) fail(result.get());
    }
    return result;
  }
};

Server::Server(const std::string& address) : open_(new Open{nullptr, shown_address(address)}) {
  check_address(address);
  disable_nss_modules();
  // Options in the address (`dbname`) override those that precede it in this list.
  const std::string compatible_address = address_for_libpq(address, PQlibVersion(), trusted_authorities());
  const char* const names[] = {"connect_timeout", "application_name", "dbname", "client_encoding", nullptr};
  const char* const values[] = {"10", "swarmperf", compatible_address.c_str(), "UTF8", nullptr};
  open_->connection = PQconnectdbParams(names, values, 1);
  if (PQstatus(open_->connection) != CONNECTION_OK) {
    const std::string why = first_line(PQerrorMessage(open_->connection));
    if (!is_login_refused(open_->connection, names, values)) open_->fail(why);
    const auto has = [&](const char* words) { return why.find(words) != std::string::npos; };
    open_->deny(why + (has("password")            ? "; put the right one into ~/.pgpass or PGPASSWORD"
                       : has("permission denied") ? grant_advice(open_->connection, true)
                       : has("does not exist")    ? "; check the address, or create it first"
                                                  : ""));
  }
  PQsetNoticeProcessor(
      open_->connection, [](void*, const char*) {}, nullptr);
  PQsetnonblocking(open_->connection, 1);
}

Server::~Server() = default;

void Server::begin(const std::string& mode) {
  run(fmt::format("BEGIN {}; SET LOCAL extra_float_digits = 3; SET LOCAL search_path = swarmperf, pg_temp", mode));
}

void Server::run(const std::string& sql) {
  open_->send(sql);
  while (open_->next()) {
  }
}

std::string Server::value(const std::string& sql) {
  std::string found;
  read(sql, [&](Row row) { found = row[0] == nullptr ? "" : row[0]; });
  return found;
}

void Server::read(const std::string& sql, const std::function<void(Row)>& on_row) {
  open_->send(sql);
  PQsetSingleRowMode(open_->connection);
  std::vector<const char*> cells;
  while (const Result result = open_->next()) {
    cells.resize(std::size_t(PQnfields(result.get())));
    for (int row = 0; row < PQntuples(result.get()); ++row) {
      for (int i = 0; i < int(cells.size()); ++i)
        cells[std::size_t(i)] = PQgetisnull(result.get(), row, i) != 0 ? nullptr : PQgetvalue(result.get(), row, i);
      on_row(cells);
    }
  }
}

void Server::copy(const std::string& table, const std::string& columns, const std::function<bool(std::string&)>& next) {
  open_->send(fmt::format("COPY {}({}) FROM STDIN", table, columns));
  if (const Result copy_start = open_->next(); !copy_start || PQresultStatus(copy_start.get()) != PGRES_COPY_IN)
    open_->fail();
  constexpr std::size_t chunk_bytes = 1 << 16;
  std::string lines;
  for (bool more = true; more;) {
    lines.clear();
    while (more && lines.size() < chunk_bytes) more = next(lines);
    while (true) {
      const int queued = PQputCopyData(open_->connection, lines.data(), int(lines.size()));
      if (queued < 0) open_->fail();
      if (queued > 0) break;
      open_->wait(POLLOUT);
    }
    open_->flush();
  }
  while (PQputCopyEnd(open_->connection, nullptr) == 0) open_->wait(POLLOUT);
  while (open_->next()) {
  }
}

}  // namespace harness

#else

namespace harness {

struct Server::Open {};

std::optional<std::vector<ConnectionOption>> parse_connection_string(const std::string&) {
  throw Error(Exit::usage,
              "the database is on a server, but this swarmperf was built without PostgreSQL; install libpq-dev, and "
              "build it again with scripts/build",
              Setting::store);
}

Server::Server(const std::string& address) { check_address(address); }
Server::~Server() = default;
void Server::begin(const std::string&) {}
void Server::run(const std::string&) {}
std::string Server::value(const std::string&) { return ""; }
void Server::read(const std::string&, const std::function<void(Row)>&) {}
void Server::copy(const std::string&, const std::string&, const std::function<bool(std::string&)>&) {}

}  // namespace harness

#endif
