#include "workloads/runtime/state/sqlite_file.h"

#include <sqlite3.h>

namespace workloads::swarm {
namespace {

constexpr int busy_timeout_ms = 5000;  // How long to wait while another process writes.

}  // namespace

SqliteFile::Rows::~Rows() { sqlite3_reset(of_); }

bool SqliteFile::Rows::next() {
  const int code = sqlite3_step(of_);
  is_done_ = code == SQLITE_DONE;
  return code == SQLITE_ROW;
}

std::int64_t SqliteFile::Rows::number(int column) const { return sqlite3_column_int64(of_, column); }

std::span<const std::byte> SqliteFile::Rows::bytes(int column) const {
  const auto* const begin = static_cast<const std::byte*>(sqlite3_column_blob(of_, column));
  return {begin, std::size_t(sqlite3_column_bytes(of_, column))};
}

std::string SqliteFile::Rows::text(int column) const {
  const std::span<const std::byte> data = bytes(column);
  return {reinterpret_cast<const char*>(data.data()), data.size()};
}

SqliteFile::~SqliteFile() {
  for (const auto& [text, statement] : statements_) sqlite3_finalize(statement);
  sqlite3_close(file_);
}

bool SqliteFile::open(const std::string& path) {
  if (sqlite3_open(path.c_str(), &file_) != SQLITE_OK)
    return fail(path + " cannot be opened; see whether its folder is there and may be written");
  return sqlite3_busy_timeout(file_, busy_timeout_ms) == SQLITE_OK;
}

bool SqliteFile::run(const char* statements) {
  return sqlite3_exec(file_, statements, nullptr, nullptr, nullptr) == SQLITE_OK;
}

bool SqliteFile::is_there() const { return sqlite3_errcode(file_) == SQLITE_CONSTRAINT; }

bool SqliteFile::fail(const std::string& what) { return refuse(what + ": " + sqlite3_errmsg(file_)); }

bool SqliteFile::refuse(const std::string& what) {
  problem_ = content_ + ": " + what;
  return false;
}

// Caches statements by the address of their text, because a program has few statements, and each is a string literal.
sqlite3_stmt* SqliteFile::prepare(const char* statement) {
  for (const auto& [text, cached] : statements_) {
    if (text == statement) return cached;
  }
  sqlite3_stmt* prepared = nullptr;
  if (sqlite3_prepare_v2(file_, statement, -1, &prepared, nullptr) == SQLITE_OK)
    statements_.emplace_back(statement, prepared);
  return prepared;
}

void SqliteFile::bind(sqlite3_stmt* statement, int index, std::int64_t number) {
  sqlite3_bind_int64(statement, index, number);
}
void SqliteFile::bind(sqlite3_stmt* statement, int index, std::string_view text) {
  sqlite3_bind_text64(statement, index, text.data(), text.size(), SQLITE_STATIC, SQLITE_UTF8);
}
void SqliteFile::bind(sqlite3_stmt* statement, int index, std::span<const std::byte> bytes) {
  sqlite3_bind_blob64(statement, index, bytes.data(), bytes.size(), SQLITE_STATIC);
}

}  // namespace workloads::swarm
