// Keeps track of the waits of an agent's branches, and decides which of them runs next.
#include "workloads/runtime/agents/life.h"

#include <list>
#include <map>
#include <queue>

#include "workloads/runtime/agents/agent_slot.h"
#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/agents/task_group.h"
#include "workloads/runtime/latency.h"

namespace workloads::agents {
namespace {

// Branches with the same key stay in the order in which they began to wait.
using BranchMap = std::multimap<std::uint64_t, Branch*>;

void erase_branch(BranchMap& map, std::uint64_t key, const Branch& branch) {
  auto entry = map.lower_bound(key);
  while (entry->second != &branch) ++entry;
  map.erase(entry);
}

}  // namespace

// The root isn't listed here: while there are other branches, it only waits for them.
struct Life::ChildIndex {
  BranchMap by_ticket, by_deadline;
  std::queue<Branch*, std::list<Branch*>> ready;
};

Life::Life(Core& owner, Quotas& quotas, AgentSlot& slot, Address agent, std::uint64_t first_ticket,
           const SpawnOptions& options)
    : core(owner),
      seat(slot),
      address(agent),
      background(options.background),
      record(options.record ? options.record->name : std::string()),
      last_ticket(first_ticket),
      heap(quotas, agent) {}

Life::~Life() = default;

void Life::set_deadline(Branch& branch, Duration timeout) {
  if (is_lost.load(std::memory_order_relaxed)) return;
  const std::uint64_t now = now_ns();
  branch.until_ns = now + std::uint64_t(std::max(timeout, Duration(0)).count());
  core.alarms().set_at_latest(seat, now, branch.until_ns);
}

void Life::index_child(Branch& branch) {
  if (branch.ticket != no_ticket) index_->by_ticket.emplace(branch.ticket, &branch);
  for (const std::uint64_t each : branch.more_tickets) index_->by_ticket.emplace(each, &branch);
  if (branch.until_ns != never) index_->by_deadline.emplace(branch.until_ns, &branch);
}

void Life::wake_child(Branch& branch) {
  if (branch.ticket != no_ticket) erase_branch(index_->by_ticket, branch.ticket, branch);
  for (const std::uint64_t each : branch.more_tickets) erase_branch(index_->by_ticket, each, branch);
  if (branch.until_ns != never) erase_branch(index_->by_deadline, branch.until_ns, branch);
  index_->ready.push(&branch);
}

Branch* Life::child_waiting_for(std::uint64_t candidate) {
  const auto entry = index_->by_ticket.lower_bound(candidate);
  return entry != index_->by_ticket.end() && entry->first == candidate ? entry->second : nullptr;
}

std::optional<std::uint64_t> Life::wake_late(std::uint64_t now_ns) {
  if (children == nullptr) {
    if (!waiting || until_ns == never) return std::nullopt;
    if (until_ns > now_ns) return until_ns;
    wake(*this);
    return std::nullopt;
  }
  while (!index_->by_deadline.empty()) {
    const auto [deadline_ns, branch] = *index_->by_deadline.begin();
    if (deadline_ns > now_ns) return deadline_ns;
    wake(*branch);
  }
  return std::nullopt;
}

void Life::wake_cancelled(Branch& branch) {
  if (cancellation(branch) == Cancellation::none) return;
  if (branch.children != nullptr) {
    for (Branch& child : branch.children->members()) wake_cancelled(child);
  } else if (branch.is_cancellable) {
    wake(branch);
  }
}

bool Life::has_ready() const { return is_ready || (index_ && !index_->ready.empty()); }

void Life::start_child(Branch& branch) {
  if (!index_) index_ = std::make_unique<ChildIndex>();
  index_->ready.push(&branch);
}

void Life::run_children() {
  while (!index_->ready.empty()) {
    auto& member = static_cast<detail::TaskGroup::Member&>(*index_->ready.front());
    index_->ready.pop();
    if (member.waiting) {
      resume(member);
    } else if (!member.is_cancelled) {  // A task that is cancelled before its turn never starts.
      running = &member;
      member.coroutine.begin();
    }
    if (!member.waiting) member.parent->children->finish(member);
  }
  running = this;
}

}  // namespace workloads::agents
