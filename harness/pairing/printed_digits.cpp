#include "harness/pairing/printed_digits.h"

#include <algorithm>

#include "harness/process/scripts/amounts.h"
#include "harness/stats/summary.h"

namespace harness {

void account_for_printed_digits(const std::array<std::vector<double>, 2>& steps, stats::Contrast& values) {
  if (values.base.empty()) return;
  // Many formats drop trailing zeros, so the finest step is the true one.
  double base_step = std::ranges::min(steps[0]);
  const double head_step = std::ranges::min(steps[1]);
  if (base_step == 0 && head_step == 0) return;
  const double head = stats::median(values.head);
  // The other reading would be a gain, so a wrong guess can't hide a slowdown.
  if (values.series.better == Better::more &&
      has_point_for_thousands({stats::median(values.base), "", base_step}, {head, "", head_step})) {
    for (double& value : values.base) value *= 1000;
    for (std::array<double, 2>& pair : values.compared) pair[0] *= 1000;
    base_step *= 1000;
  }
  const bool is_ratio = stats::scale_of(values.series.kind) == stats::Scale::ratio;
  values.rounding = (is_ratio ? base_step / stats::median(values.base) + head_step / head : base_step + head_step) / 2;
}

}  // namespace harness
