#include "harness/pairing/evenly.h"

#include <algorithm>

namespace harness {
namespace {

struct Gap {
  std::size_t from, to;   // positions that have a point
  std::size_t added = 0;  // points to put between them
  double width() const { return double(to - from) / double(added + 1); }
};

}  // namespace

std::vector<std::size_t> evenly(const std::vector<bool>& taken, std::size_t points) {
  std::vector<std::size_t> chosen;
  std::vector<Gap> gaps;
  std::size_t have = 0, before = 0;
  for (std::size_t i = 0; i < taken.size(); ++i) {
    const bool is_end = i == 0 || i + 1 == taken.size();
    if (!taken[i] && !is_end) continue;
    if (!taken[i]) chosen.push_back(i);
    if (i > 0) gaps.push_back({before, i});
    before = i;
    ++have;
  }
  const auto narrower = [](const Gap& a, const Gap& b) { return a.width() < b.width(); };
  for (; have < std::min(points, taken.size()); ++have) ++std::max_element(gaps.begin(), gaps.end(), narrower)->added;
  for (const Gap& gap : gaps) {
    for (std::size_t i = 1; i <= gap.added; ++i) chosen.push_back(gap.from + i * (gap.to - gap.from) / (gap.added + 1));
  }
  std::sort(chosen.begin(), chosen.end());
  return chosen;
}

}  // namespace harness
