// Chooses the base of a comparison if the user names none: the commit where this branch forked from its target.
#pragma once

#include <string>

namespace harness {

struct DefaultBase {
  std::string ref;
  std::string remark;  // "", or the reason why less than a whole branch is judged
};

// Finds the commit where HEAD left the target branch that a CI names, or else the default branch, whatever its name. If
// the remotes and this clone have several copies, the one that HEAD left last counts. The current branch's upstream
// counts instead if HEAD left it even later, as in a stack, or if there's no default branch; then main and master. If
// the branch that was found already has the first commits of this one in another form, such as squashed, they aren't
// judged again. On that branch itself, or if there is none, the result is the commit before HEAD, or HEAD if the work
// tree `is_changed`.
DefaultBase default_base(const std::string& root, bool is_changed);

}  // namespace harness
