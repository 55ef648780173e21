#include "workloads/runtime/remote/question_tracker.h"

#include <algorithm>
#include <set>

namespace workloads::agents {
namespace {

// A process that has lost its connection also appears to be missing, but is usually back within two polls.
constexpr unsigned max_misses = 3;
// A process's misses are forgotten after this many polls without a miss.
constexpr unsigned polls_until_forgotten = 20;
constexpr unsigned polls_until_rediscovery = 10;  // How often names are rediscovered, to find new owners.

}  // namespace

void QuestionTracker::ask(std::unique_ptr<Question> question) { pick(std::move(question)); }
void QuestionTracker::ask(std::unique_ptr<Question> question, const RemoteAgent& member) {
  send(std::move(question), member);
}

// Sends the question to the next owner of its name, in rotation. If no owner is known, queues it and starts discovery.
void QuestionTracker::pick(std::shared_ptr<Question> question) {
  const Address to = question->to;
  RemoteAgent member;
  {
    const std::lock_guard lock(mutex_);
    Name& name = names_[to];
    name.is_used = true;
    if (name.members.empty()) {
      name.waiting.push_back(std::move(question));
      if (name.waiting.size() > 1) return;  // Discovery is already in progress.
    } else {
      member = name.members[name.next++ % name.members.size()];
    }
  }
  if (member.process == 0) return way_.seek(to);
  send(question, member);
}

void QuestionTracker::send(const std::shared_ptr<Question>& question, const RemoteAgent& member) {
  const Address to = question->to, asker = question->from;
  const std::uint64_t ticket = question->ticket;
  {
    const std::lock_guard lock(mutex_);
    // If an agent watches the same target again, its previous ticket is obsolete.
    if (kind_of(*question) == Kind::watch && (ticket & link_ticket) == 0) {
      std::uint64_t& last = watches_[{asker, to}];
      asked_.erase(Key{asker, std::exchange(last, ticket)});
    }
    asked_[{asker, ticket}] = {question, to, member, question->until_ns};
  }
  if (way_.ask(*question, member)) return;
  is_answered(asker, ticket);
  way_.give_up(to, asker, ticket);
}

void QuestionTracker::is_answered(Address asker, std::uint64_t ticket) {
  decltype(asked_)::node_type removed;  // Destroyed after the lock is released.
  const std::lock_guard lock(mutex_);
  removed = asked_.extract({asker, ticket});
}

void QuestionTracker::is_taken(Address asker, std::uint64_t ticket, const RemoteAgent& member) {
  const std::lock_guard lock(mutex_);
  if (const auto asked = asked_.find({asker, ticket}); asked != asked_.end()) asked->second.member = member;
}

void QuestionTracker::is_undelivered(Address asked, Address asker, std::uint64_t ticket) {
  std::shared_ptr<Question> question;
  {
    const std::lock_guard lock(mutex_);
    if (const auto node = asked_.extract({asker, ticket})) {
      const Asked& entry = node.mapped();
      if (const auto name = names_.find(entry.to); name != names_.end()) {
        std::erase(name->second.members, entry.member);
        question = entry.question;
      }
    }
  }
  if (question) return pick(std::move(question));
  way_.give_up(asked, asker, ticket);
}

void QuestionTracker::found(Address name, const RemoteAgent& member) {
  std::deque<std::shared_ptr<Question>> waiting;
  {
    const std::lock_guard lock(mutex_);
    Name& entry = names_[name];
    if (std::find(entry.members.begin(), entry.members.end(), member) == entry.members.end())
      entry.members.push_back(member);
    waiting.swap(entry.waiting);
  }
  for (const std::shared_ptr<Question>& question : waiting) send(question, member);
}

void QuestionTracker::nobody_has(Address name) {
  std::deque<std::shared_ptr<Question>> waiting;
  {
    const std::lock_guard lock(mutex_);
    Name& entry = names_[name];
    entry.members.clear();
    waiting.swap(entry.waiting);
    for (const auto& question : waiting)
      asked_[{question->from, question->ticket}] = {nullptr, name, {}, question->until_ns};
  }
  for (const std::shared_ptr<Question>& question : waiting) {
    if (!way_.ask_anyone(*question)) is_undelivered(name, question->from, question->ticket);
  }
}

void QuestionTracker::is_there(ProcessId process) {
  const std::lock_guard lock(mutex_);
  misses_.erase(process);
}

void QuestionTracker::is_missing(ProcessId process) {
  std::vector<std::pair<Key, Address>> lost;
  {
    const std::lock_guard lock(mutex_);
    Misses& misses = misses_[process];
    if (misses.count > 0 && misses.look == looks_) return;  // Checks queued during an outage fail in a burst.
    misses.look = looks_;
    if (++misses.count < max_misses) return;
    misses_.erase(process);
    for (auto& [address, name] : names_)
      std::erase_if(name.members, [process](const RemoteAgent& member) { return member.process == process; });
    std::erase_if(asked_, [&](const auto& entry) {
      if (entry.second.member.process != process) return false;
      lost.emplace_back(entry.first, entry.second.to);
      return true;
    });
  }
  for (const auto& [key, asked] : lost) way_.give_up(asked, key.asker, key.ticket);
}

void QuestionTracker::look(std::uint64_t now_ns) {
  std::set<ProcessId> processes;
  std::vector<Address> names_to_discover;
  {
    const std::lock_guard lock(mutex_);
    const bool is_cleanup_due = ++looks_ % polls_until_rediscovery == 0;
    for (auto entry = asked_.begin(); entry != asked_.end();) {
      Asked& asked = entry->second;
      if (std::exchange(asked.is_old, true) && asked.member.process != 0) processes.insert(asked.member.process);
      const bool is_expired = asked.until_ns <= now_ns || (is_cleanup_due && !way_.is_waiting(entry->first.asker));
      entry = is_expired ? asked_.erase(entry) : std::next(entry);
    }
    for (auto& [address, name] : names_) {
      std::erase_if(name.waiting, [now_ns](const auto& question) { return question->until_ns <= now_ns; });
      const bool is_discovery_due = ++name.looks >= polls_until_rediscovery && name.is_used;
      if (!is_discovery_due && name.waiting.empty()) continue;
      name.looks = 0;
      name.is_used = false;
      names_to_discover.push_back(address);
    }
    std::erase_if(misses_, [this](const auto& entry) { return looks_ - entry.second.look > polls_until_forgotten; });
    if (is_cleanup_due) {
      std::erase_if(watches_, [this](const auto& entry) {
        return !asked_.contains(Key{entry.first.first, entry.second});
      });
    }
  }
  for (const ProcessId process : processes) way_.look_for(process);
  for (const Address name : names_to_discover) way_.seek(name);
}

}  // namespace workloads::agents
