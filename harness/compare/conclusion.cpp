#include "harness/compare/conclusion.h"

#include <algorithm>

#include "harness/text/headline.h"

namespace harness {
namespace {

constexpr std::size_t max_grounds_bytes = 300;  // an error may be a compiler's whole output

bool any_shown_as(const std::vector<Verdict>& verdicts, Shown status) {
  return std::any_of(verdicts.begin(), verdicts.end(), [&](const Verdict& v) { return shown_as(v) == status; });
}

bool was_compared(const Verdict& v) { return v.verdict != VerdictKind::added && v.verdict != VerdictKind::skipped; }

bool has_failed_self_check(const ComparisonResult& comparison) {
  return comparison.session.conclusion.self_check == SelfCheck::failed;
}
bool has_withheld_verdict(const ComparisonResult& comparison) {
  return std::any_of(comparison.verdicts.begin(), comparison.verdicts.end(),
                     [](const Verdict& v) { return v.withholds; });
}

// Returns why there is no verdict. The cause may be in either comparison: against base, or against the release.
Result why_no_verdict(const ComparisonResult& comparison) {
  const auto holds_for_either = [&](auto holds) {
    return holds(comparison) || std::any_of(comparison.since_release.begin(), comparison.since_release.end(), holds);
  };
  if (holds_for_either(has_failed_self_check)) return Result::unchecked;
  return holds_for_either(has_withheld_verdict) ? Result::unsure : Result::unmeasured;
}

Result result_of(const ComparisonResult& comparison) {
  const std::vector<Verdict>& verdicts = comparison.verdicts;
  switch (comparison.exits.front()) {
    case Exit::ok:
      if (any_shown_as(verdicts, Shown::acknowledged)) return Result::accepted;
      return any_shown_as(verdicts, Shown::added) && !std::any_of(verdicts.begin(), verdicts.end(), was_compared)
                 ? Result::only_new
                 : Result::passed;
    case Exit::regression:
      return any_shown_as(verdicts, Shown::slower) ? Result::slower : Result::slower_than_release;
    case Exit::benchmark:
      return Result::not_run;
    case Exit::incomparable:
      return any_shown_as(verdicts, Shown::missing) || any_shown_as(verdicts, Shown::incomparable)
                 ? Result::incomparable
                 : Result::release_lost;
    case Exit::no_verdict:
      return why_no_verdict(comparison);
    case Exit::interrupted:
    case Exit::terminated:
      return Result::stopped;
    default:
      return Result::release_lost;  // the comparison with base did finish
  }
}

}  // namespace

std::vector<Exit> command_exits(const ComparisonResult& comparison) {
  std::vector<Exit> exits = comparison.exits;
  // An interrupt after the verdict doesn't change the result, but the shell and scripts still need to see it in the
  // exit code.
  std::stable_partition(exits.begin(), exits.end(),
                        [](Exit exit) { return exit == Exit::interrupted || exit == Exit::terminated; });
  if (comparison.session.kind != SessionKind::ab) return exits;
  std::erase_if(exits, [](Exit exit) { return exit == Exit::regression || exit == Exit::no_verdict; });
  if (exits.empty()) exits.push_back(Exit::ok);
  return exits;
}

Conclusion conclusion_of(const ComparisonResult& comparison) {
  const Result result = result_of(comparison);
  std::vector<Verdict> since_release;
  for (const ComparisonResult& since : comparison.since_release)
    since_release.insert(since_release.end(), since.verdicts.begin(), since.verdicts.end());
  return {.result = result,
          .exit = int(command_exits(comparison).front()),
          .self_check = comparison.session.conclusion.self_check,
          .headline = comparison.session.kind == SessionKind::gate
                          ? headline(result, comparison.verdicts, since_release)
                          : summary(comparison.verdicts),
          .grounds = grounds(comparison.verdicts)};
}

Result result_of(Exit exit) {
  switch (exit) {
    case Exit::benchmark:
      return Result::not_run;
    case Exit::incomparable:
      return Result::incomparable;
    case Exit::no_verdict:
      return Result::unmeasured;
    case Exit::build:
      return Result::unbuilt;
    case Exit::interrupted:
    case Exit::terminated:
      return Result::stopped;
    default:
      return Result::error;
  }
}

Conclusion conclusion_of(const Error& error) {
  std::string why = error.what();
  std::replace(why.begin(), why.end(), '\n', ' ');
  return {.result = result_of(error.exit),
          .exit = int(error.exit),
          .headline = headline(result_of(error.exit), {}),
          .grounds = why.size() <= max_grounds_bytes ? why : why.substr(0, why.rfind(' ', max_grounds_bytes)) + " ..."};
}

void store_failed_gate(Store& store, const NewSession& gate, const Error& error) {
  if (gate.kind != SessionKind::gate || error.exit == Exit::usage || error.exit == Exit::store) return;
  try {
    OpenSession session(store, gate);
    store.conclude(session.id(), conclusion_of(error));
    session.done();
  } catch (const Error&) {
    // The original error is more useful than one from the store.
  }
}

}  // namespace harness
