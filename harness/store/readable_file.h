// Support for read-only databases, such as archived ones. SQLite has to write in order to read some of them: an earlier
// schema must be migrated, and a write-ahead log needs an index. These writes go to a temporary copy, which is removed
// at exit.
#pragma once

#include <string>

#include "harness/store/store.h"

namespace harness {

// Returns `path`, or the path of the temporary copy. Throws Error(store) if there's no room for the copy.
std::string readable_file(const std::string& path);

// Returns whether the file exists, but this process may not write to it or to the folder of its journal.
bool is_read_only(const std::string& path);

// Returns write access if the file allows it, and read access otherwise. Used by commands that show their result even
// if they can't store it.
inline Access best_access(const std::string& path) { return is_read_only(path) ? Access::read : Access::write; }

}  // namespace harness
