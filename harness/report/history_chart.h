// Charts the history of one benchmark: a line for each kind of machine, its change points, and its noise level.
#pragma once

#include <vector>

#include "harness/report/time_axis.h"

namespace page {

// `histories` has one entry for each kind of machine. The history with the newest value becomes the last line.
json chart_of(std::vector<const harness::SeriesHistory*> histories, const ReportData& report, const TimeAxis& axis);

}  // namespace page
