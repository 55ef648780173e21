// A thin wrapper around a SQLite file, which several processes may share. It never throws:
//
//   auto rows = file.rows("select data from steps where record = ?", record);
//   while (rows.next()) use(rows.text(0));
//   if (!rows.is_done()) file.fail("cannot be read");  // see problem()
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

struct sqlite3;
struct sqlite3_stmt;

namespace workloads::swarm {

class SqliteFile {
 public:
  // The result of a query. The same statement can't be used again until this is destroyed.
  class Rows {
   public:
    explicit Rows(sqlite3_stmt* statement) : of_(statement) {}
    ~Rows();
    Rows(const Rows&) = delete;
    bool next();
    // After next() has returned false, this distinguishes the end of the rows (true) from an error (false).
    bool is_done() const { return is_done_; }
    std::int64_t number(int column) const;
    std::span<const std::byte> bytes(int column) const;  // Valid until next().
    std::string text(int column) const;

   private:
    sqlite3_stmt* of_;
    bool is_done_ = false;
  };

  // `content` describes the file, and is the prefix of every error message.
  explicit SqliteFile(std::string content) : content_(std::move(content)) {}
  ~SqliteFile();
  SqliteFile(const SqliteFile&) = delete;

  bool open(const std::string& path);
  // Runs statements that have no parameters.
  bool run(const char* statements);
  // Runs a statement with one value for each "?": numbers, or strings and bytes, which must outlive the rows.
  template <class... Values>
  Rows rows(const char* statement, const Values&... values) {
    sqlite3_stmt* const prepared = prepare(statement);
    [[maybe_unused]] int index = 0;
    (bind(prepared, ++index, values), ...);
    return Rows(prepared);
  }
  template <class... Values>
  bool change(const char* statement, const Values&... values) {
    Rows result = rows(statement, values...);
    return !result.next() && result.is_done();
  }
  // Returns whether the last change violated a constraint, because such a row already exists.
  bool is_there() const;

  // Both functions record an error and return false. fail() appends SQLite's message.
  bool fail(const std::string& what);
  bool refuse(const std::string& what);
  // Returns the last error, or "" if there was none.
  const std::string& problem() const { return problem_; }

 private:
  sqlite3_stmt* prepare(const char* statement);
  static void bind(sqlite3_stmt* statement, int index, std::int64_t number);
  static void bind(sqlite3_stmt* statement, int index, std::string_view text);
  static void bind(sqlite3_stmt* statement, int index, std::span<const std::byte> bytes);

  const std::string content_;
  std::string problem_;
  sqlite3* file_ = nullptr;
  std::vector<std::pair<const char*, sqlite3_stmt*>> statements_;
};

}  // namespace workloads::swarm
