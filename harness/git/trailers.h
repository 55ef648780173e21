// A line in a commit message can accept the slowdown of its own change:
//
//   Accept-Slowdown: BM_Parse* up to +12%: bounds checks
//
// It may stand anywhere in the message, because a squash joins the messages of all commits, and may indent them.
#pragma once

#include <string>
#include <vector>

namespace harness {

struct Trailer {
  std::string benchmarks;  // a glob
  double limit = 0;        // a fraction
  std::string reason = {}, author = {}, commit = {};
  std::string change = {};  // the merge that brought the commit, or else the last commit with edits up to it
};

// Returns the trailers of one message. A line that begins like one, but can't be read, has no reason.
std::vector<Trailer> parse_trailers(const std::string& message);

// Returns those of the commits that `head` has and `base` doesn't, oldest first, unless they were reverted.
std::vector<Trailer> trailers_between(const std::string& folder, const std::string& base, const std::string& head);

}  // namespace harness
