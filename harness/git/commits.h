// What git knows of the commits that a history names: which are still there, and which lie between two.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

namespace harness {

struct Commit {
  std::string id, subject;
};

// What a name of a commit stands for; nothing in `id` where there is none of it.
struct Named {
  std::string id;  // full hash
  std::int64_t time_s = 0;
};
Named named_commit(const std::string& folder, const std::string& name);

// The commits in `wanted` that no ref of the repository around `folder` reaches: history was rewritten, or they belong
// to another clone. Empty where there is no repository.
std::set<std::string> unreachable(const std::string& folder, const std::set<std::string>& wanted);

// Whether the repository around `folder` has one of these commits. True where nobody can tell: without a repository, in
// a clone that lacks the older ones, or if there are none to ask for.
bool knows_any(const std::string& folder, const std::vector<std::string>& commits);

// Whether `commit` is one of those that `after` has and `before` has not.
bool is_between(const std::string& folder, const std::string& before, const std::string& commit,
                const std::string& after);

// Commits after `before` up to and with `after`, newest first, at most `most`; empty where git cannot tell.
std::vector<Commit> commits_between(const std::string& folder, const std::string& before, const std::string& after,
                                    std::size_t most);
// The newest 50 of them as --json lists them.
nlohmann::json commits_json(const std::string& folder, const std::string& before, const std::string& after);

// Returns the lines with this start in the messages of those commits.
std::vector<std::string> message_lines_starting(const std::string& folder, const std::string& before,
                                                const std::string& after, const std::string& start);

// A commit of the line that a branch followed.
struct LineCommit {
  std::string id, parent;
  std::string merged;  // the other parent of a merge, or ""
  std::string author, date, subject;
};
// What git calls before..after, as far as first parents lead: oldest first. Without `before`, only the commit `after`.
// Throws Error(usage) where it is empty.
std::vector<LineCommit> first_parents(const std::string& folder, const std::string& before, const std::string& after);
// The same, but throws Error(usage) also where `before` is not on that line.
std::vector<LineCommit> line_between(const std::string& folder, const std::string& before, const std::string& after);

}  // namespace harness
