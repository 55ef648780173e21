#include "harness/process/server/traffic_counter.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <string>
#include <utility>
#include <vector>

namespace harness {
namespace {

// One direction of a connection. It only reads while nothing waits to be written, so a slow reader slows the writer.
struct RelayedStream {
  FileDescriptor source;
  std::string pending = {};
  bool has_ended = false;
  std::string error_status = {};

  pollfd next_event(const FileDescriptor& target) const {
    if (has_ended) return {-1, 0, 0};
    return pending.empty() ? pollfd{source.get(), POLLIN, 0} : pollfd{target.get(), POLLOUT, 0};
  }

  void advance(const FileDescriptor& target, std::int64_t& bytes) {
    if (pending.empty()) {
      char buffer[65536];
      const ssize_t size = recv(source.get(), buffer, sizeof buffer, 0);
      if (size < 0 && (errno == EAGAIN || errno == EINTR)) return;
      if (size <= 0) {
        shutdown(target.get(), SHUT_WR);
        has_ended = true;
        return;
      }
      pending.assign(buffer, std::size_t(size));
      bytes += size;
      // A client that waits for each response gets its status line at the start of a read.
      constexpr std::size_t status_at = std::string_view("HTTP/1.1 ").size();
      if (pending.starts_with("HTTP/1.") && pending.size() >= status_at + 3 && pending[status_at] >= '4')
        error_status = pending.substr(status_at, 3);
    }
    const ssize_t sent = send(target.get(), pending.data(), pending.size(), MSG_NOSIGNAL);
    if (sent >= 0) pending.erase(0, std::size_t(sent));
    has_ended = sent < 0 && errno != EAGAIN && errno != EINTR;
  }
};

struct RelayedConnection {
  RelayedStream requests, responses;
};

}  // namespace

TrafficCounter::TrafficCounter(Loopback server_address, int server_port)
    : listener_(listen_on_loopback(port())), thread_(&TrafficCounter::relay, this, server_address, server_port) {}

TrafficCounter::~TrafficCounter() { finish(); }

Traffic TrafficCounter::finish() {
  if (thread_.joinable()) {
    [[maybe_unused]] const auto written = write(stop_.write_end(), "", 1);
    thread_.join();
  }
  return traffic_;
}

void TrafficCounter::relay(Loopback server_address, int server_port) {
  std::vector<RelayedConnection> connections;
  while (listener_.is_open()) {
    std::vector<pollfd> events = {{stop_.read_end(), POLLIN, 0}, {listener_.get(), POLLIN, 0}};
    for (const auto& [requests, responses] : connections)
      events.insert(events.end(), {requests.next_event(responses.source), responses.next_event(requests.source)});
    if (poll(events.data(), events.size(), -1) < 0 && errno != EINTR) break;
    std::size_t next = 2;
    for (auto& [requests, responses] : connections) {
      if (events[next++].revents != 0) requests.advance(responses.source, traffic_.request_bytes);
      if (events[next++].revents != 0) responses.advance(requests.source, traffic_.response_bytes);
      if (traffic_.error_status.empty()) traffic_.error_status = responses.error_status;
    }
    std::erase_if(connections, [](const auto& each) { return each.requests.has_ended && each.responses.has_ended; });
    if (events[1].revents != 0) {
      FileDescriptor client(accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
      FileDescriptor server = connect_to_loopback(server_address, server_port);
      if (!client.is_open() || !server.is_open()) break;  // probably too many open files
      const int on = 1;
      for (const int fd : {client.get(), server.get()}) setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
      connections.push_back({{std::move(client)}, {std::move(server)}});
      ++traffic_.connections;
    }
    if (events[0].revents != 0) return;
  }
  traffic_.is_complete = false;
  listener_ = FileDescriptor();  // so that the load fails instead of waiting
}

}  // namespace harness
