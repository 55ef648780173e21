#include "harness/screens/machines_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/model/shown_series.h"
#include "harness/text/metric_direction.h"
#include "harness/text/printable_text.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace screens {
namespace {

using namespace harness;

bool has_finite_change(const MachineResult& m) { return m.change && std::isfinite(*m.change); }

std::string machine_result_cell(const MachineResult& m, const Series& series) {
  const Direction direction = m.word == Shown::slower || m.word == Shown::failed ? Direction::worse
                              : m.word == Shown::faster                          ? Direction::better
                                                                                 : Direction::none;
  const std::string size = has_finite_change(m) ? " " + change_text(*m.change, series, m.base.value_or(0)) : "";
  return coloured(verdict_word(m.word) + size, direction);
}

// Returns "A", "B" and so on, and numbered names if there are more than 26 kinds of machines.
std::string machine_column_label(std::size_t number) {
  return number < 26 ? std::string(1, char('A' + number)) : fmt::format("M{}", number + 1);
}

}  // namespace

std::string machines_as_text(std::span<const ResultsByMachine> rows) {
  std::set<std::string> machines;
  std::map<std::string, std::set<std::string>> metrics;  // by benchmark
  for (const ResultsByMachine& row : rows) {
    for (const MachineResult& m : row.said) machines.insert(m.machine_class);
    metrics[row.series.benchmark].insert(row.series.metric);
  }
  std::string out = "On each kind of machine:\n";
  std::vector<Column> columns = {{"benchmark"}, {"platform", false, true}};
  for (const std::string& machine : machines) {
    const std::string name = machine_column_label(columns.size() - 2);
    out += fmt::format("  {}  {}\n", name, visible(machine));
    columns.push_back({name});
  }
  const bool has_several_kinds = machines.size() > 1;
  if (has_several_kinds) columns.push_back({"they agree"});
  std::vector<std::vector<std::string>> cells;
  for (const ResultsByMachine& row : rows) {
    const Series& s = row.series;
    std::string title = name_with_metric(s);
    if (s.primary && metrics[s.benchmark].size() > 1) title += " [" + shown_metric(s) + "]";
    if (s.impl != own_impl) title += " (" + s.impl + ")";
    std::vector<std::string>& line = cells.emplace_back(std::vector<std::string>{title, s.lane});
    for (const std::string& machine : machines) {
      const auto result = std::find_if(row.said.begin(), row.said.end(),
                                       [&](const MachineResult& m) { return m.machine_class == machine; });
      line.push_back(result == row.said.end() ? "" : machine_result_cell(*result, s));
    }
    if (has_several_kinds) line.push_back(text_of(agreement(row)));
  }
  return out + "\n" + table(columns, cells);
}

nlohmann::json machines_as_json(std::span<const ResultsByMachine> rows) {
  nlohmann::json out = nlohmann::json::array();
  for (const ResultsByMachine& row : rows) {
    const Series& s = row.series;
    nlohmann::json results = nlohmann::json::array();
    for (const MachineResult& m : row.said) {
      const std::optional<double> ratio =
          has_finite_change(m) ? ratio_of_rate(*m.change, s, m.base.value_or(0)) : std::nullopt;
      results.push_back({{"machine_class", m.machine_class},
                         {"verdict", text_of(Shown(m.word))},
                         {"change", !has_finite_change(m) ? nlohmann::json(nullptr)
                                    : ratio               ? nlohmann::json(*ratio - 1)
                                                          : nlohmann::json(change_value(*m.change, s))}});
    }
    const Agreement consensus = agreement(row);
    out.push_back({{"benchmark", s.benchmark},
                   {"impl", s.impl},
                   {"lane", s.lane},
                   {"metric", s.metric},
                   {"agree", consensus == Agreement::unknown ? nlohmann::json(nullptr)
                                                             : nlohmann::json(consensus == Agreement::agree)},
                   {"machines", results}});
  }
  return out;
}

}  // namespace screens
