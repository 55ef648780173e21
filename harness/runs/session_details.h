// Reads the facts that a comparison stores in `Session::details`, so that other code needs no JSON keys.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/config/policy.h"
#include "harness/model/model.h"

namespace harness {

struct SessionDetails {
  std::optional<double> tolerance = {};
  bool is_strict = false;                   // the policy allowed no unsure benchmark
  std::optional<std::string> shard = {};    // such as "2/4"
  std::optional<std::string> release = {};  // set if the base is this release
  // If a gate has compared the versions as committed before this session, this is that session's UUID.
  std::optional<std::string> as_committed = {};
  std::vector<std::string> edited_functions = {};
  std::string branch = {};                              // head's branch
  std::size_t commits = 0;                              // in head but not in base; 0 if that's unknown
  std::string commit_subject = {}, commit_author = {};  // set if there is exactly one commit
  Policy blocking = {};  // only has fail_on with its overrides, and what a change accepts
};

// A fact that is missing or malformed keeps its default, because older and imported sessions don't have them all.
SessionDetails parse_session_details(const Session& session);

// Returns the details with these parts of the policy added.
std::string with_blocking_details(const std::string& details, const Policy& policy);

}  // namespace harness
