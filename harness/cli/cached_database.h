// Keeps the results of a quick measurement outside a project in swarmperf's cache, so that it leaves no files behind.
// Each folder has its own database there, which later commands in that folder find.
#pragma once

#include <string>

namespace cli {

struct Common;

// Returns the current folder's database in the cache, whether or not it exists, or "" if there's no cache.
std::string cached_database_path();

bool names_database_in_environment();

// Chooses that database, unless the user names one, or the folder has a project or a swarmperf.db.
void prefer_cached_database(Common& common);

}  // namespace cli
