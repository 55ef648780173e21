// A question and its answer between two agents on one thread, each with a vector of floats that the receiver unpacks.
// With impl=text, they have as many bytes of text. With impl=naive, the agents write and read each float by themselves.
#include <cstring>
#include <numeric>
#include <vector>

#include "harness/bench/bench.h"
#include "workloads/runtime/agents/system.h"

namespace workloads::agents {
namespace {

struct MessageWeights {
  std::vector<float> values;
  bool operator==(const MessageWeights&) const = default;
};

MessageWeights weights_of(std::size_t bytes) {
  MessageWeights weights{std::vector<float>(bytes / sizeof(float))};
  std::iota(weights.values.begin(), weights.values.end(), 0.5f);
  return weights;
}

struct AsTypedMessage {
  static MessageWeights make(std::size_t bytes) { return weights_of(bytes); }
  static const MessageWeights& write(const MessageWeights& weights) { return weights; }
  static MessageWeights read(const Message& message) { return message.as<MessageWeights>().value(); }
};

struct AsTextMessage {
  static std::string make(std::size_t bytes) { return std::string(bytes, 'x'); }
  static const std::string& write(const std::string& text) { return text; }
  static std::string read(const Message& message) { return message.body(); }
};

struct FloatByFloat {
  static MessageWeights make(std::size_t bytes) { return weights_of(bytes); }
  static std::string write(const MessageWeights& weights) {
    std::string bytes;
    bytes.reserve(weights.values.size() * sizeof(float));
    for (const float& value : weights.values) bytes.append(reinterpret_cast<const char*>(&value), sizeof value);
    return bytes;
  }
  static MessageWeights read(const Message& message) {
    MessageWeights weights;
    weights.values.reserve(message.body().size() / sizeof(float));
    for (std::size_t at = 0; at < message.body().size(); at += sizeof(float))
      std::memcpy(&weights.values.emplace_back(), message.body().data() + at, sizeof(float));
    return weights;
  }
};

template <class Form>
class Echo {
 public:
  explicit Echo(std::size_t bytes) : sent_(Form::make(bytes)) {}
  void exchange() {
    system_.send(asker_, "");
    system_.run();
  }
  bool is_right() const { return received_ == sent_; }

 private:
  static Agent answer(Context& self) {
    while (Message question = co_await self.receive()) self.reply(question, Form::write(Form::read(question)));
  }
  static Agent ask(Context& self, Echo* echo, Address other) {
    while (co_await self.receive()) {
      const Message reply = co_await self.ask(other, Form::write(echo->sent_), std::chrono::seconds{10});
      echo->received_ = Form::read(reply);
    }
  }

  decltype(Form::make(0)) sent_, received_ = {};
  System system_{{.workers = 1, .agents = 2, .caller_works = true}};
  const Address asker_ = system_.spawn(ask, this, system_.spawn(answer));
};

template <class Form>
bench::Spec echo_spec(const char* impl) {
  return {.name = "scalability/vector_message",
          .params = bench::grid("bytes", {64, 1024, 16384, 1048576}),
          .impl = impl,
          .make = [](const bench::Params& params) -> std::unique_ptr<bench::Work> {
            const auto echo = std::make_shared<Echo<Form>>(std::size_t(params["bytes"]));
            return bench::op([echo] { echo->exchange(); }).expect([echo]() -> std::string {
              return echo->is_right() ? "" : "the answer differs from the question";
            });
          }};
}

BENCH(echo_spec<AsTypedMessage>("own"));
BENCH(echo_spec<AsTextMessage>("text"));
BENCH(echo_spec<FloatByFloat>("naive"));

}  // namespace
}  // namespace workloads::agents
