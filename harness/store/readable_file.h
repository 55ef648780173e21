// Databases that can't be written, as in an archive. SQLite has to write to read some of them: an earlier schema must
// be migrated, and a write-ahead log needs an index. That happens to a temporary copy, which is gone with this process.
#pragma once

#include <string>

#include "harness/store/store.h"

namespace harness {

// Returns `path`, or that copy. Throws Error(store) if there's no room for it.
std::string readable_file(const std::string& path);

// Whether the file exists, and this process may not write to it or to its folder, where the journal goes.
bool is_read_only(const std::string& path);

// For commands that store their result if they can, and still show it if they can't.
inline Access best_access(const std::string& path) { return is_read_only(path) ? Access::read : Access::write; }

}  // namespace harness
