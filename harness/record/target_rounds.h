// Decides what each round measures for targets and charts, and when they have enough. Every value and ratio gets about
// three rounds. After that, only those of undecided targets go on, the cheap ones first.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "harness/record/plan_for_targets.h"
#include "harness/record/round_plan.h"
#include "harness/targets/session_values.h"

namespace harness {

inline constexpr std::int64_t usual_rounds = 3;  // A comparison with an earlier run needs this many launches.

class TargetRounds {
 public:
  // `tasks` has one for each place in `needs`, and must outlive this object. This marks their charts and histories.
  TargetRounds(std::span<const budget::Budget> targets, std::span<const Need> needs, std::vector<RoundTask>& tasks);

  // Returns what is measured even if no target is left undecided. `fixed_rounds` is the user's wish, or 0.
  std::vector<RoundRequest> usual_requests(std::int64_t round, std::int64_t fixed_rounds) const;
  // Returns what could decide a target in the time that's left. The first call starts the extra time, unless `limit_s`
  // isn't 0.
  std::vector<RoundRequest> deciding_requests(double elapsed_s, double limit_s);
  // Takes the launches of one job, and the positions of the tasks that it has measured.
  void record(std::span<const Launch> launches, const std::set<std::size_t>& measured);
  // Estimates the seconds until the last deciding round ends.
  double left_s(double elapsed_s, std::size_t cores) const;

 private:
  // A value or a ratio, and the time spent on it so far.
  struct Quantity {
    RoundRequest request;
    bool is_for_target = false, is_for_chart = false;
    std::int64_t pairs = 0;
    double extra_s = 0;  // spent after the usual rounds
  };
  struct ExtraTime {
    double begin_s, end_s;
    double allowance_s = 0;  // the time that each undecided quantity may have used so far
  };

  Quantity& quantity_for(const RoundRequest& request);
  void join_line_chart(const Need& need, const RoundRequest& request);
  bool is_quick_line_chart(std::size_t group) const;
  bool has_browser(const RoundRequest& request) const;
  double cost_s(const RoundRequest& request) const;
  double deciding_cost_s(const RoundRequest& request) const;
  std::int64_t rounds_done(const Quantity& q) const;
  std::int64_t min_rounds(const Quantity& q) const;
  std::vector<RoundRequest> undecided_requests(bool only_must_haves) const;
  std::vector<Quantity*> deciding_quantities(double left_s, bool only_must_haves);

  const std::span<const budget::Budget> targets_;
  std::vector<RoundTask>& tasks_;
  std::map<budget::Place, std::size_t> positions_;
  std::map<std::pair<std::string, std::string>, std::size_t> first_points_;  // by line chart and platform
  std::map<std::pair<std::size_t, std::size_t>, Quantity> quantities_;       // A value has the same position twice.
  budget::SessionValues values_;
  std::optional<ExtraTime> extra_time_;
};

}  // namespace harness
