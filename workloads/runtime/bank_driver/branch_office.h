// The bank's branch office, whose payments pass through a NATS server of its own. It sends them to a name that it has
// shared itself, so its subscription is always back before the messages that waited during an outage.
#pragma once

#include <atomic>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "workloads/runtime/remote/local_server.h"
#include "workloads/runtime/remote/remote.h"

namespace workloads::agents {

class BranchOffice {
 public:
  BranchOffice()
      : remote_(system_, {.server = server_.url(), .on_event = [this](const std::string& event) { note(event); }}) {
    remote_.share("counter", system_.spawn([this](Context& self) -> Agent {
      while (Message message = co_await self.receive()) {
        const std::lock_guard lock(mutex_);
        arrived_.push_back(message.take());
      }
    }));
  }

  // Returns when the branch has noticed the outage. What it sent before that could be lost with the connection.
  void stop_server() {
    server_.kill();
    wait_until([this] { return !is_connected_; });
  }

  // Returns false if the message was refused.
  bool send(const std::string& body) {
    try {
      system_.send(remote_.address_of("counter"), body);
      return true;
    } catch (const RemoteError&) {
      return false;
    }
  }

  // Ends an outage, and returns the messages that have arrived. An empty one marks their end.
  std::vector<std::string> collect() {
    server_.start();
    wait_until([this] { return is_connected_.load(); });
    system_.send(remote_.address_of("counter"), "");
    wait_until([this] {
      const std::lock_guard lock(mutex_);
      return !arrived_.empty() && arrived_.back().empty();
    });
    const std::lock_guard lock(mutex_);
    arrived_.pop_back();
    return std::exchange(arrived_, {});
  }

 private:
  static void wait_until(const std::function<bool()>& is_true) {
    while (!is_true()) std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  void note(const std::string& event) {
    if (event.find(" is lost") != std::string::npos) {
      is_connected_ = false;
    } else if (event.ends_with(" is back")) {
      is_connected_ = true;
    }
  }

  std::atomic<bool> is_connected_{true};
  std::mutex mutex_;  // Guards `arrived_`.
  std::vector<std::string> arrived_;
  LocalServer server_{LocalServer::Storage::none};
  System system_;
  Remote remote_;
};

}  // namespace workloads::agents
