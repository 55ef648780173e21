// Benchmarks sending an agent's network weights: in full, compared with JSON text, which many programs use, and as a
// delta in which 1 % of the values changed. `sent` is the payload's size.
#include "workloads/runtime/state/tensor.h"

#include <cstring>
#include <nlohmann/json.hpp>
#include <random>

#include "harness/bench/bench.h"
#include "kernels/data/byte_planes.h"

namespace {

using namespace bench;
using namespace workloads::swarm::wire;

constexpr std::size_t count = 65536;
const Metric sent = {.name = "sent", .unit = "B", .kind = Kind::bytes};

struct Message {
  Message() : values(count), back(count) {
    std::mt19937 random(1);
    std::normal_distribution<float> weight(0, 0.05f);
    for (float& x : values) x = weight(random);
    after = values;
    for (std::size_t i = 0; i < count / 100; ++i) after[random() % count] += 0.5f;
  }
  std::vector<float> values, after, back;
  Bytes payload;
  std::string text;
  bool ok = true;
};

template <class Run, class Want>
auto message_case(Run run, Want want) {
  auto message = std::make_shared<Message>();
  return op([=] { run(*message); })
      .bytes(4.0 * double(count))
      .items(double(count))
      .metric("sent", [message] { return double(std::max(message->payload.size(), message->text.size())); })
      .expect([=]() -> std::string {
        if (!message->ok) return "refused";
        return std::memcmp(message->back.data(), want(*message).data(), 4 * count) == 0 ? ""
                                                                                        : "a value came back otherwise";
      });
}
const auto all_values = [](const Message& message) -> const std::vector<float>& { return message.values; };

BENCH({.name = "scalability/tensor", .metrics = {sent}, .make = [](const Params&) -> std::unique_ptr<Work> {
         return message_case(
             [](Message& message) {
               message.payload.clear();
               message.ok = write_tensor(message.values, message.payload) && read_tensor(message.payload, message.back);
             },
             all_values);
       }});
BENCH({.name = "scalability/tensor",
       .metrics = {sent},
       .impl = "json",
       .make = [](const Params&) -> std::unique_ptr<Work> {
         return message_case(
             [](Message& message) {
               message.text = nlohmann::json(message.values).dump();
               message.back = nlohmann::json::parse(message.text).get<std::vector<float>>();
             },
             all_values);
       }});
// Shows what SIMD gains in the codec. LZ4 is left out, because it has no variants for different instruction sets.
BENCH({.name = "scalability/tensor/planes", .make = [](const Params&) -> std::unique_ptr<Work> {
         return message_case(
             [](Message& message) {
               message.payload.resize(4 * count);
               auto* planes = reinterpret_cast<std::uint8_t*>(message.payload.data());
               kernels::split_planes(reinterpret_cast<const std::uint8_t*>(message.values.data()), planes, count);
               kernels::join_planes(planes, reinterpret_cast<std::uint8_t*>(message.back.data()), count);
             },
             all_values);
       }});

BENCH({.name = "scalability/delta", .metrics = {sent}, .make = [](const Params&) -> std::unique_ptr<Work> {
         return message_case(
             [](Message& message) {
               message.payload.clear();
               message.back = message.values;
               message.ok = write_delta(message.values, message.after, message.payload) &&
                            apply_delta(message.payload, message.back);
             },
             [](const Message& message) -> const std::vector<float>& { return message.after; });
       }});

}  // namespace
