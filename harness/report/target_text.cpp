#include "harness/report/target_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "harness/targets/target.h"
#include "harness/text/quantity.h"

namespace page {
namespace {

struct WrittenUnit {
  std::string suffix;  // follows each number
  double scale = 1;    // one such unit, in the stored unit
};

// parse_target() has accepted the text, so it's a relation, one or two numbers, and the unit.
WrittenUnit written_unit(const budget::Target& target, const std::string& stored_unit) {
  const std::string& text = target.text;
  if (!target.lo && !target.hi) return {};
  const std::size_t dots = text.find("..");
  char* end = nullptr;
  std::strtod(&text[dots == std::string::npos ? text.find_first_not_of("<>= ") : text.find_first_not_of('.', dots)],
              &end);
  std::string unit = end;
  unit.erase(0, unit.find_first_not_of(' ')).erase(unit.find_last_not_of(' ') + 1);
  const double scale = budget::in_unit(budget::parse_target("< 1 " + unit, "target"), stored_unit).hi.value_or(1);
  if (unit.empty() || unit == "pieces") return {"", scale};
  return {unit == "x" ? "×" : unit == "us" ? " µs" : " " + unit, scale};
}

std::string with_digits(double number, int digits) {
  const int magnitude = number == 0 ? 0 : int(std::floor(std::log10(std::abs(number))));
  std::string text = fmt::format("{:.{}f}", number, std::max(0, digits - 1 - magnitude));
  if (text.find('.') != std::string::npos) text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text;
}

constexpr int usual_figure_digits = 3, max_figure_digits = 9;

std::string number_beside_limit(double value, const std::string& stored_unit, const budget::Target& target) {
  const double scale = written_unit(target, stored_unit).scale;
  const budget::Target limits = budget::in_unit(target, stored_unit);
  int digits = usual_figure_digits;
  const auto looks_like = [&](const std::optional<double>& limit) {
    return limit && with_digits(value / scale, digits) == with_digits(*limit / scale, max_figure_digits);
  };
  while (digits < max_figure_digits && (looks_like(limits.lo) || looks_like(limits.hi))) ++digits;
  return with_digits(value / scale, digits);
}

}  // namespace

std::string limit_text(const budget::Target& target) {
  if (!target.lo && !target.hi) return target.text;
  const WrittenUnit unit = written_unit(target, target.unit);
  const std::string last = with_digits(target.hi.value_or(target.lo.value_or(0)) / unit.scale, max_figure_digits);
  if (target.lo && target.hi)
    return with_digits(*target.lo / unit.scale, max_figure_digits) + " to " + last + unit.suffix;
  const bool is_inclusive = std::ranges::count(target.text, '=') > 0;
  if (target.lo) return (is_inclusive ? "at least " : "over ") + last + unit.suffix;
  if (is_inclusive && target.hi == 0 && unit.suffix.empty()) return "none";
  return (is_inclusive ? "at most " : "under ") + last + unit.suffix;
}

std::string in_unit_of_limit(double value, const std::string& stored_unit, const budget::Target& target) {
  return number_beside_limit(value, stored_unit, target) + written_unit(target, stored_unit).suffix;
}

bool has_other_unit(double value, const std::string& stored_unit, const budget::Target& target) {
  return harness::scale_of(value, stored_unit, true).unit != written_unit(target, stored_unit).suffix;
}

std::string result_summary(const budget::Target& target, const harness::BudgetResult& result) {
  using harness::TargetStatus;
  if (!result.value) return "";
  std::string text = in_unit_of_limit(*result.value, result.unit, target);
  if (!result.doubt.empty()) return text + ", but a case failed or wasn't measured";
  if (result.status == TargetStatus::unsure && !(result.lo && result.hi)) return text + ", from too few processes";
  if (result.status == TargetStatus::unsure && result.lo && result.hi)
    text = number_beside_limit(*result.lo, result.unit, target) + " to " +
           in_unit_of_limit(*result.hi, result.unit, target);
  std::size_t cases = 0, met = 0;
  for (const auto& [status, count] : result.cases) {
    cases += count;
    if (status == TargetStatus::met) met = count;
  }
  if (cases < 2) return text;
  return met == cases ? text + " at worst" : fmt::format("{} at worst; {} of {} cases met", text, met, cases);
}

}  // namespace page
