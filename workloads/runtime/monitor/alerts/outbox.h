// A durable queue in front of another channel. No record is lost if the receiver is down or the program is killed:
// records wait in a file (state/store.h), and a thread sends them in order, and retries each until it's delivered.
//
//   channels.add(std::make_unique<Outbox>("alerts.db", webhook_channel("127.0.0.1", 8080, "/alerts")));
//
// Delivery is at least once. If the program is killed after a delivery but before it has recorded the delivery, the
// record is sent again after the restart. The record keeps its "id", so the receiver can detect the duplicate.
#pragma once

#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "workloads/runtime/monitor/alerts/channels.h"
#include "workloads/runtime/state/store.h"

namespace workloads::swarm {

// The back-off after a failed delivery. It starts at `first`, and doubles up to `most`.
struct Retries {
  std::chrono::milliseconds first = std::chrono::seconds{1}, most = std::chrono::minutes{1};
};

class Outbox : public Channel {
 public:
  // Creates the file, or resumes sending the records in it. Only one program may use it at a time.
  Outbox(const std::string& path, std::unique_ptr<Channel> to, Retries retries = {});
  // Waits for a delivery in progress. The other records stay in the file.
  ~Outbox() override;

  // Returns whether the record was stored in the file, so that it survives a kill. A record is a JSON object with at
  // least one key, such as the result of record_of(). This never waits for the receiver.
  bool send(const std::string& record) override;

  // Returns the number of undelivered records.
  std::size_t waiting() const;
  // The queue's capacity. When it's full, a new record evicts the oldest one; dropped() counts the evictions.
  static constexpr std::size_t waiting_most = 1024;
  std::uint64_t dropped() const;
  // Returns the file's error message, or "" if there's none.
  std::string problem() const;

 private:
  void run();
  bool save(std::uint64_t number, const std::string& record);
  std::optional<std::string> load(AgentId number) const;

  const std::unique_ptr<Channel> to_;
  const Retries retries_;
  mutable std::mutex mutex_;  // guards the members below
  std::condition_variable changed_;
  StateStore store_;
  std::string name_;                     // random, so that ids from two files differ
  std::uint64_t first_ = 0, after_ = 0;  // the queued records have the numbers [first_, after_)
  std::uint64_t dropped_ = 0;
  bool ends_ = false;
  std::thread thread_;
};

}  // namespace workloads::swarm
