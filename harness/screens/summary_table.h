// What run and watch show of launches: a row for each benchmark, with its median and how sure it is.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/runs/summary.h"

namespace screens {

// Of primary metrics; a heading and a line each.
std::string summary_table(const std::vector<harness::SeriesSummary>& summaries);
// Of all metrics: a list of objects.
nlohmann::json summary_json(const std::vector<harness::SeriesSummary>& summaries);

}  // namespace screens
