#include "harness/gate/contrast.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>

#include "harness/gate/figure_scale.h"
#include "harness/stats/contrast.h"
#include "harness/stats/grain.h"
#include "harness/stats/summary.h"

namespace gate {
namespace {

constexpr double size_tolerance = 0.01;                    // for exact sizes and instruction counts
constexpr std::string_view instructions = "instructions";  // a whole program's count varies slightly

// Matches our instruction counter, but not a suite's own metric of the same name.
bool is_instructions(const harness::Series& s) { return s.mode == harness::Mode::insn && s.metric == instructions; }

// Returns the tolerance on the scale of the differences. Exact counts other than sizes and instructions have no
// tolerance unless the user set one.
double exact_tolerance(const Contrast& c, const Tolerance& tolerance) {
  const bool is_size_or_instructions = c.series.kind == harness::MetricKind::bytes || is_instructions(c.series);
  const double fraction = tolerance.named ? tolerance.share : is_size_or_instructions ? size_tolerance : 0.0;
  return stats::tolerance_on_scale(fraction, c.series.kind, stats::median(c.base));
}

// Returns why the values have no ratio, or nullptr if they have one.
const char* why_no_ratio(const Contrast& c) {
  if (stats::scale_of(c.series.kind) != stats::Scale::ratio) return nullptr;
  for (const std::vector<double>* side : {&c.base, &c.head}) {
    if (std::any_of(side->begin(), side->end(), [](double x) { return std::isnan(x) || x < 0; }))
      return "some values are negative, so there is no ratio";
  }
  return nullptr;
}

Judgement undecidable(const char* why) {
  Judgement j;
  j.call = Call::unsure;
  j.lo = -std::numeric_limits<double>::infinity();
  j.estimate = std::numeric_limits<double>::quiet_NaN();
  j.hi = std::numeric_limits<double>::infinity();
  j.note = {harness::Reason::no_ratio, why};
  return j;
}

double slack_of_clock(const Contrast& c) {
  if (stats::scale_of(c.series.kind) != stats::Scale::ratio) return 0;
  if (c.base.empty() || c.series.clock == no_clock) return 0;
  const auto relative_resolution = [](std::span<const double> values, double typical) {
    return typical == 0 ? 0 : stats::grain(values) / typical;
  };
  const double base = stats::median(c.base), head = stats::median(c.head);
  const double coarsest = std::max(relative_resolution(c.base, base), relative_resolution(c.head, head));
  if (coarsest > 0) return 0.25 * coarsest;
  // If both sides are constant, they may be just one clock tick apart.
  std::vector<double> both = c.base;
  both.insert(both.end(), c.head.begin(), c.head.end());
  return 0.25 * relative_resolution(both, 0.5 * (base + head));
}

}  // namespace

double slack(const Contrast& c) { return std::max(slack_of_clock(c), c.rounding); }

Judged judge(const Contrast& c, Tolerance tolerance, bool final) {
  const stats::Scale scale = stats::scale_of(c.series.kind);
  Judged judged;
  judged.scale = scale;
  judged.rounding = c.rounding;
  judged.differences = stats::differences(c);
  judged.tolerance = stats::tolerance_on_scale(tolerance.share, c.series.kind, stats::median(c.base));
  if (const char* why = why_no_ratio(c)) {
    judged.differences.clear();
    judged.judgement = undecidable(why);
    return judged;
  }
  if (c.series.exact && (c.base.size() >= 2 || c.repeats)) {
    const double limit = exact_tolerance(c, tolerance);
    std::optional<Judgement> exact = judge_exact(c.base, c.head, judged.differences[0], limit);
    if (!exact && is_instructions(c.series)) exact = judge_nearly_exact(c.base, c.head, limit);
    if (exact) {
      judged.tolerance = limit;
      judged.judgement = *exact;
      return judged;
    }
  }
  judged.judgement =
      judge(judged.differences, judged.tolerance, final, slack(c), {c.series.kind, stats::median(c.base)});
  if (is_hidden_by_rounding(judged) && c.base.size() >= looks.front().pairs) {
    judged.judgement.call = Call::unsure;
    judged.judgement.note = {harness::Reason::rounding, "rounding hides a change of the tolerance's size",
                             "make the script print more digits"};
  }
  return judged;
}

bool is_hidden_by_rounding(const Judged& judged) {
  return judged.rounding > 0 && judged.rounding >= std::max(judged.tolerance, std::abs(judged.judgement.estimate));
}

}  // namespace gate
