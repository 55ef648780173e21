#include "workloads/runtime/agents/net.h"

#include <asio/connect.hpp>
#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/post.hpp>
#include <thread>

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/agents/deadline.h"

namespace workloads::agents {
namespace {

using asio::ip::tcp;

// A single thread polls all sockets. Agents do their own non-blocking reads and writes; the thread only wakes them when
// a socket becomes readable or writable.
class Network : public Service {
 public:
  explicit Network(Core&) : thread_([this] { io.run(); }) {}
  ~Network() override { stop(); }
  void stop() override {
    io.stop();
    if (thread_.joinable()) thread_.join();
  }
  asio::io_context io{1};

 private:
  asio::executor_work_guard<asio::io_context::executor_type> work_guard_ = asio::make_work_guard(io);
  std::thread thread_;
};

struct SocketCompletion : TicketMessage {
  using TicketMessage::TicketMessage;
  std::error_code error;
};

// An Asio completion handler that resumes the waiting agent.
class WakeHandler {
 public:
  WakeHandler(Context& self, std::uint64_t ticket) : core_(self.core()), agent_(self.address()), ticket_(ticket) {}
  void operator()(const std::error_code& error) const {
    auto completion = std::make_unique<SocketCompletion>(Kind::answer, nobody, agent_, ticket_);
    completion->error = error;
    core_.send(std::move(completion));
  }

 private:
  Core& core_;
  Address agent_;
  std::uint64_t ticket_;
};

// Throws std::system_error. Asio's system errors have their own category and don't compare equal to std::errc, so they
// are converted to the generic category.
[[noreturn]] void throw_socket_error(const std::error_code& error, const std::string& what) {
  const bool is_system = error.category() == asio::error::get_system_category();
  throw std::system_error(is_system ? std::error_code(error.value(), std::generic_category()) : error, what);
}
[[noreturn]] void throw_errc(std::errc code, const char* what) {
  throw std::system_error(std::make_error_code(code), what);
}

// Waits until the operation is worth retrying. Errors are ignored here, because the retry reports them.
template <class SocketOwner>
Task<> wait_until_ready(Context& self, std::shared_ptr<SocketOwner> owner, tcp::socket::wait_type direction,
                        Duration timeout) {
  const std::uint64_t ticket = self.new_ticket();
  owner->socket.async_wait(direction, WakeHandler(self, ticket));
  const std::unique_ptr<TicketMessage> completion = co_await Interruptible(self, ticket, timeout);
  if (completion) co_return;
  std::error_code ignored;
  owner->socket.cancel(ignored);  // Other waiters on this socket also wake up, and wait again.
  self.throw_if_dismissed();
  throw_errc(std::errc::timed_out, "socket");
}

}  // namespace

struct Connection::Socket {
  Socket(std::shared_ptr<Network> service, tcp::socket opened)
      : network(std::move(service)), socket(std::move(opened)) {
    socket.non_blocking(true);
    socket.set_option(tcp::no_delay(true));
  }
  std::shared_ptr<Network> network;  // The service must outlive its sockets.
  tcp::socket socket;
  std::string unread;
};

struct Listener::Acceptor {
  std::shared_ptr<Network> network;
  tcp::acceptor socket;
};

Task<Connection> Connection::open(Context& self, std::string host, std::uint16_t port, Duration timeout) {
  struct PendingConnection {
    tcp::resolver resolver;
    tcp::socket socket;
    bool is_cancelled = false;  // Only the network thread uses it.
  };
  self.throw_if_dismissed();
  const std::shared_ptr<Network> network = self.core().service<Network>();
  const auto pending =
      std::make_shared<PendingConnection>(PendingConnection{tcp::resolver(network->io), tcp::socket(network->io)});
  const std::uint64_t ticket = self.new_ticket();
  const WakeHandler wake(self, ticket);
  pending->resolver.async_resolve(
      host, std::to_string(port),
      [pending, wake](const std::error_code& error, const tcp::resolver::results_type& endpoints) {
        if (error || pending->is_cancelled) return wake(error);
        asio::async_connect(
            pending->socket, endpoints,
            [pending, wake](const std::error_code& connect_error, const tcp::endpoint&) { wake(connect_error); });
      });
  const std::unique_ptr<TicketMessage> completion = co_await Interruptible(self, ticket, timeout);
  if (!completion) {
    asio::post(network->io, [pending] {
      std::error_code ignored;
      pending->is_cancelled = true;
      pending->resolver.cancel();
      pending->socket.close(ignored);
    });
    self.throw_if_dismissed();
    throw_errc(std::errc::timed_out, "connection");
  }
  if (const std::error_code error = static_cast<SocketCompletion&>(*completion).error)
    throw_socket_error(error, host + ":" + std::to_string(port));
  co_return Connection(std::make_shared<Socket>(network, std::move(pending->socket)));
}

Task<std::string> Connection::receive(Context& self, std::shared_ptr<Socket> socket, Duration timeout) {
  const Deadline deadline(timeout);
  std::string bytes(16 * 1024, '\0');
  for (;;) {
    std::error_code error;
    const std::size_t count = socket->socket.read_some(asio::buffer(bytes), error);
    if (error == asio::error::eof) co_return std::string();
    if (!error) {
      bytes.resize(count);
      co_return bytes;
    }
    if (error != asio::error::would_block) throw_socket_error(error, "socket");
    co_await wait_until_ready(self, socket, tcp::socket::wait_read, deadline.left());
  }
}

Task<std::string> Connection::read(Context& self, Duration timeout) {
  self.throw_if_dismissed();
  const std::shared_ptr<Socket> socket = socket_;
  if (!socket->unread.empty()) co_return std::exchange(socket->unread, {});
  co_return co_await receive(self, socket, timeout);
}

Task<std::string> Connection::read_line(Context& self, Duration timeout) {
  self.throw_if_dismissed();
  const std::shared_ptr<Socket> socket = socket_;
  const Deadline deadline(timeout);
  for (std::size_t scanned = 0;;) {
    std::string& unread = socket->unread;
    const std::size_t end = unread.find('\n', scanned);
    if (end != std::string::npos) {
      std::string line = unread.substr(0, end > 0 && unread[end - 1] == '\r' ? end - 1 : end);
      unread.erase(0, end + 1);
      co_return line;
    }
    if (unread.size() > line_bytes_max) throw_errc(std::errc::message_size, "the line is too long");
    scanned = unread.size();
    const std::string bytes = co_await receive(self, socket, deadline.left());
    if (bytes.empty()) throw_errc(std::errc::connection_reset, "the other side has closed before the end of the line");
    unread += bytes;
  }
}

Task<> Connection::write(Context& self, std::string bytes, Duration timeout) {
  self.throw_if_dismissed();
  const std::shared_ptr<Socket> socket = socket_;
  const Deadline deadline(timeout);
  for (std::size_t written = 0; written < bytes.size();) {
    std::error_code error;
    written += socket->socket.write_some(asio::buffer(bytes.data() + written, bytes.size() - written), error);
    if (!error) continue;
    if (error != asio::error::would_block) throw_socket_error(error, "socket");
    co_await wait_until_ready(self, socket, tcp::socket::wait_write, deadline.left());
  }
}

Listener::Listener(System& system, std::uint16_t port, const std::string& address) {
  std::shared_ptr<Network> network = system.core().service<Network>();
  tcp::acceptor socket(network->io);
  std::error_code error;
  const tcp::endpoint endpoint(asio::ip::make_address(address, error), port);
  if (!error) socket.open(endpoint.protocol(), error);
  if (!error) socket.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error) socket.bind(endpoint, error);
  if (!error) socket.listen(tcp::acceptor::max_listen_connections, error);
  if (!error) socket.non_blocking(true, error);
  if (error) throw_socket_error(error, address + ":" + std::to_string(port));
  acceptor_ = std::make_shared<Acceptor>(Acceptor{std::move(network), std::move(socket)});
}

std::uint16_t Listener::port() const { return acceptor_->socket.local_endpoint().port(); }

Task<Connection> Listener::accept(Context& self, Duration timeout) {
  self.throw_if_dismissed();
  const std::shared_ptr<Acceptor> acceptor = acceptor_;
  const Deadline deadline(timeout);
  for (;;) {
    std::error_code error;
    tcp::socket socket = acceptor->socket.accept(error);
    if (!error) co_return Connection(std::make_shared<Connection::Socket>(acceptor->network, std::move(socket)));
    // If a client has already disconnected, keep waiting for the next one.
    if (error != asio::error::would_block && error != asio::error::connection_aborted)
      throw_socket_error(error, "listening socket");
    co_await wait_until_ready(self, acceptor, tcp::socket::wait_read, deadline.left());
  }
}

}  // namespace workloads::agents
