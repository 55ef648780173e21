// The values that members of a group have submitted, and that no decision has yet. Council (council.h) uses this.
#pragma once

#include <cstddef>
#include <deque>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace workloads::agreement {

// The longest value that can be proposed.
inline constexpr std::size_t value_bytes_max = 256 * 1024;
inline constexpr std::size_t id_bytes = 16;

// A value, with the id that its proposer gave it.
struct Entry {
  std::string id, value;
};

// Parses the values and ids of a proposal. Returns nullopt if the input is malformed.
std::optional<std::vector<Entry>> parse_entries(std::string_view text);
// Returns only the ids, up to the first fault. They point into the text.
std::vector<std::string_view> ids_in(std::string_view text);

class PendingValues {
 public:
  // A member only announces one decision's worth of values at a time, so that it can't flood the others' mailboxes.
  void add_own(Entry entry) { unannounced_.push_back(std::move(entry)); }
  // Makes own values pending while there's room. Returns their text, or "" if there are none.
  std::string announce();
  // Returns the text of the own values that are pending, or "".
  std::string announced() const;

  // Ignores a value that's already pending, or for which there's no room. Its member can still propose it.
  void add_other(Entry entry);
  void remove(const std::vector<Entry>& decided);
  bool contains(std::string_view id) const { return by_id_.contains(id); }
  bool empty() const { return queue_.empty(); }

  // Returns the text of the oldest values that fit into one decision.
  std::string proposal() const;
  // Returns the text of the values with these ids, which stand one after the other; or nullopt if one isn't pending.
  std::optional<std::string> text_of(std::string_view ids) const;

 private:
  struct Pending {
    Entry entry;
    bool is_own;
  };
  const Entry& append(Entry entry, bool is_own);

  std::deque<Entry> unannounced_;
  std::list<Pending> queue_;
  std::unordered_map<std::string_view, std::list<Pending>::iterator> by_id_;
  std::size_t own_bytes_ = 0, other_bytes_ = 0;
};

}  // namespace workloads::agreement
