// System owns the worker threads and runs agents on them:
//
//   System system;
//   const Address service = system.spawn(echo);
//   std::optional<std::string> answer = system.ask(service, "hello", 1s);
//   system.run();     // until all agents have ended, or wait for messages that nobody can send
//
// An uncaught exception, or a hang that blocks the worker, ends only that agent. SpawnOptions determines whether it's
// restarted. A restarted agent keeps its address and its unread messages.
#pragma once

#include <optional>

#include "workloads/runtime/agents/context.h"

namespace workloads::agents {

// An agent has `finished` if it returned, or was dismissed and ended with Cancelled.
enum class ExitReason { finished, failed, hung };

// Describes how an agent ended.
struct AgentExit {
  Address agent = nobody;
  ExitReason how = ExitReason::finished;
  std::string why;        // The exception's message.
  bool restarts = false;  // Whether the agent will be restarted.
  std::string name = {};  // SpawnOptions::name

  static constexpr const char* packed_name = "workloads::agents::Ended";  // Saved state refers to this name (typed.h).
};

// A message that reports why the recipient's child has ended or is restarting (SpawnOptions::reports_exit). Read it
// with message.as<ChildExit>(). It's delivered even if the mailbox is full.
struct ChildExit {
  Address agent = nobody;
  ExitReason how = ExitReason::finished;
  bool was_dismissed = false;  // Whether the child had been asked to end.
  bool restarts = false;       // Whether the child will be restarted.
  std::string why = {};        // The exception's message.
  std::string name = {};       // SpawnOptions::name
};

// The limits and files of a System.
struct SystemOptions {
  int workers = 0;             // The number of worker threads; 0 means one for each core.
  std::size_t agents = 16384;  // The maximum number of agents at a time.
  // An agent counts as hung if it occupies its worker for longer than this, counting CPU time and time in blocking
  // calls. 0 disables the check.
  Duration turn_limit = std::chrono::minutes{1};
  // The memory budget of all agents together, and the folder to which values spill. The initialiser isn't {}, because
  // g++ then gives a false warning about uninitialised memory.
  swarm::MemoryBudget memory = swarm::MemoryBudget();
  std::string records = {};  // The file in which agents save their state.
  // Called on any worker when one of your agents ends. If it throws, the exception is printed to standard error.
  std::function<void(const AgentExit&)> on_end = {};
  // If set, the caller of run() is one of the workers. If it's the only worker, agents run only during run(). That
  // thread can't be replaced if an agent hangs.
  bool caller_works = false;
  std::size_t letters = 1'000'000;  // The mailbox capacity of each agent. Beyond it, send() throws MailboxFull.
  std::size_t helpers = 256;        // The maximum number of threads for Context::elsewhere(), created on demand.
};

// To start agents, call spawn(), which is inherited from AgentSpawner (behaviour.h).
class System : public AgentSpawner {
 public:
  explicit System(SystemOptions options = {});
  // Remaining agents are destroyed at the point where they are suspended. If any but background agents have unread
  // messages, their number is printed.
  ~System() override;
  System(const System&) = delete;

  // These are for threads that aren't agents. send() throws like Context::send().
  void send(Address to, std::string body);
  std::optional<std::string> ask(Address to, std::string body, Duration timeout);
  // These overloads take values of your own types (typed.h).
  template <Typed T>
  void send(Address to, const T& value) {
    send(to, pack(value));
  }
  template <Typed Result, Typed T>
  std::optional<Result> ask(Address to, const T& value, Duration timeout) {
    const std::optional<std::string> answer = ask(to, pack(value), timeout);
    return answer ? unpack<Result>(*answer) : std::nullopt;
  }
  // Asks an agent to end. Its waits throw Cancelled (cancel.h), except that receive() returns the unread messages, and
  // then an empty one. A dismissed agent isn't restarted.
  void dismiss(Address agent);

  // Returns when no message is in flight and no agent waits for a timer, an answer or a socket, or after stop().
  void run();
  // Makes run() return. Any thread may call this, including agents.
  void stop();

  std::size_t agents() const;
  // Returns how many agents failed or hung, and weren't restarted. If there are any, main() can return 1.
  std::size_t failed() const;
  Core& core() { return *core_; }

 private:
  Address begin(const SpawnOptions& options, std::shared_ptr<Behaviour> behaviour) override;
  std::unique_ptr<Core> core_;
};

}  // namespace workloads::agents
