// Benchmarks encoding and decoding an agent's network weights, in full and as a delta in which 1 % of the values
// changed. impl=json uses JSON text, as many programs do. `sent` is the payload's size.
#include "workloads/runtime/state/tensor.h"

#include <cstring>
#include <nlohmann/json.hpp>
#include <random>

#include "harness/bench/bench.h"
#include "kernels/data/byte_planes.h"

namespace {

using namespace bench;
using namespace workloads::swarm::wire;

constexpr std::size_t tensor_value_count = 65536;
const Metric sent = {.name = "sent", .unit = "B", .kind = Kind::bytes};

struct Message {
  Message() : values(tensor_value_count), decoded(tensor_value_count) {
    std::mt19937 random(1);
    std::normal_distribution<float> weight(0, 0.05f);
    for (float& x : values) x = weight(random);
    modified = values;
    for (std::size_t i = 0; i < tensor_value_count / 100; ++i) modified[random() % tensor_value_count] += 0.5f;
  }
  std::vector<float> values, modified, decoded;
  Bytes payload;
  std::string text;
  bool ok = true;
};

template <class Run, class Want>
auto message_case(Run run, Want want) {
  auto message = std::make_shared<Message>();
  return op([=] { run(*message); })
      .bytes(4.0 * double(tensor_value_count))
      .items(double(tensor_value_count))
      .metric("sent", [message] { return double(std::max(message->payload.size(), message->text.size())); })
      .expect([=]() -> std::string {
        if (!message->ok) return "refused";
        return std::memcmp(message->decoded.data(), want(*message).data(), 4 * tensor_value_count) == 0
                   ? ""
                   : "a value came back otherwise";
      });
}
const auto all_values = [](const Message& message) -> const std::vector<float>& { return message.values; };

BENCH({.name = "scalability/tensor", .metrics = {sent}, .make = [](const Params&) -> std::unique_ptr<Work> {
         return message_case(
             [](Message& message) {
               message.payload.clear();
               message.ok =
                   write_tensor(message.values, message.payload) && read_tensor(message.payload, message.decoded);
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
               message.decoded = nlohmann::json::parse(message.text).get<std::vector<float>>();
             },
             all_values);
       }});
// Shows how much SIMD speeds up the codec. LZ4 is left out, because it has no variants for different instruction sets.
BENCH({.name = "scalability/tensor/planes", .make = [](const Params&) -> std::unique_ptr<Work> {
         return message_case(
             [](Message& message) {
               message.payload.resize(4 * tensor_value_count);
               auto* planes = reinterpret_cast<std::uint8_t*>(message.payload.data());
               kernels::split_planes(reinterpret_cast<const std::uint8_t*>(message.values.data()), planes,
                                     tensor_value_count);
               kernels::join_planes(planes, reinterpret_cast<std::uint8_t*>(message.decoded.data()),
                                    tensor_value_count);
             },
             all_values);
       }});

BENCH({.name = "scalability/delta", .metrics = {sent}, .make = [](const Params&) -> std::unique_ptr<Work> {
         return message_case(
             [](Message& message) {
               message.payload.clear();
               message.decoded = message.values;
               message.ok = write_delta(message.values, message.modified, message.payload) &&
                            apply_delta(message.payload, message.decoded);
             },
             [](const Message& message) -> const std::vector<float>& { return message.modified; });
       }});

}  // namespace
