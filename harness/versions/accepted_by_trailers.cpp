#include "harness/versions/accepted_by_trailers.h"

#include <map>
#include <set>

#include "harness/git/trailers.h"
#include "harness/model/review_notices.h"

namespace harness {

std::vector<Finding> add_trailers(Policy& policy, const std::string& base, const std::string& head) {
  std::vector<Finding> findings;
  policy.trailers.clear();
  for (const Trailer& trailer : trailers_between(".", base, head)) {
    const std::string commit = short_commit(trailer.commit);
    if (!policy.accepts_trailers) {
      findings.push_back(notices::trailer_is_ignored(trailer.benchmarks, commit,
                                                     "first merge allow_accept = true under [gate] in bench.toml"));
    } else if (trailer.reason.empty()) {
      findings.push_back(notices::trailer_is_ignored(trailer.benchmarks, commit,
                                                     "it lacks a limit or a reason; use swarmperf accept instead"));
    } else {
      policy.trailers.push_back({trailer.benchmarks, "", trailer.reason, trailer.author, trailer.limit});
      findings.push_back(
          notices::trailer_accepts(trailer.benchmarks, trailer.author, commit, 100 * trailer.limit, trailer.reason));
    }
  }
  return findings;
}

void add_trailers_since_release(Policy& policy, const std::string& release, const std::string& base,
                                const std::string& head) {
  policy.trailers.clear();
  policy.adds_up_trailers = true;
  if (!policy.accepts_trailers) return;
  std::set<std::string> own_commits;
  for (const Trailer& trailer : trailers_between(".", base, head)) own_commits.insert(trailer.commit);
  std::map<std::pair<std::string, std::string>, Trailer> last;  // by change and benchmarks
  for (const Trailer& trailer : trailers_between(".", release, head)) {
    if (!trailer.reason.empty())
      last[{own_commits.contains(trailer.commit) ? "" : trailer.change, trailer.benchmarks}] = trailer;
  }
  for (const auto& [key, trailer] : last)
    policy.trailers.push_back({trailer.benchmarks, "", trailer.reason, trailer.author, trailer.limit});
}

}  // namespace harness
