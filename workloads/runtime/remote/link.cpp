// Maps agents' messages to NATS messages. A local agent is reached at the subject <space>.agents.<name> if it has a
// name, and at
//
//   <space>.at.<process>.<agent>.<asked>[.<ticket>]
//
// A message with a ticket is the answer to that agent's question, from the address <asked>. Each question carries such
// a reply subject, with `by` instead of `at`. That subject also receives the server's "no responders" status, and the
// answers of programs without agents, which send and receive requests like any NATS service. The owners of a name are
// discovered at <space>.who.<name>; question_tracker.h explains why.
#include "workloads/runtime/remote/link.h"

#include <algorithm>
#include <charconv>
#include <random>
#include <unordered_map>

#include "workloads/runtime/latency.h"
#include "workloads/runtime/remote/directory.h"
#include "workloads/runtime/remote/question_tracker.h"

namespace workloads::agents {
namespace {

using By = ServerConnection::By;
using Incoming = ServerConnection::Incoming;

// These words replace <asked> if the sender wants to know when the agent ends, instead of an answer.
constexpr const char *watch_word = "watch", *link_word = "link";
// This word replaces the agents in the reply subject of a message that no agent has sent. Only the server replies to
// it.
constexpr const char* no_sender_word = "nobody";
constexpr std::uint64_t report_interval_ns = 1'000'000'000;  // A stream of lost messages gets one report a second.

// The dot-separated numbers at the start of a subject.
struct SubjectNumbers {
  std::uint64_t values[3] = {};
  int count = 0;
};
SubjectNumbers parse_numbers(std::string_view text) {
  SubjectNumbers numbers;
  const char *cursor = text.data(), *const end = cursor + text.size();
  while (cursor < end && numbers.count < 3) {
    const auto [next, error] = std::from_chars(cursor, end, numbers.values[numbers.count]);
    if (error != std::errc()) break;
    ++numbers.count;
    cursor = next + 1;
  }
  return numbers;
}

class NatsLink : public Link, QuestionTracker::Transport {
 public:
  NatsLink(Core& core, const RemoteOptions& options)
      : core_(core),
        space_(options.space),
        directory_(core.places()),
        senders_(core.places()),
        named_agents_(core.places()),
        questions_(*this) {
    std::random_device random;
    process_id_ = std::max<ProcessId>(1, std::uint64_t(random()) << 32 | random());
    direct_prefix_ = process_prefix(process_id_);
    reply_prefix_ = direct_prefix_;
    set_route(reply_prefix_, "by");
    server_ = std::make_unique<ServerConnection>(
        options, [this] { run_periodic_tasks(); }, QuestionTracker::look_every_ns);
    const auto on_message = [this](const Incoming& incoming) { receive(incoming); };
    server_->listen(direct_prefix_ + ">", nullptr, By::reader, on_message);
    server_->listen(reply_prefix_ + ">", nullptr, By::library, on_message);
  }

  void stop() override {
    server_->stop();
    report_undelivered();
  }

  void carry(std::unique_ptr<TicketMessage> message) override {
    const Kind kind = kind_of(*message);
    std::string subject = directory_.subject_of(message->to);
    if (subject.empty() || kind > Kind::refused) return core_.give_back(std::move(message));
    const bool is_direct = subject.back() == '.';  // A specific sender, not a shared name.
    if (kind >= Kind::answer) {
      if (is_direct) subject += std::to_string(message->ticket);
      if (kind == Kind::answer && server_->publish(subject, "", static_cast<TextMessage&>(*message).body)) return;
      if (is_direct) set_route(subject, "by");
      return server_->refuse(subject, true);
    }
    remember_sender(message->from);
    if (kind == Kind::message) {
      const std::string reply = message->from == nobody
                                    ? reply_prefix_ + no_sender_word
                                    : reply_prefix_ + std::to_string(message->from) + "." + std::to_string(message->to);
      if (is_direct) subject.pop_back();
      return server_->send(subject, reply, static_cast<TextMessage&>(*message).body);
    }
    std::unique_ptr<Question> question(static_cast<Question*>(message.release()));
    if (is_direct) {
      const SubjectNumbers numbers = parse_numbers(std::string_view(subject).substr(space_.size() + route_size));
      return questions_.ask(std::move(question), {numbers.values[0], Address(numbers.values[1])});
    }
    if (is_name(subject)) return questions_.ask(std::move(question));
    if (!ask_anyone(*question)) core_.give_back(std::move(question));  // The recipient is a program without agents.
  }

  Address address_of(const std::string& name) override { return directory_.named(name_prefix_ + checked_name(name)); }

  void share(const std::string& name, Address agent) override {
    const std::string owner_id = std::to_string(process_id_) + "." + std::to_string(agent);
    const auto on_message = [this, agent](const Incoming& incoming) { receive_by_name(agent, incoming); };
    const auto announce = [this, owner_id](const Incoming& incoming) {
      publish(std::string(incoming.reply()), owner_id);
    };
    // Subscribe to discovery first: a sender that finds no owner lets the server pick one, and then can't track which
    // owner it picked.
    const ServerConnection::Subscriber* const discovery =
        server_->listen(discovery_subject(checked_name(name)), nullptr, By::library, announce);
    const SharedName shared{agent, server_->listen(name_prefix_ + name, "agents", By::reader, on_message), discovery};
    {
      const std::lock_guard lock(mutex_);
      names_.emplace(name, shared);
    }
    if (const std::size_t slot = swarm::Coordinator::place_of(agent); slot < named_agents_.size()) {
      named_agents_[slot] = agent + 1;
      if (!core_.lives(agent)) left(agent);
    }
    server_->flush();  // Others can reach the name once this returns, or once the connection is back.
    if (keeps_system_running_.exchange(true)) return;
    // Keeps System::run() from returning.
    const auto sleep_forever = [](Context& self) -> Agent { co_await self.sleep(forever); };
    core_.spawn_own(behaviour(sleep_forever));
  }

  void withdraw(const std::string& name) override {
    withdraw([&name](const std::string& candidate, Address) { return candidate == name; });
  }

  void left(Address agent) override {
    const std::size_t slot = swarm::Coordinator::place_of(agent);
    Address expected = agent + 1;
    if (slot >= named_agents_.size() || !named_agents_[slot].compare_exchange_strong(expected, 0)) return;
    withdraw([agent](const std::string&, Address candidate) { return candidate == agent; });
  }

  bool knows(Address agent) const override { return !directory_.subject_of(agent).empty(); }

  void request(Context& self, std::uint64_t ticket, const std::string& subject, const std::string& body,
               const std::vector<Header>& headers) override {
    if (self.life().is_lost) throw RemoteError("this agent was given up");  // Its system may be gone, too.
    if (server_->publish(subject, reply_subject(self.address(), nobody, ticket), body, headers)) return;
    if (const std::size_t max_bytes = server_->body_most_bytes(); body.size() > max_bytes)
      throw RemoteError("a message of " + std::to_string(body.size()) + " bytes is larger than the " +
                        std::to_string(max_bytes) +
                        " that the NATS server takes; its setting max_payload says how many");
  }

  void publish(const std::string& subject, const std::string& body) override { server_->publish(subject, "", body); }

  std::shared_ptr<void> listen(const std::string& subject, Ring handler) override {
    const ServerConnection::Subscriber* subscriber =
        server_->listen(subject, nullptr, By::library, [this, handler = std::move(handler)](const Incoming& incoming) {
          const std::optional<std::string> response = handler(incoming.body());
          if (response && !incoming.reply().empty()) publish(std::string(incoming.reply()), *response);
        });
    // Drains the subscription, so that a request that was just sent is still answered instead of timing out.
    return std::shared_ptr<void>(nullptr, [this, subscriber](void*) { server_->withdraw(subscriber); });
  }

  const std::string& process() const override { return direct_prefix_; }
  std::string unique_id() override { return direct_prefix_ + std::to_string(++last_id_); }
  const std::string& space() const override { return space_; }

 private:
  struct SharedName {
    Address agent = nobody;
    const ServerConnection::Subscriber *messages = nullptr, *discovery = nullptr;
  };

  void run_periodic_tasks() {
    const std::uint64_t now = now_ns();
    questions_.look(now);
    if (undelivered_ == 0 || now < next_report_ns_) return;
    next_report_ns_ = now + report_interval_ns;
    report_undelivered();
  }
  void report_undelivered() {
    if (const std::uint64_t count = undelivered_.exchange(0); count > 0)
      server_->tell("messages were dropped, because their recipient has ended or isn't connected to the NATS server: " +
                    std::to_string(count));
  }

  // These functions implement QuestionTracker::Transport.
  bool ask(const Question& question, const RemoteAgent& recipient) override {
    std::string subject = process_prefix(recipient.process) + std::to_string(recipient.agent);
    switch (kind_of(question)) {
      case Kind::watch:
        return send(question, subject + "." + watch_word);
      case Kind::link:
        return send(question, subject + "." + link_word);
      default:
        subject += ".0";
        // The name lets the receiving process check that the agent still owns that name.
        if (const std::string name = directory_.subject_of(question.to); is_name(name))
          subject += "." + name.substr(name_prefix_.size());
        return send(question, subject);
    }
  }
  // A program without agents can't be watched.
  bool ask_anyone(const Question& question) override {
    return kind_of(question) == Kind::question && send(question, directory_.subject_of(question.to));
  }
  bool is_waiting(Address asker) override { return core_.lives(asker); }
  bool send(const Question& question, const std::string& subject) {
    return server_->publish(subject, reply_subject(question.from, question.to, question.ticket), question.body);
  }
  void seek(Address name) override {
    const std::string subject = discovery_subject(directory_.subject_of(name).substr(name_prefix_.size()));
    server_->publish(subject, reply_prefix_ + "who." + std::to_string(name), "");
  }
  void look_for(ProcessId process) override {
    server_->publish(process_prefix(process) + "alive", reply_prefix_ + "alive." + std::to_string(process), "");
  }
  void give_up(Address asked, Address asker, std::uint64_t ticket) override {
    core_.send(std::make_unique<TicketMessage>(Kind::returned, asked, asker, ticket));
  }
  // Handles the control messages for discovery and liveness checks.
  void handle_control(std::string_view suffix, const Incoming& incoming) {
    const bool has_no_responders = incoming.is_undelivered();
    if (suffix.substr(0, 4) == "who.") {
      const Address name = Address(parse_numbers(suffix.substr(4)).values[0]);
      if (has_no_responders) return questions_.nobody_has(name);
      const SubjectNumbers owner = parse_numbers(incoming.body());
      if (owner.count == 2) questions_.found(name, {owner.values[0], Address(owner.values[1])});
    } else if (suffix.substr(0, 5) == "took.") {
      const SubjectNumbers question = parse_numbers(suffix.substr(5)), owner = parse_numbers(incoming.body());
      if (question.count == 2 && owner.count == 2)
        questions_.is_taken(Address(question.values[0]), question.values[1],
                            {owner.values[0], Address(owner.values[1])});
    } else if (suffix == no_sender_word) {
      undelivered_ += has_no_responders;
    } else if (suffix == "alive") {
      if (!incoming.reply().empty()) publish(std::string(incoming.reply()), "");
    } else if (suffix.substr(0, 6) == "alive.") {
      const ProcessId process = parse_numbers(suffix.substr(6)).values[0];
      return has_no_responders ? questions_.is_missing(process) : questions_.is_there(process);
    }
  }

  // Handles a message that is addressed to this process.
  void receive(const Incoming& incoming) {
    const std::string_view suffix = incoming.subject().substr(direct_prefix_.size());
    const SubjectNumbers numbers = parse_numbers(suffix);
    if (numbers.count == 0) return handle_control(suffix, incoming);
    const Address agent = Address(numbers.values[0]);
    Kind kind = Kind::question;
    if (numbers.count == 1) {
      const std::string_view word = suffix.substr(suffix.find('.') + 1);
      if (word != watch_word && word != link_word) return;
      kind = word == watch_word ? Kind::watch : Kind::link;
    }
    // A question has 0 as <asked>, followed by the name, which may begin with a digit.
    if (numbers.count == 3 && numbers.values[1] != 0)
      return handle_answer(incoming, Address(numbers.values[1]), agent, numbers.values[2]);
    if (incoming.is_undelivered()) {  // No agent waits for an answer.
      ++undelivered_;
      return;
    }
    const std::size_t dot = numbers.count > 1 ? suffix.find('.', suffix.find('.') + 1) : std::string_view::npos;
    const bool is_accepted = dot == std::string_view::npos
                                 ? is_reachable(agent)
                                 : has_name(suffix.substr(dot + 1), agent) && !has_ended(agent);
    if (is_accepted) return deliver(agent, incoming, kind);
    if (!incoming.reply().empty()) server_->refuse(std::string(incoming.reply()), false);
  }

  // Handles a message that is addressed to one of the agent's names.
  void receive_by_name(Address agent, const Incoming& incoming) {
    if (!has_ended(agent)) {
      notify_asker(agent, incoming.reply());
      return deliver(agent, incoming, Kind::question);
    }
    // The name was being withdrawn, so republish the message for its other owners. This process won't receive it again.
    server_->publish(std::string(incoming.subject()), incoming.reply(), incoming.body());
  }

  // Informs the sender which agent took its question. The sender had found no owner, and let the server pick one.
  void notify_asker(Address agent, std::string_view reply) {
    if (!is_agent_reply(reply)) return;
    const std::size_t asker = process_prefix_size(reply);
    const SubjectNumbers numbers = parse_numbers(reply.substr(asker));
    if (numbers.count != 3) return;
    publish(std::string(reply.substr(0, asker)) + "took." + std::to_string(numbers.values[0]) + "." +
                std::to_string(numbers.values[2]),
            std::to_string(process_id_) + "." + std::to_string(agent));
  }
  // Returns whether a reply subject belongs to an agent, as opposed to another NATS client.
  bool is_agent_reply(std::string_view reply) const {
    return reply.substr(0, space_.size()) == space_ && reply.substr(space_.size(), route_size) == ".by.";
  }
  std::size_t process_prefix_size(std::string_view reply) const {
    return std::min(reply.find('.', space_.size() + route_size), reply.size() - 1) + 1;
  }

  // `kind` applies only if the sender waits for an answer.
  void deliver(Address to, const Incoming& incoming, Kind kind) {
    const std::string_view reply = incoming.reply();
    Address from = nobody;
    std::uint64_t ticket = 0;
    bool is_question = !reply.empty();
    if (is_question && is_agent_reply(reply)) {
      const SubjectNumbers numbers = parse_numbers(reply.substr(process_prefix_size(reply)));
      is_question = numbers.count == 3;
      ticket = numbers.values[2];
      std::string subject(is_question ? reply.substr(0, reply.rfind('.')) : reply);
      set_route(subject, "at");
      if (numbers.count > 0) from = directory_.sender(subject += '.');
    } else if (is_question) {
      from = directory_.sender(reply);
    }
    if (!is_question) kind = Kind::message;
    if (core_.send(std::make_unique<TextMessage>(kind, from, to, ticket, std::string(incoming.body())))) return;
    server_->tell(
        "a message from another process was refused: its addressee has as many unread ones as SystemOptions::letters "
        "allows");
  }

  void handle_answer(const Incoming& incoming, Address from, Address to, std::uint64_t ticket) {
    if (from == nobody) {
      auto response = std::make_unique<ServerResponse>(Kind::answer, from, to, ticket);
      if (const char* status = incoming.header("Status")) response->status = std::atoi(status);
      if (const char* sequence = incoming.header("Nats-Sequence"))
        response->sequence = std::strtoull(sequence, nullptr, 10);
      response->body = incoming.body();
      core_.send(std::move(response));
      return;
    }
    if (incoming.is_undelivered()) return questions_.is_undelivered(from, to, ticket);
    questions_.is_answered(to, ticket);
    if (incoming.is_refused()) return give_up(from, to, ticket);
    core_.send(std::make_unique<TextMessage>(Kind::answer, from, to, ticket, std::string(incoming.body())));
  }

  // Records that the agent has sent a message. Other processes can reach an agent only if it has a name or has sent
  // one, so they can't reach arbitrary agents by guessing addresses.
  void remember_sender(Address agent) {
    const std::size_t slot = swarm::Coordinator::place_of(agent);
    if (slot < senders_.size()) senders_[slot].store(agent + 1, std::memory_order_relaxed);
  }
  bool is_reachable(Address agent) const {
    const std::size_t slot = swarm::Coordinator::place_of(agent);
    return slot < senders_.size() && (senders_[slot] == agent + 1 || named_agents_[slot] == agent + 1) &&
           core_.lives(agent);
  }

  // Its names are withdrawn a moment later.
  bool has_ended(Address agent) const {
    return swarm::Coordinator::place_of(agent) < named_agents_.size() && !core_.lives(agent);
  }

  bool has_name(std::string_view name, Address agent) {
    const std::lock_guard lock(mutex_);
    const auto [begin, end] = names_.equal_range(std::string(name));
    return std::any_of(begin, end, [agent](const auto& entry) { return entry.second.agent == agent; });
  }

  template <class Predicate>
  void withdraw(Predicate matches) {
    std::vector<SharedName> withdrawn;
    {
      const std::lock_guard lock(mutex_);
      std::erase_if(names_, [&](const auto& entry) {
        if (!matches(entry.first, entry.second.agent)) return false;
        withdrawn.push_back(entry.second);
        return true;
      });
    }
    for (const SharedName& shared : withdrawn) {
      server_->close(shared.discovery);
      server_->withdraw(shared.messages);
    }
  }

  // A process has two routes, "at" and "by", which follow the namespace in a subject.
  static constexpr std::size_t route_size = 4;  // Includes the dot on each side.
  void set_route(std::string& subject, const char* route) const { subject.replace(space_.size() + 1, 2, route); }
  bool is_name(const std::string& subject) const { return subject.compare(0, name_prefix_.size(), name_prefix_) == 0; }
  std::string process_prefix(ProcessId process) const { return space_ + ".at." + std::to_string(process) + "."; }
  std::string discovery_subject(const std::string& name) const { return space_ + ".who." + name; }
  std::string reply_subject(Address asker, Address asked, std::uint64_t ticket) const {
    return reply_prefix_ + std::to_string(asker) + "." + std::to_string(asked) + "." + std::to_string(ticket);
  }

  Core& core_;
  const std::string space_, name_prefix_ = space_ + ".agents.";  // The prefix of named subjects.
  Directory directory_;
  std::vector<std::atomic<Address>> senders_, named_agents_;  // By slot: the address plus 1, or 0 if none.
  QuestionTracker questions_;
  ProcessId process_id_ = 0;
  std::string direct_prefix_, reply_prefix_;  // The prefixes of this process's two routes.
  std::atomic<std::uint64_t> last_id_{0};
  std::atomic<std::uint64_t> undelivered_{0};  // The sent messages that nobody took since the last report.
  std::uint64_t next_report_ns_ = 0;
  std::atomic<bool> keeps_system_running_{false};
  std::mutex mutex_;  // Guards `names_`.
  std::unordered_multimap<std::string, SharedName> names_;
  std::unique_ptr<ServerConnection> server_;  // Declared last, because its threads use the other members.
};

}  // namespace

std::shared_ptr<Link> Link::make(Core& core, const RemoteOptions& options) {
  checked_name(options.space);
  auto link = std::make_shared<NatsLink>(core, options);
  if (!core.carry_by(link)) throw RemoteError("this system has a Remote; make copies of it");
  return link;
}

}  // namespace workloads::agents
