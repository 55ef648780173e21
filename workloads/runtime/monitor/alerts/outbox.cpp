#include "workloads/runtime/monitor/alerts/outbox.h"

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <random>

namespace workloads::swarm {
namespace {

// The store maps numbers to strings. Key 0 holds the queue's state, "NAME FIRST AFTER", and every other key holds one
// record.
constexpr AgentId queue_state_key = 0;
AgentId record_key(std::uint64_t number) { return AgentId(1 + number % Outbox::waiting_most); }

std::string random_outbox_name() {
  std::random_device random;
  char text[20];
  std::snprintf(text, sizeof text, "%08x%08x", random(), random());
  return text;
}

}  // namespace

Outbox::Outbox(const std::string& path, std::unique_ptr<Channel> to, Retries retries)
    : to_(std::move(to)), retries_(retries), store_(path) {
  char name[20];
  const std::string saved_state = load(queue_state_key).value_or("");
  if (std::sscanf(saved_state.c_str(), "%16s %" SCNu64 " %" SCNu64, name, &first_, &after_) == 3) {
    name_ = name;
  } else {
    name_ = random_outbox_name();
  }
  thread_ = std::thread([this] { run(); });
}

Outbox::~Outbox() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

std::optional<std::string> Outbox::load(AgentId number) const {
  const std::optional<wire::Bytes> bytes = store_.load(number);
  if (!bytes) return std::nullopt;
  return std::string(reinterpret_cast<const char*>(bytes->data()), bytes->size());
}

// Saves a record and the queue's state atomically.
bool Outbox::save(std::uint64_t number, const std::string& record) {
  const std::string queue_state = name_ + ' ' + std::to_string(first_) + ' ' + std::to_string(after_);
  const StateChange changes[] = {{record_key(number), std::as_bytes(std::span(record))},
                                 {queue_state_key, std::as_bytes(std::span(queue_state))}};
  return store_.save(changes);
}

bool Outbox::send(const std::string& record) {
  {
    const std::lock_guard lock(mutex_);
    const std::uint64_t first_before = first_, number = after_++;
    if (after_ - first_ > waiting_most) ++first_;
    if (!save(number, "{\"id\":\"" + name_ + '-' + std::to_string(number) + "\"," + record.substr(1))) {
      first_ = first_before;
      --after_;
      return false;
    }
    dropped_ += first_ - first_before;
  }
  changed_.notify_one();
  return true;
}

void Outbox::run() {
  std::unique_lock lock(mutex_);
  for (std::chrono::milliseconds backoff = retries_.first;;) {
    changed_.wait(lock, [this] { return ends_ || first_ < after_; });
    if (ends_) return;
    const std::uint64_t number = first_;
    const std::optional<std::string> record = load(record_key(number));
    lock.unlock();
    const bool is_delivered = !record || to_->send(*record);
    lock.lock();
    if (is_delivered) {
      backoff = retries_.first;
      if (first_ != number) continue;  // the record was evicted in the meantime
      ++first_;
      save(number, "");  // if this fails, the record is sent again after a restart
    } else {
      changed_.wait_for(lock, backoff, [this] { return ends_; });
      backoff = std::min(2 * backoff, retries_.most);
    }
  }
}

std::size_t Outbox::waiting() const {
  const std::lock_guard lock(mutex_);
  return after_ - first_;
}

std::uint64_t Outbox::dropped() const {
  const std::lock_guard lock(mutex_);
  return dropped_;
}

std::string Outbox::problem() const {
  const std::lock_guard lock(mutex_);
  return store_.problem();
}

}  // namespace workloads::swarm
