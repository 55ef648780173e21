#include "harness/runs/work_normalisation.h"

#include <fmt/format.h>

#include <array>
#include <cmath>
#include <string_view>

#include "harness/model/notices.h"

namespace harness {
namespace {

std::string rounded(double amount, int digits, bool is_bytes) {
  static constexpr std::array<std::string_view, 5> units = {"B", "KiB", "MiB", "GiB", "TiB"};
  std::size_t unit = 0;
  for (; is_bytes && amount >= 1024 && unit + 1 < units.size(); ++unit) amount /= 1024;
  const double step = std::pow(10, std::floor(std::log10(amount)) + 1 - digits);
  return fmt::format("{:.15g} {}", std::round(amount / step) * step, is_bytes ? units[unit] : "items");
}

}  // namespace

std::vector<Finding> findings_of(const gate::ChangedWork& changed) {
  std::vector<Finding> findings;
  for (const auto& [key, amount] : changed) {
    // Go prints rates with few digits, so 8 KiB comes out as 7.999. Add digits only until the two amounts differ.
    constexpr int min_digits = 3, max_digits = 15;
    std::string base, head;
    for (int digits = min_digits; base == head && digits <= max_digits; ++digits) {
      base = rounded(amount.base, digits, amount.is_bytes);
      head = rounded(amount.head, digits, amount.is_bytes);
    }
    findings.push_back(notices::other_work(std::get<0>(key), head, base, amount.is_bytes ? "byte" : "item"));
  }
  return findings;
}

std::vector<Finding> normalise_to_base_work(const gate::Work& base, std::vector<Launch>& head) {
  gate::Work work;
  for (const Launch& launch : head) gate::add_work(launch, work);
  const gate::ChangedWork changed = gate::changed_work(base, work);
  for (Launch& launch : head) gate::convert(launch, changed);
  return findings_of(changed);
}

std::vector<Finding> normalise_to_base_work(std::vector<Launch>& launches) {
  gate::Work base, head;
  for (const Launch& launch : launches) gate::add_work(launch, launch.side == Side::head ? head : base);
  const gate::ChangedWork changed = gate::changed_work(base, head);
  for (Launch& launch : launches) {
    if (launch.side == Side::head) gate::convert(launch, changed);
  }
  return findings_of(changed);
}

}  // namespace harness
