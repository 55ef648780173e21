#include "harness/profile/heaviest_stacks.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "harness/profile/own_code.h"
#include "harness/text/short_names.h"
#include "harness/text/utf8.h"

namespace harness {

std::vector<StackTimes> heaviest_stacks(const ComparedProfiles& profiles, const ExtraTime& found, const Cause& cause) {
  constexpr std::size_t max_stacks = 50, max_depth = 24, max_name_columns = 100;
  std::map<std::vector<std::string>, std::array<double, 2>> times;
  for (const bool is_head : {false, true}) {
    const double total = total_weight(is_head ? profiles.head : profiles.base);
    for (const StackSample& sample : profiles.with_libraries[is_head]) {
      std::vector<SourceFrame> frames;
      for (SourceFrame& frame : stack_from_benchmark(sample.frames)) {
        if (cause.line > 0 && frame.file == found.file && found.sampled_lines[is_head].contains(frame.line))
          frames.push_back({location_text(cause), frame.file});
        frames.push_back(
            {std::string(first_columns(short_function_name(frame.function), max_name_columns)), frame.file});
      }
      std::vector<std::string> boxes = flame_boxes(frames);
      boxes.resize(std::min(boxes.size(), max_depth));
      if (total > 0) times[boxes][is_head] += sample.weight / total * (is_head ? profiles.ratio : 1);
    }
  }
  const auto rounded = [](double fraction) { return std::round(1000 * fraction) / 1000; };
  std::vector<StackTimes> stacks;
  stacks.reserve(times.size());
  for (const auto& [functions, time] : times) stacks.push_back({functions, rounded(time[0]), rounded(time[1])});
  std::ranges::stable_sort(stacks, std::greater(), [](const StackTimes& s) { return std::max(s.base, s.head); });
  stacks.resize(std::min(stacks.size(), max_stacks));
  return stacks;
}

}  // namespace harness
