#include "workloads/runtime/remote/socket_watch.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <system_error>
#include <utility>

#include "workloads/runtime/latency.h"

namespace workloads::agents {

SocketWatch::SocketWatch(std::function<void()> read, std::function<void()> write, std::function<void()> periodic,
                         std::uint64_t interval_ns)
    : read_(std::move(read)),
      write_(std::move(write)),
      look_(std::move(periodic)),
      look_every_ns_(interval_ns),
      wake_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  if (wake_ < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
  thread_ = std::thread([this] { run(); });
}

SocketWatch::~SocketWatch() {
  stop();
  close(wake_);
}

void SocketWatch::stop() {
  ends_ = true;
  wake();
  if (thread_.joinable()) thread_.join();
}

void SocketWatch::look_at(int socket) {
  socket_ = socket;
  reads_ = socket >= 0;
  writes_ = false;
  wake();
}

void SocketWatch::wait_to_read(bool is_enabled) {
  reads_ = is_enabled;
  wake();
}

void SocketWatch::wait_to_write(bool is_enabled) { writes_ = is_enabled; }

void SocketWatch::wake() const {
  const std::uint64_t one = 1;
  (void)!write(wake_, &one, sizeof one);  // Fails only if a wake-up is already pending.
}

void SocketWatch::run() {
  std::uint64_t next_periodic_ns = now_ns() + look_every_ns_;
  while (!ends_) {
    std::uint64_t now = now_ns();
    if (now >= next_periodic_ns) {
      look_();
      now = now_ns();
      next_periodic_ns = now + look_every_ns_;
    }
    const int wait_ms = int((next_periodic_ns - now) / 1'000'000 + 1);
    const short events = short((reads_ ? POLLIN : 0) | (writes_ ? POLLOUT : 0));
    pollfd fds[] = {{wake_, POLLIN, 0}, {events != 0 ? int(socket_) : -1, events, 0}};
    if (poll(fds, 2, wait_ms) < 0) continue;
    if (fds[0].revents != 0) {
      std::uint64_t count = 0;
      (void)!read(wake_, &count, sizeof count);
    }
    if ((fds[1].revents & POLLOUT) != 0) write_();
    if ((fds[1].revents & ~POLLOUT) != 0) read_();
  }
}

}  // namespace workloads::agents
