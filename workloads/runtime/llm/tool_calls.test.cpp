#include "workloads/runtime/llm/tool_calls.h"

#include <gtest/gtest.h>

namespace {

using namespace workloads::agents;

// With a single worker, the tool runs to completion before the waiting agent is resumed.
TEST(ToolCalls, KeepResultsThatFinishedBeforeDismissal) {
  System system({.workers = 1});
  std::vector<ToolCalls::Result> results;
  system.spawn([&](Context& self) -> Agent {
    const Address caller = self.address();
    const auto cancel = [&system, caller] {
      system.dismiss(caller);
      return 5;
    };
    const auto canceller = std::make_shared<const Tool>(tool("cancel", "", cancel));
    ToolCalls calls(self);
    calls.begin(0, canceller, "{}", "", nobody);
    results = co_await calls.next(forever);
  });
  system.run();
  ASSERT_EQ(results.size(), 1u);
  EXPECT_EQ(results[0].text, "5");
}

}  // namespace
