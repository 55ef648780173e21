#include "harness/gate/decide.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/model/uncompared.h"

namespace gate {

using harness::Shown, harness::Verdict;

std::string counts(std::span<const Verdict> verdicts, const char* accepted) {
  std::string text;
  const auto add = [&](const std::string& word, const auto& matches) {
    const auto n = std::ranges::count_if(verdicts, matches);
    if (n > 0) text += fmt::format("{}{} {}", text.empty() ? "" : ", ", n, word);
  };
  for (const Shown word : {Shown::slower, Shown::failed, Shown::missing, Shown::incomparable, Shown::acknowledged,
                           Shown::faster, Shown::same, Shown::unsure, Shown::added, Shown::skipped}) {
    add(word == Shown::acknowledged ? accepted : harness::text_of(word),
        [&](const Verdict& v) { return shown_as(v) == word && !is_repaired(v); });
  }
  add(harness::repaired_word, harness::is_repaired);
  return text.empty() ? "nothing was compared" : text;
}

}  // namespace gate
