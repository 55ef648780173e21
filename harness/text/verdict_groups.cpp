#include "harness/text/verdict_groups.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <tuple>

namespace harness {
namespace {

std::vector<std::string> alphanumeric_words(const std::string& text) {
  std::vector<std::string> words(1);
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) || byte >= 0x80) {
      words.back() += c;
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

using CauseKey = std::tuple<Shown, std::string, std::string>;

std::optional<CauseKey> cause_key(const Verdict& v) {
  const Shown word = shown_as(v);
  const bool has_values = v.base_median || v.head_median || v.pairs > 0;
  if (word == Shown::missing || word == Shown::incomparable || (has_values && word != Shown::failed))
    return std::nullopt;
  // The numbers in other notes are results, such as the factor that a calibration run showed.
  const bool is_error = word == Shown::failed || word == Shown::skipped;
  return CauseKey{word, v.series.lane, is_error ? message_pattern(v.note.text(), v.series.benchmark) : v.note.text()};
}

}  // namespace

std::string message_pattern(const std::string& message, const std::string& benchmark) {
  const std::vector<std::string> name = alphanumeric_words(benchmark);
  std::string pattern;
  for (const std::string& word : alphanumeric_words(message)) {
    const bool varies = std::isdigit(static_cast<unsigned char>(word[0])) || std::ranges::count(name, word) > 0;
    if (!varies || pattern.ends_with("exit code ")) pattern += word + " ";
  }
  return pattern;
}

std::vector<VerdictGroup> grouped_by_cause(std::span<const Verdict> verdicts) {
  constexpr std::size_t max_ungrouped = 3;
  std::map<CauseKey, std::vector<const Verdict*>> by_cause;
  for (const Verdict& v : verdicts) {
    if (const auto key = cause_key(v)) by_cause[*key].push_back(&v);
  }
  std::vector<VerdictGroup> groups;
  for (const Verdict& v : verdicts) {
    const auto key = cause_key(v);
    if (!key || by_cause[*key].size() <= max_ungrouped) {
      groups.push_back({&v, 0});
    } else if (by_cause[*key].front() == &v) {
      groups.push_back({&v, by_cause[*key].size() - 1});
    }
  }
  return groups;
}

std::string others_text(const VerdictGroup& group) {
  return group.others == 0 ? "" : " and " + std::to_string(group.others) + " more";
}

}  // namespace harness
