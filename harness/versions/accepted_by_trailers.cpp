#include "harness/versions/accepted_by_trailers.h"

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
                                                     "first merge accept_trailers = true under [gate] in bench.toml"));
    } else if (trailer.reason.empty()) {
      findings.push_back(
          notices::trailer_is_ignored(trailer.benchmarks, commit, "write it as " + trailer_text("NAME", 0.12, "WHY")));
    } else {
      policy.trailers.push_back({trailer.benchmarks, "", trailer.reason, trailer.author, trailer.limit});
      findings.push_back(
          notices::trailer_accepts(trailer.benchmarks, trailer.author, commit, 100 * trailer.limit, trailer.reason));
    }
  }
  return findings;
}

}  // namespace harness
