#include "workloads/runtime/remote/question_tracker.h"

#include <gmock/gmock.h>

namespace {

using namespace workloads::agents;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr Address name = 20'000, asker = 7;
constexpr std::uint64_t poll_interval_ns = QuestionTracker::look_every_ns;

// Records everything that the tracker sends.
struct RecordingTransport : QuestionTracker::Transport {
  bool ask(const Question& question, const RemoteAgent& member) override {
    lines.push_back(question.body + " to " + std::to_string(member.process) + "." + std::to_string(member.agent));
    return question.body != "too large";
  }
  bool ask_anyone(const Question& question) override {
    lines.push_back(question.body + " to anyone");
    return true;
  }
  void seek(Address) override { lines.push_back("who?"); }
  void look_for(ProcessId process) override { lines.push_back("alive " + std::to_string(process) + "?"); }
  bool is_waiting(Address) override { return waits; }
  void give_up(Address, Address, std::uint64_t ticket) override {
    lines.push_back("no answer to " + std::to_string(ticket));
  }
  std::vector<std::string> take() { return std::exchange(lines, {}); }
  std::vector<std::string> lines;
  bool waits = true;
};

class QuestionTrackerTest : public testing::Test {
 protected:
  void ask(const std::string& body, std::uint64_t until_ns = ~std::uint64_t(0)) {
    auto question = std::make_unique<Question>(Kind::question, asker, name, ++ticket, body);
    question->until_ns = until_ns;
    tracker.ask(std::move(question));
  }
  void run_poll() { tracker.look(now_ns += poll_interval_ns); }
  std::uint64_t ticket = 0, now_ns = 0;
  RecordingTransport log;
  QuestionTracker tracker{log};
};

TEST_F(QuestionTrackerTest, DistributesQuestionsRoundRobin) {
  ask("a");
  ask("b");
  EXPECT_THAT(log.take(), ElementsAre("who?"));
  tracker.found(name, {1, 4});
  tracker.found(name, {2, 5});
  tracker.found(name, {1, 4});
  EXPECT_THAT(log.take(), ElementsAre("a to 1.4", "b to 1.4"));
  for (const char* body : {"c", "d", "e"}) ask(body);
  EXPECT_THAT(log.take(), testing::UnorderedElementsAre("c to 1.4", "d to 2.5", "e to 1.4"));
}

TEST_F(QuestionTrackerTest, LetsTheServerPickIfNoAgentHasTheName) {
  ask("a");
  tracker.nobody_has(name);
  ask("b");
  EXPECT_THAT(log.take(), ElementsAre("who?", "a to anyone", "who?"));
}

TEST_F(QuestionTrackerTest, TracksAQuestionThatANewOwnerTook) {
  ask("a");
  tracker.nobody_has(name);
  for (int i = 0; i < 5; ++i) run_poll();
  tracker.is_taken(asker, 1, {3, 4});
  run_poll();
  EXPECT_THAT(log.take(), ElementsAre("who?", "a to anyone", "alive 3?"));
}

TEST_F(QuestionTrackerTest, ResendsUndeliveredQuestions) {
  tracker.found(name, {1, 4});
  tracker.found(name, {2, 5});
  ask("a");
  tracker.is_undelivered(name, asker, 1);
  EXPECT_THAT(log.take(), ElementsAre("a to 1.4", "a to 2.5"));
  tracker.is_undelivered(name, asker, 1);
  EXPECT_THAT(log.take(), ElementsAre("who?"));
  tracker.nobody_has(name);
  tracker.is_undelivered(name, asker, 1);
  EXPECT_THAT(log.take(), ElementsAre("a to anyone", "no answer to 1"));
}

TEST_F(QuestionTrackerTest, ResendsAQuestionWhoseRefusalComesLate) {
  tracker.found(name, {1, 4});
  tracker.found(name, {2, 5});
  ask("a");
  for (int i = 0; i < 3; ++i) run_poll();
  log.take();
  tracker.is_undelivered(name, asker, 1);
  EXPECT_THAT(log.take(), ElementsAre("a to 2.5"));
}

TEST_F(QuestionTrackerTest, GivesUpAfterThreeMissedPolls) {
  tracker.found(name, {1, 4});
  ask("a");
  ask("b");
  tracker.is_answered(asker, 2);
  log.take();
  run_poll();
  EXPECT_THAT(log.take(), IsEmpty()) << "most answers come before";
  for (int i = 0; i < 2; ++i) {
    run_poll();
    for (int twice = 0; twice < 2; ++twice) tracker.is_missing(1);
    EXPECT_THAT(log.take(), ElementsAre("alive 1?"));
  }
  run_poll();
  tracker.is_there(1);  // The process came back in time.
  log.take();
  for (int i = 0; i < 3; ++i) {
    EXPECT_THAT(log.take(), IsEmpty());
    run_poll();
    log.take();
    tracker.is_missing(1);
  }
  EXPECT_THAT(log.take(), ElementsAre("no answer to 1"));
  ask("c");
  EXPECT_THAT(log.take(), ElementsAre("who?")) << "it has the name no more";
}

// An agent that waits for either a message or another agent's exit renews its watch after each message.
TEST_F(QuestionTrackerTest, KeepsOnlyTheLatestWatchOfATarget) {
  tracker.found(name, {1, 4});
  for (int i = 0; i < 3; ++i) tracker.ask(std::make_unique<Question>(Kind::watch, asker, name, ++ticket, "end"));
  for (int i = 0; i < 3; ++i) {
    run_poll();
    log.take();
    tracker.is_missing(1);
  }
  EXPECT_THAT(log.take(), ElementsAre("no answer to 3"));
}

TEST_F(QuestionTrackerTest, ForgetsQuestionsThatNoAgentWaitsFor) {
  tracker.found(name, {1, 4});
  ask("a", 2 * poll_interval_ns);
  ask("too large");
  EXPECT_THAT(log.take(), ElementsAre("a to 1.4", "too large to 1.4", "no answer to 2"));
  for (int i = 0; i < 3; ++i) run_poll();
  log.take();
  run_poll();
  EXPECT_THAT(log.take(), IsEmpty());
  ask("b");
  log.take();
  log.waits = false;
  for (int i = 0; i < 20; ++i) run_poll();
  log.take();
  run_poll();
  EXPECT_THAT(log.take(), IsEmpty());
}

}  // namespace
