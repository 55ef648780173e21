// Finds where a diff landed on a branch, by a merge, a squash or a rebase, and where it was reverted. Only diffs count:
// the names of branches and the messages of commits prove nothing.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/git/branch_line.h"
#include "harness/git/patch_hash.h"

namespace harness {

// The positions (before, after] of a line.
struct LineRange {
  std::size_t before = 0, after = 0;

  bool contains(const LineRange& other) const { return before <= other.before && other.after <= after; }
  bool overlaps(const LineRange& other) const { return before < other.after && other.before < after; }
};

// Returns nothing unless both commits are on the line, in this order.
std::optional<LineRange> range_on(const BranchLine& line, const std::string& before, const std::string& after);

// Describes what a gate judged.
struct JudgedChange {
  std::string base;
  std::string head;  // "" if the files weren't committed
  std::string tree;  // has these files
  Patch patch = {};  // as the gate stored it; it's only used if the repository lacks the files
  std::size_t commits = 0;
};

struct Landing {
  LineRange range;
  // If the line was fast-forwarded to a branch, these merges of the range brought the base's own commits.
  std::set<std::size_t> updates = {};

  bool covers(const LineRange& other) const { return range.contains(other) && !updates.contains(other.after); }
};

// Git only runs when a question needs it.
class ChangeTracker {
 public:
  // `line` is that of the repository around `folder`, and must outlive this object.
  ChangeTracker(std::string folder, const BranchLine& line) : folder_(std::move(folder)), line_(line) {}

  const BranchLine& line() const { return line_; }
  // Returns the first commits of the line that have exactly the change's diff.
  std::optional<Landing> landing_of(const JudgedChange& change);
  // Returns the commits that brought the change's head or its lines, perhaps together with other edits.
  std::optional<LineRange> inexact_landing_of(const JudgedChange& change);
  // Returns the position at which an exact inverse of the range's diff is complete.
  std::optional<std::size_t> revert_of(const LineRange& range);
  // Returns whether `later` takes back all that `earlier` did to one of its files.
  bool restores_a_file(const LineRange& earlier, const LineRange& later);
  // Returns the commits that `head` has and `base` lacks.
  const std::set<std::string>& commits_of(const std::string& base, const std::string& head);

 private:
  const std::string& id_at(std::size_t position) const { return line_.commits()[position].id; }
  std::optional<std::size_t> fork_of(const std::string& commit) const;
  Patch patch_of(const JudgedChange& change) const;
  std::vector<LineRange> candidates_for(const Patch& patch, std::uint64_t hash, std::size_t start) const;

  std::string folder_;
  const BranchLine& line_;
  std::map<std::pair<std::string, std::string>, std::set<std::string>> commits_;
  std::map<std::pair<std::size_t, std::size_t>, std::optional<std::size_t>> reverts_;
  std::map<std::tuple<std::size_t, std::size_t, bool>, std::set<std::uint64_t>> file_hashes_;
};

}  // namespace harness
