#include "harness/versions/accepted_by_trailers.h"

#include "harness/git/trailers.h"
#include "harness/model/notice.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string, double, std::string> trailer_accepts{
    "P419",
    "{} accepts in commit {} that it's up to {:g} % slower: {}",
    {"owner", "commit", "percent", "reason"},
    Urgency::urgent};
constexpr Notice<std::string, std::string> trailer_is_ignored{
    "P419", "the Accept-Slowdown line of commit {} doesn't count: {}", {"commit", "why"}, Urgency::urgent};

}  // namespace

std::vector<Finding> add_trailers(Policy& policy, const std::string& base, const std::string& head) {
  std::vector<Finding> findings;
  policy.trailers.clear();
  for (const Trailer& trailer : trailers_between(".", base, head)) {
    const std::string commit = short_commit(trailer.commit);
    if (!policy.accepts_trailers) {
      findings.push_back(trailer_is_ignored(trailer.benchmarks, commit,
                                            "first merge accept_trailers = true under [gate] in bench.toml"));
    } else if (trailer.reason.empty()) {
      findings.push_back(
          trailer_is_ignored(trailer.benchmarks, commit, "write it as " + trailer_text("NAME", 0.12, "WHY")));
    } else {
      policy.trailers.push_back({trailer.benchmarks, "", trailer.reason, trailer.author, trailer.limit});
      findings.push_back(
          trailer_accepts(trailer.benchmarks, trailer.author, commit, 100 * trailer.limit, trailer.reason));
    }
  }
  return findings;
}

}  // namespace harness
