#include "harness/text/command_pair.h"

#include <gtest/gtest.h>

#include <cmath>
#include <optional>
#include <string>
#include <vector>

namespace harness {
namespace {

std::optional<std::string> headline_with_memory(VerdictKind memory) {
  Session session;
  session.kind = SessionKind::ab;
  session.base.emplace().label = "old";
  session.head.emplace().label = "new";
  std::vector<Verdict> verdicts(2);
  for (Verdict& verdict : verdicts) verdict.series.benchmark = command_pair_name("old", "new");
  verdicts[0].series.kind = MetricKind::bytes;
  verdicts[0].verdict = memory;
  verdicts[1].series.kind = MetricKind::time;
  verdicts[1].series.better = Better::less;
  verdicts[1].verdict = VerdictKind::slower;
  verdicts[1].change = std::log(3.0);
  return command_pair_headline(verdicts, session);
}

TEST(CommandPair, MemoryOnlyReplacesTheSentenceIfItHasChanged) {
  EXPECT_EQ(headline_with_memory(VerdictKind::same), "`new` takes 3.0 times as long as `old`");
  EXPECT_EQ(headline_with_memory(VerdictKind::unsure), "`new` takes 3.0 times as long as `old`");
  EXPECT_EQ(headline_with_memory(VerdictKind::slower), std::nullopt);
}

}  // namespace
}  // namespace harness
