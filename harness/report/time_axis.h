// The time axis that all charts share. Each run of any history has one position on it.
#pragma once

#include <map>
#include <optional>

#include "harness/report/report_data.h"

namespace page {

class TimeAxis {
 public:
  explicit TimeAxis(const ReportData& report);

  // Returns the position of a session, or nothing if no history contains it.
  std::optional<std::size_t> position(std::int64_t session) const;
  std::size_t size() const { return points_.size(); }
  // Describes the period from the first run to the last: "30 commits, 1 to 30 Nov 2026".
  std::string extent() const;
  json columns(const ReportData& report) const;

 private:
  std::vector<harness::Point> points_;  // without values, oldest first
  std::map<std::int64_t, std::size_t> positions_;
};

}  // namespace page
