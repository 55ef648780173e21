#include "harness/git/stable_commit_name.h"

#include <map>

#include "harness/git/commits.h"
#include "harness/model/model.h"
#include "harness/support/error.h"

namespace harness {

std::string stable_commit_name(const std::string& label, const std::string& commit) {
  static std::map<std::pair<std::string, std::string>, bool> is_tag;  // A report calls this for every benchmark.
  const auto [found, is_new] = is_tag.try_emplace({label, commit});
  try {
    if (is_new) found->second = !commit.empty() && named_commit("", "refs/tags/" + label).id == commit;
  } catch (const Error& error) {
    // A verdict is still printed after an interrupt, when git can't be started any more.
    if (!error.is_interrupt()) throw;
  }
  return found->second ? label : short_commit(commit);
}

}  // namespace harness
