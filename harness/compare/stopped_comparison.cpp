#include "harness/compare/stopped_comparison.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/compare/conclusion.h"
#include "harness/compare/paired_measurement.h"

namespace harness {

void mark_as_stopped(std::vector<Verdict>& verdicts, const char* when) {
  for (Verdict& v : verdicts) {
    if (v.verdict != VerdictKind::unsure && (v.verdict != VerdictKind::slower || v.confirmed.value_or(true))) continue;
    v.note = fmt::format("not {}: the session stopped {}", v.pairs > 0 ? "confirmed" : "measured", when);
  }
}

void throw_interrupted(const Error& signal, const ComparisonContext& context, std::span<const gate::Evidence> evidence,
                       SelfCheck self_check, std::vector<Finding> findings) {
  ComparisonResult result{.session = context.session.record(),
                          .base = context.sides.base.build,
                          .head = context.sides.head.build,
                          .verdicts = {},
                          .findings = std::move(findings),
                          .doubts = {},
                          .exits = {signal.exit}};
  for (const gate::Evidence& each : evidence) result.verdicts.push_back(gate::decide(each, context.policy, today()));
  mark_as_stopped(result.verdicts, "at a signal");
  const auto fails = [](const Verdict& v) { return shown_as(v) == Shown::slower && v.confirmed.value_or(false); };
  if (self_check == SelfCheck::passed && std::ranges::any_of(result.verdicts, fails))
    result.exits.insert(result.exits.begin(), Exit::regression);
  result.session.conclusion.self_check = self_check;
  result.session.conclusion = conclusion_of(result);
  throw InterruptedComparison(signal, std::move(result));
}

}  // namespace harness
