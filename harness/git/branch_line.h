// The commits that a history follows: the first parents of a ref.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace harness {

class BranchLine {
 public:
  struct Commit {
    std::string id;
    std::int64_t time_s = 0;
  };

  // `commits` are oldest first. `is_shallow` means that the clone lacks the parents of the first.
  explicit BranchLine(std::vector<Commit> commits = {}, bool is_shallow = false);
  // Reads the line of `ref` from the repository around `folder`. It's empty if there's no such ref, or no repository.
  static BranchLine of(const std::string& folder, const std::string& ref);

  const std::vector<Commit>& commits() const { return commits_; }
  // Returns where the commit is among commits(). Its hash may be abbreviated.
  std::optional<std::size_t> position_of(const std::string& commit) const;
  // Whether a commit of this time may belong to the part of the line that a shallow clone lacks.
  bool may_precede(std::int64_t time_s) const {
    return is_shallow_ && !commits_.empty() && time_s <= commits_[0].time_s;
  }

 private:
  std::vector<Commit> commits_;
  std::map<std::string, std::size_t> positions_;
  bool is_shallow_;
};

// Returns the names of the branches that contain the commit, local ones first.
std::vector<std::string> branches_containing(const std::string& folder, const std::string& commit);

}  // namespace harness
