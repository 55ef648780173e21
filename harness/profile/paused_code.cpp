#include "harness/profile/paused_code.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <regex>

namespace harness {
namespace {

// These are the calls of Google Benchmark and of Go.
bool stops_timer(const std::string& line) {
  if (!line.contains("PauseTiming") && !line.contains("StopTimer")) return false;
  static const std::regex statement(R"(^\s*\w+(\.|->)(PauseTiming|StopTimer)\(\))");
  return std::regex_search(line, statement);
}

bool starts_timer(const std::string& line) { return line.contains("ResumeTiming()") || line.contains("StartTimer()"); }

}  // namespace

std::set<int> paused_lines(const std::vector<std::string>& lines) {
  std::set<int> paused;
  for (auto stop = lines.begin(); stop != lines.end(); ++stop) {
    if (!stops_timer(*stop)) continue;
    const std::size_t indentation = stop->find_first_not_of(" \t");
    const auto end = std::find_if(stop, lines.end(), [&](const std::string& line) {
      const bool leaves_block = line.find_first_not_of(" \t\r") < indentation && !line.starts_with('#');
      return leaves_block || starts_timer(line);
    });
    if (end == lines.end() || end == stop || !starts_timer(*end)) continue;
    paused.insert_range(std::views::iota(int(stop - lines.begin()) + 2, int(end - lines.begin()) + 1));
  }
  return paused;
}

double leave_out_paused_samples(StackProfile& profile, ProjectSources& sources) {
  std::map<std::string, std::set<int>> by_file;
  const auto is_paused = [&](const SourceFrame& frame) {
    if (frame.line == 0 || frame.file.empty()) return false;
    const auto [known, is_new] = by_file.try_emplace(frame.file);
    if (is_new) known->second = paused_lines(sources.lines_of(frame.file));
    return known->second.contains(frame.line);
  };
  const double all = total_weight(profile);
  const auto has_paused_frame = [&](const StackSample& sample) {
    return std::ranges::any_of(sample.frames, is_paused);
  };
  if (std::erase_if(profile.samples, has_paused_frame) == 0) return 1;
  profile.has_untimed_work = false;
  constexpr double min_timed_share = 0.01;  // Perhaps no sample has fallen into the timed part.
  return all / std::max(total_weight(profile), min_timed_share * all);
}

}  // namespace harness
