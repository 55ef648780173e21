#include "workloads/runtime/monitor/alerts/outbox.h"

#include <gmock/gmock.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <set>

#include "workloads/runtime/testing.h"

namespace workloads::swarm {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

constexpr Retries fast_retries = {1ms, 4ms};

class OutboxTest : public testing::Test {
 protected:
  // Returns the id and value of each delivered record.
  std::vector<std::pair<std::string, int>> arrived() const {
    std::vector<std::pair<std::string, int>> all;
    std::ifstream file(received);
    for (std::string line; std::getline(file, line);) {
      const auto record = nlohmann::json::parse(line);
      all.emplace_back(record.at("id"), record.at("value"));
    }
    return all;
  }
  std::vector<int> values() const {
    std::vector<int> all;
    for (const auto& [id, value] : arrived()) all.push_back(value);
    return all;
  }
  static std::string record(int value) { return "{\"value\":" + std::to_string(value) + "}"; }
  static void wait_until_empty(const Outbox& outbox) {
    for (int i = 0; i < 20'000 && outbox.waiting() > 0; ++i) std::this_thread::sleep_for(1ms);
  }
  const TemporaryFolder temporary;
  const std::string folder = temporary.path, path = folder + "/alerts.db", received = folder + "/received.jsonl";
};

// Rejects the first `refusals` records, and forwards the rest.
class RefusingChannel : public Channel {
 public:
  RefusingChannel(int refusals, std::unique_ptr<Channel> to) : refusals_(refusals), to_(std::move(to)) {}
  bool send(const std::string& record) override { return refusals_-- <= 0 && to_->send(record); }

 private:
  int refusals_;
  std::unique_ptr<Channel> to_;
};

TEST_F(OutboxTest, RetriesUntilDeliveredAndPreservesOrder) {
  Outbox outbox(path, std::make_unique<RefusingChannel>(5, file_channel(received)), fast_retries);
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(outbox.send(record(i)));
  wait_until_empty(outbox);
  EXPECT_THAT(values(), ElementsAre(0, 1, 2));
}

TEST_F(OutboxTest, UndeliveredRecordsSurviveAKill) {
  int saved[2];
  ASSERT_EQ(pipe(saved), 0);
  const pid_t child = fork();
  if (child == 0) {
    Outbox outbox(path, std::make_unique<RefusingChannel>(1 << 30, nullptr), fast_retries);
    const bool all = outbox.send(record(1)) && outbox.send(record(2));
    if (!all || write(saved[1], "", 1) != 1) _exit(1);
    for (;;) pause();
  }
  close(saved[1]);
  char byte;
  ASSERT_EQ(read(saved[0], &byte, 1), 1);
  close(saved[0]);
  kill(child, SIGKILL);
  waitpid(child, nullptr, 0);

  Outbox outbox(path, file_channel(received), fast_retries);
  EXPECT_TRUE(outbox.send(record(3)));
  wait_until_empty(outbox);
  EXPECT_THAT(values(), ElementsAre(1, 2, 3));
}

// The process is killed after the delivery, but before it has recorded the delivery.
TEST_F(OutboxTest, ARedeliveredRecordKeepsItsId) {
  const pid_t child = fork();
  if (child == 0) {
    Outbox outbox(path, command_channel("cat >> " + received + "; kill -9 " + std::to_string(getpid())), fast_retries);
    outbox.send(record(7));
    for (;;) pause();
  }
  int status = 0;
  waitpid(child, &status, 0);
  EXPECT_TRUE(WIFSIGNALED(status));
  Outbox outbox(path, file_channel(received), fast_retries);
  EXPECT_TRUE(outbox.send(record(8)));
  wait_until_empty(outbox);
  ASSERT_THAT(values(), ElementsAre(7, 7, 8));
  EXPECT_EQ(arrived()[0].first, arrived()[1].first);
  EXPECT_NE(arrived()[1].first, arrived()[2].first);
}

TEST_F(OutboxTest, EvictsTheOldestRecordWhenFull) {
  {
    Outbox outbox(path, std::make_unique<RefusingChannel>(1 << 30, nullptr), Retries{1h, 1h});
    for (int i = 0; i < int(Outbox::waiting_most) + 3; ++i) ASSERT_TRUE(outbox.send(record(i)));
    EXPECT_EQ(outbox.dropped(), 3u);
    EXPECT_EQ(outbox.waiting(), Outbox::waiting_most);
  }
  Outbox outbox(path, file_channel(received), fast_retries);
  wait_until_empty(outbox);
  EXPECT_EQ(values().size(), Outbox::waiting_most);
  EXPECT_EQ(values().front(), 3);
  std::set<std::string> ids;
  for (const auto& [id, value] : arrived()) ids.insert(id);
  EXPECT_EQ(ids.size(), Outbox::waiting_most);
}

TEST_F(OutboxTest, SendFailsIfTheFileIsUnusable) {
  Outbox outbox(folder + "/none/alerts.db", file_channel(received), fast_retries);
  EXPECT_FALSE(outbox.send(record(1)));
  EXPECT_NE(outbox.problem(), "");
  EXPECT_EQ(outbox.waiting(), 0u);
}

TEST_F(OutboxTest, CommandChannelReportsFailuresAndTimeouts) {
  EXPECT_TRUE(command_channel("cat > " + received)->send(record(4)));
  std::ifstream file(received);
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(file), {}), record(4) + "\n");
  EXPECT_FALSE(command_channel("exit 3")->send(record(4)));
  EXPECT_TRUE(command_channel("exit 0")->send(std::string(1 << 20, 'x'))) << "nobody reads it";
  EXPECT_FALSE(command_channel("sleep 1000", 20ms)->send(record(4)));
}

}  // namespace
}  // namespace workloads::swarm
