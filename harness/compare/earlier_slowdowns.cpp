#include "harness/compare/earlier_slowdowns.h"

#include <algorithm>

#include "harness/builds/builder.h"
#include "harness/compare/comparison.h"

namespace harness {
namespace {

// Returns nothing if the change doesn't build or run without the commits that broke its base.
std::optional<ComparisonResult> compare_change_alone(const Request& request, Tools& tools) {
  try {
    return build_and_compare(request, tools, {});
  } catch (const Error& error) {
    if (error.exit != Exit::build && error.exit != Exit::benchmark) throw;
    return std::nullopt;
  }
}

// Whether the change edits lines of the broken commits, and so brings their code along.
bool edits_broken_lines(const Request& request, Tools& tools) {
  Repository repository = repository_here(tools.store.path());
  const Checkout ancestor = repository.resolve(request.base.text), broken = repository.resolve(request.broken_base),
                 head = repository.resolve(request.head.text);
  return repository.with_changes(ancestor, broken, head).tree !=
         repository.with_changes(ancestor, broken, head, true).tree;
}

enum class Attribution { earlier_commits, this_change, unknown };

// A measurement that is merely noisy or untrustworthy clears nothing.
Attribution attribute(const Verdict& slowdown, const std::optional<ComparisonResult>& alone) {
  if (!alone) return Attribution::unknown;
  const auto row = std::ranges::find_if(alone->verdicts, [&](const Verdict& v) {
    return v.series.benchmark == slowdown.series.benchmark && v.series.lane == slowdown.series.lane &&
           (v.series.metric == slowdown.series.metric || (v.series.primary && v.pairs == 0));
  });
  if (row == alone->verdicts.end() || row->verdict == VerdictKind::failed) return Attribution::unknown;
  const bool is_cleared =
      row->verdict == VerdictKind::same || row->verdict == VerdictKind::faster ||
      (row->verdict == VerdictKind::unsure && !row->lacks_pairs && row->hi && slowdown.lo && *row->hi < *slowdown.lo);
  const bool is_trusted = alone->session.conclusion.self_check != SelfCheck::failed;
  return is_cleared && is_trusted ? Attribution::earlier_commits : Attribution::this_change;
}

}  // namespace

void accept_earlier_slowdowns(std::span<Verdict> verdicts, const Request& request, Tools& tools) {
  const auto is_slower = [](const Verdict& v) { return shown_as(v) == Shown::slower; };
  std::vector<std::string> patterns;
  for (const Verdict& v : verdicts) {
    if (is_slower(v)) patterns.push_back("is:" + v.series.benchmark);
  }
  if (request.broken_base.empty() || request.skips_broken_commits || patterns.empty()) return;
  Request alone = request;
  alone.kind = SessionKind::ab;
  alone.measuring.filter = Filter(patterns);
  alone.skips_broken_commits = true;
  alone.find_causes = alone.resume = alone.fail_fast = false;
  tools.listener.say("note: measuring this change without the commits that broke its base");
  std::optional<ComparisonResult> result = compare_change_alone(alone, tools);
  for (Verdict& v : verdicts) {
    if (!is_slower(v) || attribute(v, result) != Attribution::earlier_commits) continue;
    v.accepted = {.owner = "swarmperf", .reason = "it came with the commits before this change"};
    v.note = Note(Reason::earlier_commits, v.accepted.reason) + v.note;
  }
  if (std::ranges::any_of(verdicts, is_slower) && edits_broken_lines(request, tools)) {
    tools.listener.say("note: measuring it again, without its edits of their lines");
    alone.skips_conflicts = true;
    result = compare_change_alone(alone, tools);
  }
  for (Verdict& v : verdicts) {
    if (!is_slower(v) || attribute(v, result) == Attribution::this_change) continue;
    v.verdict = VerdictKind::unsure;
    v.severity = Severity::none;
    v.unmeasured = Unmeasured::incomparable;
    v.note = {Reason::earlier_commits,
              "it's slower, but that may come from this change, or from the commits before it that don't build"};
  }
}

}  // namespace harness
