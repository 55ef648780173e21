// Implements journals with two JetStream streams. The code uses the server's documented request API, which an agent can
// await, because the NATS library's own functions would block a worker. A saved state begins with the sequence number
// of the last message that it covers. Saving is a compare-and-swap on the previous state, so if two agents both believe
// that they own a journal, one of them finds out when it saves.
#include <limits>
#include <nlohmann/json.hpp>

#include "workloads/runtime/agents/deadline.h"
#include "workloads/runtime/remote/link.h"

namespace workloads::agents {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;

// The timeout doubles with each attempt. All attempts carry the same message ID, so the server stores only one of them.
constexpr Duration min_attempt_timeout = 250ms, max_attempt_timeout = 2s;
constexpr Duration retry_wait = 20ms;  // The delay after a "no responders" status.
// Polling finds messages whose sender was killed before notifying the reader.
constexpr Duration poll_interval = 250ms;
constexpr Duration ping_interval = 50ms, ping_timeout = 300ms;
constexpr int max_unanswered_pings = 3;
constexpr Duration open_timeout = 5s;
// Purging a journal's old messages makes the server scan everything that it stores, so it's done rarely.
constexpr std::uint64_t purge_after_messages = 100'000;      // Messages, in all journals together.
constexpr std::size_t purge_after_bytes = 64 * 1024 * 1024;  // Bytes, in this journal.

constexpr int status_no_responders = 503, status_not_found = 404;
constexpr int error_wrong_last_sequence = 10071, error_different_stream_config = 10058;

std::string stream_name(const Link& link, const char* kind) {
  std::string name = link.space() + "_" + kind;
  std::replace(name.begin(), name.end(), '/', '_');
  return name;
}

// Repeats a request until it gets a response other than "no responders". Throws RemoteError when the deadline passes.
Task<std::unique_ptr<ServerResponse>> request_with_retries(Context& self, std::shared_ptr<Link> link,
                                                           std::string subject, std::string body,
                                                           std::vector<Header> headers, Deadline deadline) {
  bool is_unreachable = true;
  for (Duration attempt_timeout = min_attempt_timeout; !deadline.is_over();
       attempt_timeout = std::min(2 * attempt_timeout, max_attempt_timeout)) {
    const Duration time_left = deadline.left(attempt_timeout);
    std::unique_ptr<ServerResponse> response = co_await ask_server(self, link, subject, body, headers, time_left);
    if (response && response->status != status_no_responders) co_return response;
    if (response || time_left == attempt_timeout)
      is_unreachable = !response;  // The last attempt may be too short to count.
    if (response) co_await self.sleep(deadline.left(retry_wait));
  }
  throw RemoteError(is_unreachable ? "the NATS server has not answered in time; see whether it runs"
                                   : "the NATS server stores nothing; start it with: nats-server -js (2.9 or newer)");
}

// Returns the sequence number under which the server stored the message. Throws the server's error.
Task<std::uint64_t> store_message(Context& self, std::shared_ptr<Link> link, std::string subject, std::string body,
                                  std::vector<Header> headers, Deadline deadline) {
  headers.push_back({"Nats-Msg-Id", link->unique_id()});
  // Retries end well before the server forgets the message ID, because a later retry would store the message twice.
  const Deadline retry_deadline(deadline.left(Duration(link->remembers_ns / 5 * 4)));
  const std::unique_ptr<ServerResponse> response =
      co_await request_with_retries(self, link, subject, std::move(body), std::move(headers), retry_deadline);
  const json reply = json::parse(response->body, nullptr, false);
  if (reply.is_object() && reply.contains("seq") && !reply.contains("error"))
    co_return reply["seq"].get<std::uint64_t>();
  const json error = reply.is_object() ? reply.value("error", json::object()) : json::object();
  if (error.value("err_code", 0) == error_wrong_last_sequence)
    throw Superseded("another agent has opened the journal of " + subject + "; only the newest can save");
  throw RemoteError("the NATS server does not store " + subject + ": " + error.value("description", response->body));
}

// Sends a stream management request, and returns the server's response.
Task<json> stream_request(Context& self, std::shared_ptr<Link> link, std::string subject, std::string body,
                          Deadline deadline) {
  std::vector<Header> no_headers;
  const std::unique_ptr<ServerResponse> response =
      co_await request_with_retries(self, link, subject, std::move(body), no_headers, deadline);
  json reply = json::parse(response->body, nullptr, false);
  if (!reply.is_object()) reply = {{"error", {{"description", response->body}}}};
  co_return reply;
}

Task<> create_streams(Context& self, std::shared_ptr<Link> link, Deadline deadline) {
  if (link->remembers_ns > 0) co_return;
  std::int64_t duplicate_window_ns = std::numeric_limits<std::int64_t>::max();
  for (const char* kind : {"letters", "states"}) {
    const std::string name = stream_name(*link, kind);
    json request = {{"name", name},          {"subjects", {link->space() + "." + kind + ".>"}},
                    {"retention", "limits"}, {"storage", "file"},
                    {"num_replicas", 1},     {"allow_direct", true}};
    if (kind == std::string("states")) request["max_msgs_per_subject"] = 1;
    std::string body = request.dump(), create_subject = "$JS.API.STREAM.CREATE." + name,
                info_subject = "$JS.API.STREAM.INFO." + name;
    json reply = co_await stream_request(self, link, std::move(create_subject), std::move(body), deadline);
    // The stream already exists with a different configuration, such as more replicas.
    if (reply.value("error", json::object()).value("err_code", 0) == error_different_stream_config) {
      std::string no_body;
      reply = co_await stream_request(self, link, std::move(info_subject), std::move(no_body), deadline);
    }
    if (reply.contains("error"))
      throw RemoteError("the NATS server makes no stream " + name + ": " + reply["error"].value("description", ""));
    const json config = reply.value("config", json::object());
    if (!config.value("allow_direct", false))
      throw RemoteError("the stream " + name +
                        " of the NATS server does not allow direct reading (allow_direct), which takes version 2.9");
    duplicate_window_ns = std::min(duplicate_window_ns, config.value("duplicate_window", std::int64_t(0)));
  }
  if (duplicate_window_ns <= 0)
    throw RemoteError("the NATS server's streams for journals have no duplicate_window, so messages could count twice");
  link->remembers_ns = duplicate_window_ns;
}

// Wakes the agent that waits for a journal's messages.
struct Notifier {
  Notifier(Core& owner, Address waiter) : core(owner), agent(waiter) {}
  void notify() {
    const std::lock_guard lock(mutex);
    is_notified = true;
    if (std::exchange(is_waiting, false)) core.wake(agent, ticket);
  }
  // Registers a wait. Returns false if there has been a notification since reset().
  bool begin_wait(std::uint64_t wait_ticket) {
    const std::lock_guard lock(mutex);
    ticket = wait_ticket;
    is_waiting = !is_notified;
    return is_waiting;
  }
  void reset() {
    const std::lock_guard lock(mutex);
    is_notified = is_waiting = false;
  }
  Core& core;
  const Address agent;
  std::mutex mutex;  // Guards the members below.
  bool is_notified = false, is_waiting = false;
  std::uint64_t ticket = 0;
};

// Returns the ID that an agent sends in its pings. If the agent hangs and is restarted, its old subscription recognises
// the ID and doesn't answer.
std::string reader_id(const Context& self, const std::string& id) { return id + "/" + std::to_string(self.address()); }

}  // namespace

struct Journal::Place {
  std::shared_ptr<Link> link;
  std::string name, state = {};
  std::uint64_t version = 0, last_read_sequence = 0, last_purged_sequence = 0;
  std::size_t read_bytes = 0;  // Since the last purge.
  std::shared_ptr<Notifier> notifier = {};
  std::shared_ptr<void> subscription = {};
};

Task<> Remote::write(Context& self, std::string journal, std::string body, Duration timeout) const {
  const std::shared_ptr<Link> link = link_;
  const Deadline deadline(timeout);
  const std::string subject = link->messages_of(checked_name(journal));
  co_await create_streams(self, link, deadline);
  std::vector<Header> no_headers;
  co_await store_message(self, link, subject, std::move(body), std::move(no_headers), deadline);
  link->publish(link->reader_of(journal), "");
}

// The current owner may save while open() reads the state. In that case, open() tries again.
Task<Journal> Journal::open(Context& self, Remote remote, std::string name, Duration timeout) {
  for (const Deadline deadline(timeout);;) {
    try {
      co_return co_await take(self, remote, name, deadline.left(timeout), Reader::any);
    } catch (const Superseded&) {
      if (deadline.is_over()) throw;
    }
  }
}

// A standby reads the state first, and then checks for a reader. A reader subscribes before it writes, so if two
// standbys both find no reader, only one of their writes succeeds.
Task<Journal> Journal::take(Context& self, Remote remote, std::string name, Duration timeout, Reader reader) {
  const auto impl = std::make_shared<Place>(Place{.link = remote.link_, .name = checked_name(name)});
  const std::shared_ptr<Link> link = impl->link;
  const Deadline deadline(timeout);
  co_await create_streams(self, link, deadline);
  const std::string subject = link->state_of(name), request = json{{"last_by_subj", subject}}.dump();
  std::vector<Header> no_headers;
  const std::unique_ptr<ServerResponse> state_response = co_await request_with_retries(
      self, link, "$JS.API.DIRECT.GET." + stream_name(*link, "states"), request, no_headers, deadline);
  std::string stored = "0\n";
  if (state_response->status != status_not_found) {
    if (state_response->status != 0) throw RemoteError("the NATS server does not give out the state of " + name);
    impl->version = state_response->sequence;
    stored = state_response->body;
  }
  const std::size_t end = std::min(stored.find('\n'), stored.size() - 1);
  impl->last_read_sequence = impl->last_purged_sequence = std::strtoull(stored.c_str(), nullptr, 10);
  impl->state = stored.substr(end + 1);
  if (reader != Reader::any) {
    std::string reader_subject = link->reader_of(name), own_id = reader_id(self, link->process());
    const std::unique_ptr<ServerResponse> ping_response =
        co_await ask_server(self, link, std::move(reader_subject), std::move(own_id), no_headers, ping_timeout);
    if (ping_response ? ping_response->status != status_no_responders : reader == Reader::absent)
      throw Superseded("another agent reads the journal " + name);
  }
  const auto notifier = std::make_shared<Notifier>(self.core(), self.address());
  impl->notifier = notifier;
  impl->subscription =
      link->listen(link->reader_of(name), [notifier, own_id = reader_id(self, link->process())](std::string_view from) {
        notifier->notify();
        // An agent that was abandoned after a hang is still subscribed, but no longer reads.
        const bool is_active_reader = from != own_id && notifier->core.lives(notifier->agent);
        return is_active_reader ? std::optional<std::string>("") : std::nullopt;
      });
  // Rewriting the state changes its sequence number, so the previous owner can't save any more.
  std::vector<Header> precondition{{"Nats-Expected-Last-Subject-Sequence", std::to_string(impl->version)}};
  impl->version = co_await store_message(self, link, subject, std::move(stored), std::move(precondition), deadline);
  co_return Journal(impl);
}

Task<Journal> Journal::stand_by(Context& self, Remote remote, std::string name) {
  const std::shared_ptr<Link> link = remote.link_;
  const std::string subject = link->reader_of(checked_name(name)), own_id = reader_id(self, link->process());
  for (int unanswered = 0;;) {
    std::vector<Header> no_headers;
    const std::unique_ptr<ServerResponse> ping_response =
        co_await ask_server(self, link, subject, own_id, no_headers, ping_timeout);
    unanswered = ping_response ? 0 : unanswered + 1;
    if ((ping_response && ping_response->status == status_no_responders) || unanswered == max_unanswered_pings) {
      const Reader reader_state = std::exchange(unanswered, 0) == 0 ? Reader::absent : Reader::hangs;
      try {
        co_return co_await take(self, remote, name, open_timeout, reader_state);
      } catch (const Superseded&) {  // Another standby was faster.
      }
    }
    co_await self.sleep(ping_interval);
  }
}

const std::string& Journal::state() const { return place_->state; }
const std::string& Journal::name() const { return place_->name; }

Task<std::optional<std::string>> Journal::next(Context& self, Duration timeout) {
  const std::shared_ptr<Place> impl = place_;
  const std::shared_ptr<Link> link = impl->link;
  const Deadline deadline(timeout);
  const std::string subject = "$JS.API.DIRECT.GET." + stream_name(*link, "letters"),
                    message_subject = link->messages_of(impl->name);
  for (Duration attempt_timeout = min_attempt_timeout;;
       attempt_timeout = std::min(2 * attempt_timeout, max_attempt_timeout)) {
    impl->notifier->reset();
    const std::string request = json{{"seq", impl->last_read_sequence + 1}, {"next_by_subj", message_subject}}.dump();
    std::vector<Header> no_headers;
    const std::unique_ptr<ServerResponse> response =
        co_await ask_server(self, link, subject, request, no_headers, deadline.left(attempt_timeout));
    if (response && response->status == 0) {
      impl->last_read_sequence = response->sequence;
      impl->read_bytes += response->body.size();
      co_return std::optional<std::string>(std::move(response->body));
    }
    if (deadline.is_over()) co_return std::nullopt;
    if (!response) continue;
    if (response->status == status_no_responders) {
      co_await self.sleep(deadline.left(retry_wait));
    } else if (response->status == status_not_found) {
      attempt_timeout = min_attempt_timeout;
      const std::uint64_t ticket = self.new_ticket();
      if (impl->notifier->begin_wait(ticket)) co_await CancellableWait(self, ticket, deadline.left(poll_interval));
    } else {
      throw RemoteError("the NATS server does not give out the messages of " + impl->name);
    }
  }
}

Task<> Journal::write(Context& self, std::string state, Duration timeout) {
  const CancelShield shield(self);  // Otherwise, nobody would know which version the server has.
  const std::shared_ptr<Place> impl = place_;
  const std::shared_ptr<Link> link = impl->link;
  const Deadline deadline(timeout);
  std::string body = std::to_string(impl->last_read_sequence) + "\n" + state;
  std::vector<Header> precondition{{"Nats-Expected-Last-Subject-Sequence", std::to_string(impl->version)}};
  impl->version = co_await store_message(self, link, link->state_of(impl->name), std::move(body),
                                         std::move(precondition), deadline);
  impl->state = std::move(state);
  if (impl->last_read_sequence - impl->last_purged_sequence < purge_after_messages &&
      impl->read_bytes < purge_after_bytes)
    co_return;
  impl->last_purged_sequence = impl->last_read_sequence;
  impl->read_bytes = 0;
  const json purge = {{"filter", link->messages_of(impl->name)}, {"seq", impl->last_read_sequence + 1}};
  link->publish("$JS.API.STREAM.PURGE." + stream_name(*link, "letters"), purge.dump());
}

}  // namespace workloads::agents
