#include "harness/profile/untimed_lines.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <regex>
#include <string_view>

namespace harness {
namespace {

using Line = std::vector<std::string>::const_iterator;

bool has_one_of(const std::string& line, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](std::string_view part) { return line.contains(part); });
}

// The library's regular expressions are slow, and recurse over each character, so they only get likely lines.
bool matches(const std::string& line, std::initializer_list<std::string_view> hints, const std::regex& pattern) {
  constexpr std::size_t max_length = 400;
  return has_one_of(line, hints) && std::regex_search(line.substr(0, max_length), pattern);
}

// These are the calls of Google Benchmark and of Go.
bool stops_timer(const std::string& line) {
  static const std::regex statement(R"(^\s*\w+(\.|->)(PauseTiming|StopTimer)\(\))");
  return matches(line, {"PauseTiming", "StopTimer"}, statement);
}

bool starts_timer(const std::string& line) { return has_one_of(line, {"ResumeTiming()", "StartTimer()"}); }

bool is_scoped_pause(const std::string& line) {
  static const std::regex declaration(R"(^\s*(const )?(\w*::)*ScopedPauseTiming \w)");
  return matches(line, {"ScopedPauseTiming"}, declaration);
}

// A blank line and a preprocessor's directive are inside any block.
std::size_t indentation_of(const std::string& line) {
  return line.starts_with('#') ? std::string::npos : line.find_first_not_of(" \t\r");
}

Line end_of_block(Line inside, Line end) {
  return std::find_if(inside, end,
                      [&](const std::string& line) { return indentation_of(line) < indentation_of(*inside); });
}

// A brace or a parenthesis on a line of its own belongs to the statement, too.
Line end_of_statement(Line first, Line end) {
  return std::find_if(std::next(first), end, [&](const std::string& line) {
    const std::size_t indentation = indentation_of(line);
    if (indentation != indentation_of(*first)) return indentation < indentation_of(*first);
    return !std::string_view("{})").contains(line[indentation]);
  });
}

// These are the loops of Google Benchmark and Go, and the calls that take the timed code in Catch2, criterion and
// divan.
bool begins_timed_statement(const std::string& line) {
  static const std::regex statement(
      R"(^\s*(for ?\(.*\b(_|unused|ignored) ?: ?\w+\)|while ?\(\w+\.KeepRunning|for \w+\.Loop\(\)|\w*meter\.measure\(|)"
      R"(\w+\.iter(_batched|_batched_ref|_with_\w+)\(|\w+\.iter\((move )?\||\w+\.bench(_local)?\((move )?\|))");
  return matches(line, {"_ :", "_:", "unused", "ignored", "KeepRunning", ".Loop()", ".measure(", ".iter", ".bench"},
                 statement);
}

// In a nested block, the call may not run at all.
bool resets_timer_of_function(Line line, Line first) {
  static const std::regex statement(R"(^\s*\w+\.ResetTimer\(\))");
  if (!matches(*line, {"ResetTimer"}, statement)) return false;
  const auto before = std::ranges::subrange(first, line) | std::views::reverse;
  const auto head = std::ranges::find_if(
      before, [&](const std::string& other) { return indentation_of(other) < indentation_of(*line); });
  return head != before.end() && head->contains("*testing.B");
}

void add_numbers(std::set<int>& numbers, const std::vector<std::string>& lines, Line begin, Line end) {
  numbers.insert_range(std::views::iota(int(begin - lines.begin()) + 1, int(end - lines.begin()) + 1));
}

}  // namespace

std::set<int> paused_lines(const std::vector<std::string>& lines) {
  std::set<int> paused;
  for (Line stop = lines.begin(); stop != lines.end(); ++stop) {
    if (is_scoped_pause(*stop)) add_numbers(paused, lines, std::next(stop), end_of_block(stop, lines.end()));
    if (!stops_timer(*stop)) continue;
    const Line block_end = end_of_block(stop, lines.end()), start = std::find_if(stop, block_end, starts_timer);
    if (start != stop && start != block_end) add_numbers(paused, lines, std::next(stop), start);
  }
  return paused;
}

std::set<int> lines_of_timed_statements(const std::vector<std::string>& lines) {
  static const std::regex range_of_loop(R"(: ?(\w+)\))");
  // Any loop may ignore its variable. Only one over Google Benchmark's state is timed.
  const auto loops_over_something_else = [&](const std::string& line) {
    std::smatch range;
    if (!line.contains("for") || !std::regex_search(line, range, range_of_loop)) return false;
    const std::array declarations = {"State& " + range.str(1), "State &" + range.str(1), "State & " + range.str(1)};
    return std::ranges::none_of(lines, [&](const std::string& other) {
      return has_one_of(other, {declarations[0], declarations[1], declarations[2]});
    });
  };
  std::set<int> timed;
  for (Line line = lines.begin(); line != lines.end(); ++line) {
    if (begins_timed_statement(*line) && !loops_over_something_else(*line))
      add_numbers(timed, lines, line, end_of_statement(line, lines.end()));
    if (resets_timer_of_function(line, lines.begin())) add_numbers(timed, lines, line, end_of_block(line, lines.end()));
  }
  return timed;
}

bool is_source_of_tool(const std::string& path) {
  const bool is_in_crate = has_one_of(path, {"/criterion", "/divan", "-criterion-", "-divan-"});
  return (is_in_crate && has_one_of(path, {"/src/bencher.rs", "/src/bench/", "/src/benchmark/"})) ||
         path.ends_with("/nanobench.h");
}

bool is_untimed_line_of_tool(const std::string& line) {
  return has_one_of(line, {"setup()", "drop(black_box(", "black_box(outputs)",  // criterion
                           "gen_input()", "drop_input(", "assume_init_drop()",  // divan
                           "etupOp()"});                                        // nanobench
}

}  // namespace harness
