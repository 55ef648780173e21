#include "harness/report/extra_time_graph.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/report/json_helpers.h"
#include "harness/text/printable_text.h"
#include "harness/text/short_names.h"

namespace page {
namespace {

using namespace harness;

struct StackShare {
  const std::vector<std::string>* functions;
  double share;  // a fraction of the extra time
  bool has_cause;
};

// Stacks that take less time are left out, and the others shrink to make up for that. The cause's box gets exactly the
// share of its sentence, because that estimate allows for untimed work and for code that was only moved.
std::vector<StackShare> shares_of(const Cause& cause, double growth) {
  const std::string name = unqualified_name(cause.function), line = location_text(cause);
  const auto is_named = [&](const std::string& function) { return unqualified_name(function) == name; };
  // Causes that an earlier swarmperf stored have no frame for their line.
  const bool has_line_frame = std::ranges::any_of(
      cause.stacks, [&](const StackTimes& stack) { return std::ranges::count(stack.functions, line) > 0; });
  std::vector<StackShare> stacks;
  double in_cause = 0, elsewhere = 0;
  for (const auto& [functions, base, head] : cause.stacks) {
    if (!(head > base) || functions.empty()) continue;
    const bool has_cause = !name.empty() && (has_line_frame   ? std::ranges::count(functions, line) > 0
                                             : cause.line > 0 ? std::ranges::any_of(functions, is_named)
                                                              : is_named(functions.back()));
    stacks.push_back({&functions, head - base, has_cause});
    (has_cause ? in_cause : elsewhere) += head - base;
  }
  const double total = std::max(growth, in_cause + elsewhere);  // The samples may have missed some.
  const double cause_share = in_cause == 0 ? 0 : std::clamp(cause.share, 0.0, 1.0);
  for (StackShare& stack : stacks)
    stack.share *= stack.has_cause ? cause_share / in_cause : (1 - cause_share) / (total - in_cause);
  return stacks;
}

// Times are whole multiples of the last digit that's shown, so that rounding can't make a box exceed its caller.
struct ExtraTimeBox {
  double digits = 0, own_digits = 0;
  std::map<std::string, ExtraTimeBox> callees = {};
};

struct TimeFormat {
  int decimals;
  std::string unit;
  double total_digits;
};

json json_of_box(const std::string& name, const ExtraTimeBox& box, const TimeFormat& format) {
  constexpr double min_width = 0.004, min_coloured_share = 0.1;
  std::vector<const std::pair<const std::string, ExtraTimeBox>*> order;
  for (const auto& callee : box.callees) {
    if (callee.second.digits >= min_width * format.total_digits) order.push_back(&callee);
  }
  std::ranges::stable_sort(order, std::greater(), [](const auto* callee) { return callee->second.digits; });
  json inner = json::array();
  for (const auto* callee : order) inner.push_back(json_of_box(callee->first, callee->second, format));
  const double share = box.digits / format.total_digits, own_share = box.own_digits / format.total_digits;
  return {
      {"name", visible(name)},
      {"share", rounded(share)},
      {"text", "estimated:"},
      {"change", fmt::format("+{:.{}f}{}", box.digits / std::pow(10, format.decimals), format.decimals, format.unit)},
      {"shade", own_share < min_coloured_share ? 0 : int(std::ceil(3 * own_share))},
      {"inner", std::move(inner)}};
}

}  // namespace

json extra_time_graph(const Cause& cause, const RowValues& times) {
  const double extra_s = times.head_value - times.base_value;
  // If the extra time is spent waiting, the stacks only show where the rest of the time goes.
  if (!(extra_s > 0) || !(times.base_value > 0) || cause.missing == NoCause::waiting) return nullptr;
  const std::vector<StackShare> stacks = shares_of(cause, extra_s / times.base_value);
  if (stacks.empty()) return nullptr;
  constexpr int significant_digits = 2;  // A short profile gives no more.
  const UnitScale scale = scale_of(extra_s, "s", true);
  const double extra = extra_s * scale.times;
  const int decimals = std::max(0, significant_digits - 1 - int(std::floor(std::log10(extra))));
  ExtraTimeBox all{.digits = std::round(extra * std::pow(10, decimals))};
  double share_so_far = 0;
  for (const StackShare& stack : stacks) {
    const double before = std::round(all.digits * share_so_far);
    share_so_far = std::min(1.0, share_so_far + stack.share);
    const double digits = std::round(all.digits * share_so_far) - before;
    ExtraTimeBox* box = &all;
    for (const std::string& function : *stack.functions) {
      box = &box->callees[without_abi_tags(function)];
      box->digits += digits;
    }
    box->own_digits += digits;
  }
  return json_of_box("all", all, {decimals, scale.unit, all.digits});
}

}  // namespace page
