#include "harness/profile/untimed_code.h"

#include <algorithm>
#include <fstream>
#include <map>
#include <optional>
#include <ranges>
#include <span>

#include "harness/profile/untimed_lines.h"
#include "harness/source/file_kinds.h"
#include "harness/source/functions.h"
#include "harness/source/words.h"

namespace harness {
namespace {

struct TimerLines {
  std::set<int> untimed, timed;
};

TimerLines timer_lines_of(const std::vector<std::string>& lines) {
  return {paused_lines(lines), lines_of_timed_statements(lines)};
}

std::vector<std::string> lines_in_file(const std::string& path) {
  std::vector<std::string> lines;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  return lines;
}

TimerLines timer_lines_of_tool(const std::string& path) {
  TimerLines found;
  for (const auto& [index, line] : lines_in_file(path) | std::views::enumerate) {
    if (is_untimed_line_of_tool(line)) found.untimed.insert(int(index) + 1);
  }
  return found;
}

// Google Benchmark and Go call the user's setup and teardown from these functions.
bool is_untimed_call(const SourceFrame& callee, const SourceFrame& caller) {
  const bool is_fixture_method = callee.function.ends_with("::SetUp") || callee.function.ends_with("::TearDown");
  return (is_fixture_method && caller.function.ends_with("Fixture::Run")) ||
         caller.function.ends_with(").runCleanup") || caller.function.ends_with("BenchmarkInstance::Setup") ||
         caller.function.ends_with("BenchmarkInstance::Teardown");
}

class UntimedCode {
 public:
  UntimedCode(const StackProfile& profile, ProjectSources& sources) : sources_(sources) {
    for (const StackSample& sample : profile.samples) {
      for (const SourceFrame& frame : sample.frames) {
        if (is_in_timed_statement(frame)) benchmarks_.emplace(frame.file, frame.function);
      }
    }
  }

  bool has(const StackSample& sample) {
    const std::vector<SourceFrame>& frames = sample.frames;
    for (const auto& [callee, caller] : frames | std::views::pairwise) {
      if (is_untimed_call(callee, caller) || is_untimed_webassembly_call(callee, caller)) return true;
    }
    const auto is_paused = [&](const SourceFrame& frame) { return lines_of(frame).untimed.contains(frame.line); };
    const auto is_in_benchmark = [&](const SourceFrame& frame) {
      return frame.line > 0 && benchmarks_.contains({frame.file, frame.function});
    };
    // A lambda may be written before the loop that calls it, so any timed frame keeps the sample.
    const auto is_timed = [&](const SourceFrame& frame) { return is_in_timed_statement(frame); };
    return std::ranges::any_of(frames, is_paused) ||
           (std::ranges::any_of(frames, is_in_benchmark) && std::ranges::none_of(frames, is_timed));
  }

 private:
  const TimerLines& lines_of(const SourceFrame& frame) {
    const auto [known, is_new] = by_file_.try_emplace(frame.line > 0 ? frame.file : "");
    if (!is_new || known->first.empty()) return known->second;
    const std::string& path = sources_.path_of(frame.file);
    if (is_source_of_tool(frame.file)) return known->second = timer_lines_of_tool(frame.file);
    if (path.empty()) return known->second;
    // A program that the user has built has no version, so its sources are where its debug information says.
    const std::vector<std::string>& of_version = sources_.lines_of(path);
    return known->second = timer_lines_of(of_version.empty() ? lines_in_file(frame.file) : of_version);
  }

  bool is_in_timed_statement(const SourceFrame& frame) { return lines_of(frame).timed.contains(frame.line); }

  // A module's frames have no lines, so a call is untimed if only untimed lines of its caller name the callee.
  bool is_untimed_webassembly_call(const SourceFrame& callee, const SourceFrame& caller) {
    if (caller.file != webassembly_file) return false;
    if (!words_by_benchmark_) find_words_of_benchmarks();
    const auto words = words_by_benchmark_->find(name_in_source(caller.function));
    const std::string name = name_in_source(callee.function);
    return words != words_by_benchmark_->end() && words->second.untimed.contains(name) &&
           !words->second.timed.contains(name);
  }

  void find_words_of_benchmarks() {
    words_by_benchmark_.emplace();
    for (const std::string& path : sources_.paths() | std::views::filter(is_compiled_source)) {
      const std::vector<std::string>& lines = sources_.lines_of(path);
      if (std::ranges::none_of(lines, [](const std::string& line) { return line.contains("benchmark"); })) continue;
      const TimerLines timer = timer_lines_of(lines);
      if (timer.timed.empty()) continue;
      const NamedFunctions outline(path, lines);
      for (const SourceFunction& function : outline.functions()) {
        const int first = int(function.first), last = int(std::min(function.last, lines.size()));
        if (timer.timed.lower_bound(first) == timer.timed.upper_bound(last)) continue;
        Words& words = (*words_by_benchmark_)[function.name];
        for (int number = first; number <= last; ++number) {
          const std::string& line = lines[std::size_t(number - 1)];
          // What a lambda calls may be timed, wherever the lambda is written.
          const bool is_timed =
              timer.timed.contains(number) ||
              std::ranges::any_of(std::span(lines).subspan(std::size_t(first), std::size_t(number - first)),
                                  [](const std::string& earlier) { return earlier.contains("= ["); });
          (is_timed && !timer.untimed.contains(number) ? words.timed : words.untimed).insert_range(words_in(line));
        }
      }
    }
  }

  struct Words {
    std::set<std::string> untimed, timed;
  };

  ProjectSources& sources_;
  std::map<std::string, TimerLines> by_file_;
  std::set<std::pair<std::string, std::string>>
      benchmarks_;  // the file and name of each function with a timed statement
  std::optional<std::map<std::string, Words>> words_by_benchmark_;
};

}  // namespace

double leave_out_untimed_samples(StackProfile& profile, ProjectSources& sources) {
  UntimedCode untimed(profile, sources);
  const double all = total_weight(profile);
  if (std::erase_if(profile.samples, [&](const StackSample& sample) { return untimed.has(sample); }) == 0) return 1;
  constexpr double min_timed_share = 0.01;  // Perhaps no sample has fallen into the timed part.
  const double overrun = all / std::max(total_weight(profile), min_timed_share * all);
  // A few samples of a setup don't explain why a process ran much longer than its benchmark.
  constexpr double notable_overrun = 1.1;
  if (overrun > notable_overrun) profile.has_untimed_work = false;
  return overrun;
}

}  // namespace harness
