#include "workloads/runtime/state/agent_memory.h"

#include <algorithm>
#include <filesystem>

#include "kernels/memory/cold_files.h"

namespace workloads::swarm {

namespace files = std::filesystem;
using kernels::memory::Tiers;

namespace {

// The user names the parent folder, so one that's called like an agent's number may also hold files of the user.
void remove_stored_values(const std::string& folder) {
  std::error_code ignored;
  if (folder.empty() || !files::is_directory(folder, ignored)) return;
  const kernels::memory::ColdFiles stored(folder);
  if (const auto values = stored.list()) {
    for (const auto& [key, size_bytes] : *values) stored.remove(key);
  }
  if (!files::is_symlink(folder, ignored)) files::remove(folder, ignored);  // This fails unless it's empty.
}

}  // namespace

AgentMemory::AgentMemory(MemoryBudget budget, Clock now_ns) : budget_(std::move(budget)), now_ns_(now_ns) {}

bool AgentMemory::join(AgentId agent, Usage usage) {
  if (agents_.contains(agent) || (agents_.size() + 1) * budget_.floor_bytes > budget_.budget_bytes) return false;
  const std::string folder = budget_.folder.empty() ? "" : budget_.folder + "/" + std::to_string(agent);
  remove_stored_values(folder);  // They belonged to an agent of an earlier program.
  Tiers tiers({.folder = folder, .now = now_ns_, .keeps = true});
  agents_.emplace(agent, Owner{usage, folder, std::move(tiers), 0, 0, 0, now_ns_()});
  divide();
  return true;
}

void AgentMemory::leave(AgentId agent) {
  const auto at = agents_.find(agent);
  if (at == agents_.end()) return;
  remove_stored_values(at->second.folder);  // If this fails, join() tries again.
  reserved_bytes_ -= at->second.reserved_bytes;
  agents_.erase(at);
  divide();
}

bool AgentMemory::put(AgentId agent, std::uint64_t key, std::span<const std::byte> value) {
  Owner* owner = find(agent);
  if (owner == nullptr) return false;
  // Others may still have what they kept while their quotas were larger.
  const Tiers::Statistics& own = owner->tiers.statistics();
  if (budget_.folder.empty() && own.hot_bytes + own.warm_bytes + value.size() > budget_.floor_bytes &&
      used_bytes() - reserved_bytes_ + value.size() > budget_.budget_bytes)
    return false;
  return owner->tiers.put(key, value);
}

Tiers::Value AgentMemory::get(AgentId agent, std::uint64_t key) {
  Owner* owner = find(agent);
  return owner == nullptr ? Tiers::Value{} : owner->tiers.get(key);
}

bool AgentMemory::reserve(AgentId agent, std::size_t bytes) {
  Owner* owner = find(agent);
  if (owner == nullptr || owner->reserved_bytes > owner->quota_bytes) return false;
  if (bytes > owner->quota_bytes - owner->reserved_bytes) return false;
  owner->reserved_bytes += bytes;
  reserved_bytes_ += bytes;
  fit(*owner, 1);
  return true;
}

void AgentMemory::release(AgentId agent, std::size_t bytes) {
  const auto at = agents_.find(agent);
  if (at == agents_.end()) return;
  at->second.reserved_bytes -= bytes;
  reserved_bytes_ -= bytes;
  fit(at->second, 1);
}

void AgentMemory::erase(AgentId agent, std::uint64_t key) {
  if (Owner* owner = find(agent)) owner->tiers.erase(key);
}

std::size_t AgentMemory::used_bytes() const {
  std::size_t bytes = reserved_bytes_;
  for (const auto& [agent, owner] : agents_)
    bytes += owner.tiers.statistics().hot_bytes + owner.tiers.statistics().warm_bytes;
  return bytes;
}

double AgentMemory::pressure() const {
  const std::size_t live_bytes = used_bytes() - reserved_bytes_;
  if (live_bytes == 0) return 0;
  return double(live_bytes) / double(budget_.budget_bytes - std::min(reserved_bytes_, budget_.budget_bytes - 1));
}

std::size_t AgentMemory::quota_bytes(AgentId agent) const {
  const auto at = agents_.find(agent);
  return at == agents_.end() ? 0 : at->second.quota_bytes;
}

// Every call counts as use, and is the moment to look whether memory is short or the agent's turn has come: before a
// value is given out, which has to stay.
AgentMemory::Owner* AgentMemory::find(AgentId agent) {
  const auto at = agents_.find(agent);
  if (at == agents_.end()) return nullptr;
  Owner& owner = at->second;
  ++owner.uses;
  if (!budget_.folder.empty() && pressure() > pressure_limit) collect_all();
  if (now_ns_() - owner.collected_at_ns >= rule_of(owner.usage).collect_every_ns) collect_in_turn(owner);
  return &owner;
}

// One use more for everybody, so that those that nobody asked share evenly.
void AgentMemory::divide() {
  double uses = 0;
  for (const auto& [agent, owner] : agents_) uses += owner.uses + 1;
  const double rest = double(budget_.budget_bytes - agents_.size() * budget_.floor_bytes);
  for (auto& [agent, owner] : agents_) {
    owner.quota_bytes = budget_.floor_bytes + std::size_t(rest * ((owner.uses + 1) / uses));
    owner.uses /= 2;
    fit(owner, 1);
  }
}

// Where an agent may hold less than its quota, warm values go before hot ones.
void AgentMemory::fit(Owner& owner, double share) const {
  const std::size_t quota_bytes = owner.quota_bytes - std::min(owner.quota_bytes, owner.reserved_bytes);
  const auto allowed = std::size_t(share * double(quota_bytes));
  const auto hot_bytes = std::min(allowed, std::size_t(rule_of(owner.usage).hot_share * double(quota_bytes)));
  owner.tiers.resize(hot_bytes, allowed - hot_bytes);
}

void AgentMemory::collect_in_turn(Owner& owner) {
  owner.tiers.cool_unused(owner.collected_at_ns);
  owner.collected_at_ns = now_ns_();
  divide();
}

void AgentMemory::collect_all() {
  const std::uint64_t start_ns = now_ns_();
  for (auto& [agent, owner] : agents_) {
    fit(owner, pressure_after);
    fit(owner, 1);
  }
  ++statistics_.collections;
  statistics_.pause_ns = std::max(statistics_.pause_ns, now_ns_() - start_ns);
}

}  // namespace workloads::swarm
