#include "harness/init/aligned_runs.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <tuple>

#include "harness/process/scripts/amounts.h"

namespace setup {
namespace {

using harness::OutputLine;
using harness::OutputToken;

// Has the index of each element's counterpart in another sequence.
using Counterparts = std::vector<std::optional<std::size_t>>;

// Whole numbers without a unit of speed may be the sizes that distinguish rows.
std::string shape_of(const OutputLine& line, bool with_whole_numbers) {
  std::string shape;
  for (const OutputToken& token : line.tokens) {
    const bool is_kept = !token.number || (with_whole_numbers && token.number->step >= 1 && token.column.empty() &&
                                           !harness::is_speed_unit(token.number->unit));
    shape += (is_kept ? token.text : "#") + ' ';
  }
  return shape;
}

bool is_word(const OutputToken& token) {
  return token.text.size() > 1 || std::isalpha(static_cast<unsigned char>(token.text[0])) != 0;
}

int likeness_of(const OutputToken& a, const OutputToken& b) {
  if (a.number && b.number) return a.column == b.column && harness::converted(*b.number, a.number->unit) ? 3 : 2;
  return !a.number && !b.number && a.text == b.text ? (is_word(a) ? 3 : 1) : 0;
}

// This is the longest common subsequence, in which any two numbers may be a pair.
Counterparts align_tokens(const std::vector<OutputToken>& a, const std::vector<OutputToken>& b) {
  std::vector<std::vector<int>> best(a.size() + 1, std::vector<int>(b.size() + 1));
  for (std::size_t i = a.size(); i-- > 0;) {
    for (std::size_t j = b.size(); j-- > 0;)
      best[i][j] = std::max({best[i + 1][j], best[i][j + 1], best[i + 1][j + 1] + likeness_of(a[i], b[j])});
  }
  Counterparts counterparts(a.size());
  for (std::size_t i = 0, j = 0; i < a.size() && j < b.size();) {
    if (const int likeness = likeness_of(a[i], b[j]); likeness > 0 && best[i][j] == best[i + 1][j + 1] + likeness) {
      counterparts[i++] = j++;
    } else {
      ++(best[i][j] == best[i + 1][j] ? i : j);
    }
  }
  return counterparts;
}

// Returns the fraction of tokens that two lines share, or 0 if they have no word in common.
double similarity_of(const OutputLine& a, const OutputLine& b) {
  const Counterparts counterparts = align_tokens(a.tokens, b.tokens);
  double shared = 0;
  bool shares_word = false;
  for (std::size_t i = 0; i < counterparts.size(); ++i) {
    if (!counterparts[i]) continue;
    const OutputToken &own = a.tokens[i], &other = b.tokens[counterparts[i].value_or(0)];
    // An equal number in the name, as in "sort 100", outweighs a mark that has changed.
    const bool is_in_name = own.number && i > 0 && !a.tokens[i - 1].number && is_word(a.tokens[i - 1]);
    shared += is_in_name && own.text == other.text ? 2.5 : 1;
    shares_word = shares_word || (!own.number && is_word(own));
  }
  return shares_word ? 2 * shared / double(a.tokens.size() + b.tokens.size()) : 0;
}

void pair_similar_lines(const std::vector<OutputLine>& a, const std::vector<OutputLine>& b,
                        Counterparts& counterparts) {
  constexpr double least_similarity = 0.6;
  constexpr std::size_t most_candidates = 100;  // This keeps a long log from taking quadratic time.
  // Lines that are equal in both runs, such as headings, divide the output into sections, which are named after them.
  std::vector<std::size_t> section_in_a(a.size()), section_in_b(b.size()), open;
  std::vector<bool> is_taken(b.size());
  for (std::size_t i = 0; i < a.size(); ++i) {
    const std::optional<std::size_t> j = counterparts[i];
    if (!j) continue;
    is_taken[*j] = true;
    if (std::ranges::equal(a[i].tokens, b[*j].tokens, {}, &OutputToken::text, &OutputToken::text))
      section_in_a[i] = section_in_b[*j] = i + 1;
  }
  for (std::vector<std::size_t>* sections : {&section_in_a, &section_in_b}) {
    for (std::size_t i = 1; i < sections->size(); ++i) {
      if ((*sections)[i] == 0) (*sections)[i] = (*sections)[i - 1];
    }
  }
  for (std::size_t j = 0; j < b.size(); ++j) {
    if (!is_taken[j]) open.push_back(j);
  }
  for (std::size_t i = 0; i < a.size() && !open.empty(); ++i) {
    if (counterparts[i]) continue;
    const auto rank_of = [&](std::size_t j) {
      const double similarity = similarity_of(a[i], b[j]);
      return std::tuple(similarity >= least_similarity, section_in_a[i] == section_in_b[j], similarity);
    };
    const auto end = open.begin() + std::ptrdiff_t(std::min(open.size(), most_candidates));
    const auto best = std::ranges::max_element(open.begin(), end, {}, rank_of);
    if (!std::get<0>(rank_of(*best))) continue;
    counterparts[i] = *best;
    open.erase(best);
  }
}

Counterparts align_lines(const std::vector<OutputLine>& a, const std::vector<OutputLine>& b) {
  std::map<std::string, std::pair<std::vector<std::size_t>, std::vector<std::size_t>>> by_shape;
  for (std::size_t i = 0; i < a.size(); ++i) by_shape[shape_of(a[i], false)].first.push_back(i);
  for (std::size_t j = 0; j < b.size(); ++j) by_shape[shape_of(b[j], false)].second.push_back(j);
  const auto sorted_by_numbers = [](const std::vector<std::size_t>& indices, const std::vector<OutputLine>& lines) {
    std::multimap<std::string, std::size_t> sorted;
    for (const std::size_t i : indices) sorted.emplace(shape_of(lines[i], true), i);
    return sorted;
  };
  Counterparts counterparts(a.size());
  for (const auto& entry : by_shape) {
    const auto& [of_a, of_b] = entry.second;
    if (of_a.size() != of_b.size()) continue;
    const auto sorted_a = sorted_by_numbers(of_a, a), sorted_b = sorted_by_numbers(of_b, b);
    const bool have_same_numbers =
        std::ranges::equal(sorted_a, sorted_b, [](const auto& x, const auto& y) { return x.first == y.first; });
    auto x = sorted_a.begin(), y = sorted_b.begin();
    for (std::size_t k = 0; k < of_a.size(); ++k, ++x, ++y)
      counterparts[have_same_numbers ? x->second : of_a[k]] = have_same_numbers ? y->second : of_b[k];
  }
  pair_similar_lines(a, b, counterparts);
  return counterparts;
}

void add_counterpart(const OutputLine& line, const OutputLine& other, bool has_fast_clock,
                     std::vector<AlignedToken>& aligned) {
  const Counterparts counterparts = align_tokens(line.tokens, other.tokens);
  std::size_t next_own = 0, next_other = 0;
  for (std::size_t i = 0; i < aligned.size(); ++i) {
    AlignedToken& token = aligned[i];
    const std::optional<std::size_t> j = counterparts[i];
    if (!j) {
      token.is_stable = token.is_in_all_runs = false;
      continue;
    }
    const std::size_t own_gap = i - next_own, other_gap = *j - next_other;
    token.words_before = std::max(token.words_before, other_gap - std::min(own_gap, other_gap));
    next_own = i + 1;
    next_other = *j + 1;
    const std::optional<harness::Reading>&own = line.tokens[i].number, &others = other.tokens[*j].number;
    if (!own || !others) continue;
    // The word after a count may be in the singular.
    const bool has_unit = harness::Amount{*own}.is_measurement();
    std::optional<harness::Reading> value = has_unit ? harness::converted(*others, own->unit) : others;
    if (value && harness::has_point_for_thousands(*own, *value) &&
        harness::foreign_unit(own->unit).better == harness::Better::more)
      value->value /= 1000;
    if (value) (has_fast_clock ? token.fast : token.plain).push_back(value->value);
    token.is_in_all_runs = token.is_in_all_runs && value;
    token.is_stable = token.is_stable && value && value->value == own->value;
  }
}

}  // namespace

AlignedRuns align_runs(std::span<const ScriptOutput> runs) {
  AlignedRuns aligned{harness::output_lines(runs.front().text), {}, {}};
  aligned.is_in_all_runs.assign(aligned.lines.size(), true);
  for (const OutputLine& line : aligned.lines) {
    std::vector<AlignedToken>& tokens = aligned.tokens.emplace_back(line.tokens.size());
    for (std::size_t i = 0; i < tokens.size(); ++i) {
      if (const auto& number = line.tokens[i].number) tokens[i].plain.push_back(number->value);
    }
  }
  for (const ScriptOutput& run : runs.subspan(1)) {
    const std::vector<OutputLine> others = harness::output_lines(run.text);
    const Counterparts counterparts = align_lines(aligned.lines, others);
    for (std::size_t i = 0; i < aligned.lines.size(); ++i) {
      if (const std::optional<std::size_t> j = counterparts[i]) {
        add_counterpart(aligned.lines[i], others[*j], run.has_fast_clock, aligned.tokens[i]);
      } else {
        aligned.is_in_all_runs[i] = false;
      }
    }
  }
  return aligned;
}

}  // namespace setup
