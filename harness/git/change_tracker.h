// Finds where a change reached a branch, by a merge, a squash or a rebase, and where it was reverted.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/git/branch_line.h"

namespace harness {

// The positions (before, after] of a line.
struct LineRange {
  std::size_t before = 0, after = 0;

  bool contains(const LineRange& other) const { return before <= other.before && other.after <= after; }
  bool overlaps(const LineRange& other) const { return before < other.after && other.before < after; }
};

// Returns nothing unless both commits are on the line, in this order.
std::optional<LineRange> range_on(const BranchLine& line, const std::string& before, const std::string& after);

struct Arrival {
  LineRange range;
  std::string head;  // the change's last commit, also if its files were only committed later
};

// Git only runs when a question needs it.
class ChangeTracker {
 public:
  // `line` is that of the repository around `folder`, and must outlive this object.
  ChangeTracker(std::string folder, const BranchLine& line) : folder_(std::move(folder)), line_(line) {}

  const BranchLine& line() const { return line_; }
  // The change leads from `base` to the files of `tree`. `head` is "" if those weren't committed.
  std::optional<Arrival> arrival_of(const std::string& base, const std::string& head, const std::string& tree);
  bool is_ancestor(const std::string& commit, const std::string& descendant);
  // Returns the position of the first commit that takes back the whole range.
  std::optional<std::size_t> revert_of(const LineRange& range);
  // Returns the positions of the commits whose messages say that they revert a commit of the range.
  std::vector<std::size_t> named_reverts_of(const LineRange& range);

 private:
  struct Commit {
    std::string tree;
    std::vector<std::string> parents = {};
    std::size_t arrival = 0;  // the position of the first commit of the line that contains it
  };
  struct Revert {
    std::string commit, reverted;
  };

  void read_commits_after(std::size_t position);
  std::optional<std::size_t> position_containing(const std::string& commit);
  std::optional<Arrival> merged_arrival(std::size_t base, const std::string& head);
  std::optional<Arrival> copied_arrival(const std::string& base, const std::string& head);
  const std::vector<Revert>& reverts();
  std::string search_end(std::size_t position) const;

  std::string folder_;
  const BranchLine& line_;
  std::map<std::string, Commit> commits_;  // those that arrived after `read_after_`
  std::optional<std::size_t> read_after_;
  std::optional<std::vector<Revert>> reverts_;
  std::map<std::pair<std::string, std::string>, bool> ancestors_;
  std::map<std::pair<std::size_t, std::size_t>, std::optional<std::size_t>> reverts_by_range_;
};

}  // namespace harness
