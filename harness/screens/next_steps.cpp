#include "harness/screens/next_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "harness/git/stable_commit_name.h"
#include "harness/git/trailers.h"
#include "harness/model/platforms.h"
#include "harness/runs/session_details.h"
#include "harness/text/cause_finding.h"
#include "harness/text/command_line.h"
#include "harness/text/metric_direction.h"

namespace screens {
namespace {

using namespace harness;

constexpr std::size_t max_listed_names = 5;  // beyond this, a command matches benchmarks by their common prefix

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
void add_search_steps(const ComparisonResult& compared, const Verdict& worst, bool for_pull_request,
                      std::vector<NextStep>& steps) {
  const Build &base = compared.base, &head = compared.head;
  const bool is_same_build = base.key == head.key;  // two benchmarks of one build were compared
  // A base that includes files from head isn't a commit that the suggested commands could build.
  if (!are_refs(compared) || base.dirty || is_same_build) return;
  const std::string &name = worst.series.benchmark, from = stable_commit_name(base.label, base.commit);
  // CI builds a pull request as a merge commit that nobody else has. The author has the change in the work tree.
  const bool is_ci_merge_commit = for_pull_request && head.label == "HEAD" && std::getenv("CI") != nullptr;
  const std::string to = head.dirty || is_ci_merge_commit ? "" : stable_commit_name(head.label, head.commit);
  const Cause cause = cause_for(worst, compared.findings).value_or(Cause());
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

// Returns a glob pattern for the common prefix of the names.
std::string common_prefix_pattern(const std::vector<std::string>& names) {
  std::string prefix = names.front();
  for (const std::string& name : names)
    prefix.resize(
        std::size_t(std::mismatch(prefix.begin(), prefix.end(), name.begin(), name.end()).first - prefix.begin()));
  return prefix + "*";
}

std::vector<std::string> names_or_pattern(const std::vector<const Verdict*>& verdicts) {
  std::vector<std::string> names;
  for (const Verdict* v : verdicts) {
    if (std::find(names.begin(), names.end(), v->series.benchmark) == names.end()) names.push_back(v->series.benchmark);
  }
  if (names.size() > max_listed_names) names = {common_prefix_pattern(names)};
  return names;
}

// Suggests a trailer if the project takes those, and otherwise `swarmperf accept`. The user has to fill in the reason.
NextStep accept_step(const std::vector<const Verdict*>& slowdowns, bool accepts_trailers) {
  const std::vector<std::string> names = names_or_pattern(slowdowns);
  double limit = 0;
  for (const Verdict* v : slowdowns) limit = std::max(limit, limit_to_accept(*v).value_or(0));
  if (accepts_trailers && limit > 0) {
    std::string line = "git commit --allow-empty -m 'Accept a slowdown'";
    for (const std::string& name : names) line += " -m " + harness::quoted(trailer_text(name, limit, "WHY"));
    return {"If intended", line};
  }
  const std::string limit_option = limit > 0 ? fmt::format("--limit {:.0f}% ", 100 * limit) : "";
  return {"If intended", command_line("swarmperf accept", names, limit_option + "--reason 'WHY'")};
}

// The gate takes its rules from the base commit, so both remedies have to be merged first.
void add_steps_for_blocked(const ComparisonResult& compared, std::vector<NextStep>& steps) {
  if (compared.needs_fail_on)
    steps.push_back(
        {"To let this pass, first merge this line under [gate] in bench.toml", R"(fail_on = ["slower", "failed"])"});
  std::vector<const Verdict*> removed;
  for (const Verdict& v : compared.verdicts) {
    if (v.verdict == VerdictKind::missing) removed.push_back(&v);
  }
  const bool is_incomparable = !compared.exits.empty() && compared.exits.front() == Exit::incomparable;
  if (!is_incomparable || removed.empty() || !compared.doubts.empty()) return;
  steps.push_back({"To allow the removal, first merge what this writes",
                   command_line("swarmperf accept", names_or_pattern(removed), "--removed --reason 'WHY'")});
}

}  // namespace

std::size_t commits_judged(const Session& session) { return parse_session_details(session).commits; }

bool are_refs(const ComparisonResult& compared) {
  return !compared.base.commit.empty() && !compared.base.key.starts_with("in-place");
}

std::optional<double> limit_to_accept(const Verdict& v) {
  constexpr double margin = 1.1;  // the same slowdown may measure a little larger on another day
  const double base = v.base_median.value_or(0);
  const bool is_share = v.series.kind == MetricKind::share;  // the limit is then in percentage points
  const auto as_fraction = [&](double change) {
    return has_ratios(v.series.kind) ? std::expm1(change) : is_share ? change : change / base;
  };
  if (!v.change || (!has_ratios(v.series.kind) && !is_share && base <= 0)) return std::nullopt;
  const double limit = std::max(as_fraction(v.hi.value_or(*v.change)), margin * as_fraction(*v.change));
  return std::isfinite(limit) && limit > 0 ? std::optional(std::ceil(100 * limit) / 100) : std::nullopt;
}

std::vector<NextStep> next_steps(const ComparisonResult& compared, const std::vector<Verdict>& worst_first,
                                 bool for_pull_request) {
  std::vector<NextStep> steps;
  const std::vector<const Verdict*> against_base = confirmed_slowdowns(worst_first);
  const auto worst =
      std::find_if(against_base.begin(), against_base.end(), [](const Verdict* v) { return v->change.has_value(); });
  if (worst != against_base.end()) add_search_steps(compared, **worst, for_pull_request, steps);
  // Results of a session whose self-check failed shouldn't be accepted.
  const bool is_trusted = compared.session.conclusion.self_check != SelfCheck::failed;
  if (compared.session.kind != SessionKind::gate || !is_trusted) return steps;
  std::vector<const Verdict*> all = against_base;
  for (const ComparisonResult& since : compared.since_release) {
    for (const Verdict* v : confirmed_slowdowns(since.verdicts)) all.push_back(v);
  }
  const bool accepts_trailers = parse_session_details(compared.session).blocking.accepts_trailers;
  // No percentage of 0 is enough to accept such a change.
  const auto is_from_zero = [](const Verdict* v) { return has_own_words(v->series) && !limit_to_accept(*v); };
  if (const auto first = std::ranges::find_if(all, is_from_zero); first != all.end()) {
    steps.push_back({"To allow that growth, first merge this into bench.toml",
                     fmt::format("[[override]]\nbenchmarks = {:?}\nmetric = {:?}\nfail_on = []",
                                 (*first)->series.benchmark, (*first)->series.metric)});
  }
  std::erase_if(all, is_from_zero);
  if (!all.empty()) steps.push_back(accept_step(all, accepts_trailers));
  add_steps_for_blocked(compared, steps);
  return steps;
}

}  // namespace screens
