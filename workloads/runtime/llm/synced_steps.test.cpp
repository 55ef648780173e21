// Tests when a conversation waits for the disk. SQLite's calls reach the functions below instead of the C library's.
#include <gmock/gmock.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "workloads/runtime/llm/conversation.h"
#include "workloads/runtime/llm/testing.h"
#include "workloads/runtime/testing.h"

namespace {

std::atomic<int> sync_count{0};

}  // namespace

extern "C" int fsync(int file) {
  ++sync_count;
  return int(syscall(SYS_fsync, file));
}
extern "C" int fdatasync(int file) {
  ++sync_count;
  return int(syscall(SYS_fdatasync, file));
}

namespace {

using namespace workloads::agents;

TEST(SyncedSteps, PrecedeOnlyToolsThatAreNotRepeatable) {
  const FakeModelServer server([](const nlohmann::json& request) {
    sync_count = 0;
    const nlohmann::json& last = request["messages"].back();
    if (last["role"] != "user") return FakeModelServer::says("Done.");
    return FakeModelServer::calls({{last["content"].get<std::string>(), "{}"}});
  });
  std::vector<bool> was_synced;
  ConversationOptions options;
  for (const std::string name : {"look", "order"}) {
    Tool& added = options.tools.emplace_back();
    added.definition = {name, "", R"({"type":"object"})"};
    added.plan.repeatable = name == "look";
    added.call = [&was_synced](Context&, const std::string&) -> Task<std::string> {
      was_synced.push_back(sync_count > 0);
      co_return "done";
    };
  }
  const workloads::TemporaryFolder folder;
  System system({.records = folder.path + "/agents.db"});
  const LanguageModel model(system, {.url = server.url()});
  system.spawn({.record = "tea"}, [&](Context& self) -> Agent {
    Conversation conversation(self, model, options);
    for (const char* name : {"look", "order", "look", "order"}) co_await conversation.ask(name);
  });
  system.run();
  EXPECT_THAT(was_synced, testing::ElementsAre(false, true, false, true));
}

}  // namespace
