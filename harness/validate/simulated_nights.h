// Simulates overnight runs of an optimisation loop. Many ideas, few of them good, are judged one after the other by the
// code of `swarmperf try`. Only the launcher is simulated.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/validate/checks.h"
#include "harness/validate/study.h"

namespace validate {

struct NightSize {
  std::size_t nights = 20, ideas = 200;
  std::uint64_t seed = 1;
};

// With `has_good`, 12 % of the ideas make the program 1 to 8 % faster. With or without it, 18 % make the program
// slower, and the rest change nothing.
struct NightRow {
  std::string_view machine;
  bool has_good = true;
  double spread = 0;          // the noise of an unchanged program's pairs
  Share worthless = {};       // worthless ideas among those that were kept
  double mean_worthless = 0;  // mean of that fraction over the nights; a night that keeps no idea counts as 0
  Share nights_that_keep = {};
  Share good_kept = {};
  double gained = 0, claimed = 0, worst_claim = 0;  // real and reported gain; the largest error in one night
  double pairs_for_no = 0, pairs_for_yes = 0;       // medians
};
std::vector<NightRow> night_table(const NightSize& size);

std::vector<Check> checks_of(const std::vector<NightRow>& rows);
// Formats the checks and the rows as Markdown tables.
std::string nights_text(const std::vector<NightRow>& rows, const std::vector<Check>& checks);

}  // namespace validate
