// Benchmarks messages between the two ends of a socket. The payload is an agent's status: a line of text with a few
// changing numbers, which compresses to about a third in large batches.
//
// One operation sends 256 messages at once and waits for the last one, on one thread. impl=single uses a frame and a
// system call for each message, without compression. impl=batches batches them, also without compression.
#include <sys/socket.h>

#include <array>
#include <cstdio>
#include <cstring>

#include "harness/bench/bench.h"
#include "workloads/scalability/wire/channel.h"

namespace {

using namespace bench;
using namespace workloads::swarm;
using namespace workloads::swarm::wire;

std::array<int, 2> open_socket_pair() {
  std::array<int, 2> ends{-1, -1};
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data());
  return ends;
}

Bytes make_status_payload(unsigned agent, unsigned number) {
  std::array<char, 160> text{};
  const unsigned hash = (agent * 7919 + number) * 2654435761u;
  const int size = std::snprintf(text.data(), text.size(),
                                 "agent=%u task=%u state=%s loss=0.%06u tokens=%u neighbours=%u,%u,%u queue=%u", agent,
                                 number, hash % 5 == 0 ? "waiting" : "working", hash % 1000000, hash % 9000, agent + 1,
                                 agent + 2, agent + 5, hash % 7);
  const auto* first = reinterpret_cast<const std::byte*>(text.data());
  return {first, first + size};
}

struct Burst {
  static constexpr unsigned message_count = 256;
  explicit Burst(const Batching& batching)
      : ends(open_socket_pair()), sender(ends[0], batching), receiver(ends[1], {}) {
    for (unsigned i = 0; i < message_count; ++i) payloads.push_back(make_status_payload(i % 50, i));
  }
  // Returns the number of messages that arrived intact.
  unsigned run() {
    unsigned intact = 0, received = 0;
    for (unsigned i = 0; i < message_count; ++i)
      if (!sender.send({.from = i, .to = 1, .kind = 2, .payload = payloads[i]}, 0)) return 0;
    sender.flush();
    while (received < message_count && receiver.state() == Channel::State::open) {
      sender.turn(0, [](const Letter&) {});
      receiver.turn(0, [&](const Letter& letter) {
        const Bytes& want = payloads[received];
        intact += letter.from == received && letter.payload.size() == want.size() &&
                  std::memcmp(letter.payload.data(), want.data(), want.size()) == 0;
        ++received;
      });
    }
    return intact;
  }

  std::array<int, 2> ends;
  Channel sender, receiver;
  std::vector<Bytes> payloads;
};

std::unique_ptr<Work> burst(const Batching& batching) {
  auto burst = std::make_shared<Burst>(batching);
  auto written = std::make_shared<std::uint64_t>(0);
  return op([burst, written] {
           const std::uint64_t before = burst->sender.written_bytes();
           const unsigned intact = burst->run();
           *written = burst->sender.written_bytes() - before;
           return intact;
         })
      .items(Burst::message_count)
      .metric("written_bytes", [written] { return double(*written); })
      .expect([](unsigned intact) -> std::string {
        return intact == Burst::message_count ? ""
                                              : std::to_string(intact) + " of 256 letters arrived as they were sent";
      });
}

const Metric written_bytes = {.name = "written_bytes", .unit = "B", .kind = Kind::bytes, .exact = true};
BENCH({.name = "scalability/messages/burst", .metrics = {written_bytes}, .make = [](const Params&) {
         return burst({});
       }});
BENCH({.name = "scalability/messages/burst", .metrics = {written_bytes}, .impl = "batches", .make = [](const Params&) {
         return burst({.compress_from = SIZE_MAX});
       }});
BENCH({.name = "scalability/messages/burst", .metrics = {written_bytes}, .impl = "single", .make = [](const Params&) {
         return burst({.letters = 1, .compress_from = SIZE_MAX});
       }});

}  // namespace
