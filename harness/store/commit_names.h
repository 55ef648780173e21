// Reads and fills in the subjects and authors of stored commits. Earlier versions of swarmperf stored only the hash.
#pragma once

#include <string>
#include <vector>

namespace harness {

struct StoredName {
  std::string commit, subject, author;
};

std::vector<StoredName> named_commits(const std::string& path);
std::vector<std::string> unnamed_commits(const std::string& path);
// Fills in commits that have neither a subject nor an author. Others are left unchanged.
void name_commits(const std::string& path, const std::vector<StoredName>& names);

}  // namespace harness
