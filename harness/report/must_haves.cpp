#include "harness/report/must_haves.h"

#include <algorithm>

#include "harness/targets/scorecard.h"
#include "harness/targets/target_platforms.h"

namespace page {
namespace {

bool has_room_in_row(const MustHaveRow& row, const Plan& plan, const budget::Budget& target) {
  const budget::Budget& first = plan.targets[row.target];
  const std::vector<std::string> platforms = budget::named_platforms(target);
  return !target.strategy.empty() && first.strategy == target.strategy && first.target.text == target.target.text &&
         !platforms.empty() && !row.by_platform.empty() &&
         std::ranges::none_of(platforms, [&](const std::string& name) { return row.by_platform.contains(name); });
}

// One scorecard serves all cells, because computing a scorecard reads every process of the run.
void judge_cells(MustHaveTable& table, harness::Store& store, const std::string& machine_class) {
  budget::Targets queries;
  for (const MustHaveRow& row : table.rows) {
    for (const auto& [platform, cell] : row.by_platform) queries.budgets.push_back(cell.target);
  }
  const harness::Scorecard card = budget::scorecard(queries, store, machine_class);
  std::size_t next = 0;
  for (MustHaveRow& row : table.rows) {
    for (auto& [platform, cell] : row.by_platform) cell.result = card.budgets[next++];
  }
}

}  // namespace

MustHaveTable must_have_table(const Plan& plan, harness::Store& store) {
  MustHaveTable table;
  for (std::size_t i = 0; i < plan.targets.size(); ++i) {
    const budget::Budget& target = plan.targets[i];
    if (target.tier != 1 || !plan.card.budgets[i].repeats.empty()) continue;
    auto row = std::ranges::find_if(table.rows, [&](const MustHaveRow& r) { return has_room_in_row(r, plan, target); });
    if (row == table.rows.end()) row = table.rows.insert(row, {.target = i});
    for (const std::string& platform : budget::named_platforms(target)) {
      if (std::ranges::count(table.platforms, platform) == 0) table.platforms.push_back(platform);
      budget::Budget& query = row->by_platform[platform].target = budget::on_platform(target, platform);
      if (row->target == i) query.caveat.clear();  // The row shows it once, for all of its columns.
    }
  }
  if (table.platforms.size() < 2) return {};
  judge_cells(table, store, plan.card.machine_class);
  return table;
}

}  // namespace page
