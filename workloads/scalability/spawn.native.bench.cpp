// Benchmarks starting agents. In one operation, each agent starts, answers one request with a neural network, and ends.
// They share a network that was created beforehand. With impl=threads, a new thread answers each request.
#include <cmath>
#include <thread>

#include "harness/bench/bench.h"
#include "kernels/neural/mlp.h"
#include "workloads/scalability/classifiers.h"

namespace {

using namespace bench;
using namespace workloads::classifiers;

class SpawnFixture {
 public:
  explicit SpawnFixture(std::size_t agents) : network_(make_network()), queries_(agents) {
    kernels::Mlp net({784, 256, 128, 10}, 1, kernels::Activation::relu, 7);
    for (std::size_t i = 0; i < agents; ++i) {
      std::vector<float> image(784);
      for (std::size_t k = 0; k < image.size(); ++k) image[k] = float((i * 31 + k * 17) % 97) / 97;
      const float* probabilities = net.forward(image.data(), 1);
      queries_[i].want.assign(probabilities, probabilities + 10);
      queries_[i].image = text_of(image);
    }
    parent_ = system_.spawn([this](Context& self) { return spawn_and_collect(self); });
  }

  // Returns the number of agents that answered.
  std::size_t spawn_and_query() {
    answered_ = 0;
    system_.send(parent_, "");
    system_.run();
    return answered_;
  }

  std::size_t query_on_new_threads() {
    std::vector<std::jthread> threads;
    threads.reserve(queries_.size());
    for (ImageQuery& query : queries_) {
      threads.emplace_back([this, &query] {
        std::vector<float> scratch(network_->scratch_floats());
        query.answer = classify(*network_, query.image, scratch.data());
      });
    }
    return threads.size();
  }

  std::string problem(std::size_t answered) const {
    if (answered != queries_.size()) return std::to_string(answered) + " agents of " + std::to_string(queries_.size());
    if (system_.agents() != 1) return "agents that do not end";
    for (const ImageQuery& query : queries_) {
      const auto* got = reinterpret_cast<const float*>(query.answer.data());
      for (std::size_t k = 0; k < query.want.size(); ++k) {
        if (std::abs(got[k] - query.want[k]) > 1e-5f) return "an agent answers wrong";
      }
    }
    return "";
  }

 private:
  struct ImageQuery {
    Address address = nobody;
    std::string image, answer;
    std::vector<float> want;
  };

  static Agent answer_once(Context& self, Network network) {
    std::pmr::vector<float> scratch(network->scratch_floats(), &self.heap());
    Message image = co_await self.receive();
    self.reply(image, classify(*network, image.body(), scratch.data()));
  }

  Agent spawn_and_collect(Context& self) {
    while (co_await self.receive()) {
      for (ImageQuery& query : queries_) {
        query.address = self.spawn(answer_once, network_);
        self.send(query.address, query.image);
      }
      for (; answered_ < queries_.size(); ++answered_) {
        Message answer = co_await self.receive(std::chrono::seconds{10});
        if (!answer) break;
        const auto is_sender = [&answer](const ImageQuery& one) { return one.address == answer.from(); };
        std::find_if(queries_.begin(), queries_.end(), is_sender)->answer = answer.take();
      }
    }
  }

  const Network network_;
  std::vector<ImageQuery> queries_;
  std::size_t answered_ = 0;
  Address parent_ = nobody;
  System system_{{.workers = 1, .agents = 64, .caller_works = true}};  // last, because its agents use the rest
};

template <std::size_t (SpawnFixture::*query)()>
std::unique_ptr<Work> spawn(const Params& p) {
  auto fixture = std::make_shared<SpawnFixture>(std::size_t(p["agents"]));
  return op([fixture] { return (*fixture.*query)(); })
      .items(double(p["agents"]))
      .expect([fixture](std::size_t answered) { return fixture->problem(answered); });
}

BENCH({.name = "scalability/spawn",
       .version = 3,
       .params = grid("agents", {1, 10, 50}),
       .clock = Clock::wall,
       .make = spawn<&SpawnFixture::spawn_and_query>});
BENCH({.name = "scalability/spawn",
       .version = 3,
       .params = grid("agents", {1, 10, 50}),
       .clock = Clock::wall,
       .impl = "threads",
       .make = spawn<&SpawnFixture::query_on_new_threads>});

}  // namespace
