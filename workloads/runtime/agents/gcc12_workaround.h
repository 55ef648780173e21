// Works around a bug in g++ 12 with temporaries inside a co_await expression. For co_await self.save(pack(State{"a"})),
// the compiler constructs the string as a separate variable in the coroutine frame, copies its bytes into the struct,
// and destroys both, which is a double free. It does the same to the result of a conditional expression. The runtime's
// functions therefore search the frame for the original of each string and container that they receive, and empty it.
// Objects that are never passed to the runtime can't be repaired this way; the README explains what to write in that
// case. g++ 13 fixed the bug, so this file can be removed together with support for g++ 12.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <new>
#include <string>
#include <type_traits>
#include <utility>

namespace workloads::agents::braces {

// The frame of the Agent or Task that this thread is running. Its size is stored in front of it.
inline thread_local constinit std::byte* running_frame = nullptr;
inline constexpr std::size_t head_bytes = alignof(std::max_align_t);

inline void* begin_frame(void* memory, std::size_t bytes) {
  std::byte* const frame = static_cast<std::byte*>(memory) + head_bytes;
  std::memcpy(frame - sizeof bytes, &bytes, sizeof bytes);
  return frame;
}

#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 13

inline std::size_t frame_bytes() {
  std::size_t bytes = 0;
  if (running_frame != nullptr) std::memcpy(&bytes, running_frame - sizeof bytes, sizeof bytes);
  return bytes;
}
inline bool is_in_frame(const void* object) {
  return reinterpret_cast<std::uintptr_t>(object) - reinterpret_cast<std::uintptr_t>(running_frame) < frame_bytes();
}

// Returns whether `member` is a short string whose characters are stored inside the object at `location`.
template <class Member>
bool holds_text(const Member* location, const Member& member) {
  if constexpr (std::is_same_v<Member, std::string>) {
    return reinterpret_cast<std::uintptr_t>(member.data()) - reinterpret_cast<std::uintptr_t>(location) < sizeof member;
  } else {
    return false;
  }
}

// If `member` (a string or container) is only a bitwise copy, moves the original's contents into it. The original comes
// later in the frame, possibly among other copies, some of which an earlier coroutine may have left behind. For a short
// string, only the original contains the characters.
template <class Member>
void own(Member& member) {
  if (!is_in_frame(&member) || holds_text(&member, member)) return;
  auto* const bytes = reinterpret_cast<std::byte*>(&member);
  Member* original = nullptr;
  std::byte* const last = running_frame + frame_bytes() - sizeof member;
  for (std::byte* other = bytes + sizeof member; other <= last; other += alignof(Member)) {
    if (std::memcmp(other, bytes, sizeof(void*)) != 0 || std::memcmp(other, bytes, sizeof member) != 0) continue;
    auto* copy = reinterpret_cast<Member*>(other);
    if (original == nullptr || !holds_text(original, member)) std::swap(copy, original);
    if (copy != nullptr) new (copy) Member();
  }
  if (original != nullptr) new (&member) Member(std::move(*original));
}

// A member of awaitables that remembers its own address, so that a bitwise copy can find its original.
class Place {
 public:
  Place() = default;
  Place(const Place&) noexcept {}  // A properly constructed copy counts as an original.
  Place& operator=(const Place&) noexcept { return *this; }
  template <class Owner>
  Owner* original_of(Owner* copy) const {
    if (made_at_ == this) return nullptr;
    const auto distance = reinterpret_cast<std::uintptr_t>(made_at_) - reinterpret_cast<std::uintptr_t>(this);
    return reinterpret_cast<Owner*>(reinterpret_cast<std::uintptr_t>(copy) + distance);
  }

 private:
  const Place* made_at_ = this;
};

#else

inline bool is_in_frame(const void*) { return false; }
template <class Member>
void own(Member&) {}
struct Place {
  template <class Owner>
  Owner* original_of(Owner*) const {
    return nullptr;
  }
};

#endif

}  // namespace workloads::agents::braces
