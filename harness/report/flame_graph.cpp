#include "harness/report/flame_graph.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/profile/own_code.h"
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
    // A library's time counts for the project's function that calls it.
    const auto own = std::find_if(functions.rbegin(), functions.rend(),
                                  [](const std::string& box) { return parse_flame_box(box).function == box; });
    const bool has_cause = !name.empty() && (has_line_frame   ? std::ranges::count(functions, line) > 0
                                             : cause.line > 0 ? std::ranges::any_of(functions, is_named)
                                                              : own != functions.rend() && is_named(*own));
    stacks.push_back({&functions, head - base, has_cause});
    (has_cause ? in_cause : elsewhere) += head - base;
  }
  const double total = std::max(growth, in_cause + elsewhere);  // The samples may have missed some.
  const double cause_share = in_cause == 0 ? 0 : std::clamp(cause.share, 0.0, 1.0);
  for (StackShare& stack : stacks)
    stack.share *= stack.has_cause ? cause_share / in_cause : (1 - cause_share) / (total - in_cause);
  return stacks;
}

struct FlameNode {
  double share = 0;
  std::map<std::string, FlameNode> callees = {};
};

// Times are whole multiples of the last digit that's shown, so that rounding can't make a box exceed its caller.
struct FlameStyle {
  std::string sign, culprit, unit;
  int decimals = 0;
  double total_digits = 0;
};

json json_of_box(const std::string& box, const FlameNode& node, double share, double digits, const FlameStyle& style) {
  constexpr double min_width = 0.005;
  std::vector<const std::pair<const std::string, FlameNode>*> order;
  double callees_share = 0;
  for (const auto& callee : node.callees) {
    if (callee.second.share <= 0) continue;
    order.push_back(&callee);
    callees_share += callee.second.share;
  }
  std::ranges::stable_sort(order, std::greater(), [](const auto* callee) { return callee->second.share; });
  // If some callees changed in the other direction, the others' boxes have to shrink to fit. They keep their times,
  // which the tables have, too.
  const double scale = share / std::max(callees_share, node.share);
  json inner = json::array();
  const bool exceed_caller = callees_share > node.share * (1 + 1e-9);
  double digits_left = exceed_caller ? std::round(callees_share * style.total_digits) : digits;
  for (const auto* callee : order) {
    const double part = callee->second.share * scale;
    if (part < min_width) break;
    const double part_digits = std::min(digits_left, std::round(callee->second.share * style.total_digits));
    digits_left -= part_digits;
    inner.push_back(json_of_box(callee->first, callee->second, part, part_digits, style));
  }
  const auto [function, kind] = parse_flame_box(box);
  const double time = digits / std::pow(10, style.decimals);
  return {{"name", visible(function)},
          {"kind", box == style.culprit ? "slower" : kind},
          {"share", rounded(share)},
          {"change",
           digits == 0 ? "" : fmt::format("{}{:.{}f}{}", style.sign, time, std::max(style.decimals, 0), style.unit)},
          {"inner", std::move(inner)}};
}

// A line such as "src/a.c:12", and a script's "parse (src/a.js:3)", aren't qualified names.
std::string shortened_box(const std::string& box, const std::string& culprit) {
  const std::string function = parse_flame_box(box).function;
  if (box == culprit || (function.ends_with(')') && function.find(" (") != std::string::npos)) return box;
  return short_function_name(without_abi_tags(function)) + box.substr(function.size());
}

}  // namespace

json flame_graph(const std::vector<FlameStack>& stacks, double total_s, const std::string& sign,
                 const std::string& culprit) {
  constexpr int significant_digits = 2;  // Samples give no more.
  constexpr std::size_t max_depth = 40;
  if (!(total_s > 0) || !std::isfinite(total_s) || stacks.empty()) return nullptr;
  FlameNode all{.share = 1};
  for (const FlameStack& stack : stacks) {
    FlameNode* node = &all;
    std::string caller;
    for (const std::string& box : std::span(stack.boxes).first(std::min(stack.boxes.size(), max_depth))) {
      const std::string name = shortened_box(box, culprit);
      if (std::exchange(caller, name) == name) continue;  // A closure has the name of its function.
      node = &node->callees[name];
      node->share += stack.share;
    }
  }
  const UnitScale scale = scale_of(total_s, "s", true);
  const double total = total_s * scale.times;
  const int decimals = significant_digits - 1 - int(std::floor(std::log10(total)));
  const FlameStyle style{sign, culprit, scale.unit, decimals, std::round(total * std::pow(10, decimals))};
  json graph = json_of_box("all", all, 1, style.total_digits, style);
  graph["kind"] = "runtime";
  if (std::ranges::any_of(stacks, [](const FlameStack& stack) { return stack.share < 0; }))
    graph["has_opposites"] = true;
  return graph;
}

json extra_time_graph(const Cause& cause, const RowValues& times) {
  const double extra_s = times.head_value - times.base_value;
  // If the extra time is spent waiting, the stacks only show where the rest of the time goes.
  if (!(extra_s > 0) || !(times.base_value > 0) || cause.missing == NoCause::waiting) return nullptr;
  std::vector<FlameStack> stacks;
  for (const StackShare& stack : shares_of(cause, extra_s / times.base_value))
    stacks.push_back({*stack.functions, stack.share});
  return flame_graph(stacks, extra_s, "+", cause.line > 0 ? location_text(cause) : "");
}

}  // namespace page
