#include "workloads/runtime/remote/server_connection.h"

#include <nats/nats.h>

#include <algorithm>

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/remote/server_address.h"
#include "workloads/runtime/remote/socket_watch.h"

namespace workloads::agents {
namespace {

constexpr std::int64_t reconnect_wait_ms = 20, ping_interval_ms = 1000;
constexpr int max_unanswered_pings = 3;  // After this many, the connection counts as lost.
constexpr std::uint64_t reconnect_interval_ns = 1'000'000'000;
constexpr std::int64_t drain_ms = 1000;  // The time for in-flight messages to reach a withdrawn subscription.
// Polling costs a little for each subscription, so beyond this many, the library's thread delivers the messages.
constexpr std::size_t max_polled_subscriptions = 64;
constexpr const char *status_header = "Status", *no_responders = "503";
// The standard error headers of NATS services in all languages (ADR-32 in nats-io/nats-architecture-and-design). They
// are needed because the JavaScript library ignores a `Status` header that a client wrote.
constexpr const char *error_header = "Nats-Service-Error", *error_code_header = "Nats-Service-Error-Code";

template <class Object, void (*destroy)(Object*)>
struct Destroyer {
  void operator()(Object* object) const { destroy(object); }
};
using Options = std::unique_ptr<natsOptions, Destroyer<natsOptions, natsOptions_Destroy>>;
using NatsMessage = std::unique_ptr<natsMsg, Destroyer<natsMsg, natsMsg_Destroy>>;
using Subscription = std::unique_ptr<natsSubscription, Destroyer<natsSubscription, natsSubscription_Destroy>>;
using By = ServerConnection::By;

void check(natsStatus status, const std::string& what) {
  if (status != NATS_OK) throw RemoteError(what + ": " + natsStatus_GetText(status));
}

std::string describe_connect_error(natsStatus status, const RemoteOptions& options) {
  const std::string server = "the NATS server at " + without_credentials(options.server);
  switch (status) {
    case NATS_NO_SERVER:
      return "no NATS server answers at " + without_credentials(options.server) +
             "; start one by: nats-server -a 127.0.0.1 -js";
    case NATS_TIMEOUT:
      return server + " does not answer in time; see whether it hangs";
    case NATS_CONNECTION_AUTH_FAILED:
      return server + " refuses the name or the password; give it nats://name:password@host";
    case NATS_SECURE_CONNECTION_WANTED:
      return server + " offers no TLS, which tls:// demands; set it up there";
    case NATS_SSL_ERROR: {
      const char* why = nats_GetLastError(nullptr);
      return server + " does not prove who it is; RemoteOptions::authorities names a file of certificates to trust (" +
             (why != nullptr ? why : "TLS failed") + ")";
    }
    default:
      return server + " cannot be used: " + natsStatus_GetText(status);
  }
}

natsMsg* as_message(void* message) { return static_cast<natsMsg*>(message); }

// Set while a thread publishes. That thread flushes the data itself, so the I/O thread needn't be woken.
thread_local bool is_publishing = false;

}  // namespace

std::string_view ServerConnection::Incoming::subject() const { return natsMsg_GetSubject(as_message(message_)); }
std::string_view ServerConnection::Incoming::reply() const {
  const char* reply = natsMsg_GetReply(as_message(message_));
  return reply != nullptr ? reply : "";
}
std::string_view ServerConnection::Incoming::body() const {
  return {natsMsg_GetData(as_message(message_)), std::size_t(natsMsg_GetDataLength(as_message(message_)))};
}
const char* ServerConnection::Incoming::header(const char* name) const {
  const char* text = nullptr;
  return natsMsgHeader_Get(as_message(message_), name, &text) == NATS_OK ? text : nullptr;
}
bool ServerConnection::Incoming::is_refused() const { return header(error_code_header) != nullptr; }
bool ServerConnection::Incoming::is_undelivered() const {
  return natsMsg_IsNoResponders(as_message(message_)) && !is_refused();
}

class ServerConnection::Subscriber {
 public:
  std::string subject;
  const char* queue = nullptr;
  By by = By::reader;
  Handler handler;
  Subscription subscription = {};
  bool is_withdrawn = false;
};

class ServerConnection::Library {
 public:
  Library(const RemoteOptions& options, std::function<void()> poll, std::uint64_t poll_interval_ns)
      : options_(options), poll_(std::move(poll)), gate_(std::make_shared<Gate>()) {
    gate_->library = this;
    event_loop_ = std::make_unique<SocketWatch>([this] { read(); }, [this] { flush_pending(); },
                                                [this] { run_periodic_tasks(); }, poll_interval_ns);
    connect();
    if (natsConnection_HasHeaderSupport(connection_) == NATS_OK) return;
    stop();
    throw RemoteError("the NATS server at " + without_credentials(options.server) +
                      " is too old; agents need 2.2 or newer");
  }
  ~Library() { stop(); }

  void stop() {
    if (is_stopped_.exchange(true)) return;
    deliver_last_messages();
    {
      const std::lock_guard lock(gate_->mutex);
      gate_->library = nullptr;
    }
    {
      const std::lock_guard lock(connect_mutex_);
      natsConnection_Close(connection_);
    }
    event_loop_->stop();
    subscribers_.clear();
    for (natsConnection* connection : connections_) natsConnection_Destroy(connection);
  }

  const Subscriber* listen(Subscriber subscriber) {
    const std::lock_guard lock(mutex_);
    if (subscriber.by == By::reader && polled_count_ == max_polled_subscriptions) subscriber.by = By::library;
    subscribe(subscriber);
    polled_count_ += subscriber.by == By::reader;
    return &subscribers_.emplace_back(std::move(subscriber));
  }

  void withdraw(const Subscriber* target) {
    const std::lock_guard lock(mutex_);
    for (Subscriber& subscriber : subscribers_) {
      if (&subscriber != target || subscriber.is_withdrawn) continue;
      subscriber.is_withdrawn = true;
      natsSubscription_DrainTimeout(subscriber.subscription.get(), drain_ms);
    }
  }

  template <class Predicate>
  void close(Predicate matches) {
    std::list<Subscriber> closed;  // Destroyed after the lock is released.
    const std::lock_guard lock(mutex_);
    for (auto subscriber = subscribers_.begin(); subscriber != subscribers_.end();) {
      const auto next = std::next(subscriber);
      if (matches(*subscriber)) {
        polled_count_ -= subscriber->by == By::reader;
        closed.splice(closed.end(), subscribers_, subscriber);
      }
      subscriber = next;
    }
  }

  // Returns why the message can't be sent, or nothing if the library has taken it.
  std::optional<std::string> publish(const std::string& subject, std::string_view reply, std::string_view body,
                                     const std::vector<Header>& headers) {
    const std::string reply_subject(reply);
    const char* const reply_or_null = reply_subject.empty() ? nullptr : reply_subject.c_str();
    natsStatus status = NATS_OK;
    if (headers.empty()) {
      status = write([&] {
        return reply_or_null == nullptr  // PublishRequest rejects a null reply subject.
                   ? natsConnection_Publish(connection_, subject.c_str(), body.data(), int(body.size()))
                   : natsConnection_PublishRequest(connection_, subject.c_str(), reply_or_null, body.data(),
                                                   int(body.size()));
      });
    } else {
      natsMsg* raw = nullptr;
      status = natsMsg_Create(&raw, subject.c_str(), reply_or_null, body.data(), int(body.size()));
      const NatsMessage message(raw);
      for (const Header& header : headers) {
        if (status == NATS_OK) status = natsMsgHeader_Set(raw, header.name, header.value.c_str());
      }
      if (status == NATS_OK) status = write([&] { return natsConnection_PublishMsg(connection_, raw); });
    }
    if (status == NATS_OK) return std::nullopt;
    const std::string refusal = describe_refusal(status, body.size());
    report_event(refusal);
    return refusal;
  }

  void send(const std::string& subject, std::string_view reply, std::string_view body) {
    if (const std::optional<std::string> refusal = publish(subject, reply, body, {})) throw RemoteError(*refusal);
    if (!has_sent_.load(std::memory_order_relaxed)) has_sent_ = true;
    if (natsConnection_IsReconnecting(connection_)) ++waiting_messages_;
  }

  void flush() { natsConnection_FlushTimeout(connection_, timeout_ms()); }
  std::size_t max_body_bytes() const { return std::size_t(natsConnection_GetMaxPayload(connection_)); }
  void report_event(const std::string& event) const {
    if (options_.on_event) return options_.on_event(event);
    print_warning(event);
  }

 private:
  // The library's threads reach this object through a Gate, because their callbacks may run after it's destroyed.
  struct Gate {
    std::mutex mutex;
    Library* library = nullptr;
  };
  struct HandlerClosure {
    std::shared_ptr<Gate> gate;
    Handler handler;
  };

  std::string describe_refusal(natsStatus status, std::size_t bytes) const {
    switch (status) {
      case NATS_MAX_PAYLOAD:
        return "a message of " + std::to_string(bytes) + " bytes is larger than the " +
               std::to_string(max_body_bytes()) + " that the NATS server takes; its setting max_payload says how many";
      case NATS_INSUFFICIENT_BUFFER:
        return "a message could not be sent, because the NATS server is away, and 8 MiB already wait for it; send it "
               "again later, or use a Journal";
      case NATS_CONNECTION_CLOSED:
        return "a message could not be sent, because the NATS server refuses the connection; check the name and the "
               "password";
      default:
        return "a message could not be sent by NATS: " + std::string(natsStatus_GetText(status));
    }
  }

  // Closing the connection discards what the library still holds.
  void deliver_last_messages() {
    const bool may_hold_messages =
        natsConnection_Status(connection_) == NATS_CONN_STATUS_CONNECTED ? has_sent_.load() : waiting_messages_ > 0;
    if (!may_hold_messages || natsConnection_FlushTimeout(connection_, timeout_ms()) == NATS_OK) return;
    if (waiting_messages_ > 0) return report_waiting_messages_as_dropped();
    report_event("the NATS server didn't confirm the last messages before the system ended, so they may be lost");
  }

  void report_waiting_messages_as_dropped() {
    if (const std::uint64_t count = waiting_messages_.exchange(0); count > 0)
      report_event("messages were dropped while they waited for the NATS server: " + std::to_string(count));
  }

  void connect() {
    natsOptions* raw = nullptr;
    check(natsOptions_Create(&raw), "NATS");
    const Options owned_options(raw);
    const std::vector<std::string> servers = split_servers(options_.server);
    std::vector<const char*> urls;
    urls.reserve(servers.size());
    for (const std::string& server : servers) urls.push_back(server.c_str());
    // Callbacks may arrive until on_closed(), which deletes this pointer.
    auto gate = std::make_unique<std::shared_ptr<Gate>>(gate_);
    for (const natsStatus status : {
             natsOptions_SetServers(raw, urls.data(), int(urls.size())),
             natsOptions_SetTimeout(raw, timeout_ms()),
             natsOptions_SetSendAsap(raw, true),
             natsOptions_SetEventLoop(raw, this, on_socket, on_read, on_write, on_no_socket),
             natsOptions_UseGlobalMessageDelivery(raw, true),
             natsOptions_SetMaxReconnect(raw, -1),
             natsOptions_SetReconnectWait(raw, reconnect_wait_ms),
             natsOptions_SetReconnectJitter(raw, reconnect_wait_ms, reconnect_wait_ms),
             natsOptions_SetPingInterval(raw, ping_interval_ms),
             natsOptions_SetMaxPingsOut(raw, max_unanswered_pings),
             natsOptions_SetDisconnectedCB(raw, on_lost, gate.get()),
             natsOptions_SetReconnectedCB(raw, on_reconnected, gate.get()),
             natsOptions_SetErrorHandler(raw, on_error, gate.get()),
             natsOptions_SetClosedCB(raw, on_closed, gate.get()),
         })
      check(status, "the NATS server's address " + without_credentials(options_.server) + " is none");
    if (is_secure_) check(natsOptions_SetSecure(raw, true), "TLS cannot be used");
    if (!options_.authorities.empty())
      check(natsOptions_LoadCATrustedCertificates(raw, options_.authorities.c_str()),
            options_.authorities + ", which RemoteOptions::authorities names, has no certificates that can be read");
    natsConnection* connection = nullptr;
    const natsStatus status = natsConnection_Connect(&connection, raw);
    if (status != NATS_OK) throw RemoteError(describe_connect_error(status, options_));
    (void)gate.release();
    connections_.push_back(connection);
    connection_ = connection;
  }

  // The library reconnects automatically, but gives up once the server has refused the password twice. The refusal may
  // have been temporary, so this opens a new connection.
  void reconnect() {
    const std::lock_guard lock(connect_mutex_);
    if (is_stopped_) return;
    next_reconnect_ns_ = now_ns() + reconnect_interval_ns;
    try {
      connect();
      is_closed_ = false;
      const std::lock_guard subscribers_lock(mutex_);
      for (Subscriber& subscriber : subscribers_) {
        if (!subscriber.is_withdrawn) subscribe(subscriber);
      }
    } catch (const RemoteError&) {  // on_closed() has already reported that we keep retrying.
      return;
    }
    report_event("the connection to the NATS server at " + without_credentials(options_.server) + " is back");
  }

  void run_periodic_tasks() {
    if (is_closed_ && now_ns() >= next_reconnect_ns_) reconnect();
    close([](const Subscriber& subscriber) {
      return subscriber.is_withdrawn &&
             natsSubscription_DrainCompletionStatus(subscriber.subscription.get()) != NATS_ILLEGAL_STATE;
    });
    poll_();
  }

  void subscribe(Subscriber& subscriber) {
    natsSubscription* raw = nullptr;
    const char *subject = subscriber.subject.c_str(), *queue = subscriber.queue;
    const std::string problem = "NATS cannot listen to " + subscriber.subject;
    if (subscriber.by == By::reader) {
      check(queue == nullptr ? natsConnection_SubscribeSync(&raw, connection_, subject)
                             : natsConnection_QueueSubscribeSync(&raw, connection_, subject, queue),
            problem);
      subscriber.subscription.reset(raw);
    } else {
      auto context = std::make_unique<HandlerClosure>(HandlerClosure{gate_, subscriber.handler});
      check(queue == nullptr
                ? natsConnection_Subscribe(&raw, connection_, subject, on_message, context.get())
                : natsConnection_QueueSubscribe(&raw, connection_, subject, queue, on_message, context.get()),
            problem);
      subscriber.subscription.reset(raw);
      check(natsSubscription_SetOnCompleteCB(raw, on_complete, context.release()), problem);
    }
    natsSubscription_SetPendingLimits(raw, -1, -1);  // Mailboxes have their own limits.
  }

  // Publishes and flushes on the calling thread, which avoids waking the I/O thread.
  template <class Publish>
  natsStatus write(Publish publish) {
    is_publishing = true;
    const natsStatus status = publish();
    is_publishing = false;
    flush_pending();
    if (event_loop_->waits_to_write()) event_loop_->wake();  // The socket didn't accept all of the data.
    return status;
  }
  // If the library gets a write event with nothing to write, it treats the connection as closed. So the check and the
  // write share a lock.
  void flush_pending() {
    const std::lock_guard lock(write_mutex_);
    if (event_loop_->waits_to_write()) natsConnection_ProcessWriteEvent(event_loop_connection_);
  }

  void read() {
    if (is_secure_) {  // OpenSSL allows only one thread at a time on a connection.
      const std::lock_guard lock(write_mutex_);
      natsConnection_ProcessReadEvent(event_loop_connection_);
    } else {
      natsConnection_ProcessReadEvent(event_loop_connection_);
    }
    // Polls in reverse order. The process-wide subscription was made first, and a message to a name should be delivered
    // before a question that was sent after it.
    const std::lock_guard lock(mutex_);
    for (auto subscriber = subscribers_.rbegin(); subscriber != subscribers_.rend(); ++subscriber) {
      if (subscriber->by != By::reader) continue;
      natsMsg* received = nullptr;
      for (natsStatus status;
           (status = natsSubscription_NextMsg(&received, subscriber->subscription.get(), 0)) != NATS_TIMEOUT;) {
        if (status == NATS_NO_RESPONDERS) continue;  // The status is for a plain message, or another client's request.
        if (status != NATS_OK) break;
        const NatsMessage message(received);
        subscriber->handler(Incoming(received));
      }
    }
  }

  static natsStatus on_socket(void** data, void* library, natsConnection* connection, natsSock socket) {
    Library& self = *static_cast<Library*>(library);
    *data = library;
    self.event_loop_connection_ = connection;
    self.event_loop_->look_at(socket);
    return NATS_OK;
  }
  static natsStatus on_read(void* library, bool is_enabled) {
    static_cast<Library*>(library)->event_loop_->wait_to_read(is_enabled);
    return NATS_OK;
  }
  static natsStatus on_write(void* library, bool is_enabled) {
    SocketWatch& event_loop = *static_cast<Library*>(library)->event_loop_;
    event_loop.wait_to_write(is_enabled);
    if (is_enabled && !is_publishing) event_loop.wake();
    return NATS_OK;
  }
  static natsStatus on_no_socket(void* library) {
    static_cast<Library*>(library)->event_loop_->look_at(-1);
    return NATS_OK;
  }

  template <class Use>
  static void with_library(void* gate, Use use) {
    Gate& shared_gate = **static_cast<std::shared_ptr<Gate>*>(gate);
    const std::lock_guard lock(shared_gate.mutex);
    if (shared_gate.library != nullptr) use(*shared_gate.library);
  }
  static void report_connection(void* gate, const char* what) {
    with_library(gate, [what](Library& library) {
      library.report_event("the connection to the NATS server at " + without_credentials(library.options_.server) +
                           " is " + what);
    });
  }
  static void on_lost(natsConnection*, void* gate) {
    report_connection(gate, "lost, and so may be messages that were on their way; trying again until it is back");
  }
  static void on_reconnected(natsConnection*, void* gate) {
    with_library(gate, [](Library& library) { library.waiting_messages_ = 0; });
    report_connection(gate, "back");
  }
  static void on_error(natsConnection*, natsSubscription*, natsStatus status, void* gate) {
    with_library(
        gate, [status](Library& library) { library.report_event(std::string("NATS: ") + natsStatus_GetText(status)); });
  }
  static void on_closed(natsConnection*, void* gate) {
    report_connection(gate, "closed, because the server refuses it; trying again every second");
    with_library(gate, [](Library& library) {
      library.report_waiting_messages_as_dropped();
      library.is_closed_ = true;
    });
    delete static_cast<std::shared_ptr<Gate>*>(gate);
  }
  static void on_complete(void* context) { delete static_cast<HandlerClosure*>(context); }
  static void on_message(natsConnection*, natsSubscription*, natsMsg* received, void* closure) {
    const NatsMessage message(received);
    const HandlerClosure& context = *static_cast<HandlerClosure*>(closure);
    const std::lock_guard lock(context.gate->mutex);
    if (context.gate->library != nullptr) context.handler(Incoming(received));
  }

  std::int64_t timeout_ms() const {
    return std::max<std::int64_t>(1, options_.connect_within / std::chrono::milliseconds{1});
  }

  const RemoteOptions options_;
  const bool is_secure_ = wants_tls(options_.server);
  const std::function<void()> poll_;
  const std::shared_ptr<Gate> gate_;
  std::atomic<bool> is_closed_{false}, is_stopped_{false};
  std::atomic<bool> has_sent_{false};
  std::atomic<std::uint64_t> waiting_messages_{0};  // Those that send() has accepted during the current outage.
  std::uint64_t next_reconnect_ns_ = 0;             // When to try reconnecting.
  std::mutex connect_mutex_;
  std::vector<natsConnection*> connections_;  // Includes closed ones, which a thread may still be using.
  std::atomic<natsConnection*> connection_{nullptr};
  std::atomic<natsConnection*> event_loop_connection_{nullptr};  // Like connection_, but set before connect() returns.
  std::mutex write_mutex_;
  std::mutex mutex_;  // Guards the subscribers and their count.
  std::list<Subscriber> subscribers_;
  std::size_t polled_count_ = 0;
  std::unique_ptr<SocketWatch> event_loop_;
};

ServerConnection::ServerConnection(const RemoteOptions& options, std::function<void()> poll,
                                   std::uint64_t poll_interval_ns)
    : library_(std::make_unique<Library>(options, std::move(poll), poll_interval_ns)) {}
ServerConnection::~ServerConnection() = default;
void ServerConnection::stop() { library_->stop(); }

const ServerConnection::Subscriber* ServerConnection::listen(std::string subject, const char* queue, By by,
                                                             Handler handler) {
  return library_->listen({std::move(subject), queue, by, std::move(handler)});
}
void ServerConnection::withdraw(const Subscriber* subscriber) { library_->withdraw(subscriber); }
void ServerConnection::close(const Subscriber* subscriber) {
  library_->close([subscriber](const Subscriber& candidate) { return &candidate == subscriber; });
}

bool ServerConnection::publish(const std::string& subject, std::string_view reply, std::string_view body,
                               const std::vector<Header>& headers) {
  return !library_->publish(subject, reply, body, headers).has_value();
}

void ServerConnection::send(const std::string& subject, std::string_view reply, std::string_view body) {
  library_->send(subject, reply, body);
}

void ServerConnection::refuse(const std::string& reply, bool was_delivered) {
  std::vector<Header> headers{{status_header, no_responders}};
  if (was_delivered) {
    headers.push_back({error_header, "the agent gives no answer"});
    headers.push_back({error_code_header, no_responders});
  }
  publish(reply, "", "", headers);
}

void ServerConnection::flush() { library_->flush(); }
std::size_t ServerConnection::body_most_bytes() const { return library_->max_body_bytes(); }
void ServerConnection::tell(const std::string& event) const { library_->report_event(event); }

}  // namespace workloads::agents
