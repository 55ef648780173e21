// Benchmarks requests from agents to a remote agent through a NATS server on loopback. impl=libnats uses only the NATS
// library's own request function, with one thread in place of each agent. Both send requests over one connection, and
// replies over another.
#include <nats/nats.h>

#include <thread>

#include "harness/bench/bench.h"
#include "workloads/runtime/remote/local_server.h"
#include "workloads/runtime/remote/remote.h"

namespace {

using namespace bench;
using namespace workloads::agents;
using namespace std::chrono_literals;

constexpr int questions = 1000;

struct Size {
  int askers;
  std::size_t bytes;
};

struct Agents {
  explicit Agents(Size wanted) : size(wanted) {
    const Remote remote(there, {.server = server.url()});
    remote.share("echo", there.spawn([](Context& self) -> Agent {
      while (Message message = co_await self.receive()) self.reply(message, message.take());
    }));
    echo = Remote(here, {.server = server.url()}).address_of("echo");
  }
  int ask_all() {
    answered = 0;
    for (int i = 0; i < size.askers; ++i) {
      here.spawn([this](Context& self) -> Agent {
        const std::string text(size.bytes, 'x');
        for (int n = 0; n < questions / size.askers; ++n) {
          const Message answer = co_await self.ask(echo, text, 10s);
          answered += answer && answer.body() == text;
        }
      });
    }
    here.run();
    return answered;
  }
  const Size size;
  LocalServer server;
  System there{{.workers = 1, .agents = 64}}, here{{.workers = 1, .agents = 64}};
  Address echo = nobody;
  std::atomic<int> answered{0};
};

struct Library {
  explicit Library(Size wanted) : size(wanted) {
    for (natsConnection** connection : {&here, &there}) {
      natsOptions* options = nullptr;
      natsOptions_Create(&options);
      natsOptions_SetURL(options, server.url().c_str());
      natsOptions_SetSendAsap(options, true);
      natsConnection_Connect(connection, options);
      natsOptions_Destroy(options);
    }
    natsConnection_Subscribe(&subscription, there, "echo", answer, nullptr);
    natsConnection_Flush(there);
  }
  ~Library() {
    natsSubscription_Destroy(subscription);
    natsConnection_Destroy(here);
    natsConnection_Destroy(there);
  }
  static void answer(natsConnection* connection, natsSubscription*, natsMsg* message, void*) {
    natsConnection_Publish(connection, natsMsg_GetReply(message), natsMsg_GetData(message),
                           natsMsg_GetDataLength(message));
    natsMsg_Destroy(message);
  }
  int ask_all() {
    answered = 0;
    std::vector<std::thread> threads;
    threads.reserve(std::size_t(size.askers));
    for (int i = 0; i < size.askers; ++i) {
      threads.emplace_back([this] {
        const std::string text(size.bytes, 'x');
        for (int n = 0; n < questions / size.askers; ++n) {
          natsMsg* reply = nullptr;
          if (natsConnection_Request(&reply, here, "echo", text.data(), int(text.size()), 10'000) != NATS_OK) continue;
          answered += std::string_view(natsMsg_GetData(reply), std::size_t(natsMsg_GetDataLength(reply))) == text;
          natsMsg_Destroy(reply);
        }
      });
    }
    for (std::thread& thread : threads) thread.join();
    return answered;
  }
  const Size size;
  LocalServer server;
  natsConnection *here = nullptr, *there = nullptr;
  natsSubscription* subscription = nullptr;
  std::atomic<int> answered{0};
};

template <class Endpoints>
std::unique_ptr<Work> asks(const Params& p) {
  if (!LocalServer::is_installed())
    return op([] { return 0; }).expect([](int) -> std::string { return "the package nats-server is missing"; });
  auto endpoints = std::make_shared<Endpoints>(Size{int(p["askers"]), std::size_t(p["bytes"])});
  return op([endpoints] { return endpoints->ask_all(); }).items(questions).expect([](int answered) -> std::string {
    return answered == questions ? "" : std::to_string(answered) + " questions were answered";
  });
}

const std::vector<Params> sizes = grid("askers", {1, 20}) * grid("bytes", {64, 16384});
BENCH({.name = "scalability/remote/asks", .params = sizes, .clock = Clock::wall, .make = asks<Agents>});
BENCH({.name = "scalability/remote/asks",
       .params = sizes,
       .clock = Clock::wall,
       .impl = "libnats",
       .make = asks<Library>});

}  // namespace
