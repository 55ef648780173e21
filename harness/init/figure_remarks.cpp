#include "harness/init/figure_remarks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/text.h"

namespace setup {
namespace {

using namespace harness;

std::string reading_text(const Reading& reading) {
  const std::string number =
      std::abs(reading.value) >= 1000 ? fmt::format("{:.0f}", reading.value) : fmt::format("{:.4g}", reading.value);
  return reading.unit.empty() ? number : number + " " + reading.unit;
}

std::string some_of(std::vector<std::string> names) {
  constexpr std::size_t most_names = 8;
  const std::size_t hidden = names.size() - std::min(names.size(), most_names);
  names.resize(names.size() - hidden);
  return visible(fmt::format("{}{}", fmt::join(names, ", "), hidden == 0 ? "" : fmt::format(" and {} more", hidden)));
}

}  // namespace

bool is_optional(const FoundFigure& found) {
  const Omission why = found.omission;
  return why == Omission::size || why == Omission::ignores_clock || why == Omission::constant ||
         why == Omission::no_unit || why == Omission::difference || why == Omission::log || why == Omission::zero;
}

std::vector<std::string> figure_remarks(const std::vector<FoundFigure>& found, const std::string& file) {
  constexpr double default_tolerance = 0.05;
  std::vector<std::vector<std::string>> rows;
  std::vector<std::string> unchecked, coarse;
  std::map<Omission, std::vector<std::string>> left_out;
  for (const FoundFigure& one : found) {
    const std::string& name = one.figure.name;
    if (one.omission != Omission::none) {
      left_out[one.omission].push_back(fmt::format("{} ({})", name, reading_text(one.reading)));
      continue;
    }
    const std::optional<Better> better = one.figure.better ? one.figure.better : direction_of_unit(one.figure.unit);
    rows.push_back({"  " + name, reading_text(one.reading), better ? text_of(*better) : "?"});
    if (!one.follows_clock) unchecked.push_back(name);
    if (is_speed_unit(one.figure.unit) && one.reading.step > default_tolerance * one.reading.value)
      coarse.push_back(name);
  }
  std::vector<std::string> remarks;
  if (!rows.empty()) {
    const std::string count = number_of(rows.size(), "figure");
    remarks.push_back(
        fmt::format("the script {}:\n{}only these are compared; to time the whole script instead, add --kind command",
                    file.empty() ? "prints " + count : fmt::format("writes {} to {}", count, visible(file)),
                    table({{"  figure"}, {"value", true}, {"better"}}, rows)));
  }
  if (!unchecked.empty()) {
    remarks.push_back(fmt::format(
        "{} didn't follow a faster clock, so init couldn't check that they're measured, and went by their units",
        unchecked.size() == rows.size() ? "the figures" : some_of(unchecked)));
  }
  for (const auto& [omission, names] : left_out)
    remarks.push_back(fmt::format("left out, because {}: {}", reason_for(omission), some_of(names)));
  if (!rows.empty() && std::ranges::any_of(found, is_optional))
    remarks.emplace_back("to compare one that was left out, uncomment its line in bench.toml");
  if (!coarse.empty()) {
    remarks.push_back(
        fmt::format("rounding can hide a change of 5 % in {}; make the script print more digits", some_of(coarse)));
  }
  return remarks;
}

std::string gate_duration_remark(double run_s) {
  constexpr double fewest_runs = 12, usual_runs = 30, long_run_s = 5;
  if (fewest_runs * run_s < 1) return "a gate will take a few seconds, after the builds";
  std::string remark =
      fmt::format("one run takes {}, so a gate will take {} to {}, and longer if the figures are noisy",
                  duration_text(run_s), duration_text(fewest_runs * run_s), duration_text(usual_runs * run_s));
  if (run_s >= long_run_s)
    remark += "; to shorten that, give the script fewer repetitions or scenarios: the gate repeats it anyway";
  constexpr double longest_default_budget_s = 1800;
  if (fewest_runs * run_s > longest_default_budget_s)
    remark += ". Otherwise, raise `budget` under [gate] in bench.toml";
  return remark;
}

}  // namespace setup
