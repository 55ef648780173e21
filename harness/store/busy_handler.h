// SQLite's busy handler. A measurement must not be lost, nor a gate fail, because another process is running a slow
// query or shrinking the database. Connections therefore wait for minutes, and report who holds the lock.
#pragma once

#include <chrono>
#include <functional>
#include <string>

struct sqlite3;

namespace harness {

class BusyHandler {
 public:
  // Installs this object as the connection's busy handler. The object must live as long as the connection.
  explicit BusyHandler(sqlite3* connection);
  BusyHandler(const BusyHandler&) = delete;
  BusyHandler& operator=(const BusyHandler&) = delete;

  // Receives a message after one second of waiting, once for each process that holds the lock.
  static inline std::function<void(const std::string&)> say = [](const std::string&) {};

 private:
  using Clock = std::chrono::steady_clock;
  static int ask(void* self, int attempts);
  bool goes_on(int attempts);

  sqlite3* connection_;
  Clock::time_point tell_at_, until_;  // when to check for a message next, and when to give up
  std::string told_;                   // the lock holder that was last reported
};

// Returns the program that locks the file, such as "swarmperf db prune (process 4711)", or "" if none is found.
std::string holder_of(const std::string& path);

}  // namespace harness
