// The core of merge() in maintenance.h, for callers that keep one connection for many files.
#pragma once

#include <string>

#include "harness/store/connection.h"
#include "harness/store/maintenance.h"

namespace harness {

// Makes a file available as the schema `other`, as long as this object lives.
class AttachedDatabase {
 public:
  AttachedDatabase(Connection& connection, const std::string& path);
  ~AttachedDatabase();
  AttachedDatabase(const AttachedDatabase&) = delete;
  AttachedDatabase& operator=(const AttachedDatabase&) = delete;

 private:
  Connection& connection_;
};

// A file of a history's branch only has sessions, and its ids mean nothing to anybody.
enum class MergedRows { all, run_file };

// Copies from `other` in one transaction. Throws SQLite::Exception, or Error if a series has another unit there.
Merged merge_attached(Connection& connection, MergedRows rows);

}  // namespace harness
