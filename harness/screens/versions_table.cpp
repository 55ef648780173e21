#include "harness/screens/versions_table.h"

#include <cmath>

#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace screens {

using namespace harness;

void VersionsTable::add(std::size_t version, const Series& series, std::optional<double> base, Word<Shown> word,
                        std::optional<double> change) {
  Row& row = rows_[{series.benchmark, series.impl, series.lane}][series.metric];
  row.changes.resize(versions_.size());
  if (base && row.base.empty()) row.base = with_unit(*base, shown_unit(series));
  const bool has_size = change && std::isfinite(*change);
  const Direction direction = word == Shown::slower || word == Shown::failed ? Direction::worse
                              : word == Shown::faster                        ? Direction::better
                                                                             : Direction::none;
  row.changes[version] =
      coloured(verdict_word(word) + (has_size ? " " + change_text(*change, series, base.value_or(0)) : ""), direction);
}

std::string VersionsTable::text() const {
  std::vector<Column> columns = {{"benchmark"}, {"platform", false, true}, {"base", true}};
  for (const std::string& version : versions_) columns.push_back({version});
  std::vector<std::vector<std::string>> rows;
  for (const auto& [benchmark, metrics] : rows_) {
    const auto& [name, impl, lane] = benchmark;
    for (const auto& [metric, row] : metrics) {
      std::vector<std::string>& cells = rows.emplace_back();
      std::string title = name;
      if (metrics.size() > 1) title += " [" + metric + "]";
      if (impl != own_impl) title += " (" + impl + ")";
      cells = {std::move(title), lane, row.base};
      cells.insert(cells.end(), row.changes.begin(), row.changes.end());
    }
  }
  return table(columns, rows);
}

}  // namespace screens
