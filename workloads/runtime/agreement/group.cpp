// The agent behind a Group. It owns the Council, and gets all its input as messages: protocol messages from other
// members, and requests from agents in its own process, which are answered once the group has decided.
#include "workloads/runtime/agreement/group.h"

#include <map>

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/agreement/bytes.h"
#include "workloads/runtime/agreement/record_file.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/remote/remote.h"

namespace workloads::agreement {

using namespace agents;

namespace {

// The first byte of a message gives its type.
constexpr char protocol_tag = 'm', propose_tag = 'p', read_tag = 'r', start_tag = 'b';

// A flood of messages can only delay a timer by this many.
constexpr std::size_t messages_before_timer_max = 1024;

std::uint64_t now_us() { return now_ns() / 1000; }

}  // namespace

struct Group::Member {
  Member(const Membership& membership, const std::string& path) : council(membership) {
    if (path.empty()) return;
    council.find_older_by([this](std::uint64_t number) { return file->read(decision_offsets[number]); });
    file = std::make_unique<RecordFile>(path, [this](std::string_view record, std::uint64_t offset) {
      council.restore(record);
      if (council.decisions() > decision_offsets.size()) decision_offsets.push_back(offset);
    });
  }
  void store_record(const std::string& record) {
    if (!file) return;
    const std::uint64_t offset = file->append(record);
    if (record[0] == Council::record_of_decision) decision_offsets.push_back(offset);
  }
  Council council;
  std::unique_ptr<RecordFile> file;
  std::vector<std::uint64_t> decision_offsets;  // file offsets of the decision records
  std::vector<Address> members;                 // valid once has_addresses is set
  std::atomic<bool> has_addresses{false};
  Address agent = nobody;
  System* system = nullptr;
};

Group::Group(System& system, const Membership& membership, const std::string& file) {
  if (membership.keys.empty() || membership.keys.size() > 128 || membership.own >= membership.keys.size())
    throw std::invalid_argument("a group has 1 to 128 members, and this one is one of them");
  member_ = std::make_shared<Member>(membership, file);
  member_->system = &system;
  member_->agent = system.spawn({.background = true}, take_part, member_);
}

Address Group::address() const { return member_->agent; }

void Group::meet(std::vector<Address> members) const {
  member_->members = std::move(members);
  member_->has_addresses = true;
  member_->system->send(member_->agent, {start_tag});
}

Task<std::uint64_t> Group::propose(Context& self, std::string value, Duration timeout) const {
  if (value.size() > value_bytes_max)
    throw std::invalid_argument("a group agrees on values of " + std::to_string(value_bytes_max) + " bytes at most");
  std::string request = propose_tag + value;
  const Message answer = co_await self.ask(member_->agent, std::move(request), timeout);
  if (!answer) throw Undecided();
  co_return Reader(answer.body()).number<std::uint64_t>();
}

Task<std::string> Group::read(Context& self, std::uint64_t index, Duration timeout) const {
  std::string request = Writer().number(read_tag).number(index).take();
  Message answer = co_await self.ask(member_->agent, std::move(request), timeout);
  if (!answer) throw Undecided();
  co_return answer.take();
}

Agent Group::take_part(Context& self, std::shared_ptr<Member> member) {
  Council& council = member->council;
  std::map<std::string, Message, std::less<>> proposers;  // keyed by the value's id
  std::multimap<std::uint64_t, Message> readers;          // keyed by log index
  std::size_t delivered = 0, messages_since_due = 0;
  bool has_started = false;
  for (;;) {
    // Votes and decisions are stored before any message that depends on them is sent.
    for (const std::string& record : council.take_records()) member->store_record(record);
    for (Council::Outgoing& message : council.take_letters()) {
      if (!member->has_addresses || message.to >= member->members.size()) continue;
      try {
        self.send(member->members[message.to], protocol_tag + message.letter);
      } catch (const RemoteError&) {  // The protocol recovers from lost messages, and the Remote has reported this one.
        continue;
      }
    }
    for (; delivered < council.size(); ++delivered) {
      if (proposers.empty() && readers.empty()) {
        delivered = council.size();
        break;
      }
      const Council::Entry entry = council.entry(delivered);
      if (const auto proposer = proposers.find(entry.id); proposer != proposers.end()) {
        self.reply(proposer->second, Writer().number(std::uint64_t(delivered)).take());
        proposers.erase(proposer);
      }
      for (auto [reader, end] = readers.equal_range(delivered); reader != end; reader = readers.erase(reader))
        self.reply(reader->second, entry.value);
    }

    const std::uint64_t due_us = council.due_us(), current_us = now_us();
    Duration timeout = forever;
    if (due_us != ~std::uint64_t(0)) timeout = std::chrono::microseconds{due_us > current_us ? due_us - current_us : 0};
    Message message = co_await self.receive(timeout);
    if (message.missing() == Missing::dismissed) co_return;
    const std::string_view body = message ? std::string_view(message.body()) : std::string_view();
    const bool is_local = message && swarm::Coordinator::place_of(message.from()) < self.core().places();
    if (!has_started && member->has_addresses) {
      has_started = true;
      council.greet();
    }
    if (body.starts_with(protocol_tag)) {
      council.receive(body.substr(1), now_us());
    } else if (is_local && body.starts_with(propose_tag)) {
      std::string id = council.want(std::string(body.substr(1)), now_us());
      proposers.emplace(std::move(id), std::move(message));
    } else if (is_local && body.starts_with(read_tag)) {
      const std::uint64_t index = Reader(body.substr(1)).number<std::uint64_t>();
      if (index < council.size()) {
        self.reply(message, council.entry(index).value);
      } else {
        readers.emplace(index, std::move(message));
      }
    }
    // A member that is only busy mustn't give up on a proposal that waits in its mailbox.
    messages_since_due = now_us() >= council.due_us() ? messages_since_due + 1 : 0;
    if (messages_since_due > (message ? messages_before_timer_max : 0)) {
      council.ring(now_us());
      messages_since_due = 0;
    }
  }
}

}  // namespace workloads::agreement
