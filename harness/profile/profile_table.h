// Computes the rows of a profile from its stored launches, for the terminal and for the page.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/model/model.h"
#include "harness/stats/signed_rank.h"

namespace harness {

// Fewer launches give no interval.
inline constexpr std::size_t min_profile_launches = 6;
// A smaller fraction of the time gets no row.
inline constexpr double min_profile_row_share = 0.01;

// The seconds per operation that a function, a line or a stack took in each launch.
struct ProfileRow {
  std::string function;
  std::string location = {};                     // only for a line; "" if it's unknown
  std::vector<double> base_s = {}, head_s = {};  // A single build only has `base_s`.

  bool paired() const { return !head_s.empty(); }
  stats::Interval change() const;
  // The two times of a paired row differ by its change, which isn't the difference of the medians.
  double before_s() const;
  double after_s() const;
  // These format a time with no more digits than the row's interval supports. The second adds the sign.
  std::string time_text(double seconds, bool utf8) const;
  std::string change_text(double seconds, bool utf8) const;
};

struct ProfileTable {
  std::vector<ProfileRow> rows = {};  // the largest time or change first
  ProfileRow all = {};
  std::size_t left_out = 0;
};

// `prefix` is `own_time`, `line_time` or `call_time`. Code that a launch has no sample of took no time in it.
ProfileTable profile_table(std::span<const Launch> launches, std::string_view prefix,
                           double min_share = min_profile_row_share);

}  // namespace harness
