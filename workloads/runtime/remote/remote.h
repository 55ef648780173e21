// Agents of other processes and machines, by way of a NATS server. They have addresses as the agents of this process
// have, so the same code writes to both:
//
//   Remote remote(system);                                       // nats://127.0.0.1:4222
//   remote.share("accounts", system.spawn(accounts));            // in one process
//   const Address accounts = remote.address_of("accounts");      // in another
//   Message answer = co_await self.ask(accounts, "balance of 7", 1s);
//
// A message that is only sent, and a question, can be lost with the connection: the question is then late. A Journal
// loses neither messages nor state. Times are lengths measured by each machine itself, so clocks need not agree.
//
// Whoever reaches the server reaches the agents: give it a password and TLS (tls://name:password@host) before it
// listens to more than this machine.
#pragma once

#include <functional>
#include <string>

#include "workloads/runtime/agents/system.h"

namespace workloads::agents {

// The server cannot be used, or does not do what was asked. The message says why and what to do.
struct RemoteError : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// Another agent has opened the journal since.
struct Superseded : RemoteError {
  using RemoteError::RemoteError;
};

struct RemotePlan {
  // Or several, with commas between them. With tls://, nothing is said to a server before it has proved who it is.
  std::string server = "nats://127.0.0.1:4222";
  std::string space = "swarm";  // agents of different spaces do not hear of each other
  Duration connect_within = std::chrono::seconds{2};
  // Hears that the connection is lost or back, and of messages that could not be sent. Called by any thread. Without
  // it, that is written to standard error.
  std::function<void(const std::string&)> on_event = {};
  // A file of certificates (PEM): servers of tls:// may prove who they are by these, besides those that the system
  // knows.
  std::string authorities = {};
};

class Link;

// Copies are the same connection, which lasts as long as the system. One for each system.
class Remote {
 public:
  // Throws RemoteError where no server answers, or one that is too old (before 2.2). A connection that is lost later
  // comes back by itself, and what was sent meanwhile is sent then; after a password that was refused, it is lost.
  explicit Remote(System& system, const RemotePlan& plan = {});

  // Others reach the agent by this name from now on: letters, digits and -_/. Agents that share one name share its
  // messages; each goes to one of them. It has the name until it ends. System::run() does not return any more until
  // System::stop().
  void share(const std::string& name, Address agent) const;
  // No agent of this process has the name any more. Messages that are under way still arrive.
  void withdraw(const std::string& name) const;
  // The address of whoever has the name when a message is sent. Where nobody has, a question is answered with
  // Missing::gone at once, and where the process that has the question is killed, within half a second. Message::from()
  // of a message from elsewhere is such an address too; it is good until 65,536 others have written.
  Address address_of(const std::string& name) const;

  // Sends a message to a journal: text, or a value of your own type (agents/typed.h). Returns when the server has
  // stored it, once, however often it had to be sent. Throws RemoteError where the time has passed: then the message
  // may be there or not. That may be earlier than you say: the server knows for two minutes which messages it has, and
  // to send one again after that could store it twice.
  Task<> post(Context& self, std::string journal, std::string body, Duration within) const {
    braces::own(body);
    return write(self, std::move(journal), std::move(body), within);
  }
  template <class T>
  Task<> post(Context& self, std::string journal, T&& value, Duration within) const requires Typed<std::decay_t<T>> {
    return write(self, std::move(journal), pack(std::forward<T>(value)), within);
  }

 private:
  friend class Journal;
  Task<> write(Context& self, std::string journal, std::string body, Duration within) const;
  std::shared_ptr<Link> link_;
};

// Messages and state that outlive processes. The server (2.9 or newer, started with -js) stores both; one agent at a
// time reads the messages, and saves what it has made of them:
//
//   Agent counter(Context& self, Remote remote) {
//     Journal journal = co_await Journal::stand_by(self, remote, "visits");
//     for (std::uint64_t count = journal.state().empty() ? 0 : std::stoull(journal.state());;) {
//       co_await journal.next(self);
//       co_await journal.save(self, std::to_string(++count));
//     }
//   }
//
// A message that was read and not covered by a save is read again by whoever opens the journal next. The state says
// which messages it covers, so it counts none twice. A kill of any process, the server included, loses nothing that
// post() or save() has reported; after a power failure the last two minutes may be missing (NATS: sync_interval).
class Journal {
 public:
  // Takes the journal over: whoever had it cannot save any more and gets Superseded.
  static Task<Journal> open(Context& self, Remote remote, std::string name, Duration within = std::chrono::seconds{5});
  // The same, but waits until nobody has it: a process that was killed is noticed within a tenth of a second, one that
  // hangs within a second.
  static Task<Journal> stand_by(Context& self, Remote remote, std::string name);

  // As it was saved last, "" if never.
  const std::string& state() const;
  // The same as a value of your own type; nothing if none was saved. Throws StateMismatch if it's of another type.
  template <Typed T>
  std::optional<T> state() const {
    return unpack_state<T>(state(), "journal", name());
  }
  // The next message; nothing where none came in time. unpack() gets a value out of it (agents/typed.h). Bridges a
  // server that is away, and throws RemoteError only for one that answers that it cannot.
  Task<std::optional<std::string>> next(Context& self, Duration within = forever);
  // Saves the state, text or a value of your own type. It covers all messages that next() has returned. Throws
  // Superseded, and RemoteError where the server does not confirm it in time: then it may be saved or not, and the
  // journal has to be opened again.
  Task<> save(Context& self, std::string state, Duration within = std::chrono::seconds{5}) {
    braces::own(state);
    return write(self, std::move(state), within);
  }
  template <class T>
  requires Typed<std::decay_t<T>> Task<> save(Context& self, T&& value, Duration within = std::chrono::seconds{5}) {
    return write(self, pack_state(std::forward<T>(value)), within);
  }

 private:
  struct Place;
  enum class Reader { any, absent, hangs };  // whom it may be taken from
  static Task<Journal> take(Context& self, Remote remote, std::string name, Duration within, Reader reader);
  Task<> write(Context& self, std::string state, Duration within);
  const std::string& name() const;
  explicit Journal(std::shared_ptr<Place> place) : place_(std::move(place)) {}
  std::shared_ptr<Place> place_;
};

}  // namespace workloads::agents
