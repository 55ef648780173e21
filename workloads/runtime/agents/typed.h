// Serialises your own types for messages and saved state. Any struct without constructors works:
//
//   struct Order { std::string item; int count = 1; };
//
//   self.send(shop, Order{"tea", 2});
//   if (const std::optional<Order> order = message.as<Order>()) ...        // empty if it isn't an Order
//
// The struct may have up to sixteen members: numbers, bool, enums, std::string, std::vector, std::array, std::optional,
// std::pair, maps, and other such structs. The bytes begin with a hash of the type's name and members, so two programs
// can exchange a struct if they define it identically, and can detect a mismatch if they don't. For messages, the hash
// covers only the members' types. For saved state, it also covers their names.
//
// To read data written by an earlier version of a struct, keep a copy of that version, and give it its former name:
//
//   struct OrderV1 { static constexpr std::string_view packed_name = "Order"; std::string item; };
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace workloads::agents {

// A struct without constructors, which can be sent and saved.
template <class T>
concept Typed = std::is_class_v<T> && std::is_aggregate_v<T> && !std::is_convertible_v<T, std::string_view>;
// Serialises a value as a message.
template <Typed T>
std::string pack(const T& value);
// Parses a message or saved state. Returns nothing if it has a different type, or is damaged.
template <Typed T>
inline std::optional<T> unpack(std::string_view bytes);

// Thrown if saved state exists, but its type differs from the requested one.
struct StateMismatch : std::runtime_error {
  using std::runtime_error::runtime_error;
};

namespace typed {

static_assert(std::endian::native == std::endian::little, "bytes of other machines have to be turned round");

// Whether T is an instance of the template, as in is_a<T, std::vector>.
template <class T, template <class...> class Template>
inline constexpr bool is_a = false;
template <template <class...> class Template, class... Parts>
inline constexpr bool is_a<Template<Parts...>, Template> = true;
// Whether T is a std::array.
template <class T>
inline constexpr bool is_array = false;
template <class T, std::size_t size>
inline constexpr bool is_array<std::array<T, size>> = true;
// A type that is stored as its bytes.
template <class T>
concept Number = std::is_arithmetic_v<T> || std::is_enum_v<T>;
// A vector or array whose elements are stored as they lie in memory. Not every byte is a valid bool.
template <class T>
concept Numbers = Number<typename T::value_type> && !std::is_same_v<typename T::value_type, bool> &&
                  (is_a<T, std::vector> || is_array<T>);
// A container of keys and values, such as std::map.
template <class T>
concept Map = requires {
  typename T::mapped_type;
};

// To count a struct's members, members() finds the largest number of initialisers that the struct accepts.
struct Anything {
  template <class T>
  constexpr operator T() const noexcept;
};
// The largest number of members that with_members() supports.
inline constexpr std::size_t members_max = 16;
// Returns whether T can be initialised with `count` values in braces.
template <class T, std::size_t count>
constexpr bool takes() {
  return []<std::size_t... i>(std::index_sequence<i...>) {
    return requires { T{(void(i), std::declval<Anything>())...}; };
  }
  (std::make_index_sequence<count>());
}
template <class T, std::size_t count = members_max + 1>
constexpr std::size_t members() {
  if constexpr (count == 0 || takes<T, count>()) {
    static_assert(count <= members_max,
                  "a message's struct has sixteen members at most; put some into one of their own");
    return count;
  } else {
    return members<T, count - 1>();
  }
}

// Calls `use` with all members.
template <class T, class Use>
constexpr decltype(auto) with_members(T& value, Use use) {
  constexpr std::size_t count = members<std::remove_const_t<T>>();
  // clang-format off
  if constexpr (count == 0) { return use(); }
  else if constexpr (count == 1) { auto& [a] = value; return use(a); }
  else if constexpr (count == 2) { auto& [a, b] = value; return use(a, b); }
  else if constexpr (count == 3) { auto& [a, b, c] = value; return use(a, b, c); }
  else if constexpr (count == 4) { auto& [a, b, c, d] = value; return use(a, b, c, d); }
  else if constexpr (count == 5) { auto& [a, b, c, d, e] = value; return use(a, b, c, d, e); }
  else if constexpr (count == 6) { auto& [a, b, c, d, e, f] = value; return use(a, b, c, d, e, f); }
  else if constexpr (count == 7) { auto& [a, b, c, d, e, f, g] = value; return use(a, b, c, d, e, f, g); }
  else if constexpr (count == 8) { auto& [a, b, c, d, e, f, g, h] = value; return use(a, b, c, d, e, f, g, h); }
  else if constexpr (count == 9) { auto& [a, b, c, d, e, f, g, h, i] = value; return use(a, b, c, d, e, f, g, h, i); }
  else if constexpr (count == 10) { auto& [a, b, c, d, e, f, g, h, i, j] = value; return use(a, b, c, d, e, f, g, h, i, j); }
  else if constexpr (count == 11) { auto& [a, b, c, d, e, f, g, h, i, j, k] = value; return use(a, b, c, d, e, f, g, h, i, j, k); }
  else if constexpr (count == 12) { auto& [a, b, c, d, e, f, g, h, i, j, k, l] = value; return use(a, b, c, d, e, f, g, h, i, j, k, l); }
  else if constexpr (count == 13) { auto& [a, b, c, d, e, f, g, h, i, j, k, l, m] = value; return use(a, b, c, d, e, f, g, h, i, j, k, l, m); }
  else if constexpr (count == 14) { auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n] = value; return use(a, b, c, d, e, f, g, h, i, j, k, l, m, n); }
  else if constexpr (count == 15) { auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o] = value; return use(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o); }
  else { auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p] = value; return use(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p); }
  // clang-format on
}

// C++20 can't list the names of members, but __PRETTY_FUNCTION__ contains the name if a template argument is the
// member's address. Holder provides such addresses without constructing a T. The Holder object has to be defined,
// because a struct that is local to a function can't be declared extern.
template <class T>
union Holder {
  Holder() {}
  ~Holder() {}
  T value;
};
// An object that exists only so that the addresses of its members can be taken.
template <class T>
inline Holder<T> nowhere;
template <class T>
struct Pointer {
  T* of;
};
template <class T>
Pointer(T*) -> Pointer<T>;  // Clang before 17 can't deduce it otherwise
// Returns the last identifier in the compiler's spelling of the argument.
template <auto argument>
constexpr std::string_view name_of_argument() {
  std::string_view text = __PRETTY_FUNCTION__;
  text = text.substr(text.find("argument = "));
  text = text.substr(0, text.find(';'));  // g++ appends more after a semicolon.
  const auto is_identifier_char = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || (c & 0x80) != 0;
  };
  while (!is_identifier_char(text.back())) text.remove_suffix(1);
  std::size_t begin = text.size();
  while (begin > 0 && is_identifier_char(text[begin - 1])) --begin;
  return text.substr(begin);
}
// Returns the name of the member at index i.
template <class T, std::size_t i>
constexpr std::string_view member_name() {
  constexpr auto address = [](const auto&... each) { return Pointer{std::get<i>(std::make_tuple(&each...))}; };
  return name_of_argument<with_members(nowhere<T>.value, address)>();
}

// Returns the names of all members, as an array of strings.
template <class T>
const auto& member_names() {
  static const auto names = []<std::size_t... i>(std::index_sequence<i...>) {
    return std::array<std::string, sizeof...(i)>{std::string(member_name<T, i>())...};
  }
  (std::make_index_sequence<members<T>()>());
  return names;
}

// Returns T::packed_name, or else the name that the compiler writes, as in "... [with T = Order]".
template <class T>
std::string_view name_of() {
  if constexpr (requires { std::string_view(T::packed_name); }) return T::packed_name;
  std::string_view text = __PRETTY_FUNCTION__;
  text.remove_prefix(std::min(text.find("T = "), text.size() - 4) + 4);
  return text.substr(0, text.find_first_of(";]"));
}

// Returns whether a member may have this type. The members of a nested struct are checked when that struct is used.
template <class T>
constexpr bool is_supported() {
  if constexpr (is_array<T> || is_a<T, std::optional> || is_a<T, std::vector> || Map<T>) {
    return is_supported<typename T::value_type>();
  } else if constexpr (is_a<T, std::pair>) {
    return is_supported<std::remove_const_t<typename T::first_type>>() && is_supported<typename T::second_type>();
  } else {
    return Number<T> || std::is_same_v<T, std::string> || Typed<T>;
  }
}

// Fails to compile for an unsupported type. The first line of the compiler's error shows the template arguments, and so
// names the member.
template <auto member, class Type>
struct UnsupportedMember {
  static_assert(
      is_supported<Type>(),
      "a struct that is sent or saved has a member of an unsupported type (named above). Use "
      "numbers, bool, enums, std::string, std::vector, std::array, std::optional, std::pair, maps, and structs "
      "without constructors");
};

// Returns whether the member at index i is supported, and raises a compile error if not.
template <class T, std::size_t i, class Type>
constexpr bool check_member() {
  if constexpr (!is_supported<Type>()) {
    constexpr auto address = [](const auto&... each) { return Pointer{std::get<i>(std::make_tuple(&each...))}; };
    (void)sizeof(UnsupportedMember<with_members(nowhere<T>.value, address), Type>);
  }
  return is_supported<Type>();
}

// A visitor for with_members(), whose return type lists the types of the members.
struct MemberTypes {
  template <class... Members>
  std::type_identity<std::tuple<std::remove_const_t<Members>...>> operator()(Members&...) const {
    return {};
  }
};

// Returns whether all members are supported. A struct's serialisation code is only compiled if they are, so that the
// user sees just one error.
template <class T>
constexpr bool check_members() {
  using Types = typename decltype(with_members(std::declval<T&>(), MemberTypes()))::type;
  return []<std::size_t... i>(std::index_sequence<i...>) {
    return (check_member<T, i, std::tuple_element_t<i, Types>>() && ...);
  }
  (std::make_index_sequence<std::tuple_size_v<Types>>());
}

// Appends a description of the type. A recursive type is expanded only once.
template <class T>
void describe(std::string& text, std::vector<std::string_view>& visited, bool with_member_names = false) {
  if constexpr (Number<T>) {
    text += std::is_enum_v<T> ? 'e' : std::is_floating_point_v<T> ? 'f' : std::is_signed_v<T> ? 'i' : 'u';
    text += std::to_string(sizeof(T));
  } else if constexpr (std::is_same_v<T, std::string>) {
    text += 's';
  } else if constexpr (is_array<T>) {
    text += 'a' + std::to_string(std::tuple_size_v<T>);
    describe<typename T::value_type>(text, visited, with_member_names);
  } else if constexpr (is_a<T, std::optional> || is_a<T, std::vector>) {
    text += is_a<T, std::vector> ? 'v' : 'o';
    describe<typename T::value_type>(text, visited, with_member_names);
  } else if constexpr (is_a<T, std::pair> || Map<T>) {
    using Pair = typename std::conditional_t<Map<T>, T, std::vector<T>>::value_type;
    text += Map<T> ? 'm' : 'p';
    describe<std::remove_const_t<typename Pair::first_type>>(text, visited, with_member_names);
    describe<typename Pair::second_type>(text, visited, with_member_names);
  } else if constexpr (check_members<T>()) {
    const std::string_view name = name_of<T>();
    text += name;
    for (const std::string_view visited_name : visited) {
      if (visited_name == name) return;
    }
    visited.push_back(name);
    text += '{';
    T value{};
    with_members(value, [&]<class... Members>(Members&...) {
      (describe<std::remove_const_t<Members>>(text, visited, with_member_names), ...);
    });
    if (with_member_names) {
      for (const std::string& member : member_names<T>()) text.append(" ").append(member);
    }
    text += '}';
  }
}

// Uses FNV-1a, which gives the same hash in every process.
inline std::uint64_t hash_of(std::string_view text) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return hash;
}

// This runs once for each type, so it stays out of the code that sends and reads messages.
template <class T>
[[gnu::noinline]] std::uint64_t compute_number_of(bool with_member_names) {
  std::string text;
  std::vector<std::string_view> visited;
  describe<T>(text, visited, with_member_names);
  return hash_of(text);
}

// Returns the hash of a type's description.
template <class T, bool with_member_names = false>
std::uint64_t number_of() {
  static const std::uint64_t number = compute_number_of<T>(with_member_names);
  return number;
}

// Appends a size, seven bits per byte.
inline void write_size(std::string& bytes, std::size_t size) {
  for (; size >= 128; size >>= 7) bytes += char(size | 128);
  bytes += char(size);
}

// Appends the bytes of a value.
template <class T>
void write(std::string& bytes, const T& value) {
  if constexpr (Number<T>) {
    bytes.append(reinterpret_cast<const char*>(&value), sizeof value);
  } else if constexpr (std::is_same_v<T, std::string>) {
    write_size(bytes, value.size());
    bytes += value;
  } else if constexpr (Numbers<T>) {
    if constexpr (!is_array<T>) write_size(bytes, value.size());
    bytes.append(reinterpret_cast<const char*>(value.data()), value.size() * sizeof(typename T::value_type));
  } else if constexpr (is_array<T>) {
    for (const auto& each : value) write(bytes, each);
  } else if constexpr (is_a<T, std::optional>) {
    bytes += char(value.has_value());
    if (value) write(bytes, *value);
  } else if constexpr (is_a<T, std::pair>) {
    write(bytes, value.first);
    write(bytes, value.second);
  } else if constexpr (is_a<T, std::vector> || Map<T>) {
    write_size(bytes, value.size());
    for (const auto& each : value) write(bytes, static_cast<const typename T::value_type&>(each));
  } else if constexpr (check_members<T>()) {
    with_members(value, [&](const auto&... each) { (write(bytes, each), ...); });
  }
}

// Returns the hash of the value's type, followed by the value. If all members are numbers, the length is a constant,
// and the string is written without a call.
template <class T>
[[gnu::always_inline]] inline std::string tagged_bytes(const T& value) {
  return with_members(value, [&]<class... Members>(const Members&... each) {
    const std::uint64_t type = number_of<T>();
    if constexpr ((Number<Members> && ...)) {
      std::array<char, (sizeof type + ... + sizeof(Members))> bytes;
      char* end = bytes.data();
      const auto append = [&end](const auto& number) {
        std::memcpy(std::exchange(end, end + sizeof number), &number, sizeof number);
      };
      (append(type), ..., append(each));
      return std::string(bytes.data(), bytes.size());
    } else {
      std::string bytes;
      write(bytes, type);
      write(bytes, value);
      return bytes;
    }
  });
}

// Appends the hash of the value's type, and then the value.
template <class T>
void write_tagged(std::string& bytes, const T& value) {
  bytes += tagged_bytes(value);
}

// The read functions consume their input from the front of `bytes`, and return false if it's too short.
inline bool read_size(std::string_view& bytes, std::size_t& size) {
  size = 0;
  for (unsigned shift = 0; shift < 64 && !bytes.empty(); shift += 7) {
    const auto byte = static_cast<unsigned char>(bytes.front());
    bytes.remove_prefix(1);
    size |= std::size_t(byte & 127) << shift;
    if (byte < 128) return true;
  }
  return false;
}

template <class T>
bool read(std::string_view& bytes, T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    if (bytes.empty()) return false;
    value = bytes.front() != 0;
    bytes.remove_prefix(1);
  } else if constexpr (Number<T>) {
    if (bytes.size() < sizeof value) return false;
    std::memcpy(&value, bytes.data(), sizeof value);
    bytes.remove_prefix(sizeof value);
  } else if constexpr (std::is_same_v<T, std::string>) {
    std::size_t size = 0;
    if (!read_size(bytes, size) || size > bytes.size()) return false;
    value = bytes.substr(0, size);
    bytes.remove_prefix(size);
  } else if constexpr (Numbers<T>) {
    constexpr std::size_t each = sizeof(typename T::value_type);
    std::size_t size = value.size();
    if (!(is_array<T> || read_size(bytes, size)) || size > bytes.size() / each) return false;
    if constexpr (!is_array<T>) value.resize(size);
    if (size > 0) std::memcpy(value.data(), bytes.data(), size * each);
    bytes.remove_prefix(size * each);
  } else if constexpr (is_array<T>) {
    for (auto& each : value) {
      if (!read(bytes, each)) return false;
    }
  } else if constexpr (is_a<T, std::optional>) {
    bool has_value = false;
    if (!read(bytes, has_value)) return false;
    value.reset();
    if (has_value) return read(bytes, value.emplace());
  } else if constexpr (is_a<T, std::pair>) {
    return read(bytes, value.first) && read(bytes, value.second);
  } else if constexpr (is_a<T, std::vector> || Map<T>) {
    std::size_t size = 0;
    if (!read_size(bytes, size)) return false;
    value.clear();
    for (std::size_t i = 0; i < size; ++i) {
      if (bytes.empty()) return false;  // A corrupt size must not allocate memory.
      if constexpr (Map<T>) {
        std::pair<typename T::key_type, typename T::mapped_type> each;
        if (!read(bytes, each)) return false;
        value.insert(std::move(each));
      } else {
        typename T::value_type each{};
        if (!read(bytes, each)) return false;
        value.push_back(std::move(each));
      }
    }
  } else if constexpr (check_members<T>()) {
    return with_members(value, [&](auto&... each) { return (read(bytes, each) && ...); });
  }
  return true;
}

// Throws StateMismatch, with a message that names the source and the requested type.
[[noreturn]] void throw_state_mismatch(std::string_view kind, std::string_view name, std::string_view type);

}  // namespace typed

template <Typed T>
std::string pack(const T& value) {
  return typed::tagged_bytes(value);
}

// A call would return a small optional through memory, which stalls the caller's first read.
template <Typed T>
[[gnu::always_inline]] inline std::optional<T> unpack(std::string_view bytes) {
  std::uint64_t type = 0;
  if (!typed::read(bytes, type)) return std::nullopt;
  if (type != typed::number_of<T>() && type != typed::number_of<T, true>()) return std::nullopt;
  T value{};
  if (!typed::read(bytes, value) || !bytes.empty()) return std::nullopt;
  return value;
}

// Packs a value together with its member names, so that later versions of the program detect reordered members.
template <class T>
requires Typed<std::decay_t<T>> std::string pack_state(T&& value) {
  std::string bytes = pack(std::forward<T>(value));
  const std::uint64_t type = typed::number_of<std::decay_t<T>, true>();
  std::memcpy(bytes.data(), &type, sizeof type);
  return bytes;
}

// Returns nothing only if `bytes` is empty. StateMismatch identifies the source by `kind` (e.g. "record") and `name`.
template <Typed T>
std::optional<T> unpack_state(std::string_view bytes, std::string_view kind, std::string_view name) {
  std::optional<T> value = unpack<T>(bytes);
  if (!value && !bytes.empty()) typed::throw_state_mismatch(kind, name, typed::name_of<T>());
  return value;
}

}  // namespace workloads::agents
