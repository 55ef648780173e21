// Agents that classify images with one shared network, and the clients that query them. The spawn, recovery and soak
// benchmarks use these.
#pragma once

#include <algorithm>
#include <atomic>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/js/model.h"
#include "workloads/runtime/latency.h"

namespace workloads::classifiers {

using namespace agents;
using Network = std::shared_ptr<const swarm::Model>;
// Creates the neural network that all agents in a Crew share.
inline Network make_network() {
  return std::make_shared<swarm::Model>(std::vector<std::size_t>{784, 256, 128, 10}, std::uint64_t(7));
}

// Encodes numbers as a message body.
inline std::string text_of(const std::vector<float>& values) {
  return {reinterpret_cast<const char*>(values.data()), values.size() * sizeof(float)};
}
// Returns the class probabilities for an image. `scratch` must hold Model::scratch_floats() values.
inline std::string classify(const swarm::Model& network, const std::string& image, float* scratch) {
  std::string answer(network.outputs() * sizeof(float), '\0');
  network.forward(reinterpret_cast<const float*>(image.data()), scratch, reinterpret_cast<float*>(answer.data()));
  return answer;
}

// A group of agents that gets many requests at once. An agent can be made to fail while it holds a request. That
// request bounces immediately and is retried, by which time the agent has been restarted (SpawnOptions::restarts).
class Crew {
 public:
  // Starts `wanted` agents. Only those that can allocate `own_bytes` within the system's memory budget keep running.
  Crew(SystemOptions plan, std::size_t wanted, std::size_t own_bytes = 0) : members_(wanted), system_(std::move(plan)) {
    std::vector<float> scratch(network_->scratch_floats());
    want_ = classify(*network_, image_, scratch.data());
    for (Member& member : members_) {
      member.address = system_.spawn(SpawnOptions{.restarts = ~0u}, [this, &member, own_bytes](Context& self) {
        return work(self, member, own_bytes);
      });
    }
    system_.run();
  }

  // Sends this many requests at once, round-robin over the agents. Returns the number of correct answers.
  // right_in_time() then has the number of those that came until `deadline_ns`.
  std::size_t ask(std::size_t questions, std::uint64_t deadline_ns = 0) {
    right_ = right_in_time_ = 0;
    deadline_ns_ = deadline_ns;
    for (Member& member : members_) member.has_answered = false;
    const std::uint64_t start_ns = now_ns();
    for (std::size_t asked = 0, next = 0; asked < questions && at_work() > 0; ++next) {
      Member& member = members_[next % members_.size()];
      if (!member.is_at_work) continue;
      system_.spawn([this, &member, start_ns](Context& self) { return ask_until_answered(self, member, start_ns); });
      ++asked;
    }
    system_.run();
    return right_;
  }
  // Makes the agent with this number fail on its next request.
  void fail(std::size_t number) { members_[number].fails = true; }

  // Returns the number of members that are serving requests.
  std::size_t at_work() const { return count(&Member::is_at_work); }
  // Returns the number of distinct agents that answered in the last ask().
  std::size_t answered() const { return count(&Member::has_answered); }
  std::size_t right_in_time() const { return right_in_time_; }
  std::size_t failures() const { return failures_; }
  // Returns the longest time from the start of ask() until a retried request was answered.
  std::uint64_t recovery_ns() const { return recovery_ns_; }

 private:
  struct Member {
    Address address = nobody;
    std::atomic<bool> is_at_work{false}, fails{false}, has_answered{false};
  };

  Agent work(Context& self, Member& member, std::size_t own_bytes) {
    std::pmr::vector<float> scratch(&self.heap());
    std::pmr::vector<char> own(&self.heap());
    try {
      scratch.resize(network_->scratch_floats());
      own.resize(own_bytes);
    } catch (const OutOfQuota&) {
      co_return;
    }
    member.is_at_work = true;
    while (Message image = co_await self.receive()) {
      if (member.fails.exchange(false)) {
        ++failures_;
        throw std::runtime_error("told to fail");
      }
      self.reply(image, classify(*network_, image.body(), scratch.data()));
    }
  }

  Agent ask_until_answered(Context& self, Member& member, std::uint64_t start_ns) {
    for (int attempt = 1; attempt < 10; ++attempt) {
      const Message answer = co_await self.ask(member.address, image_, std::chrono::seconds{10});
      if (!answer) continue;
      const bool is_right = answer.body() == want_;
      right_ += is_right;
      if (is_right && deadline_ns_ != 0 && now_ns() <= deadline_ns_) ++right_in_time_;
      member.has_answered = true;
      if (attempt == 1) co_return;
      const std::uint64_t elapsed_ns = now_ns() - start_ns;
      for (std::uint64_t longest = recovery_ns_;
           elapsed_ns > longest && !recovery_ns_.compare_exchange_weak(longest, elapsed_ns);) {
      }
      co_return;
    }
  }

  std::size_t count(std::atomic<bool> Member::*flag) const {
    return std::size_t(
        std::count_if(members_.begin(), members_.end(), [flag](const Member& m) { return (m.*flag).load(); }));
  }

  const Network network_ = make_network();
  const std::string image_ = text_of(std::vector<float>(784, 0.25f));
  std::string want_;
  std::vector<Member> members_;
  std::atomic<std::size_t> right_{0}, right_in_time_{0}, failures_{0};
  std::uint64_t deadline_ns_ = 0;
  std::atomic<std::uint64_t> recovery_ns_{0};
  System system_;  // declared last, because its agents use the other members
};

}  // namespace workloads::classifiers
