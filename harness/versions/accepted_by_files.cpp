#include "harness/versions/accepted_by_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/config/accepted_file.h"
#include "harness/git/commits.h"
#include "harness/model/notice.h"
#include "harness/support/error.h"

namespace harness {
namespace {

constexpr Notice<std::string> accepted_file_is_ignored{
    "P419", "error: {}; this file accepts nothing", {"why"}, Urgency::urgent};

std::set<std::string> accepted_paths(Repository& repository, const Checkout& checkout) {
  const std::string project = repository.inside().empty() ? "" : repository.inside() + "/";
  const std::string folder = project + accepted_folder + "/";
  std::set<std::string> paths;
  for (const std::string& path : repository.files_of(checkout)) {
    if (path.starts_with(folder) && path.ends_with(".toml")) paths.insert(path.substr(project.size()));
  }
  return paths;
}

}  // namespace

std::vector<Finding> add_accepted_files(Policy& policy, Repository& repository, const Checkout& base,
                                        const Checkout& head) {
  policy.accepted_slowdowns.clear();
  std::set<std::string> added = accepted_paths(repository, head), ids;
  if (added.empty()) return {};
  const std::set<std::string> old_paths = accepted_paths(repository, base);
  for (const std::string& path : old_paths) added.erase(path);
  if (added.empty()) return {};
  for (const std::string& path : old_paths) {
    try {
      ids.insert(parse_accepted_file(repository.file_of(base, path).value_or(""), path).id);
    } catch (const Error& error) {
      if (error.exit != Exit::usage) throw;  // A mistake in the base isn't this author's to mend.
    }
  }
  std::vector<Finding> findings;
  for (const std::string& path : added) {
    try {
      const AcceptedFile file = parse_accepted_file(repository.file_of(head, path).value_or(""), path);
      if (!ids.insert(file.id).second) continue;
      if (!file.commit.empty() && !is_between(repository.root(), base.commit, file.commit, head.commit)) continue;
      if (!policy.allows_accept)
        throw Error(Exit::usage, path + ": first merge allow_accept = true under [gate] in bench.toml");
      policy.accepted_slowdowns.insert(policy.accepted_slowdowns.end(), file.slowdowns.begin(), file.slowdowns.end());
    } catch (const Error& error) {
      if (error.exit != Exit::usage) throw;
      findings.push_back(accepted_file_is_ignored("", error.what()));
    }
  }
  return findings;
}

}  // namespace harness
