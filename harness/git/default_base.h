// Chooses the base of a comparison if the user names none: the commit where this branch forked from its target.
#pragma once

#include <string>

namespace harness {

struct DefaultBase {
  std::string ref;
  std::string remark;  // "", or the reason why less than a whole branch is judged
};

// Finds the commit where HEAD forked from the target branch that the CI names, or else from the default branch,
// whatever its name. If the remotes and this clone have several copies of that branch, the most recent fork point is
// used. The current branch's upstream is used instead if HEAD forked from it even later, as with stacked branches, or
// if there's no default branch; main and master are tried after that.
//
// If the chosen branch already has the first commits of the current branch in another form, for example squashed, those
// commits aren't judged again. If HEAD is on the chosen branch, or no branch is found, the result is the commit before
// HEAD, or HEAD itself if the work tree has uncommitted changes (`is_changed`).
DefaultBase default_base(const std::string& root, bool is_changed);

}  // namespace harness
