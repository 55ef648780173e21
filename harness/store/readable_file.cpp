#include "harness/store/readable_file.h"

#include <SQLiteCpp/Backup.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sqlite3.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "harness/store/connection.h"
#include "harness/store/schema.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Returns whether the file uses a write-ahead log, as early versions of swarmperf did, and no process has it open.
bool lacks_wal_index(const std::string& path) {
  constexpr std::streamoff format_version_at = 18;  // https://sqlite.org/fileformat.html#file_format_version_numbers
  std::error_code ignored_error;
  return !fs::exists(path + "-shm", ignored_error) &&
         std::ifstream(path, std::ios::binary).seekg(format_version_at).get() == 2;
}

void copy_with_wal(const std::string& path, const std::string& copy) {
  for (const char* suffix : {"", "-wal"}) {
    if (!fs::exists(path + suffix)) continue;
    fs::copy_file(path + suffix, copy + suffix);
    fs::permissions(copy + suffix, fs::perms::owner_read | fs::perms::owner_write);
  }
}

// VACUUM INTO can't be used: SQLite 3.40 fails to copy a table with a generated column out of a read-only file.
void copy_pages(const std::string& path, const std::string& copy) {
  SQLite::Database from(path, SQLite::OPEN_READONLY), to(copy, SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE);
  if (const int result = SQLite::Backup(to, from).executeStep(); result != SQLITE_DONE)
    throw SQLite::Exception(sqlite3_errstr(result), result);
}

bool is_disk_full(const std::exception& error) {
  const auto* const sqlite_error = dynamic_cast<const SQLite::Exception*>(&error);
  const auto* const filesystem_error = dynamic_cast<const fs::filesystem_error*>(&error);
  return (sqlite_error != nullptr && (sqlite_error->getErrorCode() & 0xff) == SQLITE_FULL) ||
         (filesystem_error != nullptr && filesystem_error->code() == std::errc::no_space_on_device);
}

// Returns the file's schema version if it needs a migration, and 0 otherwise. Errors are ignored here, because opening
// the file reports them later.
int outdated_schema_version(const std::string& path) try {
  SQLite::Database file(path, SQLite::OPEN_READONLY);
  const int version = file.execAndGet("PRAGMA user_version").getInt();
  const bool is_ours = file.execAndGet("PRAGMA application_id").getInt() == application_id;
  return is_ours && version < int(schemas.size()) ? version : 0;
} catch (const SQLite::Exception&) {
  return 0;
}

}  // namespace

bool is_read_only(const std::string& path) {
  std::error_code error;
  const fs::path file = fs::canonical(path, error);
  return !error && (faccessat(AT_FDCWD, file.c_str(), W_OK, AT_EACCESS) != 0 ||
                    faccessat(AT_FDCWD, file.parent_path().c_str(), W_OK, AT_EACCESS) != 0);
}

std::string readable_file(const std::string& path) {
  static std::map<std::pair<std::string, fs::file_time_type>, TemporaryFolder> folders;
  if (!is_read_only(path)) return path;
  const std::string file = fs::canonical(path);
  const bool is_wal = lacks_wal_index(file);
  if (!is_wal && outdated_schema_version(file) == 0) return path;
  const auto [folder, is_new] = folders.try_emplace({file, fs::last_write_time(file)});
  std::string copy = folder->second.path + "/" + fs::path(path).filename().string();
  if (!is_new) return copy;
  try {
    is_wal ? copy_with_wal(file, copy) : copy_pages(file, copy);
    if (const int version = outdated_schema_version(copy); version != 0) {
      // Connection makes a backup before it migrates, unless this file exists. A temporary copy needs no backup.
      const std::ofstream backup_marker(fmt::format("{}.schema-{}", copy, version));
      Connection(copy, Access::write);
    }
  } catch (const std::exception& error) {
    folders.erase(folder);
    throw Error(Exit::store,
                fmt::format("database {}: it's read-only, and of an earlier {}; to read it, swarmperf copies it to "
                            "{}: {}",
                            path, is_wal ? "format" : "schema", fs::path(copy).parent_path().string(),
                            is_disk_full(error) ? "disk is full: free some space, or set TMPDIR" : error.what()),
                Setting::store);
  }
  return copy;
}

}  // namespace harness
