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

constexpr int total_requests = 1000;

struct Size {
  int askers;
  std::size_t bytes;
};

struct AgentEndpoints {
  explicit AgentEndpoints(Size requested) : size(requested) {
    const Remote remote(responder, {.server = server.url()});
    remote.share("echo", responder.spawn([](Context& self) -> Agent {
      while (Message message = co_await self.receive()) self.reply(message, message.take());
    }));
    echo = Remote(client, {.server = server.url()}).address_of("echo");
  }
  int ask_all() {
    answered = 0;
    for (int i = 0; i < size.askers; ++i) {
      client.spawn([this](Context& self) -> Agent {
        const std::string text(size.bytes, 'x');
        for (int n = 0; n < total_requests / size.askers; ++n) {
          const Message answer = co_await self.ask(echo, text, 10s);
          answered += answer && answer.body() == text;
        }
      });
    }
    client.run();
    return answered;
  }
  const Size size;
  LocalServer server;
  System responder{{.workers = 1, .agents = 64}}, client{{.workers = 1, .agents = 64}};
  Address echo = nobody;
  std::atomic<int> answered{0};
};

struct LibnatsEndpoints {
  explicit LibnatsEndpoints(Size requested) : size(requested) {
    for (natsConnection** connection : {&client, &responder}) {
      natsOptions* options = nullptr;
      natsOptions_Create(&options);
      natsOptions_SetURL(options, server.url().c_str());
      natsOptions_SetSendAsap(options, true);
      natsConnection_Connect(connection, options);
      natsOptions_Destroy(options);
    }
    natsConnection_Subscribe(&subscription, responder, "echo", answer, nullptr);
    natsConnection_Flush(responder);
  }
  ~LibnatsEndpoints() {
    natsSubscription_Destroy(subscription);
    natsConnection_Destroy(client);
    natsConnection_Destroy(responder);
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
        for (int n = 0; n < total_requests / size.askers; ++n) {
          natsMsg* reply = nullptr;
          if (natsConnection_Request(&reply, client, "echo", text.data(), int(text.size()), 10'000) != NATS_OK)
            continue;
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
  natsConnection *client = nullptr, *responder = nullptr;
  natsSubscription* subscription = nullptr;
  std::atomic<int> answered{0};
};

template <class Endpoints>
std::unique_ptr<Work> asks(const Params& p) {
  auto endpoints = std::make_shared<Endpoints>(Size{int(p["askers"]), std::size_t(p["bytes"])});
  return op([endpoints] { return endpoints->ask_all(); }).items(total_requests).expect([](int answered) -> std::string {
    return answered == total_requests ? "" : std::to_string(answered) + " questions were answered";
  });
}

const std::vector<Params> bytes = grid("bytes", {64, 16384}), sizes = grid("askers", {1, 20}) * bytes;
const char* const no_server = LocalServer::is_installed() ? "" : "nats-server isn't installed";
// With one asker, the client, the server and the responder take turns. With more, they run at once.
BENCH({.name = "scalability/remote/asks",
       .params = grid("askers", {1}) * bytes,
       .clock = Clock::wall,
       .make = asks<AgentEndpoints>,
       .skip_reason = no_server});
BENCH({.name = "scalability/remote/asks",
       .params = grid("askers", {20}) * bytes,
       .tags = {"two-cores"},
       .clock = Clock::wall,
       .make = asks<AgentEndpoints>,
       .skip_reason = no_server});
BENCH({.name = "scalability/remote/asks",
       .params = sizes,
       .clock = Clock::wall,
       .impl = "libnats",
       .make = asks<LibnatsEndpoints>,
       .skip_reason = no_server});

}  // namespace
