#include "harness/init/figure_places.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <regex>
#include <set>

#include "harness/init/line_pattern.h"
#include "harness/process/scripts/amounts.h"
#include "harness/process/scripts/figure_place.h"
#include "harness/process/scripts/table_units.h"
#include "harness/support/input_limits.h"
#include "harness/support/trimmed.h"

namespace setup {
namespace {

using namespace harness;
using Indices = std::vector<std::size_t>;

// A version or the unit of time in a column's title may change.
std::string column_pattern(const std::string& title, bool is_exact) {
  OutputLine line{tokens_of(title)};
  for (OutputToken& token : line.tokens) {
    if (is_exact || line.tokens.size() == 1) return title;
    if (!token.number && is_number_like(token)) token.text = "#";
    if (token.text != "min" && foreign_unit(token.text).kind == MetricKind::time && !token.number) token.text = "*";
  }
  return text_between(line, 0, line.tokens.size());
}

std::string without_unit(const std::string& title) {
  static const std::regex unit(R"((, *\S+| *[(\[][^()\[\]]+[)\]])$)");
  const std::string name = unit_in_title(title).empty() ? title : std::regex_replace(title, unit, "");
  return name.empty() ? title : name;
}

std::string joined_name(const std::string& outer, const std::string& inner) {
  return outer.empty() || inner.empty() ? outer + inner : outer + "/" + inner;
}

class PlaceFinder {
 public:
  PlaceFinder(const AlignedRuns& runs, std::span<const FigureCandidate> candidates)
      : runs_(runs), by_line_(runs.lines.size()) {
    for (const FigureCandidate& one : candidates) by_line_[one.line].push_back(one);
    for (std::size_t line = 0; line < runs.lines.size(); ++line) {
      LinePattern pattern(runs, line, by_line_[line]);
      ++loose_counts_[pattern.text(pattern.size())];
      pattern.make_all_literal();
      exact_patterns_.push_back(pattern.text(pattern.size()));
    }
  }

  FoundFigure describe(const FigureCandidate& one) const {
    const OutputLine& line = runs_.lines[one.line];
    FoundFigure found{{.unit = one.reading.unit}, one.reading, one.omission, one.follows_clock};
    PrintedNumbers::Figure& figure = found.figure;
    if (one.better != direction_of_unit(figure.unit)) figure.better = one.better;
    if (line.is_named_json) {
      figure.name = line.tokens[0].text;
      return found;
    }
    // If the label comes after the number, its first word isn't a unit.
    if (one.token == 0 && !one.duration && !Amount{one.reading}.is_measurement()) figure.unit = found.reading.unit = "";
    // A heading is more likely to last than a count or a mark that happens to differ between two sections.
    for (const bool relies_on_headings : {true, false}) {
      figure.place.reset();
      figure.name = name_in_line(one, place_in_line(one, relies_on_headings, figure));
      if (one.omission == Omission::warning || one.omission == Omission::unstable) break;  // Only its name is needed.
      const Indices rivals = lines_of(matching_lines(figure, runs_.lines));
      PrintedNumbers::Place place = figure.place.value_or(PrintedNumbers::Place());
      if (rivals.size() > 1 || figure.name.empty()) place_in_section(one.line, rivals, place, figure.name);
      if (rivals.size() == 1 && place.under.empty()) place.prefer = enclosing_heading(one.line);
      figure.place = place;
      if (figure.name.empty()) figure.name = is_speed_unit(figure.unit) ? "time" : "value";
      if (!number_if_repeated(one.line, rivals, figure)) break;
    }
    const std::vector<PlaceMatch> matches = find_placed_figure(figure, runs_.lines);
    if (matches.size() == 1 && matches[0].line == one.line) {
      found.reading = matches[0].reading;
    } else if (found.omission == Omission::none) {
      found.omission = Omission::ambiguous;
    }
    return found;
  }

  // Whether the line has only a name and a number, as in "parse: 12.4 ms".
  bool is_plain_line(std::size_t line) const {
    const LinePattern pattern(runs_, line, by_line_[line]);
    const std::vector<OutputToken>& tokens = runs_.lines[line].tokens;
    std::size_t changing = 0;
    for (std::size_t i = 0; i < tokens.size(); ++i) {
      const bool is_version = !tokens[i].number && std::ranges::count(tokens[i].text, '.') >= 2;
      changing += (!pattern.is_literal(i) && !is_version) || runs_.tokens[line][i].words_before > 0 ? 1U : 0U;
    }
    return changing == 1;
  }

 private:
  static Indices lines_of(const std::vector<PlaceMatch>& matches) {
    Indices lines;
    for (const PlaceMatch& match : matches) lines.push_back(match.line);
    return lines;
  }

  // Sets the figure's `line` and `column`, and returns the name of its row. A token only becomes literal if that rules
  // out another line. What follows the figure, such as a comparison with the fastest, is the last resort.
  std::string place_in_line(const FigureCandidate& one, bool relies_on_headings, PrintedNumbers::Figure& figure) const {
    const std::vector<OutputToken>& tokens = runs_.lines[one.line].tokens;
    const std::string title = one.duration ? "" : tokens[one.token].column;
    const auto is_like_own = [&](const OutputToken& token) {
      return !token.column.empty() && column_pattern(token.column, false) == column_pattern(title, false);
    };
    const std::string column =
        title.empty() ? "" : column_pattern(title, std::ranges::count_if(tokens, is_like_own) > 1);
    LinePattern start(runs_, one.line, by_line_[one.line]);
    start.mark_as_result(one.token);
    std::size_t short_end = start.label_end();
    if (column.empty()) {
      for (const std::size_t sample : one.further_samples) start.set_wildcard(sample, "{}");
      if (one.duration) start.set_wildcard(*one.duration, "{time}");
      start.set_wildcard(one.token, "{}");
      short_end = 1 + std::max({one.token, one.duration.value_or(0),
                                one.further_samples.empty() ? 0 : one.further_samples.back()});
    }
    const std::span<const OutputLine> block = relies_on_headings ? block_around(one.line) : runs_.lines;
    std::string row;
    std::size_t fewest = 0;
    for (const std::size_t end : {short_end, tokens.size()}) {
      LinePattern pattern = start;
      const auto count_in = [&](std::span<const OutputLine> lines, const LinePattern& tried) {
        const std::size_t matches = matching_lines({"", figure.unit, {{tried.text(end), column}}}, lines).size();
        return matches == 0 ? SIZE_MAX : matches;
      };
      const auto try_literal = [&](std::size_t token, std::span<const OutputLine> lines) {
        if (token >= end || !pattern.can_be_literal(token)) return;
        LinePattern tried = pattern;
        tried.set_wildcard(token, "");
        const bool is_nameless =
            token < pattern.label_end() &&
            (pattern.row_name(end).empty() || pattern.text(end).find_first_not_of(" #:{}") == std::string::npos);
        if (is_nameless || count_in(lines, tried) < count_in(lines, pattern)) pattern = tried;
      };
      for (std::size_t i = 0; i < end; ++i) {
        if (pattern.is_named_number(i)) try_literal(i, runs_.lines);
      }
      // A rank or a mark at the beginning is the most likely to change.
      for (std::size_t i = 2; i < end; ++i) try_literal(i, block);
      try_literal(1, block);
      try_literal(0, block);
      const std::size_t count = count_in(block, pattern);
      const std::string name = pattern.row_name(end == short_end ? std::min(end, tokens.size() - 1) : end);
      if (!figure.place || count < fewest || (row.empty() && column.empty() && !name.empty() && count == fewest)) {
        figure.place = PrintedNumbers::Place{pattern.text(end), column};
        fewest = count;
        row = name;
      }
      if (count == 1 && (!row.empty() || !column.empty())) break;
    }
    return row;
  }

  std::string name_in_line(const FigureCandidate& one, std::string row) const {
    const std::vector<FigureCandidate>& all = by_line_[one.line];
    const std::vector<OutputToken>& tokens = runs_.lines[one.line].tokens;
    const auto is_taken = [](const FigureCandidate& other) { return other.omission == Omission::none; };
    const bool is_alone = std::ranges::count_if(all, is_taken) == (is_taken(one) ? 1 : 0);
    if (!tokens[one.token].column.empty())
      return is_alone && !row.empty() ? row : joined_name(row, without_unit(one.label));
    // The name may follow the results, as in "read: 1.2 ms, write: 3.4 ms case: small".
    if (const std::string start = all[0].label + ": "; !is_alone && row.starts_with(start) && !one.label.empty())
      return joined_name(row.substr(start.size()), one.label);
    // The first label ends the row's name, as in "small: encode=1.2ms decode=3.4ms".
    const std::string &first_label = all[0].label, ending = ": " + first_label;
    const bool has_first_label = !first_label.empty() && row.ends_with(ending);
    if (has_first_label && (!is_alone || is_typical_label(first_label))) row.resize(row.size() - ending.size());
    const bool repeats_row =
        one.label.empty() || (!has_first_label && one.label == first_label && one.token <= all[0].token + 4 &&
                              row.find(one.label.substr(0, one.label.find(' '))) != std::string::npos);
    if (is_alone || repeats_row) return row;
    const bool is_own_scenario = !has_first_label && one.token > 0 && tokens[one.token - 1].text == ":" &&
                                 row == first_label && !is_typical_label(one.label) && is_taken(one);
    return is_own_scenario ? one.label : joined_name(row, one.label);
  }

  bool may_be_heading(std::size_t line, std::size_t below) const {
    const auto is_result = [&](const FigureCandidate& one) {
      return one.omission == Omission::none || one.omission == Omission::warning || one.omission == Omission::spread ||
             !runs_.tokens[line][one.token].is_stable;
    };
    return runs_.is_in_all_runs[line] && exact_patterns_[line].find_first_not_of(" #*=-:[]") != std::string::npos &&
           (std::ranges::none_of(by_line_[line], is_result) ||
            runs_.lines[line].indentation < runs_.lines[below].indentation);
  }

  // Returns the lines around this one that no heading separates from it.
  std::span<const OutputLine> block_around(std::size_t line) const {
    std::size_t begin = line, end = line + 1;
    while (begin > 0 && !may_be_heading(begin - 1, line)) --begin;
    while (end < runs_.lines.size() && !may_be_heading(end, line)) ++end;
    return std::span(runs_.lines).subspan(begin, end - begin);
  }

  // Returns the lines, the outermost first, that set `line` apart from the others that look like it. The `inner` lines
  // are the headings of a lower level.
  Indices headings_of(std::size_t line, const Indices& rivals, const std::set<std::size_t>& inner = {}) const {
    const auto own = std::size_t(std::ranges::find(rivals, line) - rivals.begin());
    if (own == rivals.size()) return {};
    const auto begin_of = [&](std::size_t rival) { return rival == 0 ? 0 : rivals[rival - 1] + 1; };
    // A line that comes before each of them, such as the titles of a table, doesn't help.
    const auto is_distinctive = [&](std::size_t heading) {
      bool has_others = false;
      for (std::size_t rival = 0; rival < rivals.size(); ++rival) {
        if (rival == own || (own == 0 && begin_of(rival) == rivals[rival])) continue;
        const auto begin = exact_patterns_.begin() + std::ptrdiff_t(begin_of(rival)),
                   end = exact_patterns_.begin() + std::ptrdiff_t(rivals[rival]);
        has_others = has_others || std::find(begin, end, exact_patterns_[heading]) == end;
      }
      return has_others || rivals.size() == 1;
    };
    const auto is_before_each = [&](std::size_t other) {
      return inner.contains(other) ||
             std::size_t(std::ranges::count(exact_patterns_, exact_patterns_[other])) >= rivals.size();
    };
    for (std::size_t heading = line; heading-- > begin_of(own);) {
      if (inner.contains(heading) || !may_be_heading(heading, line) || !is_distinctive(heading)) continue;
      Indices twins;
      std::set<std::size_t> siblings = inner;
      for (std::size_t other = 0; other < exact_patterns_.size(); ++other) {
        if (exact_patterns_[other] == exact_patterns_[heading]) twins.push_back(other);
      }
      for (std::size_t rival = 0; rival < rivals.size() && twins.size() > 1; ++rival) {
        std::size_t above = rivals[rival];
        while (above > begin_of(rival) && (!may_be_heading(above - 1, rivals[rival]) || is_before_each(above - 1)))
          --above;
        if (above > begin_of(rival)) siblings.insert(above - 1);
      }
      Indices headings = twins.size() > 1 ? headings_of(heading, twins, siblings) : Indices();
      headings.push_back(heading);
      return headings;
    }
    return own == 0 ? Indices() : headings_of(rivals[own - 1], rivals, inner);
  }

  void place_in_section(std::size_t line, const Indices& rivals, PrintedNumbers::Place& place,
                        std::string& name) const {
    const Indices headings = headings_of(line, rivals);
    std::string path;
    for (const std::size_t heading : headings) {
      place.under.push_back(heading_pattern(heading));
      path = joined_name(path, heading_name(heading));
    }
    name = joined_name(path, name);
    for (auto later = std::ranges::upper_bound(rivals, line); later != rivals.end() && place.until.empty(); ++later) {
      const Indices others = headings_of(*later, rivals);
      const auto next = std::ranges::upper_bound(others, line);
      if (next != others.end()) place.until = heading_pattern(*next);
    }
  }

  // Returns whether the figure needed a number.
  bool number_if_repeated(std::size_t line, const Indices& rivals, PrintedNumbers::Figure& figure) const {
    if (rivals.size() < 2 || !figure.place) return false;
    const Indices section = lines_of(matches_in_section(figure, runs_.lines));
    const auto own = std::ranges::find(section, line);
    if (section.size() < 2 || own == section.end()) return false;
    figure.place->nth = std::size_t(own - section.begin()) + 1;
    figure.place->of = section.size();
    if (figure.place->nth > 1) figure.name += " #" + std::to_string(figure.place->nth);
    return true;
  }

  // Returns the pattern of the heading under which the line is indented, or "".
  std::string enclosing_heading(std::size_t line) const {
    for (std::size_t above = line; above > 0 && !runs_.lines[above].starts_paragraph;) {
      --above;
      if (runs_.lines[above].indentation >= runs_.lines[line].indentation) continue;
      const bool is_right_aligned =
          !by_line_[above].empty() ||
          std::ranges::any_of(runs_.lines[line].tokens, [](const OutputToken& token) { return !token.column.empty(); });
      return is_right_aligned || !may_be_heading(above, line) ? "" : heading_pattern(above);
    }
    return "";
  }

  // A heading only keeps its numbers if it needs them.
  std::string heading_pattern(std::size_t line) const {
    const LinePattern pattern(runs_, line, by_line_[line]);
    const std::string loose = pattern.text(pattern.size());
    const auto twins = std::size_t(std::ranges::count(exact_patterns_, exact_patterns_[line]));
    const bool has_word = loose.find_first_not_of(" #*=-:[]()") != std::string::npos;
    return has_word && loose_counts_.at(loose) == twins ? loose : exact_patterns_[line];
  }

  // The details after a comma are left out, unless two headings only differ there.
  std::string heading_name(std::size_t line) const {
    const std::string& pattern = exact_patterns_[line];
    const std::string first_part = pattern.substr(0, pattern.find(", "));
    const bool is_enough =
        first_part == pattern || std::ranges::none_of(exact_patterns_, [&](const std::string& other) {
          return other != pattern && other.starts_with(first_part + ", ");
        });
    return tidy_name(trimmed(is_enough ? first_part : pattern, " #*=-:[]"), true);
  }

  const AlignedRuns& runs_;
  std::vector<std::vector<FigureCandidate>> by_line_;
  std::vector<std::string> exact_patterns_;          // by line, with every stable token as it is
  std::map<std::string, std::size_t> loose_counts_;  // how many lines have each pattern with all wildcards
};

// Returns "parse" for "Summary/parse #2".
std::string own_label_of(const std::string& name) {
  const std::string label = name.substr(name.rfind('/') + 1);
  return label.substr(0, label.rfind(" #"));
}

// A summary repeats a figure: it has the same label, and the same three or more digits in each run.
bool repeats(const FoundFigure& later, const AlignedToken& later_values, const FoundFigure& earlier,
             const AlignedToken& earlier_values) {
  constexpr double least_steps = 100;
  return earlier.omission == Omission::none && !later_values.is_stable && later_values.plain == earlier_values.plain &&
         later_values.fast == earlier_values.fast && later.reading.value >= least_steps * later.reading.step &&
         own_label_of(later.figure.name) == own_label_of(earlier.figure.name);
}

// The figures come first, so that a number that's left out doesn't take a name from them.
void make_figure_names_unique(std::vector<FoundFigure>& all) {
  std::set<std::string> names;
  for (const bool is_taken : {true, false}) {
    for (FoundFigure& found : all) {
      if ((found.omission == Omission::none) != is_taken) continue;
      constexpr std::size_t room_for_suffix = 100;
      std::string& name = found.figure.name;
      if (found.figure.place) name.resize(std::min(name.size(), longest_name - room_for_suffix));
      if (names.contains(name) && !is_taken && !found.figure.unit.empty()) name += " [" + found.figure.unit + "]";
      const std::string plain = name;
      for (int number = 2; !names.insert(name).second; ++number) name = plain + " #" + std::to_string(number);
    }
  }
}

}  // namespace

std::vector<FoundFigure> find_figures(std::span<const ScriptOutput> runs, bool takes_any) {
  constexpr std::size_t most_lines = 20'000, most_numbers = 3000;  // More than that is a log.
  if (std::size_t(std::ranges::count(runs.front().text, '\n')) > most_lines) return {};
  const AlignedRuns aligned = align_runs(runs);
  const std::vector<FigureCandidate> candidates = choose_figures(aligned, takes_any);
  if (candidates.size() > most_numbers) return {};
  const PlaceFinder finder(aligned, candidates);
  std::vector<FoundFigure> all;
  std::vector<std::size_t> lines;
  std::vector<AlignedToken> values;
  for (const FigureCandidate& one : candidates) {
    const bool is_sample = std::ranges::any_of(candidates, [&](const FigureCandidate& other) {
      return other.line == one.line && std::ranges::count(other.further_samples, one.token) > 0;
    });
    if (is_sample) continue;
    FoundFigure found = finder.describe(one);
    values.push_back(aligned.tokens[one.line][one.token]);
    for (std::size_t i = 0; i < all.size() && found.omission == Omission::none; ++i) {
      if (repeats(found, values.back(), all[i], values[i])) found.omission = Omission::other_form;
    }
    all.push_back(std::move(found));
    lines.push_back(one.line);
  }
  make_figure_names_unique(all);
  // A figure in a plain line needs no place, which keeps bench.toml short.
  const std::vector<ScriptFigure> by_name = script_figures(runs.front().text);
  for (std::size_t i = 0; i < all.size(); ++i) {
    PrintedNumbers::Figure& figure = all[i].figure;
    if (!figure.place || figure.better || !finder.is_plain_line(lines[i])) continue;
    const PrintedNumbers::Place& place = *figure.place;
    const bool needs_place =
        !place.column.empty() || !place.under.empty() || !place.until.empty() || !place.prefer.empty() || place.of > 0;
    const std::optional<Reading> named = find_reading(by_name, figure.name, figure.unit);
    if (!needs_place && named && named->value == all[i].reading.value) figure.place.reset();
  }
  return all;
}

}  // namespace setup
