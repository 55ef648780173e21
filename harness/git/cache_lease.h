// Keeps a checkout's folder in the cache from being removed while any process uses it.
#pragma once

#include <functional>
#include <string>

namespace harness {

// Creates the folder if it's missing, and protects it until this process exits.
void lease_cache_folder(const std::string& folder);

// Calls `work` unless a process has leased the folder. Nobody can lease it meanwhile. Returns whether it was called.
bool if_not_leased(const std::string& folder, const std::function<void()>& work);

}  // namespace harness
