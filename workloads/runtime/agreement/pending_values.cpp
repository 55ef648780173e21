#include "workloads/runtime/agreement/pending_values.h"

#include <cstdint>
#include <iterator>
#include <utility>

#include "workloads/runtime/agreement/bytes.h"

namespace workloads::agreement {
namespace {

// A NATS message holds at most a megabyte by default.
constexpr std::size_t decision_bytes_max = 512 * 1024;
// These limit the memory that hostile members can make the others use.
constexpr std::size_t pending_values_max = 16384, other_bytes_max = 128 * decision_bytes_max;

std::size_t serialised_size(const Entry& entry) { return entry.value.size() + id_bytes + 2 * sizeof(std::uint32_t); }

std::string serialise(const std::vector<const Entry*>& entries) {
  Writer writer;
  writer.number(std::uint32_t(entries.size()));
  for (const Entry* entry : entries) writer.text(entry->id).text(entry->value);
  return writer.take();
}

}  // namespace

std::optional<std::vector<Entry>> parse_entries(std::string_view text) {
  Reader reader(text);
  std::vector<Entry> entries;
  for (auto remaining = reader.number<std::uint32_t>(); remaining > 0 && !reader.is_short(); --remaining) {
    const std::string_view id = reader.text(), value = reader.text();
    if (id.size() != id_bytes || value.size() > value_bytes_max) return std::nullopt;
    entries.push_back({std::string(id), std::string(value)});
  }
  if (!reader.ended_well()) return std::nullopt;
  return entries;
}

std::vector<std::string_view> ids_in(std::string_view text) {
  Reader reader(text);
  std::vector<std::string_view> ids;
  for (auto remaining = reader.number<std::uint32_t>(); remaining > 0; --remaining) {
    const std::string_view id = reader.text();
    reader.text();
    if (reader.is_short() || id.size() != id_bytes) break;
    ids.push_back(id);
  }
  return ids;
}

const Entry& PendingValues::append(Entry entry, bool is_own) {
  (is_own ? own_bytes_ : other_bytes_) += serialised_size(entry);
  const Entry& appended = queue_.emplace_back(std::move(entry), is_own).entry;
  by_id_.emplace(appended.id, std::prev(queue_.end()));
  return appended;
}

std::string PendingValues::announce() {
  std::vector<const Entry*> entries;
  for (; !unannounced_.empty(); unannounced_.pop_front()) {
    if (own_bytes_ > 0 && own_bytes_ + serialised_size(unannounced_.front()) > decision_bytes_max) break;
    entries.push_back(&append(std::move(unannounced_.front()), true));
  }
  return entries.empty() ? "" : serialise(entries);
}

std::string PendingValues::announced() const {
  std::vector<const Entry*> entries;
  for (const Pending& pending : queue_) {
    if (pending.is_own) entries.push_back(&pending.entry);
  }
  return entries.empty() ? "" : serialise(entries);
}

void PendingValues::add_other(Entry entry) {
  const bool has_room = queue_.size() < pending_values_max && other_bytes_ < other_bytes_max;
  if (has_room && !by_id_.contains(entry.id)) append(std::move(entry), false);
}

void PendingValues::remove(const std::vector<Entry>& decided) {
  for (const Entry& entry : decided) {
    const auto found = by_id_.find(entry.id);
    if (found == by_id_.end()) continue;
    const auto pending = found->second;
    (pending->is_own ? own_bytes_ : other_bytes_) -= serialised_size(pending->entry);
    by_id_.erase(found);
    queue_.erase(pending);
  }
}

std::string PendingValues::proposal() const {
  std::vector<const Entry*> entries;
  std::size_t bytes = 0;
  for (const Pending& pending : queue_) {
    bytes += serialised_size(pending.entry);
    if (bytes > decision_bytes_max && !entries.empty()) break;
    entries.push_back(&pending.entry);
  }
  return serialise(entries);
}

std::optional<std::string> PendingValues::text_of(std::string_view ids) const {
  std::vector<const Entry*> entries;
  std::size_t bytes = 0;
  for (std::size_t at = 0; at < ids.size(); at += id_bytes) {
    const auto found = by_id_.find(ids.substr(at, id_bytes));
    if (found == by_id_.end()) return std::nullopt;
    entries.push_back(&found->second->entry);
    bytes += serialised_size(*entries.back());
    if (bytes > decision_bytes_max) return std::nullopt;  // A hostile member may repeat an id.
  }
  return serialise(entries);
}

}  // namespace workloads::agreement
