#include "harness/session/sequential_test.h"

#include <algorithm>
#include <cmath>

#include "harness/gate/policy.h"
#include "harness/launches/batch_length.h"
#include "harness/stats/contrast.h"
#include "harness/stats/summary.h"
#include "harness/suite/runtime_habits.h"

namespace harness {
namespace {

// Short batches scatter more. A benchmark is only too noisy once half of its pairs had the usual length.
constexpr std::size_t pairs_before_giving_up = 24;

// At a look, an answer is final unless it's that more pairs are needed.
bool is_judged(const Subject& subject, bool final) {
  const std::size_t pairs = subject.measured.pairs.size();
  if (subject.judged.differences.size() != pairs) return false;
  const bool is_look = std::ranges::any_of(gate::looks, [&](const gate::Look& look) { return look.pairs == pairs; });
  return !final || (is_look && subject.judged.judgement.call != gate::Call::open);
}

}  // namespace

void judge_pairs(Subject& subject, const SessionRule& rule, bool final) {
  if (subject.measured.pairs.empty() || is_judged(subject, final)) return;
  const gate::Contrast contrast = contrast_of(subject.measured);
  subject.tolerance = subject.is_control ? gate::Tolerance(rule.policy.tolerance)
                                         : gate::tolerance_of(rule.policy, contrast.series, contrast.base);
  subject.judged = gate::judge(contrast, subject.tolerance, final);
}

std::size_t next_look(std::size_t pairs) {
  for (const gate::Look& look : gate::looks) {
    if (look.pairs > pairs) return look.pairs;
  }
  return gate::looks.back().pairs;
}

double excess_width(const Subject& subject, const gate::Judged& judged, const SessionRule& rule) {
  const gate::Judgement& j = judged.judgement;
  if (rule.precision <= 0 || subject.is_control || j.error <= 0) return 0;
  const gate::Contrast contrast = contrast_of(subject.measured);
  return 0.5 * (j.hi - j.lo) /
         stats::tolerance_on_scale(rule.precision, contrast.series.kind, stats::median(contrast.base));
}

std::size_t pairs_until_next_look(const Subject& subject, const gate::Judged& judged, const SessionRule& rule) {
  const PairedTask& task = subject.measured;
  const std::size_t have = task.pairs.size(), first = first_look_of(task.task);
  if (!task.failure.empty() || have >= gate::looks.back().pairs) return 0;
  if (have < first) return first - have;
  const gate::Call call = judged.judgement.call;
  const bool may_get_quieter = call == gate::Call::unsure && subject.usual_task && have < pairs_before_giving_up;
  const bool is_open = call == gate::Call::open || may_get_quieter || excess_width(subject, judged, rule) > 1;
  return is_open ? next_look(have) - have : 0;
}

void grow_batches(Subject& subject) {
  if (!subject.usual_task) return;
  const std::size_t have = subject.measured.pairs.size();
  const double first = first_share(subject.usual_task->base_arm->suite.kind);
  const double share = have < gate::looks[0].pairs ? first : have < gate::looks[1].pairs ? std::sqrt(first) : 1;
  set_length(subject.measured, share < 1 ? shortened(*subject.usual_task, share) : *subject.usual_task);
}

}  // namespace harness
