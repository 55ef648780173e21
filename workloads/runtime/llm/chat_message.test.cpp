#include <gtest/gtest.h>

#include <optional>
#include <string_view>

#include "workloads/runtime/agents/typed.h"
#include "workloads/runtime/llm/language_model.h"

namespace {

using namespace workloads::agents;

TEST(SavedChatMessage, IsReadDespiteItsEarlierTypeName) {
  using namespace std::string_view_literals;
  const auto saved = "\xf6\x4a\xe5\x04\xca\x34\xd6\xbc\x04user\x02hi\0\0\0\0"sv;
  const std::optional<ChatMessage> message = unpack_state<ChatMessage>(saved, "record", "chat");
  ASSERT_TRUE(message.has_value());
  EXPECT_EQ(message->role, "user");
  EXPECT_EQ(message->text, "hi");
}

}  // namespace
