#include "harness/text/allocation_text.h"

#include <fmt/format.h>

#include <cmath>
#include <nlohmann/json.hpp>

#include "harness/text/quantity.h"

namespace harness {
namespace {

constexpr const char* changed_allocations_code = "N080";

// Returns "1,036", or "2.5" for a small count that isn't whole.
std::string allocation_calls_text(double calls) {
  constexpr double min_calls_without_decimals = 100;
  if (calls < min_calls_without_decimals) return fmt::format("{:g}", std::round(10 * calls) / 10);
  std::string digits = fmt::format("{:.0f}", calls);
  for (std::size_t end = digits.size(); end > 3; end -= 3) digits.insert(end - 3, ",");
  return digits;
}

// Shows unrounded counts if rounding would hide the change, for example if an allocation happens only rarely.
std::string changed_calls_text(double base, double head, const std::string& arrow) {
  const std::string before = allocation_calls_text(base), after = allocation_calls_text(head);
  return before != after || base == head ? before + arrow + after : fmt::format("{:g}{}{:g}", base, arrow, head);
}

// Shows exact bytes if rounding would hide the change, for example if one small object is added to many.
std::string allocation_bytes_text(const AllocationChange& change, const std::string& arrow, bool utf8) {
  const Quantity base = quantity(change.base_bytes, "B", utf8), head = quantity(change.head_bytes, "B", utf8);
  if (base != head || change.base_bytes == change.head_bytes) return joined(base, arrow, head);
  return allocation_calls_text(change.base_bytes) + arrow + allocation_calls_text(change.head_bytes) + " B";
}

}  // namespace

nlohmann::json json_of(const AllocationChange& change) {
  const auto number = [](const std::optional<double>& x) { return x ? nlohmann::json(*x) : nlohmann::json(); };
  return {{"base_calls", number(change.base_calls)},
          {"head_calls", number(change.head_calls)},
          {"base_bytes", change.base_bytes},
          {"head_bytes", change.head_bytes},
          {"function", change.function.empty() ? nlohmann::json() : nlohmann::json(change.function)}};
}

Finding allocation_finding(const Series& series, const AllocationChange& change) {
  nlohmann::json facts = json_of(change);
  facts["lane"] = series.lane;
  facts["impl"] = series.impl;
  return {.code = changed_allocations_code,
          .subject = series.benchmark,
          .text = "the allocations of one operation changed: " + allocation_text(change, false),
          .facts = facts.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

bool is_allocation_finding(const Finding& finding) { return finding.code == changed_allocations_code; }

std::string allocation_text(const AllocationChange& change, bool utf8) {
  const std::string arrow = utf8 ? " → " : " -> ";
  std::string text = allocation_bytes_text(change, arrow, utf8);
  if (change.base_calls && change.head_calls)
    text = fmt::format("{} ({})", changed_calls_text(*change.base_calls, *change.head_calls, arrow), text);
  return change.function.empty() ? text : text + ", more in " + change.function;
}

}  // namespace harness
