#include "harness/report/live/local_server.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <list>

#include "harness/process/starting/interrupt.h"
#include "harness/support/error.h"
#include "harness/support/lower_case.h"

namespace live {
namespace {

using Clock = std::chrono::steady_clock;
constexpr std::size_t max_header_bytes = 16 * 1024;  // browsers send 1-2 KiB, more with other local pages' cookies
constexpr std::size_t max_connections = 64;
constexpr std::chrono::seconds exchange_timeout{10};  // for a whole exchange; slower clients are disconnected

struct Connection {
  explicit Connection(int socket) : fd(socket) {}
  int fd;
  std::string request, response;
  std::size_t sent = 0;
  Clock::time_point deadline = Clock::now() + exchange_timeout;
  bool is_finished = false;

  bool has_response() const { return !response.empty(); }
  bool is_response_sent() const { return has_response() && sent == response.size(); }
};

std::string http_response(const std::string& status, const Resource& resource, bool with_body = true) {
  return fmt::format(
             "HTTP/1.1 {}\r\nContent-Type: {}; charset=utf-8\r\nContent-Length: {}\r\nConnection: close\r\n"
             "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\n"
             "Cross-Origin-Resource-Policy: same-origin\r\n"
             "Content-Security-Policy: default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; "
             "connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'\r\n\r\n",
             status, resource.type, resource.body.size()) +
         (with_body ? resource.body : "");
}
std::string error_response(const std::string& status, const std::string& why) {
  return http_response(status, {"text/plain", why + "\n"});
}

// Returns the Host header without the port, or "" if the request has none or several.
std::string host_of(const std::string& header) {
  std::string host;
  int host_headers = 0;
  for (std::size_t line = header.find("\r\n"); line != std::string::npos; line = header.find("\r\n", line + 2)) {
    const std::size_t end = header.find("\r\n", line + 2);
    const std::string text = harness::lower_case(header.substr(line + 2, end - line - 2));
    if (!text.starts_with("host:")) continue;
    const std::size_t from = std::min(text.find_first_not_of(" \t", 5), text.size());
    host = text.substr(from, text.find_first_of(": \t", from) - from);
    ++host_headers;
  }
  return host_headers == 1 ? host : "";
}

std::string handle_request(const std::string& header, std::uint16_t port,
                           const std::function<Resource(const std::string&)>& find) {
  const std::string line = header.substr(0, header.find("\r\n"));
  const std::size_t first_space = line.find(' '), last_space = line.rfind(' ');
  if (first_space == std::string::npos || last_space <= first_space + 1 ||
      !line.substr(last_space).starts_with(" HTTP/1."))
    return error_response("400 Bad Request", "the request is not of HTTP/1.1");
  const std::string host = host_of(header);
  if (host != "127.0.0.1" && host != "localhost")
    return error_response("403 Forbidden", fmt::format("open this page as http://127.0.0.1:{}/", port));
  const std::string method = line.substr(0, first_space);
  if (method != "GET" && method != "HEAD")
    return error_response("405 Method Not Allowed", "this page can only be read");
  const std::string target = line.substr(first_space + 1, last_space - first_space - 1);
  const Resource found = find(target.substr(0, target.find('?')));
  if (found.type.empty()) return error_response("404 Not Found", "there is only the page /");
  return http_response(found.status, found, method == "GET");
}

void receive(Connection& connection) {
  char bytes[4096];
  const ssize_t count = recv(connection.fd, bytes, sizeof bytes, MSG_DONTWAIT);
  if (count == 0 || (count < 0 && errno != EAGAIN && errno != EINTR)) connection.is_finished = true;
  if (count > 0 && !connection.has_response()) connection.request.append(bytes, std::size_t(count));
}

void send_more(Connection& connection) {
  const ssize_t count = send(connection.fd, connection.response.data() + connection.sent,
                             connection.response.size() - connection.sent, MSG_DONTWAIT | MSG_NOSIGNAL);
  if (count < 0 && errno != EAGAIN && errno != EINTR) connection.is_finished = true;
  connection.sent += std::size_t(std::max<ssize_t>(count, 0));
  // Leave it to the client to close the connection. Closing it here would discard data that the client hasn't read yet.
  if (connection.is_response_sent()) shutdown(connection.fd, SHUT_WR);
}

}  // namespace

LocalServer::LocalServer(std::uint16_t port) : socket_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)) {
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  auto* const generic_address = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  const int yes = 1;
  if (socket_ < 0 || setsockopt(socket_, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      bind(socket_, generic_address, size) != 0 || listen(socket_, SOMAXCONN) != 0 ||
      getsockname(socket_, generic_address, &size) != 0) {
    const int error_number = errno;
    if (socket_ >= 0) close(socket_);
    const std::string why = error_number == EADDRINUSE ? "another program uses it; choose another one with --port"
                                                       : std::strerror(error_number);
    throw harness::Error(harness::Exit::usage, fmt::format("cannot serve a page on port {}: {}", port, why));
  }
  port_ = ntohs(address.sin_port);
}

LocalServer::~LocalServer() { close(socket_); }

void LocalServer::serve(const std::function<Resource(const std::string& path)>& find) {
  std::list<Connection> connections;
  struct CloseAll {
    std::list<Connection>& all;
    ~CloseAll() {
      for (const Connection& connection : all) close(connection.fd);
    }
  } const close_on_exit{connections};
  while (true) {
    std::vector<pollfd> poll_fds = {{harness::interrupt_fd(), POLLIN, 0},
                                    {connections.size() < max_connections ? socket_ : -1, POLLIN, 0}};
    for (const Connection& connection : connections)
      poll_fds.push_back(
          {connection.fd, short(connection.has_response() && !connection.is_response_sent() ? POLLOUT : POLLIN), 0});
    poll(poll_fds.data(), poll_fds.size(), connections.empty() ? -1 : 1000);
    harness::throw_if_interrupted();
    std::size_t index = 2;
    for (Connection& connection : connections) {
      const short events = poll_fds[index++].revents;
      if ((events & POLLOUT) != 0) {
        send_more(connection);
      } else if (events != 0) {
        receive(connection);
      }
      const std::size_t end = connection.request.find("\r\n\r\n");
      if (!connection.has_response() && end != std::string::npos) {
        connection.response = handle_request(connection.request.substr(0, end), port_, find);
        connection.deadline = Clock::now() + exchange_timeout;  // generating a large page may have used up the time
      } else if (!connection.has_response() && connection.request.size() > max_header_bytes) {
        connection.response = error_response("431 Request Header Fields Too Large", "the request is too long");
      }
      connection.is_finished = connection.is_finished || Clock::now() > connection.deadline;
    }
    connections.remove_if(
        [](const Connection& connection) { return connection.is_finished && close(connection.fd) == 0; });
    if ((poll_fds[1].revents & POLLIN) == 0) continue;
    const int fd = accept4(socket_, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
    if (fd >= 0) connections.emplace_back(fd);
  }
}

}  // namespace live
