// Counts the bytes between a load and a server, whatever their protocol is, by relaying TCP connections. The kernel has
// no such counter for one process, and only some load tools print one. Relaying adds overhead, so relayed runs are
// never timed.
#pragma once

#include <cstdint>
#include <thread>

#include "harness/process/server/ports.h"
#include "harness/process/starting/file_descriptor.h"
#include "harness/process/starting/pipe.h"

namespace harness {

struct Traffic {
  std::int64_t connections = 0;
  std::int64_t request_bytes = 0, response_bytes = 0;
  std::int64_t requests = 1;      // as the load reported them; the caller fills this in
  bool is_complete = true;        // false if a connection couldn't be relayed
  std::string error_status = {};  // the first HTTP/1 status of 400 or more, such as "500"
};

class TrafficCounter {
 public:
  // Starts a thread that accepts connections on port(), and forwards them to the server.
  TrafficCounter(Loopback server_address, int server_port);
  ~TrafficCounter();

  int port() const { return port_.number(); }
  // Closes all connections, and returns the counts.
  Traffic finish();

 private:
  void relay(Loopback server_address, int server_port);

  const ReservedPort port_;
  FileDescriptor listener_;
  const Pipe stop_;
  Traffic traffic_;
  std::thread thread_;
};

}  // namespace harness
