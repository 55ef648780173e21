// Each System here represents a separate process: they share nothing but the server.
#include <gmock/gmock.h>

#include "workloads/runtime/agents/net.h"
#include "workloads/runtime/remote/local_server.h"
#include "workloads/runtime/remote/remote.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using testing::HasSubstr;

class Journals : public testing::Test {
 protected:
  void SetUp() override {
    if (!LocalServer::is_installed()) GTEST_SKIP() << "the package nats-server is missing";
    server_.emplace();
  }
  Remote join(System& system) const { return Remote(system, {.server = server_->url()}); }
  std::optional<LocalServer> server_;
};

// Appends `count` messages to the state, and saves after each.
Agent collect(Context& self, Remote remote, int count, std::string* state) {
  Journal journal = co_await Journal::stand_by(self, remote, "log");
  for (int i = 0; i < count; ++i) {
    const std::optional<std::string> message = co_await journal.next(self, 10s);
    co_await journal.save(self, journal.state() + message.value_or("none") + ",");
  }
  *state = journal.state();
}

Agent write(Context& self, Remote remote, int from, int to) {
  for (int i = from; i < to; ++i) {
    const std::string text = std::to_string(i);
    co_await remote.post(self, "log", text, 10s);
  }
}

std::string numbers(int to) {
  std::string text;
  for (int i = 0; i < to; ++i) text += std::to_string(i) + ",";
  return text;
}

TEST_F(Journals, KeepMessagesAndStateForTheNextProcess) {
  System writer;
  const Remote remote = join(writer);
  for (int turn = 0; turn < 3; ++turn) {
    writer.spawn(write, remote, 10 * turn, 10 * turn + 10);
    if (turn == 0) writer.run();  // There is no reader yet.
    System reader;
    std::string state;
    reader.spawn(collect, join(reader), 10, &state);
    reader.run();
    EXPECT_EQ(state, numbers(10 * turn + 10));
  }
}

TEST_F(Journals, DismissalCancelsWaitsButNotSaves) {
  System system;
  const Remote remote = join(system);
  std::atomic<int> cancelled{0};
  const auto stand_by = [&](Context& self) -> Agent {
    try {
      co_await Journal::stand_by(self, remote, "log");
    } catch (const Cancelled&) {
      ++cancelled;
    }
  };
  const auto dismiss_soon = [](Context& self, Address reader, Address standby) -> Agent {
    co_await self.sleep(20ms);
    self.dismiss(standby);
    co_await self.ended(standby);
    self.dismiss(reader);
  };
  system.spawn([&](Context& self) -> Agent {
    Journal journal = co_await Journal::open(self, remote, "log", 60s);
    self.spawn(dismiss_soon, self.address(), self.spawn(stand_by));
    try {
      co_await journal.next(self);
    } catch (const Cancelled&) {
      ++cancelled;
    }
    try {
      co_await remote.post(self, "log", "too late", 1h);
    } catch (const Cancelled&) {
      ++cancelled;
    }
    co_await journal.save(self, "saved", 60s);
    EXPECT_EQ(journal.state(), "saved");
  });
  system.run();
  EXPECT_EQ(cancelled, 3);
  EXPECT_EQ(system.failed(), 0u);
}

struct Visit {
  std::string page;
  int seconds = 0;
};
struct Visits {
  int count = 0, seconds = 0;
  std::vector<std::string> pages = {};
};

// Typed values and text can be mixed in one journal.
TEST_F(Journals, KeepValuesOfYourOwnTypes) {
  const std::string long_page = "a page whose name is too long for the string itself";
  Visits visits;
  std::vector<std::string> texts;
  for (int turn = 0; turn < 2; ++turn) {
    System system;
    const Remote remote = join(system);
    system.spawn([&](Context& self) -> Agent {
      const Visit named{"prices", 2};
      co_await remote.post(self, "log", named, 10s);
      co_await remote.post(self, "log", Visit{long_page, 3}, 10s);
      co_await remote.post(self, "log", turn == 0 ? long_page : "text", 10s);
      Journal journal = co_await Journal::open(self, remote, "log");
      EXPECT_EQ(journal.state<Visits>().has_value(), turn == 1);
      const auto as_another_type = [&journal] { return journal.state<Visit>(); };
      if (turn == 1) {
        EXPECT_THAT(as_another_type, testing::ThrowsMessage<StateMismatch>(testing::HasSubstr("journal \"log\"")));
      }
      visits = journal.state<Visits>().value_or(Visits{});
      for (int i = 0; i < 3; ++i) {
        const std::optional<std::string> message = co_await journal.next(self, 10s);
        const std::optional<Visit> visit = unpack<Visit>(message.value_or("none"));
        if (visit) {
          visits.pages.push_back(visit->page);
          co_await journal.save(self, Visits{visits.count + 1, visits.seconds + visit->seconds, visits.pages});
          visits = journal.state<Visits>().value_or(Visits{});
        } else {
          texts.push_back(message.value_or("none"));
          co_await journal.save(self, visits);
        }
      }
    });
    system.run();
  }
  EXPECT_EQ(visits.count, 4);
  EXPECT_EQ(visits.seconds, 10);
  EXPECT_THAT(visits.pages, testing::ElementsAre("prices", long_page, "prices", long_page));
  EXPECT_THAT(texts, testing::ElementsAre(long_page, "text"));
}

TEST_F(Journals, RedeliverMessagesThatNoSaveCovers) {
  std::vector<std::string> read;
  for (int turn = 0; turn < 3; ++turn) {
    System system;
    const Remote remote = join(system);
    if (turn == 0) system.spawn(write, remote, 0, 3);
    system.spawn([&](Context& self) -> Agent {
      Journal journal = co_await Journal::open(self, remote, "log");
      for (int i = 0; i < 2; ++i) {
        std::optional<std::string> message = co_await journal.next(self, 10s);
        read.push_back(message.value_or("none"));
        if (turn == 1 && i == 0) co_await journal.save(self, "one");
      }
      read.push_back(journal.state());
    });
    system.run();
  }
  EXPECT_THAT(read, testing::ElementsAre("0", "1", "", "0", "1", "one", "1", "2", "one"));
}

TEST_F(Journals, BelongToTheLastOpener) {
  System old_system, new_system;
  const Remote old_remote = join(old_system), new_remote = join(new_system);
  std::string reason;
  old_system.spawn([&](Context& self) -> Agent {
    Journal journal = co_await Journal::open(self, old_remote, "log");
    co_await journal.save(self, "old");
    std::string found;
    new_system.spawn([&](Context& other) -> Agent {
      Journal taken = co_await Journal::open(other, new_remote, "log");
      found = taken.state();
      co_await taken.save(other, "new");
    });
    new_system.run();
    EXPECT_EQ(found, "old");
    try {
      co_await journal.save(self, "too late");
    } catch (const Superseded& e) {
      reason = e.what();
    }
    Journal reopened = co_await Journal::open(self, old_remote, "log");
    EXPECT_EQ(reopened.state(), "new");
    const std::optional<std::string> none = co_await reopened.next(self, 20ms);
    EXPECT_EQ(none, std::nullopt);
  });
  old_system.run();
  EXPECT_THAT(reason, HasSubstr("another agent has opened the journal"));
}

TEST_F(Journals, AdmitOnlyOneOfSeveralStandbys) {
  constexpr int journals = 10, processes = 4;
  std::atomic<int> owner_counts[journals] = {}, entered = 0, overlaps = 0;
  std::vector<std::unique_ptr<System>> systems;
  for (int i = 0; i < processes; ++i) {
    systems.push_back(std::make_unique<System>());
    const Remote remote = join(*systems.back());
    for (int journal = 0; journal < journals; ++journal) {
      systems.back()->spawn([&owner_counts, &entered, &overlaps, remote, journal](Context& self) -> Agent {
        std::string name = "log-" + std::to_string(journal);
        const Journal held = co_await Journal::stand_by(self, remote, std::move(name));
        ++entered;
        overlaps += ++owner_counts[journal] > 1;
        co_await self.sleep(50ms);
        --owner_counts[journal];
      });
    }
  }
  for (const std::unique_ptr<System>& system : systems) system->run();
  EXPECT_EQ(entered, journals * processes);
  EXPECT_EQ(overlaps, 0);
}

// The hung agent is abandoned, but its process keeps running.
TEST_F(Journals, FailOverFromAHungAgent) {
  static std::atomic<bool> hangs{false}, is_over{false}, is_refused{false};  // Its thread outlives the test.
  {
    System stuck({.turn_limit = 500ms}), other;
    const Remote remote = join(stuck), other_remote = join(other);
    stuck.spawn([remote](Context& self) -> Agent {
      Journal journal = co_await Journal::open(self, remote, "log");
      hangs = true;
      while (!is_over) std::this_thread::sleep_for(1ms);
      try {
        co_await journal.save(self, "too late");
      } catch (const RemoteError&) {
        is_refused = true;
      }
    });
    while (!hangs) std::this_thread::sleep_for(1ms);
    std::string state;
    other.spawn(write, other_remote, 0, 1);
    other.spawn(collect, other_remote, 1, &state);
    other.run();
    EXPECT_EQ(state, numbers(1));
  }
  is_over = true;
  while (!is_refused) std::this_thread::sleep_for(1ms);
}

TEST_F(Journals, LoseNothingWhenTheServerIsKilled) {
  constexpr int messages = 300;
  System writer, reader;
  std::string state;
  std::atomic<int> written{0};
  const Remote remote = join(writer);
  writer.spawn([&](Context& self) -> Agent {
    for (int i = 0; i < messages; ++i) {
      const std::string text = std::to_string(i);
      co_await remote.post(self, "log", text, 60s);
      ++written;
    }
  });
  reader.spawn(collect, join(reader), messages, &state);
  for (const int kill_at : {50, 120, 200}) {
    while (written < kill_at) std::this_thread::sleep_for(1ms);
    server_->kill();
    std::this_thread::sleep_for(20ms);
    server_->start();
  }
  writer.run();
  reader.run();
  EXPECT_EQ(state, numbers(messages));
}

// A TCP proxy between clients and the server. With `is_cut`, no data passes, as in a network partition. With
// `holds_responses`, requests pass, but responses are held back.
struct Proxy {
  explicit Proxy(const std::string& url) : server_port(port_of(url)), listener(system) {
    system.spawn({.background = true}, [this](Context& self) -> Agent {
      for (;;) {
        Connection client = co_await listener.accept(self);
        Connection server = co_await Connection::open(self, "127.0.0.1", server_port, 10s);
        const auto relay = [this](Context& context, Connection from, Connection to, bool is_response) -> Agent {
          for (;;) {
            std::string bytes = co_await from.read(context, forever);
            if (bytes.empty()) co_return;
            while (is_cut || (is_response && holds_responses)) co_await context.sleep(1ms);
            co_await to.write(context, std::move(bytes), 10s);
          }
        };
        self.spawn({.background = true}, relay, client, server, false);
        self.spawn({.background = true}, relay, server, client, true);
      }
    });
  }
  static std::uint16_t port_of(const std::string& url) {
    return std::uint16_t(std::stoi(url.substr(url.rfind(':') + 1)));
  }
  std::string url() const { return "nats://127.0.0.1:" + std::to_string(listener.port()); }
  const std::uint16_t server_port;
  std::atomic<bool> is_cut{false}, holds_responses{false};
  System system;
  Listener listener;
};

TEST_F(Journals, FailOverConsistentlyDuringAPartition) {
  Proxy proxy(server_->url());
  System cut_off, writer, other;
  const Remote cut_remote(cut_off, {.server = proxy.url()}), writer_remote = join(writer);
  const Remote other_remote = join(other);
  std::atomic<int> read{0};
  std::atomic<bool> is_superseded{false};
  cut_off.spawn([&](Context& self) -> Agent {
    Journal journal = co_await Journal::stand_by(self, cut_remote, "log");
    try {
      for (;;) {
        const std::optional<std::string> message = co_await journal.next(self);
        co_await journal.save(self, journal.state() + *message + ",", 60s);
        ++read;
      }
    } catch (const Superseded&) {
      is_superseded = true;
    }
  });
  writer.spawn(write, writer_remote, 0, 10);
  writer.run();
  while (read < 10) std::this_thread::sleep_for(1ms);
  proxy.is_cut = true;
  writer.spawn(write, writer_remote, 10, 20);
  std::string state;
  other.spawn(collect, other_remote, 10, &state);
  other.run();
  EXPECT_EQ(state, numbers(20));
  EXPECT_FALSE(is_superseded);
  proxy.is_cut = false;
  writer.spawn(write, writer_remote, 20, 21);  // The first reader still believes that it owns the journal.
  cut_off.run();
  EXPECT_TRUE(is_superseded);
  System last;
  last.spawn(collect, join(last), 1, &state);
  last.run();
  EXPECT_EQ(state, numbers(21));
}

// The server receives every attempt, and has a short deduplication window.
TEST_F(Journals, StopRetryingBeforeDeduplicationExpires) {
  System system;
  system.spawn([&](Context& self) -> Agent {
    Connection server = co_await Connection::open(self, "127.0.0.1", Proxy::port_of(server_->url()), 10s);
    const std::string config =
        R"({"name":"swarm_letters","subjects":["swarm.letters.>"],"retention":"limits","storage":"file",)"
        R"("num_replicas":1,"allow_direct":true,"duplicate_window":2000000000})";
    std::string text = "CONNECT {\"verbose\":false}\r\nSUB made 1\r\nPUB $JS.API.STREAM.CREATE.swarm_letters made " +
                       std::to_string(config.size()) + "\r\n" + config + "\r\n";
    co_await server.write(self, std::move(text), 10s);
    for (std::string line; line.rfind("MSG made", 0) != 0;) line = co_await server.read_line(self, 10s);
  });
  system.run();
  Proxy proxy(server_->url());
  const Remote proxied(system, {.server = proxy.url()});
  std::string reason;
  system.spawn([&](Context& self) -> Agent {
    co_await proxied.post(self, "log", "0", 10s);
    proxy.holds_responses = true;
    try {
      co_await proxied.post(self, "log", "1", 10s);
    } catch (const RemoteError& e) {
      reason = e.what();
    }
    proxy.holds_responses = false;
    co_await proxied.post(self, "log", "2", 10s);
  });
  system.run();
  EXPECT_THAT(reason, HasSubstr("has not answered in time"));
  System reader;
  std::string state;
  reader.spawn(collect, join(reader), 3, &state);
  reader.run();
  EXPECT_EQ(state, "0,1,2,");
}

TEST(JournalProblems, ReportsAServerWithoutJetStream) {
  if (!LocalServer::is_installed()) GTEST_SKIP() << "the package nats-server is missing";
  const LocalServer server(LocalServer::Storage::none);
  System system;
  const Remote remote(system, {.server = server.url()});
  std::string reason;
  system.spawn([&](Context& self) -> Agent {
    try {
      co_await Journal::open(self, remote, "log", 2s);
    } catch (const RemoteError& e) {
      reason = e.what();
    }
  });
  system.run();
  EXPECT_THAT(reason, HasSubstr("start it with: nats-server -js"));
}

}  // namespace
