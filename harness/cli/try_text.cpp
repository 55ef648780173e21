#include "harness/cli/try_text.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/text/gain_text.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/utf8.h"

namespace cli {
namespace {

using namespace harness;

constexpr const char* best_so_far = "in the best version so far";

std::string kept_text(const referee::TryResult& result) {
  const Idea& idea = result.idea;
  const Verdict& v = result.verdict;
  const std::string name = changed_name(v.series);
  if (!idea.change) return fmt::format("{} is better than {}", name, best_so_far);  // one of the two values is 0
  std::string text = name + " " + change_in_words({*idea.change, idea.lo, idea.hi}, v, best_so_far);
  if (idea.total && idea.best != idea.start) text += ", and " + change_in_words({*idea.total}, v, "at the start");
  return text;
}

std::string dropped_text(const referee::TryResult& result) {
  const Idea& idea = result.idea;
  const Verdict& v = result.verdict;  // for the benchmark that became slower, if that's the reason
  const std::optional<double> change = referee::relative_change(v.change, v);
  const std::string name = changed_name(v.series) + " ";
  if (!change && idea.reason.empty()) return fmt::format("{}is worse than {}", name, best_so_far);
  if (!change || runs_unchanged_code(v)) return idea.reason;
  if (!idea.reason.empty()) return fmt::format("{}: {}{}", idea.reason, name, change_in_words({*change}, v));
  std::string text = name + change_in_words({*change, idea.lo, idea.hi}, v);
  if (idea.lo.value_or(0) > 0) return text;
  if (idea.hi.value_or(0) < 0)
    return fmt::format("{}, and less than {:g} % isn't worth keeping", text, 100 * idea.least);
  return "no difference: " + text;
}

std::string undecided_text(const referee::TryResult& result) {
  const Idea& idea = result.idea;
  const Verdict& v = result.verdict;
  if (!idea.change) return idea.reason;
  return fmt::format("{} {} after {}: {}", changed_name(v.series), change_in_words({*idea.change, idea.lo, idea.hi}, v),
                     number_of(std::size_t(idea.pairs), "pair"), idea.reason);
}

std::string other_changes_text(const std::vector<Verdict>& other_changes) {
  const Verdict& v = other_changes[0];
  const double change = referee::relative_change(v.change, v).value_or(0);
  std::string text = changed_name(v.series) + " " + change_in_words({change}, v);
  if (change > 0) text += v.accepted.empty() ? ", which is within its tolerance" : ", as accepted";
  return other_changes.size() == 1 ? text : fmt::format("{}; {} more changed", text, other_changes.size() - 1);
}

// Keeps the first line, which names the failure, and the first line that contains "error:". The JSON and the journal
// have the full text.
std::string broken_text(const Idea& idea) {
  std::istringstream lines(idea.reason);
  std::string first, line;
  std::getline(lines, first);
  while (std::getline(lines, line)) {
    if (line.find("error:") != std::string::npos) return fmt::format("{}\n         {}", first, line);
  }
  return first;
}

std::string nothing_to_try_reason(const Idea& idea) {
  return idea.reason.empty() ? "your files are the best version so far; change something first" : idea.reason;
}

std::string text_of_answer(const referee::TryResult& result) {
  switch (result.idea.answer) {
    case Answer::kept:
      return kept_text(result);
    case Answer::dropped:
      return dropped_text(result);
    case Answer::undecided:
      return undecided_text(result);
    default:
      return broken_text(result.idea);
  }
}

}  // namespace

std::string answer_text(const referee::TryResult& result) {
  const Idea& idea = result.idea;
  std::string text = idea.answer == Answer::none ? "nothing to try: " + nothing_to_try_reason(idea)
                                                 : fmt::format("{:<8} {}", idea.answer.text(), text_of_answer(result));
  const bool has_room = idea.answer != Answer::broken && result.pick.empty();  // keep the answer to three lines
  if (has_room && !result.other_changes.empty()) text += "\nalso     " + other_changes_text(result.other_changes);
  if (!result.newer_best.empty()) {
    text += fmt::format(
        "\nmoved    the best version is now {}{}; to go on from there: {}", short_commit(result.newer_best),
        result.newer_best_words.empty() ? "" : " (" + short_words(result.newer_best_words) + ")", result.merge);
    if (!result.pick.empty()) text += "\n         then, to try this idea again on top of it: " + result.pick;
  }
  return visible_lines(text) + "\n";
}

std::string short_words(const std::string& words) {
  const std::string first_line = words.substr(0, words.find('\n'));
  constexpr std::size_t max_columns = 100;
  return first_columns(first_line, max_columns) == first_line
             ? first_line
             : std::string(first_columns(first_line, max_columns - 3)) + "...";
}

nlohmann::json json_of(const Idea& idea) {
  nlohmann::json out = {
      {"answer", idea.answer}, {"idea", idea.words},           {"reason", idea.reason}, {"benchmark", idea.benchmark},
      {"pairs", idea.pairs},   {"commit", idea.commit},        {"best", idea.best},     {"start", idea.start},
      {"least", idea.least},   {"started_ns", idea.started_ns}};
  const auto add = [&](const char* key, const auto& value) {
    out[key] = value ? nlohmann::json(*value) : nlohmann::json(nullptr);
  };
  add("change", idea.change);
  add("lo", idea.lo);
  add("hi", idea.hi);
  add("total", idea.total);
  add("total_lo", idea.total_lo);
  add("total_hi", idea.total_hi);
  add("ended_ns", idea.ended_ns);
  add("session", idea.session);
  return out;
}

}  // namespace cli
