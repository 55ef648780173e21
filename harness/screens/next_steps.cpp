#include "harness/screens/next_steps.h"

#include <algorithm>
#include <cmath>

#include "harness/git/pull_request.h"
#include "harness/git/stable_commit_name.h"
#include "harness/model/figure.h"
#include "harness/model/platforms.h"
#include "harness/model/uncompared.h"
#include "harness/runs/session_details.h"
#include "harness/screens/acceptance_advice.h"
#include "harness/text/command_line.h"
#include "harness/text/metric_direction.h"

namespace screens {
namespace {

using namespace harness;

std::vector<const Verdict*> confirmed_slowdowns(const std::vector<Verdict>& verdicts) {
  std::vector<const Verdict*> slowdowns;
  for (const Verdict& v : verdicts) {
    if (shown_as(v) == Shown::slower && v.confirmed.value_or(false) && v.series.impl == own_impl)
      slowdowns.push_back(&v);
  }
  return slowdowns;
}

// Suggests `profile` and `bisect`, unless the comparison has already found the function or the commit. Both commands
// need refs, so that the versions can be built again.
void add_search_steps(const ComparisonResult& compared, const Verdict& worst, std::vector<NextStep>& steps) {
  const Build &base = compared.base, &head = compared.head;
  const bool is_same_build = base.key == head.key;  // two benchmarks of one build were compared
  // A base that includes files from head isn't a commit that the suggested commands could build.
  if (!are_refs(compared) || base.dirty || is_same_build) return;
  const std::string& name = worst.series.benchmark;
  std::string from = stable_commit_name(base.label, base.commit);
  std::string to = head.dirty ? "" : stable_commit_name(head.label, head.commit);
  // Nobody else has the merge commit that a CI makes for a pull request.
  if (const auto request = pull_request_at(head.commit); request && request->is_merged) {
    from = short_commit(fork_point_of(*request, base.commit));
    to = short_commit(request->head);
  }
  const Cause cause = worst.cause.value_or(Cause());
  if (is_native_platform(worst.series.lane) && worst.series.primary && worst.series.mode != Mode::insn &&
      cause.function.empty()) {
    std::vector<std::string> options = {"--base", from};
    if (!to.empty()) options.insert(options.end(), {"--head", to});
    steps.push_back({"Find the function", command_line("swarmperf profile", {name}, command_line(options))});
  }
  if (head.dirty || cause.commit || commits_judged(compared.session) == 1)
    return;  // a single commit needs no bisection
  std::vector<std::string> arguments = {name, from};
  if (!to.empty()) arguments.push_back(to);
  const std::string metric = metric_argument(worst.series);
  const std::string options = metric != "time" ? command_line({"--metric", metric}) : "";
  steps.push_back({"Find the commit", command_line("swarmperf bisect", arguments, options)});
}

// The gate takes its rules from the base commit, so both remedies have to be merged first.
void add_steps_for_blocked(const ComparisonResult& compared, std::vector<NextStep>& steps) {
  if (compared.needs_fail_on)
    steps.push_back(
        {"To let this pass, first merge this line under [gate] in bench.toml", R"(fail_on = ["slower", "failed"])"});
  std::vector<std::string> removed;
  for (const Verdict& v : compared.verdicts) {
    if (v.verdict == VerdictKind::missing && !lacks_shard(v) && std::ranges::count(removed, v.series.benchmark) == 0)
      removed.push_back(v.series.benchmark);
  }
  const bool is_incomparable = !compared.exits.empty() && compared.exits.front() == Exit::incomparable;
  if (!is_incomparable || removed.empty() || !compared.doubts.empty()) return;
  constexpr std::size_t max_names = 100;  // The command has to fit into a comment; the next gate names the rest.
  removed.resize(std::min(removed.size(), max_names));
  steps.push_back({"To allow the removal, first merge what this writes",
                   command_line("swarmperf accept", removed, "--removed --reason 'WHY'")});
}

}  // namespace

std::size_t commits_judged(const Session& session) { return parse_session_details(session).commits; }

bool are_refs(const ComparisonResult& compared) {
  return !compared.base.commit.empty() && !compared.base.key.starts_with("in-place");
}

std::optional<double> limit_to_accept(const Verdict& v) {
  constexpr double margin = 1.1;  // the same slowdown may measure a little larger on another day
  const double base = v.base_median.value_or(0);
  const Figure figure(v.series);
  if (!v.change || (figure.scale == Figure::Scale::difference && base <= 0)) return std::nullopt;
  const double limit =
      std::max(figure.fraction(v.hi.value_or(*v.change), base), margin * figure.fraction(*v.change, base));
  if (!std::isfinite(limit) || limit <= 0) return std::nullopt;
  const double step = std::pow(10, std::max(0.0, std::floor(std::log10(100 * limit)) - 1));  // two digits: 1500 %
  return std::ceil(100 * limit / step) * step / 100;
}

std::vector<NextStep> next_steps(const ComparisonResult& compared, const std::vector<Verdict>& worst_first,
                                 bool for_pull_request) {
  std::vector<NextStep> steps;
  const std::vector<const Verdict*> against_base = confirmed_slowdowns(worst_first);
  const auto worst =
      std::find_if(against_base.begin(), against_base.end(), [](const Verdict* v) { return v->change.has_value(); });
  if (worst != against_base.end()) add_search_steps(compared, **worst, steps);
  // Results of a session whose self-check failed shouldn't be accepted.
  const bool is_trusted = compared.session.conclusion.self_check != SelfCheck::failed;
  if (compared.session.kind != SessionKind::gate || !is_trusted) return steps;
  for (NextStep& step : acceptance_steps(compared, worst_first, for_pull_request)) steps.push_back(std::move(step));
  add_steps_for_blocked(compared, steps);
  return steps;
}

}  // namespace screens
