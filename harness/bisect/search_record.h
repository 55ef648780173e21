// Stores the result of a bisection. The comparison of its two ends is the session that stands for the whole search:
// the other steps are its children, and one of its findings lists the commits that were tried.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/bisect/bisected.h"

namespace harness {

inline constexpr const char* search_record_code = "bisect";

// Returns the verdict's word. A step's tolerance is half of the whole change, and `same` would claim more than that.
std::string step_word(const Verdict& step, const Verdict& ends);

struct TriedCommit {
  std::string commit = {}, subject = {}, author = {};
  std::string word = {};              // see step_word(); or why the commit has no verdict
  std::optional<double> change = {};  // compared with the good commit, on the scale of Verdict::change
};

struct SearchRecord {
  enum class Outcome { found, not_confirmed, narrowed, nothing_to_find, unfinished };
  Outcome outcome = Outcome::unfinished;
  std::size_t commits = 0;              // in the whole range
  std::vector<TriedCommit> tried = {};  // oldest first
  std::string before = {};              // The suspects begin after this commit.
  std::size_t suspects = 0;
  TriedCommit last_suspect = {};  // Its change is that of all suspects.
};

Finding search_finding(const Bisected& result, bool is_finished);
// Returns nothing unless these are the findings of a search.
std::optional<SearchRecord> search_record_in(std::span<const Finding> findings);

// Returns a sentence such as `parse is 41 % slower since 0d7bed9a3d "Check each item"`.
std::string search_headline(const SearchRecord& search, const Verdict& ends);

}  // namespace harness
