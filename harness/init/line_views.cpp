#include "harness/init/line_views.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "harness/process/clocks/fair_clock/fast_clock.h"
#include "harness/support/lower_case.h"
#include "harness/text/foreign_unit.h"

namespace setup {
namespace {

using namespace harness;

// The better forms come first. If a script runs each scenario for a second, its duration says nothing.
enum class Form { time_per_operation, rate, duration, bare_number };

Form form_of(const AlignedRuns& runs, const FigureCandidate& one) {
  if (!is_speed_unit(one.reading.unit)) return Form::bare_number;
  if (foreign_unit(one.reading.unit).kind != MetricKind::time) return Form::rate;
  const std::vector<OutputToken>& tokens = runs.lines[one.line].tokens;
  const bool is_each = one.token + 1 < tokens.size() && tokens[one.token + 1].text == "each";
  return is_each || one.reading.unit.find('/') != std::string::npos ? Form::time_per_operation : Form::duration;
}

bool is_compared(const FigureCandidate& one) { return one.omission == Omission::none; }

// Such words don't begin another scenario.
bool is_connecting_label(const std::string& label) {
  static const std::set<std::string> words = {"",     "at",    "duration", "elapsed",    "in",   "of",   "or",
                                              "rate", "speed", "time",     "throughput", "took", "total"};
  return words.contains(lower_case(label));
}

bool is_whole_count(const FigureCandidate& one) { return !is_speed_unit(one.reading.unit) && one.reading.step >= 1; }

AlignedToken quotient_of(const AlignedToken& count, const AlignedToken& duration) {
  AlignedToken rate = count;
  for (std::size_t i = 0; i < rate.plain.size(); ++i) rate.plain[i] /= duration.plain.at(i);
  for (std::size_t i = 0; i < rate.fast.size(); ++i) rate.fast[i] /= duration.fast.at(i);
  return rate;
}

// Without a clock, only the words show that a count is the work that was done in the duration.
bool reads_like_rate(const AlignedRuns& runs, const FigureCandidate& count, const FigureCandidate& duration) {
  const OutputLine& line = runs.lines[count.line];
  if (duration.token != count.token + 3 || count.reading.unit.empty()) return false;
  const std::string& between = line.tokens[count.token + 2].text;
  const bool is_work = foreign_unit(count.reading.unit + "/s").unit == "1/s";
  return between == "in" || (between == "," && is_work);
}

void merge_samples(const AlignedRuns& runs, std::span<FigureCandidate> group) {
  FigureCandidate* first = nullptr;
  std::size_t last_token = 0;
  for (FigureCandidate& one : group) {
    if (!is_compared(one)) continue;
    const std::vector<OutputToken>& tokens = runs.lines[one.line].tokens;
    const bool continues_list = first != nullptr && one.token == last_token + 2 && tokens[last_token + 1].text == "," &&
                                one.better == first->better && form_of(runs, one) == form_of(runs, *first);
    last_token = one.token;
    if (continues_list) {
      first->further_samples.push_back(one.token);
      one.omission = Omission::other_form;
    } else {
      first = &one;
    }
  }
}

// A form with few digits, such as "1.4 ns/op", gives way to one with more. A duration only helps if they're very few.
void keep_best_form(const AlignedRuns& runs, std::span<FigureCandidate> group) {
  constexpr double enough_steps = 200, too_few_steps = 20;
  const auto rank_of = [&](const FigureCandidate& one) {
    const Form form = form_of(runs, one);
    const double steps = one.reading.step > 0 ? one.reading.value / one.reading.step : enough_steps;
    const bool is_coarse = steps < enough_steps || form == Form::duration;
    return std::tuple(!is_compared(one), form == Form::bare_number, steps < too_few_steps, is_coarse, form);
  };
  const Form best = form_of(runs, *std::ranges::min_element(group, {}, rank_of));
  for (FigureCandidate& one : group) {
    if (is_compared(one) && form_of(runs, one) != best) one.omission = Omission::other_form;
  }
}

}  // namespace

std::optional<Better> direction_by_clock(const AlignedToken& values, const std::string& unit) {
  if (values.fast.empty() || foreign_unit(unit).kind == MetricKind::bytes) return std::nullopt;
  const auto [least_plain, most_plain] = std::ranges::minmax(values.plain);
  const auto [least_fast, most_fast] = std::ranges::minmax(values.fast);
  // A busy machine can change a time by a factor of three, so the line is drawn halfway, on a logarithmic scale.
  const double speed = fair_clock::fast_clock_speed, halfway = std::sqrt(speed);
  if (is_speed_unit(unit)) {
    constexpr double clear_factor = 2;  // The unit already says which way it has to move.
    if (foreign_unit(unit).kind == MetricKind::time)
      return most_fast > clear_factor * least_plain ? std::optional(Better::less) : std::nullopt;
    return clear_factor * least_fast < most_plain ? std::optional(Better::more) : std::nullopt;
  }
  // A seed or a checksum may also grow, but hardly by the same factor in each run.
  if (!(least_plain > 0 && least_fast > 0) || most_plain > halfway * least_plain || most_fast > halfway * least_fast)
    return std::nullopt;
  const double ratio = std::sqrt(least_fast / least_plain * most_fast / most_plain);
  const auto is_near_speed = [&](double factor) { return factor > speed / halfway && factor < speed * halfway; };
  if (is_near_speed(ratio)) return Better::less;
  return is_near_speed(1 / ratio) ? std::optional(Better::more) : std::nullopt;
}

void divide_counts_by_durations(const AlignedRuns& runs, std::span<FigureCandidate> line) {
  const auto has_form = [&](Form form) {
    return [&runs, form](const FigureCandidate& one) { return is_compared(one) && form_of(runs, one) == form; };
  };
  if (std::ranges::any_of(line, has_form(Form::time_per_operation)) ||
      std::ranges::any_of(line, has_form(Form::rate)) || std::ranges::count_if(line, has_form(Form::duration)) != 1)
    return;
  FigureCandidate& duration = *std::ranges::find_if(line, has_form(Form::duration));
  const AlignedToken& durations = runs.tokens[duration.line][duration.token];
  for (FigureCandidate& count : line) {
    if (!is_compared(count) || !is_whole_count(count) || count.reading.value <= 0 || duration.reading.value <= 0)
      continue;
    const AlignedToken& counts = runs.tokens[count.line][count.token];
    constexpr double clear_fall = 0.7;
    const bool has_fallen = !counts.fast.empty() && counts.fast[0] < clear_fall * counts.plain[0];
    const bool follows_clock = has_fallen && direction_by_clock(quotient_of(counts, durations), "") == Better::more;
    if (!follows_clock && (duration.follows_clock || !reads_like_rate(runs, count, duration))) continue;
    const double seconds = foreign_unit(duration.reading.unit).in_base(duration.reading.value);
    const bool has_noun =
        !count.reading.unit.empty() && count.reading.unit != "in" && !direction_of_unit(count.reading.unit);
    count.reading = {count.reading.value / seconds, (has_noun ? count.reading.unit : "ops") + "/s",
                     count.reading.step / seconds};
    count.duration = duration.token;
    count.better = Better::more;
    count.follows_clock = follows_clock;
    duration.omission = Omission::other_form;
    return;
  }
}

void merge_views(const AlignedRuns& runs, std::span<FigureCandidate> line) {
  const bool has_speed = std::ranges::any_of(
      line, [](const FigureCandidate& one) { return is_compared(one) && is_speed_unit(one.reading.unit); });
  for (FigureCandidate& one : line) {
    if (has_speed && is_compared(one) && is_whole_count(one) && one.better == Better::more)
      one.omission = Omission::count;
  }
  const auto begins_scenario = [&](const FigureCandidate& one) {
    const bool is_result = is_compared(one) || one.omission == Omission::spread;
    return is_result && (!is_connecting_label(one.label) || !runs.lines[one.line].tokens[one.token].column.empty());
  };
  for (auto begin = line.begin(); begin != line.end();) {
    const auto end = std::find_if(begin + 1, line.end(), begins_scenario);
    keep_best_form(runs, {begin, end});
    merge_samples(runs, {begin, end});
    for (auto one = begin + 1; one != end; ++one) {
      if (is_connecting_label(one->label) && runs.lines[one->line].tokens[one->token].column.empty() &&
          begins_scenario(*begin))
        one->label = begin->label;
    }
    begin = end;
  }
}

}  // namespace setup
