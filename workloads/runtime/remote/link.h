// The internal interface behind Remote and Journal, which sends messages and requests through the NATS server.
#pragma once

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/remote/server_connection.h"

namespace workloads::agents {

// A response from the server itself.
struct ServerResponse : TicketMessage {
  using TicketMessage::TicketMessage;
  std::string body;
  int status = 0;              // 0 means success, 503 "no responders", and others are as in HTTP.
  std::uint64_t sequence = 0;  // The sequence number, if this is a stored message.
};

class Link : public Carrier {
 public:
  // Throws RemoteError.
  static std::shared_ptr<Link> make(Core& core, const RemoteOptions& options);

  virtual Address address_of(const std::string& name) = 0;
  virtual void share(const std::string& name, Address agent) = 0;
  virtual void withdraw(const std::string& name) = 0;

  // Sends a request, whose ServerResponse arrives with this ticket. Throws RemoteError if the body is too large.
  virtual void request(Context& self, std::uint64_t ticket, const std::string& subject, const std::string& body,
                       const std::vector<Header>& headers) = 0;
  virtual void publish(const std::string& subject, const std::string& body) = 0;
  // listen() calls `ring` with the body of each message on the subject, until the returned handle is destroyed. If the
  // message is a request and `ring` returns a value, that value is sent as the reply.
  using Ring = std::function<std::optional<std::string>(std::string_view)>;
  virtual std::shared_ptr<void> listen(const std::string& subject, Ring ring) = 0;
  // process() identifies this process. unique_id() returns an ID that is unique across all calls and processes.
  virtual const std::string& process() const = 0;
  virtual std::string unique_id() = 0;
  virtual const std::string& space() const = 0;

  // The server's deduplication window for journal messages. It's 0 until the streams have been set up.
  std::atomic<std::int64_t> remembers_ns{0};

  // The subjects of a journal's messages, state and reader.
  std::string messages_of(const std::string& journal) const { return space() + ".letters." + journal; }
  std::string state_of(const std::string& journal) const { return space() + ".states." + journal; }
  std::string reader_of(const std::string& journal) const { return space() + ".readers." + journal; }
};

// Calls Link::request() and awaits the response. Returns null after a timeout. Throws Cancelled.
Task<std::unique_ptr<ServerResponse>> ask_server(Context& self, std::shared_ptr<Link> link, std::string subject,
                                                 std::string body, std::vector<Header> headers, Duration timeout);

// Returns `name`, or throws RemoteError if it's invalid.
const std::string& checked_name(const std::string& name);

}  // namespace workloads::agents
