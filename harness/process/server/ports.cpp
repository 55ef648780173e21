#include "harness/process/server/ports.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstddef>
#include <fstream>
#include <random>
#include <sstream>
#include <string>

#include "harness/support/error.h"

namespace harness {
namespace {

FileDescriptor tcp_socket(Loopback address) {
  const int family = address == Loopback::ipv4 ? AF_INET : AF_INET6;
  return FileDescriptor(socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
}

// Calls bind() or connect(), and returns its errno, or 0.
int call_with_address(int (*call)(int, const sockaddr*, socklen_t), const FileDescriptor& fd, Loopback address,
                      int port) {
  sockaddr_in v4 = {};
  v4.sin_family = AF_INET;
  v4.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  sockaddr_in6 v6 = {};
  v6.sin6_family = AF_INET6;
  v6.sin6_addr = in6addr_loopback;
  v4.sin_port = v6.sin6_port = htons(std::uint16_t(port));
  const int result = address == Loopback::ipv4 ? call(fd.get(), reinterpret_cast<const sockaddr*>(&v4), sizeof v4)
                                               : call(fd.get(), reinterpret_cast<const sockaddr*>(&v6), sizeof v6);
  return result == 0 ? 0 : errno;
}

// This doesn't set SO_REUSEADDR, because the server might not set it, and recently closed connections would then block
// the port.
bool is_port_free(int port) {
  return call_with_address(bind, tcp_socket(Loopback::ipv4), Loopback::ipv4, port) == 0 &&
         call_with_address(bind, tcp_socket(Loopback::ipv6), Loopback::ipv6, port) != EADDRINUSE;
}

FileDescriptor lock_port(int port) {
  FileDescriptor lock(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_un address = {};
  address.sun_family = AF_UNIX;
  const std::size_t length = fmt::format("swarmperf-port-{}", port).copy(address.sun_path + 1, 32);
  const auto size = socklen_t(offsetof(sockaddr_un, sun_path) + 1 + length);
  if (bind(lock.get(), reinterpret_cast<const sockaddr*>(&address), size) != 0) return FileDescriptor();
  return lock;
}

}  // namespace

ReservedPort::ReservedPort() {
  // Linux assigns ports from 32768 upwards to outgoing connections, so no connection takes the port before the server
  // does.
  constexpr int first = 12000, last = 26999, max_attempts = 200;
  std::random_device random;  // not the session's seed, which parallel sessions may share
  for (int i = 0; i < max_attempts; ++i) {
    number_ = std::uniform_int_distribution(first, last)(random);
    lock_ = lock_port(number_);
    if (lock_.is_open() && is_port_free(number_)) return;
  }
  throw Error(
      Exit::internal,
      fmt::format("no port from {} to {} is free on 127.0.0.1; check that the loopback interface is up", first, last));
}

FileDescriptor listen_on_loopback(int port) {
  FileDescriptor fd = tcp_socket(Loopback::ipv4);
  if (call_with_address(bind, fd, Loopback::ipv4, port) != 0 || listen(fd.get(), SOMAXCONN) != 0)
    return FileDescriptor();
  return fd;
}

FileDescriptor connect_to_loopback(Loopback address, int port) {
  FileDescriptor fd = tcp_socket(address);
  const int error = call_with_address(connect, fd, address, port);
  if (error != 0 && error != EINPROGRESS) return FileDescriptor();
  return fd;
}

bool accepts_connections(Loopback address, int port) {
  constexpr int wait_ms = 100;
  const FileDescriptor fd = connect_to_loopback(address, port);
  pollfd connected = {fd.get(), POLLOUT, 0};
  int error = 0;
  socklen_t size = sizeof error;
  return fd.is_open() && poll(&connected, 1, wait_ms) > 0 &&
         getsockopt(fd.get(), SOL_SOCKET, SO_ERROR, &error, &size) == 0 && error == 0;
}

std::vector<ListeningSocket> listening_sockets() {
  std::vector<ListeningSocket> sockets;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream lines(table);
    std::string line;
    std::getline(lines, line);  // skip the header
    while (std::getline(lines, line)) {
      std::istringstream fields(line);
      std::string local, state, skipped;
      ListeningSocket entry;
      fields >> skipped >> local >> skipped >> state >> skipped >> skipped >> skipped >> skipped >> skipped >>
          entry.inode;
      if (state != "0A") break;  // listening sockets come first, and a load leaves thousands of others
      const std::string address = local.substr(0, local.find(':'));
      entry.port = std::stoi(local.substr(address.size() + 1), nullptr, 16);
      // The address consists of little-endian words: 127.0.0.1 is 0100007F.
      entry.is_loopback = address.ends_with("0100007F") || address == "00000000000000000000000001000000";
      sockets.push_back(entry);
    }
  }
  return sockets;
}

}  // namespace harness
