#include "harness/init/figure_choice.h"

#include <algorithm>
#include <cmath>
#include <regex>
#include <span>

#include "harness/init/line_views.h"
#include "harness/process/scripts/amounts.h"
#include "harness/process/scripts/table_units.h"
#include "harness/support/lower_case.h"
#include "harness/support/trimmed.h"

namespace setup {
namespace {

using namespace harness;

// Returns the words between a number and the previous one, or the last colon.
std::string label_before(const OutputLine& line, std::size_t at) {
  if (!line.tokens[at].column.empty()) return line.tokens[at].column;
  std::size_t end = at;
  while (end > 0 && !line.tokens[end - 1].number && line.tokens[end - 1].text.find_first_of(":=(") == 0) --end;
  std::size_t begin = end;
  while (begin > 0 && !line.tokens[begin - 1].number && line.tokens[begin - 1].text.find_first_of(":,;") != 0) --begin;
  if (begin == 0 && end > 3 && line.tokens[0].text == "[" && line.tokens[2].text == "]") begin = 3;
  if (begin > 0 && begin < end) {
    const std::optional<Reading>& previous = line.tokens[begin - 1].number;
    if (previous && previous->unit == line.tokens[begin].text) ++begin;
  }
  std::string label = trimmed(text_between(line, begin, end), " '\"-/@~[]{}");
  if (label.find('(') == std::string::npos || label.find(')') == std::string::npos) label = trimmed(label, " ()");
  return label;
}

// Spreads follow the clock, too. The whole label has to name one, because "std::sort" and "error path" are scenarios.
bool is_spread_label(const std::string& label) {
  static const std::regex spread(
      R"((±|\+/-|σ|sd|std|dev|err|error|rme|moe|sem|cv|mad|iqr|variance|jitter|spread|margin( of error)?|)"
      R"(range \(min.*|(.*[ _])?(st(an)?d(ard)?\.?[ _-]?(dev(iation)?|err(or)?)|stdev))\.?([ _,]*[(\[]?(%|[mnu]?s|µs|μs|sec)[)\]]?)?)",
      std::regex::icase);
  static const std::regex with_mean("(mean|median|avg|average) *(±|\\+)", std::regex::icase);
  return label.size() < 80 && std::regex_match(label, spread) && !std::regex_search(label, with_mean);
}

bool is_maximum_label(const std::string& label) {
  static const std::regex maximum(R"((max(imum)?|worst|slowest)([ _]time)?([ _]*\(?[^ ]{1,3}\)?)?)", std::regex::icase);
  return std::regex_match(label, maximum);
}

// A warning, with the rest of its list, is only printed on some days.
std::vector<bool> warning_lines(const std::vector<OutputLine>& lines) {
  std::vector<bool> is_warning(lines.size());
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::vector<OutputToken>& tokens = lines[i].tokens;
    const std::string first = lower_case(tokens[tokens[0].text == "[" && tokens.size() > 1 ? 1 : 0].text);
    const bool is_item = first == "*" && !lines[i].starts_paragraph;
    is_warning[i] = first == "warning" || first == "warn" || (is_item && i > 0 && is_warning[i - 1]);
  }
  return is_warning;
}

bool follows_separator(const OutputLine& line, std::size_t at) {
  return line.tokens[at].starts_cell || at == 0 || line.tokens[at - 1].text.find_first_of(":=") == 0;
}

class FigureChooser {
 public:
  explicit FigureChooser(const AlignedRuns& runs) : runs_(runs) {
    const std::vector<bool> is_warning = warning_lines(runs.lines);
    for (std::size_t line = 0; line < runs.lines.size(); ++line) {
      for (std::size_t token = 0; token < runs.lines[line].tokens.size(); ++token) add(line, token, is_warning[line]);
    }
  }

  std::vector<FigureCandidate> choose(bool takes_any) {
    leave_out_logs();
    follow_peers();
    for_each_line([&](std::span<FigureCandidate> line) { divide_counts_by_durations(runs_, line); });
    let_clock_or_units_decide();
    leave_out_maxima();
    for_each_line([&](std::span<FigureCandidate> line) { merge_views(runs_, line); });
    leave_out_differences();
    leave_out_calibration();
    if (std::ranges::count(all_, Omission::none, &FigureCandidate::omission) == 0) take_what_remains(takes_any);
    for (FigureCandidate& one : all_) {
      if (one.omission == Omission::none && is_speed_unit(one.reading.unit) && one.reading.value == 0)
        one.omission = Omission::zero;
    }
    std::erase_if(all_,
                  [&](const FigureCandidate& one) { return one.omission != Omission::none && !is_worth_mention(one); });
    return all_;
  }

 private:
  const AlignedToken& values_of(const FigureCandidate& one) const { return runs_.tokens[one.line][one.token]; }
  const OutputLine& line_of(const FigureCandidate& one) const { return runs_.lines[one.line]; }

  void add(std::size_t line, std::size_t token, bool is_warning) {
    const std::optional<Reading>& number = runs_.lines[line].tokens[token].number;
    // Fractions and factors compare two figures, or one with a stored value.
    if (!number || number->unit == "%" || number->unit == "x") return;
    FigureCandidate one{line, token, *number, label_before(runs_.lines[line], token)};
    one.better = direction_by_clock(values_of(one), number->unit);
    one.follows_clock = one.better.has_value();
    if (!one.better) one.better = direction_of_unit(number->unit);
    if (is_warning) {
      one.omission = Omission::warning;
    } else if (!runs_.is_in_all_runs[line] || !values_of(one).is_in_all_runs) {
      one.omission = Omission::unstable;
    } else if (is_spread_label(one.label) || (!all_.empty() && is_end_of_range(all_.back(), one))) {
      one.omission = Omission::spread;
    } else if (foreign_unit(number->unit).kind == MetricKind::bytes) {
      one.omission = Omission::size;
    } else if (!(number->value >= 0)) {
      one.omission = std::isnan(number->value) ? Omission::zero : Omission::difference;
    }
    all_.push_back(std::move(one));
  }

  static bool is_end_of_range(const FigureCandidate& previous, const FigureCandidate& one) {
    return previous.line == one.line && previous.omission == Omission::spread && one.label.size() <= 3 &&
           previous.label.ends_with(')') && previous.label.find("min") != std::string::npos;
  }

  template <class Function>
  void for_each_line(const Function& function) {
    for (auto begin = all_.begin(); begin != all_.end();) {
      const auto end =
          std::find_if(begin, all_.end(), [&](const FigureCandidate& one) { return one.line != begin->line; });
      function(std::span(begin, end));
      begin = end;
    }
  }

  // On a busy machine, a measured number may miss the clock's factor. Less is enough if its column or its list follows.
  void follow_peers() {
    const auto distance_to_end = [&](const FigureCandidate& one) { return line_of(one).tokens.size() - one.token; };
    const auto is_peer = [&](const FigureCandidate& one, const FigureCandidate& other) {
      const std::string& column = line_of(one).tokens[one.token].column;
      if (column != line_of(other).tokens[other.token].column || one.reading.unit != other.reading.unit) return false;
      return !column.empty() || (one.reading.step == other.reading.step && one.reading.step < 1 &&
                                 (one.line == other.line || distance_to_end(one) == distance_to_end(other)));
    };
    for (FigureCandidate& one : all_) {
      const AlignedToken& values = values_of(one);
      if (one.omission != Omission::none || one.follows_clock || values.is_stable || values.fast.empty()) continue;
      const auto peer = std::ranges::find_if(
          all_, [&](const FigureCandidate& other) { return other.follows_clock && is_peer(one, other); });
      if (peer == all_.end()) continue;
      const auto [least_plain, most_plain] = std::ranges::minmax(values.plain);
      const auto [least_fast, most_fast] = std::ranges::minmax(values.fast);
      constexpr double least_factor = 1.5;
      one.follows_clock = peer->better == Better::less ? most_fast > least_factor * least_plain
                                                       : least_factor * least_fast < most_plain;
      if (one.follows_clock) one.better = peer->better;
    }
  }

  // JSON with names and values is meant for programs, so the other lines are a log.
  void leave_out_logs() {
    if (runs_.lines.empty() || !runs_.lines[0].is_named_json) return;
    for (FigureCandidate& one : all_) {
      if (!line_of(one).is_named_json) one.omission = Omission::log;
    }
  }

  void let_clock_or_units_decide() {
    bool any_follows = false, any_speed_varies = false;
    int following_speeds = 0, other_speeds = 0;
    for (const FigureCandidate& one : all_) {
      if (one.omission != Omission::none) continue;
      // A wrapper may print its own total, around a program with another clock.
      const bool counts = one.follows_clock && !is_summary_label(text_between(line_of(one), 0, one.token));
      any_follows = any_follows || counts;
      following_speeds += counts && is_speed_unit(one.reading.unit) ? 1 : 0;
      any_speed_varies = any_speed_varies || (is_speed_unit(one.reading.unit) && !values_of(one).is_stable);
    }
    const auto may_have_other_clock = [&](const FigureCandidate& one, std::span<const FigureCandidate> line) {
      return one.omission == Omission::none && is_speed_unit(one.reading.unit) && !values_of(one).is_stable &&
             std::ranges::none_of(line, &FigureCandidate::follows_clock);
    };
    for_each_line([&](std::span<FigureCandidate> line) {
      for (const FigureCandidate& one : line) other_speeds += may_have_other_clock(one, line) ? 1 : 0;
    });
    // If most speeds vary without following the clock, they have another one, and the few that followed were noise.
    const bool has_other_clock = other_speeds > following_speeds;
    for_each_line([&](std::span<FigureCandidate> line) {
      for (FigureCandidate& one : line) {
        if (one.omission != Omission::none || one.follows_clock) continue;
        const bool units_decide = !any_follows || (has_other_clock && may_have_other_clock(one, line));
        one.omission = units_decide ? omission_by_unit(one, line, any_speed_varies) : Omission::ignores_clock;
      }
    });
  }

  Omission omission_by_unit(const FigureCandidate& one, std::span<const FigureCandidate> line,
                            bool any_speed_varies) const {
    static const std::regex setting(
        R"((.* )?(limit|timeout|budget|target|threshold|deadline|was|previous|stored)( of| is)?)", std::regex::icase);
    if (line_of(one).is_named_json) return Omission::none;
    const bool is_set_apart = follows_separator(line_of(one), one.token), is_whole = one.reading.step >= 1;
    if (!is_speed_unit(one.reading.unit)) {
      const bool is_score = line.size() == 1 && is_set_apart && !is_whole && !one.reading.unit.empty() &&
                            one.token + 2 == line_of(one).tokens.size() && one.token > 0;
      return is_score ? Omission::none : Omission::no_unit;
    }
    if (!values_of(one).is_stable || one.duration) return Omission::none;
    const auto is_other_speed = [&](const FigureCandidate& other) {
      return &other != &one && is_speed_unit(other.reading.unit);
    };
    const bool is_stored = line_of(one).tokens[one.token].column.empty() && std::ranges::any_of(line, [&](auto& other) {
                             return is_other_speed(other) && !values_of(other).is_stable && other.label.empty() &&
                                    other.token == one.token + 1;
                           });
    const bool is_in_sentence =
        is_whole && !is_set_apart && (any_speed_varies || std::ranges::any_of(line, is_other_speed));
    return is_stored || is_in_sentence || std::regex_match(one.label, setting) ? Omission::constant : Omission::none;
  }

  // Beside a mean or a median, a maximum shows the spread.
  void leave_out_maxima() {
    constexpr std::size_t reach = 6;  // So many statistics may lie between them.
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (all_[i].omission != Omission::none || !is_maximum_label(all_[i].label)) continue;
      for (std::size_t j = i - std::min(i, reach); j < std::min(all_.size(), i + reach); ++j) {
        if (is_typical_label(all_[j].label)) all_[i].omission = Omission::spread;
      }
    }
  }

  // More saved time is better, so such a time would fail a gain. Its operands are compared anyway.
  void leave_out_differences() {
    static const std::regex saving("(.* )?(saved|savings?|saves|gained)", std::regex::icase);
    std::vector<const FigureCandidate*> earlier;
    for (FigureCandidate& one : all_) {
      if (one.omission != Omission::none || foreign_unit(one.reading.unit).kind != MetricKind::time) continue;
      const std::size_t count = earlier.size();
      if (std::regex_match(one.label, saving) ||
          (count >= 2 && is_difference(one, *earlier[count - 2], *earlier.back())))
        one.omission = Omission::difference;
      earlier.push_back(&one);
    }
  }

  bool is_difference(const FigureCandidate& one, const FigureCandidate& a, const FigureCandidate& b) const {
    constexpr double least_steps = 500;  // With fewer digits, it may be a coincidence.
    if (values_of(one).fast.empty() || !one.follows_clock || one.reading.value < least_steps * one.reading.step ||
        a.reading.unit != one.reading.unit || b.reading.unit != one.reading.unit || is_summary_label(a.label))
      return false;
    const double error = (one.reading.step + a.reading.step + b.reading.step) / 2;
    const auto fits = [&](double value, double x, double y) { return std::abs(std::abs(x - y) - value) <= error; };
    return !values_of(a).fast.empty() && !values_of(b).fast.empty() &&
           fits(one.reading.value, a.reading.value, b.reading.value) &&
           fits(values_of(one).fast[0], values_of(a).fast[0], values_of(b).fast[0]);
  }

  // A script that chooses its number of loops picks round ones, which jump.
  void leave_out_calibration() {
    const auto is_round = [](double value) {
      const double digit = value / std::pow(10, std::floor(std::log10(value)));
      return digit == std::round(digit) || std::exp2(std::round(std::log2(value))) == value;
    };
    const auto has_time = [](const FigureCandidate& one) {
      return one.omission == Omission::none && one.better == Better::less;
    };
    if (std::ranges::none_of(all_, has_time)) return;
    for (FigureCandidate& one : all_) {
      if (one.omission == Omission::none && one.follows_clock && one.better == Better::more && one.reading.step == 1 &&
          !is_speed_unit(one.reading.unit) && is_round(one.reading.value) &&
          std::ranges::all_of(values_of(one).fast, is_round))
        one.omission = Omission::count;
    }
  }

  void take_what_remains(bool takes_any) {
    for_each_line([&](std::span<FigureCandidate> line) {
      for (FigureCandidate& one : line) {
        const bool is_result = follows_separator(line_of(one), one.token) || one.reading.step < 1;
        const bool is_wanted = line_of(one).is_named_json || (takes_any && is_result && one.token > 0);
        if (is_wanted && (one.omission == Omission::size || one.omission == Omission::no_unit))
          one.omission = Omission::none;
      }
      merge_views(runs_, line);
    });
  }

  // Nobody misses a setting in a sentence, such as "best of 5" or "Blocks of 1 MB".
  bool is_worth_mention(const FigureCandidate& one) const {
    if (one.follows_clock || is_speed_unit(one.reading.unit)) return true;
    const bool is_set_apart = follows_separator(line_of(one), one.token) && one.token > 0;
    if (one.omission == Omission::size) return is_set_apart || !values_of(one).is_stable || has_figure_before(one);
    return is_set_apart && (!values_of(one).is_stable || one.reading.step < 1);
  }

  bool has_figure_before(const FigureCandidate& one) const {
    const std::span<const OutputToken> before(line_of(one).tokens.data(), one.token);
    return std::ranges::any_of(before,
                               [](const auto& token) { return token.number && is_speed_unit(token.number->unit); });
  }

  const AlignedRuns& runs_;
  std::vector<FigureCandidate> all_;
};

}  // namespace

std::string reason_for(Omission omission) {
  switch (omission) {
    case Omission::size:
      return "it's a size";
    case Omission::ignores_clock:
      return "it doesn't follow the clock";
    case Omission::constant:
      return "it looks like a setting or a stored value";
    case Omission::no_unit:
      return "it's neither a time nor a rate";
    case Omission::other_form:
      return "it repeats another figure";
    case Omission::count:
      return "it's a number of repetitions";
    case Omission::spread:
      return "it's a spread";
    case Omission::difference:
      return "it's a difference of other figures";
    case Omission::log:
      return "the results are in the JSON";
    case Omission::warning:
      return "it's part of a warning";
    case Omission::unstable:
      return "another run didn't print it";
    case Omission::zero:
      return "the value is 0, or not a number";
    case Omission::ambiguous:
      return "nothing tells it apart from another number";
    case Omission::none:
      break;
  }
  return "";
}

std::vector<FigureCandidate> choose_figures(const AlignedRuns& runs, bool takes_any) {
  return FigureChooser(runs).choose(takes_any);
}

std::string text_between(const OutputLine& line, std::size_t begin, std::size_t end) {
  std::string text;
  for (std::size_t i = begin; i < end; ++i)
    text += (line.tokens[i].follows_space && i > begin ? " " : "") + line.tokens[i].text;
  return text;
}

bool is_summary_label(const std::string& label) {
  static const std::regex summary(
      R"(^\W*(all )?(done|finished|completed?|elapsed|passed|took|built|real|user|sys|duration|total|(run|wall )?time)\b)",
      std::regex::icase);
  return std::regex_search(label, summary);
}

bool is_typical_label(const std::string& label) {
  static const std::regex typical(R"((^|[^a-z])(median|p50|mean|avg|average)($|[^a-z]))", std::regex::icase);
  return std::regex_search(label, typical);
}

}  // namespace setup
