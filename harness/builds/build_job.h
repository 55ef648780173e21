// Runs a project's build commands in a checkout, and keeps a copy of the result in the cache. builder.cpp decides
// whether that's necessary.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "harness/builds/manifest.h"
#include "harness/builds/toolchain.h"
#include "harness/config/config.h"
#include "harness/git/repository.h"

namespace harness {

// A file with this ending says why the program next to it has no code layouts.
inline constexpr const char* obstacle_ending = ".no-layouts";

struct BuildOrder {
  Checkout checkout;
  Config config;
  Layout layout;
  Manifest data;        // from find_data()
  bool has_own_folder;  // No other version is built in the same folder.
  std::string key = {};
  std::string named_variables = {};  // from hash_of_named_variables()
};

// Replaces the kept version with the order's key, which the caller has to claim first. Throws like build_ref().
void build_and_keep(Repository& repository, const BuildOrder& order,
                    const std::function<void(const std::string&)>& say);

// Builds the commit in an empty folder, and returns the files in which that differs from the kept version
// (differing_code.h). Throws like build_ref().
std::set<std::string> rebuild_and_compare(Repository& repository, const BuildOrder& order,
                                          const std::function<void(const std::string&)>& say);

}  // namespace harness
