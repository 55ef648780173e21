#include "harness/text/verdict_groups.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <tuple>

#include "harness/model/benchmark_family.h"
#include "harness/text/effect_text.h"
#include "harness/text/printable_text.h"
#include "harness/text/rate.h"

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

struct GroupKey {
  Shown word;
  std::string lane, shared_text, metric = {}, impl = {};
  bool is_family = false;

  auto operator<=>(const GroupKey&) const = default;
};

std::optional<GroupKey> family_key(const Verdict& v) {
  const Shown word = shown_as(v);
  const bool shows_change = word == Shown::slower || word == Shown::acknowledged || word == Shown::faster ||
                            word == Shown::unsure || (word == Shown::same && v.allocations);
  if (!shows_change || !v.change || !v.base_median) return std::nullopt;
  return GroupKey{word, v.series.lane, family_pattern(v.series.benchmark), v.series.metric, v.series.impl, true};
}

std::optional<GroupKey> cause_key(const Verdict& v) {
  const Shown word = shown_as(v);
  const bool has_values = v.base_median || v.head_median || v.pairs > 0;
  if (word == Shown::missing || word == Shown::incomparable || (has_values && word != Shown::failed))
    return std::nullopt;
  // The numbers in other notes are results, such as the factor that a calibration run showed.
  const bool is_error = word == Shown::failed || word == Shown::skipped;
  return GroupKey{word, v.series.lane, is_error ? message_pattern(v.note.text(), v.series.benchmark) : v.note.text()};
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

std::vector<VerdictGroup> grouped_rows(std::span<const Verdict> verdicts, bool folds_families) {
  constexpr std::size_t min_failures = 4;
  const auto key_of = [&](const Verdict& v) {
    return cause_key(v).or_else([&] { return folds_families ? family_key(v) : std::nullopt; });
  };
  std::map<GroupKey, std::vector<const Verdict*>> members;
  for (const Verdict& v : verdicts) {
    if (const auto key = key_of(v)) members[*key].push_back(&v);
  }
  std::vector<VerdictGroup> groups;
  for (const Verdict& v : verdicts) {
    const auto key = key_of(v);
    if (!key || members[*key].size() < (key->is_family ? min_family_size : min_failures)) {
      groups.push_back({&v, 0});
      continue;
    }
    const std::vector<const Verdict*>& all = members[*key];
    if (all.front() != &v) continue;
    groups.push_back({&v, all.size() - 1});
    if (!key->is_family) continue;
    // Unsure members may have moved either way, and then the slowest one matters.
    const auto how_bad = [](const Verdict* member) {
      const bool is_gain = *member->change < 0 && shown_as(*member) != Shown::faster;
      return is_gain ? -size_of_effect(*member) : size_of_effect(*member);
    };
    groups.back().first = std::ranges::max(all, {}, how_bad);
    groups.back().least_changed = std::ranges::min(all, {}, how_bad);
  }
  return groups;
}

std::string family_range_text(const VerdictGroup& group) {
  if (group.least_changed == nullptr) return "";
  const auto change_of = [](const Verdict* v) { return change_text(*v->change, *v); };
  return visible_name(family_pattern(group.first->series.benchmark)) + " ranges from " +
         change_of(group.least_changed) + " to " + change_of(group.first);
}

std::string others_text(const VerdictGroup& group) {
  return group.others == 0 ? "" : " and " + std::to_string(group.others) + " more";
}

}  // namespace harness
