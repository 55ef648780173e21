#include "harness/session/next_pairs.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "harness/gate/pairs_to_decide.h"
#include "harness/launches/afford.h"
#include "harness/launches/groups.h"

namespace harness {

std::size_t next_look(std::size_t pairs) {
  for (const gate::Look& look : gate::looks) {
    if (look.pairs > pairs) return look.pairs;
  }
  return gate::looks.back().pairs;
}

std::size_t until_next_look(const Subject& subject) {
  const std::size_t have = subject.measured.pairs.size(), first = first_look_of(subject.measured.task);
  return (have < first ? first : next_look(have)) - have;
}

double pairs_left(const Subject& subject) {
  const gate::Judgement& j = subject.judged.judgement;
  const std::size_t have = subject.measured.pairs.size();
  if (have < gate::looks.front().pairs) return double(until_next_look(subject));
  const std::size_t needed =
      gate::pairs_to_decide({j.lo, j.estimate, j.hi, j.error, j.spread}, have, subject.judged.tolerance);
  return needed == 0 ? std::numeric_limits<double>::infinity() : double(next_look(needed - 1) - have);
}

double urgency_of(const Subject& subject) {
  if (subject.measured.pairs.empty()) {
    constexpr double least_ratio = 1.5;  // between launches at different times, less is often noise
    const double size = std::abs(std::log(subject.measured.task.pilot_ratio));
    return size >= std::log(least_ratio) ? size : 0;
  }
  const double size = std::abs(subject.judged.judgement.estimate);
  return subject.judged.judgement.call == gate::Call::open && size >= 2 * subject.judged.tolerance ? size : 0;
}

std::vector<bool> chosen_of(const std::vector<Subject*>& open, double left_s, bool begins_one) {
  const std::vector<std::vector<std::size_t>> groups = groups_of(open, measured_task);
  std::vector<Cost> costs(open.size());
  for (std::size_t launch = 0; launch < groups.size(); ++launch) {
    for (const std::size_t i : groups[launch]) {
      const double pairs = pairs_left(*open[i]), start_s = start_cost_s(open[i]->measured);
      costs[i] = {.own_s = own_cost_s(open[i]->measured) * pairs,
                  .start_s = start_s > 0 ? start_s * pairs : 0,
                  .launch = launch,
                  .urgent = urgency_of(*open[i])};
    }
  }
  std::vector<bool> chosen = affordable_together(costs, left_s, begins_one);
  // Even if it can't be decided, the most urgent one gets a pair, so that its change can be named.
  const auto most = std::ranges::max_element(costs, {}, &Cost::urgent);
  if (most != costs.end() && most->urgent > 0) {
    const auto i = std::size_t(most - costs.begin());
    if (open[i]->measured.pairs.empty()) chosen[i] = true;
  }
  const auto own_s = [&](std::size_t i) { return own_cost_s(open[i]->measured) * double(until_next_look(*open[i])); };
  std::vector<double> starts_s;
  for (const std::vector<std::size_t>& group : groups) {
    double& most_s = starts_s.emplace_back(0.0);
    for (const std::size_t i : group) {
      if (!chosen[i]) continue;
      most_s = std::max(most_s, start_cost_s(open[i]->measured) * double(until_next_look(*open[i])));
      left_s -= own_s(i);
    }
    left_s -= most_s;
  }
  for (std::size_t launch = 0; launch < groups.size(); ++launch) {
    const std::vector<std::size_t>& group = groups[launch];
    if (std::none_of(group.begin(), group.end(), [&](std::size_t i) { return chosen[i]; })) continue;
    // If there's too little time even for the chosen ones, the others may take as long as the starts do.
    double& spare_s = left_s < 0 ? starts_s[launch] : left_s;
    for (const std::size_t i : group) {
      if (chosen[i] || own_s(i) > spare_s) continue;
      chosen[i] = true;
      spare_s -= own_s(i);
    }
  }
  return chosen;
}

}  // namespace harness
