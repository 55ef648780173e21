// Benchmarks messages from 10 or 50 agents to a remote agent through a NATS server on loopback, at a fixed rate (an
// open loop). Latency is measured from the time at which a message was due, not from when it was sent, so a late agent
// can't make its messages look fast (G. Tene, "How not to measure latency", 2013). `written` counts the bytes that both
// ends write to their sockets.
#include <dirent.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstdio>
#include <semaphore>

#include "harness/bench/bench.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/remote/local_server.h"
#include "workloads/runtime/remote/remote.h"

namespace {

using namespace bench;
using namespace workloads::agents;
using workloads::now_ns, workloads::percentile;

// Returns the bytes that this process has written to its open TCP sockets.
std::uint64_t written_bytes() {
  std::uint64_t bytes = 0;
  DIR* files = opendir("/proc/self/fd");
  if (files == nullptr) return 0;
  while (const dirent* file = readdir(files)) {
    tcp_info info{};
    socklen_t size = sizeof info;
    if (getsockopt(std::atoi(file->d_name), IPPROTO_TCP, TCP_INFO, &info, &size) == 0) bytes += info.tcpi_bytes_sent;
  }
  closedir(files);
  return bytes;
}

// Returns an agent's status message, of about 84 bytes.
std::string make_status_text(unsigned number, unsigned agent) {
  char text[160];
  const unsigned hash = (agent * 7919 + number) * 2654435761u;
  const int size = std::snprintf(
      text, sizeof text, "task=%u agent=%u state=%s loss=0.%06u tokens=%u neighbours=%u,%u,%u queue=%u", number, agent,
      hash % 5 == 0 ? "waiting" : "working", hash % 1000000, hash % 9000, agent + 1, agent + 2, agent + 5, hash % 7);
  return {text, std::size_t(size)};
}

class PacedSenders {
 public:
  // In this time, a stall has to last 20 ms before it can push the 99th percentile beyond 5 ms.
  static constexpr std::uint64_t period_ns = 1'500'000'000;
  PacedSenders(unsigned agents, unsigned rate) : agents_(agents), messages_(agents * rate * period_ns / 1'000'000'000) {
    const Remote remote(receiver_system_, {.server = server_.url()});
    remote.share("reader", receiver_system_.spawn([this](Context& self) { return read(self); }));
    reader_ = Remote(sender_system_, {.server = server_.url()}).address_of("reader");
  }

  // Returns the number of messages that arrived intact.
  std::uint64_t run() {
    latencies_ns.clear();
    intact_ = 0;
    const std::uint64_t written_before = written_bytes();
    start_ns_ = now_ns() + 1'000'000;
    for (unsigned agent = 0; agent < agents_; ++agent)
      sender_system_.spawn([this, agent](Context& self) { return write(self, agent); });
    sender_system_.run();
    const bool all_arrived = all_arrived_.try_acquire_for(std::chrono::seconds{10});
    elapsed_ns = now_ns() - start_ns_;
    written = written_bytes() - written_before;
    return all_arrived ? intact_ : 0;
  }
  std::uint64_t messages() const { return messages_; }
  double per_second(double total) const { return total * 1e9 / double(elapsed_ns); }

  std::vector<std::uint64_t> latencies_ns;
  std::uint64_t elapsed_ns = 1, written = 0;

 private:
  std::uint64_t due_ns(std::uint64_t message) const { return start_ns_ + message * period_ns / messages_; }

  Agent write(Context& self, unsigned agent) {
    for (std::uint64_t message = agent; message < messages_; message += agents_) {
      const std::uint64_t now = now_ns(), due = due_ns(message);
      if (due > now) co_await self.sleep(Duration(due - now));
      self.send(reader_, make_status_text(unsigned(message), agent));
    }
  }
  Agent read(Context& self) {
    while (Message message = co_await self.receive()) {
      const std::uint64_t now = now_ns();
      unsigned number = 0;
      if (std::sscanf(message.body().c_str(), "task=%u", &number) != 1) continue;
      intact_ += message.body() == make_status_text(number, number % agents_);
      latencies_ns.push_back(now - due_ns(number));
      if (latencies_ns.size() == messages_) all_arrived_.release();
    }
  }

  const unsigned agents_;
  const std::uint64_t messages_;
  std::uint64_t start_ns_ = 0, intact_ = 0;
  std::binary_semaphore all_arrived_{0};
  Address reader_ = nobody;
  LocalServer server_;
  System receiver_system_{{.agents = 64}}, sender_system_{{.agents = 64}};
};

std::unique_ptr<Work> paced(const Params& p) {
  auto senders = std::make_shared<PacedSenders>(unsigned(p["agents"]), unsigned(p["rate"]));
  const double agents = double(p["agents"]);
  return op([senders] { return senders->run(); })
      .items(double(senders->messages()))
      .metric("latency_p99_ns", [senders] { return percentile(senders->latencies_ns, 0.99); })
      .metric("latency_p50_ns", [senders] { return percentile(senders->latencies_ns, 0.50); })
      .metric("written", [senders] { return senders->per_second(double(senders->written)); })
      .metric("letters_of_an_agent",
              [senders, agents] { return senders->per_second(double(senders->latencies_ns.size()) / agents); })
      .expect([senders](std::uint64_t intact) -> std::string {
        return intact == senders->messages()
                   ? ""
                   : std::to_string(intact) + " messages of " + std::to_string(senders->messages());
      });
}

BENCH({.name = "scalability/messages/paced",
       .version = 3,
       .params = grid("agents", {10, 50}) * grid("rate", {100, 200}),
       .tags = {"two-cores", "no-warm-up"},  // The latency depends on whether the server finds a free core.
       .clock = Clock::wall,
       .metrics = {{.name = "latency_p99_ns", .unit = "ns", .kind = bench::Kind::time, .primary = true, .tail = true},
                   {.name = "latency_p50_ns", .unit = "ns", .kind = bench::Kind::time, .tail = true},
                   {.name = "written", .unit = "B/s", .kind = bench::Kind::bytes},
                   {.name = "letters_of_an_agent", .unit = "1/s", .better = Better::more}},
       .make = paced,
       .skip_reason = LocalServer::is_installed() ? "" : "nats-server isn't installed"});

}  // namespace
