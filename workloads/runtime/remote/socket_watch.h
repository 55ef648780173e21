// An event loop for one socket at a time, which runs a callback when the socket is readable or writable. The loop is
// passed to the NATS library (natsOptions_SetEventLoop), so that the thread that reads a message also delivers it to
// the agent. The library's own loop would wake a second thread for each message.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <thread>

namespace workloads::agents {

class SocketWatch {
 public:
  // All callbacks run on the loop's thread. `periodic` is called at the given interval, regardless of the socket.
  SocketWatch(std::function<void()> read, std::function<void()> write, std::function<void()> periodic,
              std::uint64_t interval_ns);
  ~SocketWatch();
  // Stops the thread. The other functions have no effect afterwards.
  void stop();
  SocketWatch(const SocketWatch&) = delete;

  // These are thread-safe. A new socket is watched only for reading at first; -1 means no socket.
  void look_at(int socket);
  void wait_to_read(bool waits);
  void wait_to_write(bool waits);
  bool waits_to_write() const { return writes_; }
  void wake() const;

 private:
  void run();

  const std::function<void()> read_, write_, look_;
  const std::uint64_t look_every_ns_;
  const int wake_;
  std::atomic<int> socket_{-1};
  std::atomic<bool> reads_{false}, writes_{false}, ends_{false};
  std::thread thread_;
};

}  // namespace workloads::agents
