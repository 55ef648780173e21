// TCP sockets for agents. Waiting for a socket doesn't block a worker. net.cpp is the runtime's only user of Asio.
//
//   Agent ask_time(Context& self) {
//     Connection server = co_await Connection::open(self, "127.0.0.1", 8080, 1s);
//     co_await server.write(self, "time?\n", 1s);
//     const std::string line = co_await server.read_line(self, 1s);
//   }
//
// Errors are thrown as std::system_error; a timeout has the code std::errc::timed_out. In cancelled code, every
// operation throws Cancelled (cancel.h). Cancellation loses no received data, but a write may have sent some of its
// bytes. Only one agent at a time may use a connection. Copies share the same socket, which closes when the last of
// them is destroyed.
#pragma once

#include <cstdint>
#include <string>

#include "workloads/runtime/agents/system.h"

namespace workloads::agents {

class Connection {
 public:
  static Task<Connection> open(Context& self, std::string host, std::uint16_t port, Duration timeout);

  // Returns the available data, at least one byte, or "" if the peer has closed the connection.
  Task<std::string> read(Context& self, Duration timeout);
  // read_line() returns the next line without its "\n" or "\r\n". It throws std::errc::connection_reset if the peer
  // closes in the middle of a line, and std::errc::message_size if the line is longer than `line_bytes_max`. In both
  // cases, the data received so far stays unread.
  static constexpr std::size_t line_bytes_max = 1 << 20;
  Task<std::string> read_line(Context& self, Duration timeout);
  // Returns once the operating system has accepted all bytes.
  Task<> write(Context& self, std::string bytes, Duration timeout);

 private:
  friend class Listener;
  struct Socket;
  static Task<std::string> receive(Context& self, std::shared_ptr<Socket> socket, Duration timeout);
  explicit Connection(std::shared_ptr<Socket> socket) : socket_(std::move(socket)) {}
  std::shared_ptr<Socket> socket_;
};

// Accepts TCP connections on a local port.
class Listener {
 public:
  // Port 0 picks a free port. With the default `address`, only this machine can connect.
  explicit Listener(System& system, std::uint16_t port = 0, const std::string& address = "127.0.0.1");
  std::uint16_t port() const;
  Task<Connection> accept(Context& self, Duration timeout = forever);

 private:
  struct Acceptor;
  std::shared_ptr<Acceptor> acceptor_;
};

}  // namespace workloads::agents
