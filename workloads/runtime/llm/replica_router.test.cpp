#include "workloads/runtime/llm/replica_router.h"

#include <gtest/gtest.h>

#include <set>

#include "workloads/runtime/llm/testing.h"
#include "workloads/runtime/testing.h"

namespace workloads::agents {
namespace {

Prompt about_document(char letter, const std::string& question = "Why?") {
  return {.said = {{"system", std::string(2000, letter)}, {"user", question}}};
}

TEST(ReplicaRouter, SpreadsDocumentsAndKeepsEachOnItsReplica) {
  ReplicaRouter router(3, 10'000);
  std::set<std::size_t> used;
  for (const char letter : {'a', 'b', 'c'}) {
    const std::size_t replica = router.choose(about_document(letter), 1);
    EXPECT_EQ(router.choose(about_document(letter, "When?"), 1), replica);
    used.insert(replica);
  }
  EXPECT_EQ(used.size(), 3U);
}

TEST(ReplicaRouter, AvoidsAFailedReplicaUntilItsPauseEnds) {
  ReplicaRouter router(2, 10'000);
  EXPECT_TRUE(router.record_failure(0, 50));
  EXPECT_FALSE(router.record_failure(0, 100));
  for (const char letter : {'a', 'b'}) EXPECT_EQ(router.choose(about_document(letter), 99), 1U);
  EXPECT_EQ(router.choose(about_document('c'), 100), 0U);
  router.record_failure(0, 300);
  router.record_failure(1, 200);
  EXPECT_EQ(router.choose(about_document('c'), 101), 1U);
}

struct ModelWithReplicas : testing::Test {
  static Agent ask_once(Context& self, LanguageModel model, char letter, std::string* result) {
    const Prompt prompt = about_document(letter);
    try {
      const Completion completion = co_await model.ask(self, prompt, forever);
      *result = completion.text;
    } catch (const ModelError& error) {
      *result = std::to_string(error.status);
    }
  }
  std::string ask(const LanguageModel& model, char letter) {
    std::string result;
    system.spawn(ask_once, model, letter, &result);
    system.run();
    return result;
  }
  LanguageModel model_with(const ModelOptions& options, Duration silence_limit = forever) {
    return LanguageModel::with_replicas(
        system, {.urls = {first.url(), second.url()}, .pause = forever, .silence_limit = silence_limit}, options);
  }
  nlohmann::json first_response = FakeModelServer::says("first"), second_response = FakeModelServer::says("second");
  FakeModelServer first{[this](const nlohmann::json&) { return first_response; }};
  FakeModelServer second{[this](const nlohmann::json&) { return second_response; }};
  System system{{.workers = 1, .agents = 4}};
};

TEST_F(ModelWithReplicas, SharesOneCacheAndAsksAnotherReplicaAfterAFailure) {
  const TemporaryFolder folder;
  const LanguageModel model = model_with({.tries = 1, .answers = folder.path + "/answers"});
  EXPECT_EQ(ask(model, 'a'), "first");
  first_response["status"] = 503;
  for (const char letter : {'b', 'c', 'd', 'e'}) EXPECT_EQ(ask(model, letter), "second");
  EXPECT_EQ(ask(model, 'a'), "first");
  EXPECT_EQ(first.requests().size(), 2U);
}

TEST_F(ModelWithReplicas, LeavesASilentReplica) {
  first_response = {{"status", 200}, {"body", ""}, {"is_open", true}};
  EXPECT_EQ(ask(model_with({.tries = 1}, std::chrono::milliseconds{20}), 'a'), "second");
}

TEST_F(ModelWithReplicas, AsksEachReplicaOnceInEachTry) {
  first_response["status"] = second_response["status"] = 503;
  EXPECT_EQ(ask(model_with({.tries = 2}), 'a'), "503");
  EXPECT_EQ(first.requests().size(), 2U);
  EXPECT_EQ(second.requests().size(), 2U);
}

TEST_F(ModelWithReplicas, DoesNotRepeatAWrongRequest) {
  first_response["status"] = 401;
  EXPECT_EQ(ask(model_with({}), 'a'), "401");
  EXPECT_TRUE(second.requests().empty());
}

TEST_F(ModelWithReplicas, ChecksEveryAddress) {
  EXPECT_THROW(LanguageModel::with_replicas(system, {}, {}), std::invalid_argument);
  EXPECT_THROW(model_with({.url = first.url()}), std::invalid_argument);
  EXPECT_THROW(LanguageModel::with_replicas(system, {.urls = {first.url(), "http://models.example"}}, {.key = "k"}),
               std::invalid_argument);
}

}  // namespace
}  // namespace workloads::agents
