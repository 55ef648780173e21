// Connects agents in different processes and machines through a NATS server. Remote agents have addresses like local
// ones, so the same code can send to both:
//
//   Remote remote(system);                                       // nats://127.0.0.1:4222
//   remote.share("accounts", system.spawn(accounts));            // in one process
//   const Address accounts = remote.address_of("accounts");      // in another
//   Message answer = co_await self.ask(accounts, "balance of 7", 1s);
//
// send() throws RemoteError if NATS refuses the message: it's larger than the server's max_payload, or too many wait
// during an outage. Messages and questions can be lost when the connection fails; RemoteOptions::on_event reports that,
// and a lost question times out. A Journal loses neither messages nor state. Each machine measures timeouts locally, so
// clocks needn't be synchronised. In cancelled code, every wait but Journal::save() throws Cancelled (agents/cancel.h).
//
// Anyone who can reach the server can reach the agents. Set up a password and TLS (tls://name:password@host) before the
// server accepts connections from other machines.
#pragma once

#include <functional>
#include <string>

#include "workloads/runtime/agents/system.h"

namespace workloads::agents {

// Thrown if the server can't be used, or a request fails. The message gives the reason, and what to do.
struct RemoteError : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// Thrown if another agent has taken over the journal.
struct Superseded : RemoteError {
  using RemoteError::RemoteError;
};

struct RemoteOptions {
  // One URL, or several separated by commas. With tls://, nothing is sent before the server has been authenticated.
  std::string server = "nats://127.0.0.1:4222";
  std::string space = "swarm";  // A namespace. Agents in different spaces can't reach each other.
  Duration connect_within = std::chrono::seconds{2};
  // Called on any thread when the connection is lost or restored, or messages can't be sent or are dropped. By default,
  // these events are written to standard error.
  std::function<void(const std::string&)> on_event = {};
  // A file of CA certificates (PEM) to trust for tls://, besides the system's.
  std::string authorities = {};
};

class Link;

// A system can have only one Remote. Copies share its connection, which lasts as long as the system.
class Remote {
 public:
  // Throws RemoteError if no server responds, or the server is older than 2.2. If the connection is lost later, it's
  // restored automatically, and up to 8 MiB of messages wait for that. They're dropped if the server refuses the
  // password, or if their recipient reconnects later.
  explicit Remote(System& system, const RemoteOptions& options = {});

  // Publishes the agent under a name, which may contain letters, digits and -_/. If several agents share a name, each
  // message goes to one of them. The agent keeps the name until it ends. After this call, System::run() returns only on
  // System::stop().
  void share(const std::string& name, Address agent) const;
  // Removes the name from all local agents. Messages in flight still arrive.
  void withdraw(const std::string& name) const;
  // Returns an address that resolves to the name's current owner for each message. A question fails with Missing::gone
  // at once if there is no owner, and within half a second if the recipient's process is killed. For a remote message,
  // Message::from() is such an address, too; it stays valid until 65,536 other senders have written.
  Address address_of(const std::string& name) const;

  // Appends text, or a value of your own type (agents/typed.h), to a journal. Returns when the server has stored it
  // exactly once, however many attempts that took. Throws RemoteError after a timeout, and then the message may or may
  // not be stored. It may give up before `timeout`: the server detects duplicates for only two minutes, so a later
  // attempt could store the message twice. If the call is cancelled while it waits, the message may still be stored.
  Task<> post(Context& self, std::string journal, std::string body, Duration timeout) const {
    return write(self, std::move(journal), std::move(body), timeout);
  }
  template <class T>
  // NOLINTNEXTLINE(performance-unnecessary-value-param): clang-tidy misses the move in a template.
  Task<> post(Context& self, std::string journal, T&& value, Duration timeout) const requires Typed<std::decay_t<T>> {
    return write(self, std::move(journal), pack(std::forward<T>(value)), timeout);
  }

 private:
  friend class Journal;
  Task<> write(Context& self, std::string journal, std::string body, Duration timeout) const;
  std::shared_ptr<Link> link_;
};

// A durable queue of messages, with state that outlives processes. The server (2.9 or newer, started with -js) stores
// both. One agent at a time reads the messages, and saves the resulting state:
//
//   Agent counter(Context& self, Remote remote) {
//     Journal journal = co_await Journal::stand_by(self, remote, "visits");
//     for (std::uint64_t count = journal.state().empty() ? 0 : std::stoull(journal.state());;) {
//       co_await journal.next(self);
//       co_await journal.save(self, std::to_string(++count));
//     }
//   }
//
// A message that was read, but not covered by a save, is read again by the next agent that opens the journal. The state
// records which messages it covers, so none is counted twice. Killing any process, even the server, loses nothing that
// post() or save() has confirmed. After a power failure, the last two minutes may be missing (NATS: sync_interval).
class Journal {
 public:
  // Takes over the journal. Its previous owner can't save any more, and gets Superseded.
  static Task<Journal> open(Context& self, Remote remote, std::string name, Duration timeout = std::chrono::seconds{5});
  // Like open(), but waits until the journal has no owner. A killed owner is detected within a tenth of a second, and a
  // hung one within a second.
  static Task<Journal> stand_by(Context& self, Remote remote, std::string name);

  // Returns the last saved state, or "" if there is none.
  const std::string& state() const;
  // Returns the saved state as a value of your own type, or nothing if none was saved. Throws StateMismatch if the
  // state has a different type.
  template <Typed T>
  std::optional<T> state() const {
    return unpack_state<T>(state(), "journal", name());
  }
  // Returns the next message, or nothing after a timeout. Use unpack() (agents/typed.h) to get a value from it. Waits
  // through server outages, and throws RemoteError only if the server responds with an error.
  Task<std::optional<std::string>> next(Context& self, Duration timeout = forever);
  // Saves text, or a value of your own type, as the state that covers all messages that next() has returned. Throws
  // Superseded, or RemoteError if the server doesn't confirm in time. In that case, the state may or may not have been
  // saved, and the journal must be opened again. Saving is never cancelled, so a dismissed agent can still save.
  Task<> save(Context& self, std::string state, Duration timeout = std::chrono::seconds{5}) {
    return write(self, std::move(state), timeout);
  }
  template <class T>
  requires Typed<std::decay_t<T>> Task<> save(Context& self, T&& value, Duration timeout = std::chrono::seconds{5}) {
    return write(self, pack_state(std::forward<T>(value)), timeout);
  }

 private:
  struct Place;                              // The journal's implementation.
  enum class Reader { any, absent, hangs };  // The state that the current reader must be in for a takeover.
  static Task<Journal> take(Context& self, Remote remote, std::string name, Duration timeout, Reader reader);
  Task<> write(Context& self, std::string state, Duration timeout);
  const std::string& name() const;
  explicit Journal(std::shared_ptr<Place> impl) : place_(std::move(impl)) {}
  std::shared_ptr<Place> place_;
};

}  // namespace workloads::agents
