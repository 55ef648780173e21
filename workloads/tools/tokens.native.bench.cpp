// Counts the tokens that four replicas of a model compute for 2,000 questions about 1,000 documents. Questions repeat
// as requests on the web do (question_trace.h). They go to LanguageModel::with_replicas(); with
// impl=plain, the replicas take turns, and no answer is kept.
//
// The tests' server stands in for the model, and does the counting. One character is a token. In both variants, each
// replica keeps the documents that it read last, like the prefix cache of vLLM; together, they hold a fifth of them.
#include <algorithm>
#include <array>
#include <list>

#include "harness/bench/bench.h"
#include "workloads/daa/question_trace.h"
#include "workloads/runtime/llm/language_model.h"
#include "workloads/runtime/llm/replica_router.h"
#include "workloads/runtime/llm/testing.h"
#include "workloads/tools/in_memory_folder.h"

namespace workloads::agents {
namespace {

constexpr std::size_t replicas = 4, documents = 1000, questions = 2000, replica_cache_tokens = 55'000;
constexpr std::uint32_t block_tokens = 200, max_document_blocks = 10;

std::string padded_text(std::string text, std::size_t tokens) {
  text.resize(tokens, '.');
  return text;
}

std::string answer_to(const std::string& question, std::size_t tokens) { return padded_text("re " + question, tokens); }

// The server's accounts.
struct TokenMeter {
  nlohmann::json answer(std::size_t replica, const nlohmann::json& request) {
    const std::string document = request["messages"][0]["content"], question = request["messages"][1]["content"];
    const std::string text = answer_to(question, std::stoul(question));
    std::list<std::string>& cache = caches.at(replica);
    const bool was_cached = cache.remove(document) > 0;
    cache.push_front(document);
    std::size_t cached_tokens = 0;
    cache.remove_if([&](const std::string& kept) { return (cached_tokens += kept.size()) > replica_cache_tokens; });
    transferred += document.size() + question.size() + text.size();
    computed += (was_cached ? 0 : document.size()) + question.size() + text.size();
    nlohmann::json response = FakeModelServer::says(text);
    response["is_kept"] = true;
    return response;
  }
  std::array<std::list<std::string>, replicas> caches;
  std::uint64_t transferred = 0, computed = 0;
};

// Asks one question at a time, so that the counts are exact.
Agent ask_all_questions(Context& self, std::vector<LanguageModel> models, std::size_t* correct) {
  std::size_t turn = 0;
  for (const swarm::Question& q : swarm::question_trace(questions, documents, 5, 0.7, 7)) {
    const std::size_t document_tokens = ((q.context * 7 + 4) % max_document_blocks + 1) * block_tokens;
    const std::string topic = std::to_string(q.context);
    const std::string question =
        padded_text(std::to_string(q.answer_tokens) + " " + topic + " " + std::to_string(q.number), q.question_tokens);
    const Prompt prompt{.said = {{"system", padded_text(topic, document_tokens)}, {"user", question}}};
    const LanguageModel& model = models[turn++ % models.size()];
    const Completion completion = co_await model.ask(self, prompt, std::chrono::minutes{1});
    *correct += std::size_t(completion.text == answer_to(question, q.answer_tokens));
  }
}

std::size_t count_tokens(bool saves, TokenMeter& meter) {
  meter = {};
  const InMemoryFolder folder;
  std::list<FakeModelServer> servers;
  ReplicaOptions all{.cache_tokens = replica_cache_tokens / bytes_per_token};  // These servers' tokens have one byte.
  for (std::size_t i = 0; i < replicas; ++i) {
    const auto answer = [&meter, i](const nlohmann::json& request) { return meter.answer(i, request); };
    all.urls.push_back(servers.emplace_back(answer).url());
  }
  System system({.workers = 1, .agents = 16});
  std::vector<LanguageModel> models;
  if (saves) {
    models.push_back(LanguageModel::with_replicas(system, all, {.answers = (folder.path / "answers").string()}));
  } else {
    for (const std::string& url : all.urls) models.emplace_back(system, ModelOptions{.url = url});
  }
  std::size_t correct = 0;
  system.spawn(ask_all_questions, models, &correct);
  system.run();
  return correct;
}

bench::Spec tokens_spec(bool saves) {
  return {.name = "daa/model_tokens",
          .clock = bench::Clock::wall,
          .metrics = {{.name = "tokens", .unit = "1", .exact = true, .primary = true},
                      {.name = "transferred_tokens", .unit = "1", .exact = true}},
          .impl = saves ? "own" : "plain",
          .make = [saves](const bench::Params&) -> std::unique_ptr<bench::Work> {
            const auto meter = std::make_shared<TokenMeter>();
            return bench::op([=] { return count_tokens(saves, *meter); })
                .metric("tokens", [meter] { return double(meter->computed); })
                .metric("transferred_tokens", [meter] { return double(meter->transferred); })
                .expect([](std::size_t correct) -> std::string {
                  return correct == questions ? "" : "only " + std::to_string(correct) + " answers were right";
                });
          }};
}

BENCH(tokens_spec(true));
BENCH(tokens_spec(false));

}  // namespace
}  // namespace workloads::agents
