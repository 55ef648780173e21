// Reserves TCP ports on the loopback interface, connects to them, and finds out who listens on them.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/process/starting/file_descriptor.h"

namespace harness {

// A free port that no other swarmperf on this network will choose while the object lives. The port itself stays
// unbound. The lock is an abstract Unix socket, which the kernel releases however the process ends.
class ReservedPort {
 public:
  ReservedPort();  // throws Error(internal) if it finds none
  int number() const { return number_; }

 private:
  int number_ = 0;
  FileDescriptor lock_;
};

enum class Loopback { ipv4, ipv6 };

// These return a non-blocking socket, or a closed descriptor if they fail. A connection may still be under way.
FileDescriptor listen_on_loopback(int port);
FileDescriptor connect_to_loopback(Loopback address, int port);

bool accepts_connections(Loopback address, int port);

struct ListeningSocket {
  int port = 0;
  std::uint64_t inode = 0;
  bool is_loopback = false;
};
// Returns all listening TCP sockets in this network namespace.
std::vector<ListeningSocket> listening_sockets();

}  // namespace harness
