// A NATS connection that reconnects and restores its subscriptions automatically. server_connection.cpp is the
// runtime's only user of the NATS library.
#pragma once

#include <list>
#include <string_view>
#include <vector>

#include "workloads/runtime/remote/remote.h"

namespace workloads::agents {

struct Header {
  const char* name;
  std::string value;
};

class ServerConnection {
 public:
  // A view of a received message, which is valid only during the handler's call.
  class Incoming {
   public:
    explicit Incoming(void* message) : message_(message) {}
    std::string_view subject() const;
    std::string_view reply() const;  // The reply subject, or "" if no answer is expected.
    std::string_view body() const;
    const char* header(const char* name) const;  // Null if the header is missing.
    // Returns whether this is a "no responders" status, from the server or from refuse().
    bool is_undelivered() const;
    // Returns whether a NATS service received the request, but won't answer it.
    bool is_refused() const;

   private:
    void* const message_;  // A natsMsg.
  };
  using Handler = std::function<void(const Incoming&)>;

  // Throws RemoteError. Calls `poll` periodically.
  ServerConnection(const RemoteOptions& options, std::function<void()> poll, std::uint64_t poll_interval_ns);
  ~ServerConnection();
  // Waits up to RemoteOptions::connect_within for the server to take the messages of send(). After this, no handler is
  // called.
  void stop();
  ServerConnection(const ServerConnection&) = delete;

  // The thread that calls a handler. The thread that reads the socket is faster, but only the library's threads deliver
  // the server's "no responders" status.
  enum class By { reader, library };
  class Subscriber;
  // Subscribes to a subject. `queue` is the name of a queue group whose members share the messages, or null.
  const Subscriber* listen(std::string subject, const char* queue, By by, Handler handler);
  // Unsubscribes once the messages in flight have arrived. close() does so immediately.
  void withdraw(const Subscriber* subscriber);
  void close(const Subscriber* subscriber);

  // Returns false if the message can't be sent. The reason is reported to RemoteOptions::on_event.
  bool publish(const std::string& subject, std::string_view reply, std::string_view body,
               const std::vector<Header>& headers = {});
  // Publishes an agent's message, for which nobody awaits an answer. Throws RemoteError if it can't be sent. If it's
  // lost later, while it waits for the connection, that's reported to RemoteOptions::on_event.
  void send(const std::string& subject, std::string_view reply, std::string_view body);
  // Replies that there will be no answer. `was_delivered` is whether an agent received the question.
  void refuse(const std::string& reply, bool was_delivered);
  // Returns when the server has received everything, or after RemoteOptions::connect_within.
  void flush();
  std::size_t body_most_bytes() const;
  void tell(const std::string& event) const;

 private:
  class Library;
  std::unique_ptr<Library> library_;
};

}  // namespace workloads::agents
