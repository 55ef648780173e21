#include "harness/report/must_haves.h"

#include <algorithm>

#include "harness/targets/scorecard.h"
#include "harness/targets/target_platforms.h"

namespace page {
namespace {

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
    MustHaveRow& row = table.rows.emplace_back(MustHaveRow{.target = i});
    for (const std::string& platform : budget::named_platforms(target)) {
      if (std::ranges::count(table.platforms, platform) == 0) table.platforms.push_back(platform);
      budget::Budget& query = row.by_platform[platform].target = budget::on_platform(target, platform);
      query.caveat.clear();  // The row shows it once, for all of its columns.
    }
  }
  if (table.platforms.size() < 2) return {};
  judge_cells(table, store, plan.card.machine_class);
  return table;
}

}  // namespace page
