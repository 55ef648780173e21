// Records where a session comes from, because a database may hold the sessions of a whole team: which working copy
// measured it, and which project that belongs to.
#pragma once

#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// Returns eight hexadecimal digits for this user, host, cache and project folder. A session's UUID ends with them, as
// one of version 1 ends with its node.
std::string origin_digits();

// Returns the sessions that were measured here, and those that were imported, whose origin is unknown. Returns all of
// them if none was measured here.
std::vector<Session> own_sessions(std::vector<Session> sessions);

// Makes this process store the first commit of the repository around `folder` with its sessions. All clones have that
// commit, even if they share no measured one.
void record_root_commit(const std::string& folder);
// Adds that commit, if there is one, to a session's details.
std::string with_root_commit(const std::string& details);
// Returns "" if the session has none.
std::string root_commit_of(const Session& session);

inline constexpr const char* root_commit_key = "root_commit";

}  // namespace harness
