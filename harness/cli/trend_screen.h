// Formats the output of `trend`: the headline, a block for each commit, and the next command to run. The report's page
// shows the same information in the same order.
#pragma once

#include <span>
#include <string>

#include "harness/trend/summary_text.h"

namespace cli {

struct TrendScreen {
  std::size_t room = 80;    // columns of the terminal
  bool utf8 = true;         // otherwise signs and charts use ASCII
  bool all = false;         // show every benchmark of a block
  std::int64_t now_ns = 0;  // the reference time for ages
  trend::Commits commits;
};

// Formats the number of slower benchmarks, the reasons, and the blocks.
std::string trend_summary_text(const trend::ScanResult& scan, const TrendScreen& screen);

// Draws a sparkline of `columns` characters. Its vertical range is at least 10 % of the lowest value, so that noise
// looks flat.
std::string chart(std::span<const double> values, std::size_t columns, bool utf8);

// Returns whether `bisect --regression` can search for the commit: the series can be measured again, and the local
// repository has the range, with more than one commit in it.
bool can_be_bisected(const harness::Series& series, const std::string& before, const std::string& after,
                     const std::string& project);

}  // namespace cli
