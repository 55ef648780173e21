#include "harness/bisect/gate_bisection.h"

#include <algorithm>
#include <bit>
#include <exception>
#include <memory>
#include <optional>

#include "harness/bisect/limited_bisection.h"
#include "harness/builds/build_time.h"
#include "harness/builds/builder.h"
#include "harness/git/git.h"
#include "harness/git/line_history.h"
#include "harness/process/starting/interrupt.h"
#include "harness/process/starting/interrupt_scopes.h"
#include "harness/store/store.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

std::optional<CauseCommit> bisected_commit(const ComparisonResult& result, const Verdict& verdict,
                                           const Request& request, Tools& tools, double measuring_s, double limit_s) {
  const Repository repository = repository_here(tools.store.path());
  const std::vector<std::string> commits = branch_commits(repository.root(), result.base.commit, result.head.commit);
  if (commits.size() < 2) return std::nullopt;
  MeasurementOptions measuring = request.measuring;
  measuring.filter = {};
  measuring.lanes = {verdict.series.lane};
  BisectRequest bisect_request{.measuring = measuring,
                               .benchmark = verdict.series.benchmark,
                               .good = result.base.commit,
                               .bad = result.head.commit,
                               .tolerance = verdict.tolerance};
  BisectionLimits limits{verdict, limit_s, request.pairing, request.tags, request.all};
  // The last step compares the commit with its parent. It needs no build, because both have been built by then.
  std::size_t builds = std::size_t(std::bit_width(commits.size() - 1)), comparisons = builds + 1;
  // CI tests a pull request as a merge into the base, so the commits of the branch are reached through the second
  // parent.
  const std::vector<LineCommit> line = line_between(repository.root(), bisect_request.good, bisect_request.bad);
  if (line.size() == 1 && !line[0].merged.empty()) {
    bisect_request.bad = line[0].merged;
    bisect_request.good = git("merge-base " + result.base.commit + " " + bisect_request.bad, repository.root()).output;
    limits.known_ends.reset();
    builds += 2;
    ++comparisons;
  }
  if (double(builds) * last_build_s(repository) + double(comparisons) * measuring_s > limit_s) return std::nullopt;

  // The estimate may be far too low, and a step's own limit covers neither its builds nor its wait for a core.
  const ScheduledInterrupt interrupt_at_limit(limit_s);
  // Use a temporary database. In the user's database, the last step would replace the gate as the most recent
  // comparison.
  const TemporaryFolder folder;
  const std::unique_ptr<Store> store = open_sqlite(folder.path + "/steps.db", Access::write);
  Tools step_tools{*store, tools.launcher, tools.listener};
  const Bisected bisection = bisect(bisect_request, step_tools, limits);
  if (bisection.exit != Exit::ok || !bisection.ends.verdict || bisection.ends.verdict->verdict != VerdictKind::slower)
    return std::nullopt;
  const LineCommit& commit = bisection.line[bisection.last];
  const auto position = std::ranges::find(commits, commit.id);
  if (position == commits.end()) return std::nullopt;  // It's a merge.
  return CauseCommit{commit.id, commit.subject, std::size_t(position - commits.begin()) + 1, commits.size(), true};
}

}  // namespace

void bisect_worst_cause(ComparisonResult& result, const Request& request, Tools& tools, double measuring_s,
                        double limit_s) {
  // `bisect` builds commits in the usual way, and can't take files from another version.
  if (request.layout || !request.head_files.empty()) return;
  if (request.base.kind != Source::Kind::ref || result.base.dirty || result.head.dirty) return;
  for (const Verdict& verdict : worst_first(result.verdicts)) {
    std::optional<Cause> cause = verdict.cause;
    if (!cause || cause->commit) continue;
    try {
      cause->commit = bisected_commit(result, verdict, request, tools, measuring_s, limit_s);
    } catch (const std::exception&) {
      // A failed search must never replace the verdict. The user is shown the bisect command instead.
      throw_if_interrupted();
    }
    set_cause(result.verdicts, *cause);
    return;
  }
}

}  // namespace harness
