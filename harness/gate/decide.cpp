#include "harness/gate/decide.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/gate/unsure.h"

namespace gate {

using harness::Exit;
using harness::Verdict;
using harness::VerdictKind;

std::vector<Exit> exits(std::span<const Verdict> verdicts, bool strict, bool fit) {
  std::set<Exit> found;
  if (!fit || verdicts.empty() || !withheld_by(verdicts, strict).empty()) found.insert(Exit::no_verdict);
  for (const Verdict& v : verdicts) {
    if (v.verdict == VerdictKind::failed) found.insert(Exit::benchmark);
    if (v.verdict == VerdictKind::slower && v.accepted.empty() && fit) found.insert(Exit::regression);
    if (v.verdict == VerdictKind::missing || v.verdict == VerdictKind::incomparable) found.insert(Exit::incomparable);
  }
  std::vector<Exit> ordered;
  for (const Exit exit : {Exit::benchmark, Exit::regression, Exit::incomparable, Exit::no_verdict}) {
    if (found.contains(exit)) ordered.push_back(exit);
  }
  if (ordered.empty()) ordered.push_back(Exit::ok);
  return ordered;
}

std::string counts(std::span<const Verdict> verdicts) {
  std::string text;
  using harness::Shown;
  for (const Shown word : {Shown::slower, Shown::failed, Shown::missing, Shown::incomparable, Shown::acknowledged,
                           Shown::faster, Shown::same, Shown::unsure, Shown::added, Shown::skipped}) {
    const auto n =
        std::count_if(verdicts.begin(), verdicts.end(), [&](const Verdict& v) { return shown_as(v) == word; });
    if (n > 0) text += fmt::format("{}{} {}", text.empty() ? "" : ", ", n, harness::text_of(word));
  }
  return text.empty() ? "nothing was compared" : text;
}

}  // namespace gate
