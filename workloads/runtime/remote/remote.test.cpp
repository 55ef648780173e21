// Each System here represents a separate process: they share nothing but the server.
#include "workloads/runtime/remote/remote.h"

#include <gmock/gmock.h>

#include <cstdlib>

#include "workloads/runtime/agents/net.h"
#include "workloads/runtime/remote/child_process.h"
#include "workloads/runtime/remote/local_server.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using testing::HasSubstr;

class RemoteAgents : public testing::Test {
 protected:
  void SetUp() override {
    if (!LocalServer::is_installed()) GTEST_SKIP() << "the package nats-server is missing";
    server_.emplace();
  }
  Remote join(System& system) const { return Remote(system, {.server = server_->url()}); }
  std::optional<LocalServer> server_;
};

Agent echo(Context& self) {
  while (Message message = co_await self.receive()) self.reply(message, message.body() + "!");
}

TEST_F(RemoteAgents, AnswerLikeLocalAgents) {
  System here, there;
  const Remote remote = join(here);
  join(there).share("echo", there.spawn(echo));
  const std::string large(700'000, 'x');
  for (const Address agent : {here.spawn(echo), remote.address_of("echo")}) {
    EXPECT_EQ(here.ask(agent, "hello", 10s), "hello!");
    EXPECT_EQ(here.ask(agent, "", 10s), "!");
    EXPECT_EQ(here.ask(agent, large, 10s), large + "!");
    Message answer;
    here.spawn([&](Context& self) -> Agent { answer = co_await self.ask(agent, std::string(1, '\0'), 10s); });
    here.run();
    ASSERT_TRUE(answer);
    EXPECT_EQ(answer.body(), std::string("\0!", 2));
    EXPECT_EQ(answer.from(), agent);
  }
}

TEST_F(RemoteAgents, MayHaveNamesThatBeginWithANumber) {
  System here, there;
  const Remote remote = join(here), other = join(there);
  for (const char* name : {"7", "0", "2nd/echo"}) {
    other.share(name, there.spawn(echo));
    EXPECT_EQ(here.ask(remote.address_of(name), "hello", 10s), "hello!") << name;
  }
}

// The recipient of a message can both send to its sender and ask it.
TEST_F(RemoteAgents, CanSendToTheSenderOfAMessage) {
  System here, there;
  const Remote remote = join(here);
  join(there).share("other", there.spawn([](Context& self) -> Agent {
    while (Message message = co_await self.receive()) {
      const Message more = co_await self.ask(message.from(), message.body() + "?", 10s);
      self.send(message.from(), more ? "heard " + more.body() : "nothing");
    }
  }));
  std::vector<std::string> received;
  here.spawn([&](Context& self) -> Agent {
    for (int i = 0; i < 3; ++i) {
      self.send(remote.address_of("other"), std::to_string(i));
      Message question = co_await self.receive(10s);
      self.reply(question, question.body() + "yes");
      const Message end = co_await self.receive(10s);
      received.push_back(end.body());
    }
  });
  here.run();
  EXPECT_THAT(received, testing::ElementsAre("heard 0?yes", "heard 1?yes", "heard 2?yes"));
}

TEST_F(RemoteAgents, ReceiveMessagesFromOrdinaryThreads) {
  System here, there;
  const Remote remote = join(here);
  std::string received;
  join(there).share("other", there.spawn([&](Context& self) -> Agent {
    const Message message = co_await self.receive();
    received = message.body();
    EXPECT_EQ(message.from(), nobody);
    there.stop();
  }));
  here.send(remote.address_of("other"), "hello");
  there.run();
  EXPECT_EQ(received, "hello");
}

TEST_F(RemoteAgents, ReportWhyThereIsNoAnswer) {
  System here, there;
  const Remote remote = join(here), other = join(there);
  other.share("slow", there.spawn([](Context& self) -> Agent {
    const Message message = co_await self.receive();
    co_await self.sleep(forever);
  }));
  other.share("careless", there.spawn([](Context& self) -> Agent {
    for (;;) co_await self.receive();  // Drops each message.
  }));
  const Address ended = there.spawn([](Context&) -> Agent { co_return; });
  other.share("ended", ended);
  std::vector<Missing> reasons;
  here.spawn([&](Context& self) -> Agent {
    for (const char* name : {"unknown", "careless", "ended", "slow"}) {
      const Address agent = remote.address_of(name);
      const Duration timeout = name == std::string("slow") ? Duration(20ms) : Duration(10s);
      const Message answer = co_await self.ask(agent, "question", timeout);
      reasons.push_back(answer.missing());
    }
  });
  here.run();
  EXPECT_THAT(reasons, testing::ElementsAre(Missing::gone, Missing::gone, Missing::gone, Missing::late));
}

TEST_F(RemoteAgents, ShareTheMessagesOfOneName) {
  System here, one, other;
  const Remote remote = join(here);
  std::atomic<int> count[2] = {0, 0};
  const auto counting = [&](int which) {
    return [&count, which](Context& self) -> Agent {
      while (Message message = co_await self.receive()) {
        ++count[which];
        self.reply(message, "done");
      }
    };
  };
  join(one).share("work", one.spawn(counting(0)));
  join(other).share("work", other.spawn(counting(1)));
  for (int i = 0; i < 100; ++i) EXPECT_EQ(here.ask(remote.address_of("work"), "task", 10s), "done");
  EXPECT_EQ(count[0] + count[1], 100);
  EXPECT_GT(count[0], 0);
  EXPECT_GT(count[1], 0);
}

// One of a name's two owners ends. No question may be lost, whenever it arrives.
TEST_F(RemoteAgents, LoseTheirNameWhenTheyEnd) {
  System here, there;
  const Remote remote = join(here), other = join(there);
  const auto ask_often = [&] {
    for (int question = 0; question < 50; ++question)
      EXPECT_EQ(here.ask(remote.address_of("work"), "task", 10s), "task!");
  };
  // An agent may still get a question that it never reads, so nobody asks until it has ended.
  const auto end = [&](Address agent) {
    const Address waiter = there.spawn([agent](Context& self) -> Agent {
      Message question = co_await self.receive();
      const bool has_ended = co_await self.ended(agent, 10s);
      self.reply(question, has_ended ? "ended" : "alive");
    });
    there.dismiss(agent);
    EXPECT_EQ(there.ask(waiter, "", 20s), "ended");
  };
  Address owner = there.spawn(echo);
  other.share("work", owner);
  for (int i = 0; i < 5; ++i) {
    ask_often();  // Now `here` knows the owner that's about to end.
    const Address brief = there.spawn([](Context&) -> Agent { co_return; }), next = there.spawn(echo);
    other.share("work", brief);
    other.share("work", next);
    end(brief);
    end(std::exchange(owner, next));
  }
  ask_often();
}

TEST_F(RemoteAgents, AreWatchedAndLinked) {
  System here, there;
  const Remote remote = join(here), other = join(there);
  const Address watched = there.spawn(echo), linked = there.spawn(echo);
  other.share("watched", watched);
  other.share("linked", linked);
  here.spawn([&](Context& self) -> Agent {
    const bool is_over = co_await self.ended(remote.address_of("watched"), 20ms);
    EXPECT_FALSE(is_over);
    there.dismiss(watched);
    const bool has_ended = co_await self.ended(remote.address_of("watched"), 10s);
    EXPECT_TRUE(has_ended);
    self.link(remote.address_of("linked"));
    const Message answer = co_await self.ask(remote.address_of("linked"), "linked", 10s);
    EXPECT_TRUE(answer);
  });
  here.run();
  while (there.agents() > 1) std::this_thread::sleep_for(1ms);  // One internal agent remains, to keep run() going.
}

TEST_F(RemoteAgents, CanWithdrawAName) {
  System here, there;
  const Remote remote = join(here), other = join(there);
  const Address agent = there.spawn(echo);
  other.share("one", agent);
  other.share("two", agent);
  EXPECT_EQ(here.ask(remote.address_of("one"), "a", 10s), "a!");
  other.withdraw("one");
  EXPECT_EQ(here.ask(remote.address_of("one"), "b", 10s), std::nullopt);
  EXPECT_EQ(here.ask(remote.address_of("two"), "c", 10s), "c!");
  other.share("one", agent);
  EXPECT_EQ(here.ask(remote.address_of("one"), "d", 10s), "d!");
}

constexpr const char* server_url_variable = "SWARMPERF_TEST_SERVER";

// This is the child process that the next test kills.
TEST(ChildOfRemoteAgents, DISABLED_NeverAnswers) {
  const char* url = std::getenv(server_url_variable);
  ASSERT_NE(url, nullptr);
  System system;
  Remote(system, {.server = url}).share("slow", system.spawn([](Context& self) -> Agent {
    std::vector<Message> unanswered;
    for (;;) {
      Message message = co_await self.receive();
      if (message.body() == "hello") {
        self.reply(message, "here I am");
      } else {
        unanswered.push_back(std::move(message));
      }
    }
  }));
  system.run();
}

TEST_F(RemoteAgents, AreReportedGoneSoonAfterTheirProcessIsKilled) {
  ::setenv(server_url_variable, server_->url().c_str(), 1);
  System here;
  const Remote remote = join(here);
  const Address slow = remote.address_of("slow");
  std::atomic<int> gone{0};
  for (int kills = 1; kills <= 2; ++kills) {
    const pid_t child = start_child("/proc/self/exe", {"--gtest_also_run_disabled_tests",
                                                       "--gtest_filter=ChildOfRemoteAgents.*", "--gtest_brief=1"});
    while (here.ask(slow, "hello", 10s) != "here I am") std::this_thread::sleep_for(1ms);
    for (int i = 0; i < 10; ++i) {
      here.spawn([&](Context& self) -> Agent {
        const Message answer = co_await self.ask(slow, "question", 10min);
        gone += answer.missing() == Missing::gone;
      });
    }
    std::atomic<bool> has_ended{false}, is_dismissed{false};
    here.spawn([&](Context& self) -> Agent { has_ended = co_await self.ended(slow); });
    here.spawn([&](Context& self) -> Agent {
      self.link(slow);
      const Message none = co_await self.receive(10min);
      is_dismissed = none.missing() == Missing::dismissed;
    });
    // In the first round, the questions have arrived before the kill. In the second, some may still be in flight.
    if (kills == 1) std::this_thread::sleep_for(250ms);
    kill_child(child);
    here.run();
    EXPECT_EQ(gone, 10 * kills);
    EXPECT_TRUE(has_ended);
    EXPECT_TRUE(is_dismissed);
  }
}

// The client is a program without agents, which speaks the NATS protocol directly.
TEST_F(RemoteAgents, AnswerPlainClientsButRejectGuessedAddresses) {
  System here, client;
  const Remote remote = join(here);
  remote.share("echo", here.spawn(echo));
  remote.share("careless", here.spawn([](Context& self) -> Agent {
    for (;;) co_await self.receive();  // Drops each message.
  }));
  std::atomic<int> unexpected_messages{0};
  const Address quiet = here.spawn([&](Context& self) -> Agent {
    while (Message message = co_await self.receive()) ++unexpected_messages;
  });
  std::string received;
  here.spawn([&](Context& self) -> Agent {
    while (received.empty()) {
      self.send(remote.address_of("spy"), "here I am");
      const Message message = co_await self.receive(10ms);
      if (message) received = message.body();
    }
    here.stop();
  });
  client.spawn([&](Context& self) -> Agent {
    const std::string url = server_->url();
    const auto port = std::uint16_t(std::stoi(url.substr(url.rfind(':') + 1)));
    Connection server = co_await Connection::open(self, "127.0.0.1", port, 10s);
    co_await server.read_line(self, 10s);
    std::string text =
        "CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB back 1\r\nPUB swarm.agents.echo back 5\r\nhello\r\n";
    co_await server.write(self, std::move(text), 10s);
    std::string line = co_await server.read_line(self, 10s);
    EXPECT_EQ(line, "MSG back 1 6");
    line = co_await server.read_line(self, 10s);
    EXPECT_EQ(line, "hello!");
    std::string question = "PUB swarm.agents.careless back 5\r\nhello\r\n", error;
    co_await server.write(self, std::move(question), 10s);
    do {
      line = co_await server.read_line(self, 10s);
      error += line + "\n";
    } while (!line.empty());
    line = co_await server.read_line(self, 10s);
    EXPECT_EQ(line, "");
    EXPECT_THAT(error, HasSubstr("Nats-Service-Error-Code: 503"));
    EXPECT_THAT(error, HasSubstr("Nats-Service-Error:"));
    std::string listen = "SUB swarm.agents.spy 2\r\n";
    co_await server.write(self, std::move(listen), 10s);
    line = co_await server.read_line(self, 10s);  // MSG swarm.agents.spy 2 swarm.by.<process>.<agent>.<asked> 9
    std::string sender_subject = line.substr(line.find("swarm.by."));
    sender_subject = "swarm.at." + sender_subject.substr(9, sender_subject.find(' ') - 9);
    const std::size_t process_end = sender_subject.find('.', 9) + 1, agent_end = sender_subject.find('.', process_end);
    const std::string guessed_subject =
        sender_subject.substr(0, process_end) + std::to_string(quiet) + sender_subject.substr(agent_end);
    std::string messages = "PUB " + guessed_subject + " 3\r\nyou\r\nPUB " + sender_subject + " 3\r\nyou\r\n";
    co_await server.write(self, std::move(messages), 10s);
    co_await server.read(self, 10s);  // Waits until the messages have arrived.
  });
  here.run();
  client.run();
  EXPECT_EQ(received, "you");
  EXPECT_EQ(unexpected_messages, 0);
}

TEST_F(RemoteAgents, SurviveAServerRestart) {
  System here, there;
  std::mutex mutex;
  std::vector<std::string> events;
  const Remote remote(here, {.server = server_->url(), .on_event = [&](const std::string& event) {
                               const std::lock_guard lock(mutex);
                               events.push_back(event);
                             }});
  join(there).share("echo", there.spawn(echo));
  const Address agent = remote.address_of("echo");
  EXPECT_EQ(here.ask(agent, "before", 10s), "before!");
  server_->kill();
  EXPECT_EQ(here.ask(agent, "while it is away", 100ms), std::nullopt);
  server_->start();
  std::optional<std::string> answer;
  for (int i = 0; i < 100 && !answer; ++i) answer = here.ask(agent, "after", 100ms);
  EXPECT_EQ(answer, "after!");
  const std::lock_guard lock(mutex);
  ASSERT_GE(events.size(), 2u);
  EXPECT_THAT(events[0], HasSubstr("is lost"));
  EXPECT_THAT(events.back(), HasSubstr("is back"));
}

// The NATS library gives up after two refusals.
TEST_F(RemoteAgents, ReconnectAfterAPasswordWasRefused) {
  const auto start_with = [this](const char* password) {
    server_->kill();
    server_->set_arguments({"--user", "agents", "--pass", password});
    server_->start();
  };
  start_with("right");
  const std::string url = "nats://agents:right@" + server_->url().substr(7);
  std::atomic<bool> is_closed{false};
  System here, there;
  const Remote remote(here, {.server = url, .on_event = [&](const std::string& event) {
                               if (event.find("is closed") != std::string::npos) is_closed = true;
                             }});
  Remote(there, {.server = url}).share("echo", there.spawn(echo));
  const Address agent = remote.address_of("echo");
  EXPECT_EQ(here.ask(agent, "before", 10s), "before!");
  start_with("wrong");
  while (!is_closed) std::this_thread::sleep_for(1ms);
  start_with("right");
  std::optional<std::string> answer;
  while (!answer) {  // Both connections retry once a second.
    answer = here.ask(agent, "after", 100ms);
    std::this_thread::sleep_for(1ms);
  }
  EXPECT_EQ(answer, "after!");
}

TEST_F(RemoteAgents, ReportAnOversizedMessage) {
  System here;
  std::string event;
  const Remote remote(here, {.server = server_->url(), .on_event = [&](const std::string& text) { event = text; }});
  Missing reason = Missing::nothing;
  here.spawn([&](Context& self) -> Agent {
    const Message answer = co_await self.ask(remote.address_of("echo"), std::string(2'000'000, 'x'), 10s);
    reason = answer.missing();
  });
  here.run();
  EXPECT_EQ(reason, Missing::gone);
  EXPECT_THAT(event, HasSubstr("2000000 bytes is larger than the 1048576"));
}

// Collects the calls of RemoteOptions::on_event.
class EventLog {
 public:
  RemoteOptions options_for(const std::string& url) {
    return {.server = url, .on_event = [this](const std::string& event) {
              const std::lock_guard lock(mutex_);
              text_ += event + "\n";
            }};
  }
  // Returns false if the words don't come within a minute.
  bool wait_for(const std::string& words) const {
    for (int i = 0; i < 60'000 && text().find(words) == std::string::npos; ++i) std::this_thread::sleep_for(1ms);
    return text().find(words) != std::string::npos;
  }
  std::string text() const {
    const std::lock_guard lock(mutex_);
    return text_;
  }

 private:
  mutable std::mutex mutex_;
  std::string text_;
};

TEST_F(RemoteAgents, ThrowIfASentMessageIsTooLarge) {
  EventLog events;
  System here;
  const Address to = Remote(here, events.options_for(server_->url())).address_of("echo");
  const std::string large(2'000'000, 'x');
  const auto is_refused = testing::ThrowsMessage<RemoteError>(HasSubstr("2000000 bytes is larger than the 1048576"));
  EXPECT_THAT([&] { here.send(to, large); }, is_refused);
  here.spawn([&](Context& self) -> Agent {
    EXPECT_THROW(self.send(to, large), RemoteError);
    co_await self.send_when_room(to, large);
  });
  here.run();
  EXPECT_EQ(here.failed(), 1u);
}

TEST_F(RemoteAgents, ThrowDuringAnOutageAndCountWhatTheirEndDrops) {
  EventLog events;
  int accepted = 0;
  {
    System here;
    const Address to = Remote(here, events.options_for(server_->url())).address_of("echo");
    server_->kill();
    ASSERT_TRUE(events.wait_for("is lost"));
    const auto flood = [&] {
      for (; accepted < 20; ++accepted) here.send(to, std::string(1'000'000, 'x'));
    };
    EXPECT_THAT(flood, testing::ThrowsMessage<RemoteError>(HasSubstr("the NATS server is away")));
  }
  EXPECT_EQ(accepted, 9);
  EXPECT_THAT(events.text(), HasSubstr("dropped while they waited for the NATS server: 9\n"));
}

TEST_F(RemoteAgents, ReportMessagesThatNobodyTakes) {
  for (const bool is_from_agent : {false, true}) {
    EventLog events;
    System here;
    const Address to = Remote(here, events.options_for(server_->url())).address_of("unknown");
    if (is_from_agent) {
      here.spawn([to](Context& self) -> Agent { co_await self.send(to, "hello"); });
    } else {
      here.send(to, "hello");
    }
    EXPECT_TRUE(events.wait_for("isn't connected to the NATS server: 1\n")) << is_from_agent;
  }
}

TEST_F(RemoteAgents, ReportThatTheirLastMessagesMayBeLost) {
  EventLog events;
  {
    System here;
    const Address to = Remote(here, events.options_for(server_->url())).address_of("echo");
    server_->freeze();
    here.send(to, "hello");
  }
  EXPECT_THAT(events.text(), testing::ContainsRegex("may be lost|were dropped|may be messages"));
}

TEST_F(RemoteAgents, FailTheQuestionIfTheAnswerIsTooLarge) {
  System here, there;
  const Remote remote = join(here);
  join(there).share("large", there.spawn([](Context& self) -> Agent {
    Message question = co_await self.receive();
    self.reply(question, std::string(2'000'000, 'x'));
  }));
  Missing reason = Missing::nothing;
  here.spawn([&](Context& self) -> Agent {
    const Message answer = co_await self.ask(remote.address_of("large"), "question", 10s);
    reason = answer.missing();
  });
  here.run();
  EXPECT_EQ(reason, Missing::gone);
}

TEST_F(RemoteAgents, RejectInvalidNames) {
  System here;
  const Remote remote = join(here);
  for (const char* name : {"", "a b", "a.b", "*", ">", "a\n"})
    EXPECT_THROW(remote.address_of(name), RemoteError) << name;
  EXPECT_THROW(join(here), RemoteError) << "a second one";
}

std::string connection_error(const RemoteOptions& options) {
  System system;
  try {
    const Remote remote(system, options);
  } catch (const RemoteError& e) {
    return e.what();
  }
  return "";
}

TEST(RemoteProblems, ReportsAnUnreachableServer) {
  std::uint16_t free_port = 0;
  {
    System system;
    free_port = Listener(system).port();
  }
  const std::string endpoint = "127.0.0.1:" + std::to_string(free_port);
  EXPECT_EQ(connection_error({.server = "nats://name:secret@" + endpoint}),
            "no NATS server answers at nats://" + endpoint + "; start one by: nats-server -a 127.0.0.1 -js");
  EXPECT_THAT(connection_error({.server = "no address at all"}), HasSubstr("no address at all"));
  EXPECT_THAT(connection_error({.server = ""}), HasSubstr("NATS server"));
}

// Each half of a password begins with the mark, so that a part of one is found, too.
TEST(RemoteProblems, ShowNoPartOfAPassword) {
  if (!LocalServer::is_installed()) GTEST_SKIP() << "the package nats-server is missing";
  const LocalServer server(LocalServer::Storage::none, {"--user", "ann", "--pass", "right"});
  const std::string host = server.url().substr(7);
  for (const char* sign : {"", ",", "@", "/", "?", "#", ":", " ", "://", ",,"}) {
    const std::string login = std::string("ann:zq9") + sign + "zq9@" + host, address = "nats://" + login;
    for (const std::string& list : {address, "tls://" + login, login, (address + ", ").append(address)}) {
      const std::string error = connection_error({.server = list});
      EXPECT_THAT(error, testing::AllOf(HasSubstr(host), testing::Not(HasSubstr("zq9")))) << list;
    }
  }
  EXPECT_THAT(connection_error({.server = server.url() + "?token=zq9"}), testing::Not(HasSubstr("zq9")));
}

TEST(RemoteProblems, RejectsAServerWithoutTls) {
  if (!LocalServer::is_installed()) GTEST_SKIP() << "the package nats-server is missing";
  const LocalServer server(LocalServer::Storage::none);
  EXPECT_THAT(connection_error({.server = "tls://name:secret@" + server.url().substr(7)}), HasSubstr("offers no TLS"));
}

TEST(RemoteProblems, TrustsASelfSignedCertificateOnlyIfConfigured) {
  if (!LocalServer::is_installed()) GTEST_SKIP() << "the package nats-server is missing";
  const workloads::TemporaryFolder folder;
  const std::string certificate = folder.path + "/certificate", key = folder.path + "/key";
  const std::string command =
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 "
      "-subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout " +
      key + " -out " + certificate + " 2>/dev/null";
  // NOLINTNEXTLINE(bugprone-command-processor): the command only has our own paths
  if (std::system(command.c_str()) != 0) GTEST_SKIP() << "the package openssl is missing";
  const LocalServer server(LocalServer::Storage::none, {"--tls", "--tlscert", certificate, "--tlskey", key});
  const std::string port = server.url().substr(server.url().rfind(':')), url = "tls://localhost" + port;
  EXPECT_THAT(connection_error({.server = url}), HasSubstr("does not prove who it is"));
  EXPECT_THAT(connection_error({.server = "tls://127.0.0.1" + port, .authorities = certificate}),
              HasSubstr("does not prove who it is"));
  EXPECT_THAT(connection_error({.server = url, .authorities = folder.path + "/none"}), HasSubstr("no certificates"));
  {
    System here, there;
    Remote(there, {.server = url, .authorities = certificate}).share("echo", there.spawn(echo));
    const Remote remote(here, {.server = url, .authorities = certificate});
    const std::string large(700'000, 'x');
    for (int i = 0; i < 10; ++i) EXPECT_EQ(here.ask(remote.address_of("echo"), large, 10s), large + "!");
  }
}

// The fake server sends the greeting of NATS version 1.
TEST(RemoteProblems, RejectsAServerThatIsTooOld) {
  System system;
  const Listener listener(system);
  system.spawn({.background = true}, [&](Context& self) -> Agent {
    Connection caller = co_await Listener(listener).accept(self);
    co_await caller.write(
        self, "INFO {\"server_id\":\"x\",\"version\":\"1.4.1\",\"max_payload\":1048576,\"proto\":1}\r\n", 10s);
    for (;;) {
      const std::string line = co_await caller.read_line(self, 10s);
      if (line == "PING") co_await caller.write(self, "PONG\r\n", 10s);
    }
  });
  EXPECT_THAT(connection_error({.server = "nats://127.0.0.1:" + std::to_string(listener.port())}),
              HasSubstr("too old"));
}

}  // namespace
