// Tracks which remote process has each outstanding question, so that the asker learns at once if that process is
// killed. A NATS server doesn't reveal which member of a queue group it picked, so this class picks the recipient
// itself: it discovers the owners of a name, sends each question to one of them, and checks ten times a second that
// slow processes still exist. Plain messages, and questions to programs without agents, are routed by the server.
#pragma once

#include <deque>
#include <map>
#include <mutex>
#include <unordered_map>
#include <vector>

#include "workloads/runtime/agents/message.h"

namespace workloads::agents {

using ProcessId = std::uint64_t;  // Identifies a process to the others; 0 means none.

// A remote agent, such as one of the owners of a name.
struct RemoteAgent {
  ProcessId process = 0;
  Address agent = nobody;
  bool operator==(const RemoteAgent&) const = default;

  static constexpr const char* packed_name = "workloads::agents::Member";  // Saved state refers to this name (typed.h).
};

class QuestionTracker {
 public:
  // The tracker's interface to the connection. Any thread may call it, and the tracker holds no lock during the call.
  class Transport {
   public:
    // Returns false if the question can't be sent.
    virtual bool ask(const Question& question, const RemoteAgent& member) = 0;
    // Lets the server pick the recipient.
    virtual bool ask_anyone(const Question& question) = 0;
    // Discovers the owners of a name. Leads to a call to found() for each owner, or to nobody_has().
    virtual void seek(Address name) = 0;
    // Checks whether a process is alive. Leads to a call to is_there() or is_missing().
    virtual void look_for(ProcessId process) = 0;
    virtual bool is_waiting(Address asker) = 0;
    // Informs the asker that there will be no answer.
    virtual void give_up(Address asked, Address asker, std::uint64_t ticket) = 0;

   protected:
    ~Transport() = default;
  };
  explicit QuestionTracker(Transport& transport) : way_(transport) {}

  // Sends the question to one of the owners of its name.
  void ask(std::unique_ptr<Question> question);
  // Sends the question to this agent.
  void ask(std::unique_ptr<Question> question, const RemoteAgent& member);
  // The functions from here to is_missing() report events; despite their names, they aren't predicates.
  void is_answered(Address asker, std::uint64_t ticket);
  // Reports which agent took a question that the server routed. That agent has only just acquired the name.
  void is_taken(Address asker, std::uint64_t ticket, const RemoteAgent& member);
  // The question reached no recipient. It's sent to another owner, or else the asker learns that there is no answer.
  void is_undelivered(Address asked, Address asker, std::uint64_t ticket);

  void found(Address name, const RemoteAgent& member);
  void nobody_has(Address name);
  void is_there(ProcessId process);
  void is_missing(ProcessId process);

  static constexpr std::uint64_t look_every_ns = 100'000'000;
  // Does the periodic checks. Call it every `look_every_ns`.
  void look(std::uint64_t now_ns);

 private:
  struct Key {
    Address asker;
    std::uint64_t ticket;
    bool operator==(const Key&) const = default;
  };
  struct Hash {
    std::size_t operator()(const Key& key) const { return key.ticket * 0x9e3779b97f4a7c15 ^ key.asker; }
  };
  struct Asked {
    std::shared_ptr<Question> question;  // Kept for resending, because a busy process may refuse it late.
    Address to = nobody;
    RemoteAgent member;
    std::uint64_t until_ns = 0;
    bool is_old = false;  // Whether it already existed at the last poll.
  };
  struct Name {
    std::vector<RemoteAgent> members;
    std::size_t next = 0;
    std::deque<std::shared_ptr<Question>> waiting;  // Queued until an owner is discovered.
    bool is_used = false;                           // Whether it was used since the last discovery.
    unsigned looks = 0;
  };
  struct Misses {
    unsigned count = 0, look = 0;
  };
  void pick(std::shared_ptr<Question> question);
  void send(const std::shared_ptr<Question>& question, const RemoteAgent& member);

  Transport& way_;
  std::mutex mutex_;  // Guards the members below.
  std::unordered_map<Key, Asked, Hash> asked_;
  std::map<std::pair<Address, Address>, std::uint64_t> watches_;  // The last ticket, by watcher and target.
  std::unordered_map<Address, Name> names_;
  std::unordered_map<ProcessId, Misses> misses_;
  unsigned looks_ = 0;
};

}  // namespace workloads::agents
