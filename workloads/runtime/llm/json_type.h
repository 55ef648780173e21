// Converts structs to and from JSON, and generates the JSON schema that describes a tool's arguments to a model:
//
//   enum class Size { small, large };
//   struct Order { std::string item; int count = 1; std::optional<Size> size; };
//
//   json_schema<Order>()                       {"type":"object","properties":{"item":{"type":"string"},"count":...
//   from_json<Order>(R"({"item": "tea"})")     Order{"tea", 1}
//   to_json(Order{"tea", 2})                   {"item":"tea","count":2}
//
// Members may have the types that typed.h lists, and map keys must be strings. A member may be omitted if it's a
// std::optional, or has a default other than 0, false or "". Enumerators are written by name if they start at 0 and
// there are at most 32.
#pragma once

#include <array>
#include <stdexcept>

#include "workloads/runtime/agents/typed.h"
#include "workloads/runtime/llm/json_value.h"

namespace workloads::agents {

// Returns the JSON schema of a struct.
template <Typed T>
std::string json_schema();
// Throws std::invalid_argument, whose message names the invalid member and the expected type.
template <Typed T>
T from_json(std::string_view text);
// Returns a struct as a JSON object.
template <Typed T>
std::string to_json(const T& value);

namespace json_type {

using typed::member_name;
using typed::member_names;
using typed::name_of_argument;

// enumerators() returns the names of the values 0, 1 and so on. The list is empty if the type has no such names.
inline constexpr std::size_t enumerators_max = 32;
template <class T>
const std::vector<std::string>& enumerators() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> found;
    if constexpr (requires { T{0}; }) {  // Other enums may be unable to represent these values.
      const auto add = [&found](std::string_view name) {
        const bool is_number = name.front() >= '0' && name.front() <= '9';
        if (!is_number) found.emplace_back(name);
        return !is_number;
      };
      [&]<std::size_t... i>(std::index_sequence<i...>) { (void)(add(name_of_argument<T(i)>()) && ...); }
      (std::make_index_sequence<enumerators_max>());
    }
    return found;
  }();
  return names;
}

// A type that becomes a JSON string.
template <class T>
concept Text = std::is_same_v<T, std::string>;
// A type that becomes a JSON array.
template <class T>
concept List = typed::is_a<T, std::vector> || typed::is_array<T>;
// A type that becomes a JSON object with one entry for each member.
template <class T>
concept Struct = !typed::Number<T> && !Text<T> && !List<T> && !typed::Map<T> && !typed::is_a<T, std::optional> &&
                 !typed::is_a<T, std::pair>;

// Returns whether a type has a JSON form. The members of a struct are checked separately, because a struct may be
// recursive.
template <class T>
constexpr bool is_supported() {
  if constexpr (List<T> || typed::is_a<T, std::optional>) {
    return is_supported<typename T::value_type>();
  } else if constexpr (typed::Map<T>) {
    return std::is_convertible_v<typename T::key_type, std::string_view> && is_supported<typename T::mapped_type>();
  } else if constexpr (typed::is_a<T, std::pair>) {
    return is_supported<std::remove_const_t<typename T::first_type>>() && is_supported<typename T::second_type>();
  } else {
    return typed::Number<T> || Text<T> || Typed<T>;
  }
}

// The compiler prints these template arguments before the error, and so names the member and its type.
template <auto member, class MemberType>
struct CheckMember {
  // True if the member has a JSON form.
  static constexpr bool is_valid = is_supported<MemberType>();
  static_assert(is_valid,
                "this member has no JSON form; use a number, bool, enum, std::string, std::vector, std::array, "
                "std::optional, std::pair, a map with std::string keys, or a struct of these");
};
// Checks the member at this index.
template <class T, std::size_t index>
constexpr bool check_member_at() {
  constexpr auto address = [](const auto&... each) {
    return typed::Pointer{std::get<index>(std::make_tuple(&each...))};
  };
  constexpr auto member = typed::with_members(typed::nowhere<T>.value, address);
  return CheckMember<member, std::remove_cvref_t<decltype(*member.of)>>::is_valid;
}
// Returns whether all members have a JSON form. Callers skip a struct that fails, to avoid further compile errors.
template <class T, std::size_t... index>
constexpr bool check_members(std::index_sequence<index...>) {
  return (check_member_at<T, index>() && ...);
}
// A struct whose members all have a JSON form.
template <class T>
inline constexpr bool has_json_members = check_members<T>(std::make_index_sequence<typed::members<T>()>());

// Returns whether a member with this default value may be omitted.
template <class T>
bool may_lack(const T& default_value) {
  if constexpr (typed::is_a<T, std::optional>) {
    return true;
  } else if constexpr (typed::Number<T>) {
    return default_value != T{};
  } else if constexpr (Text<T> || typed::is_a<T, std::vector> || typed::Map<T>) {
    return !default_value.empty();
  } else {
    return false;
  }
}

// Appends the value as JSON.
template <class T>
void write(std::string& json, const T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    json += value ? "true" : "false";
  } else if constexpr (std::is_enum_v<T>) {
    const auto number = std::size_t(value);
    const std::vector<std::string>& names = enumerators<T>();
    json += number < names.size() ? '"' + names[number] + '"'
                                  : std::to_string(static_cast<std::underlying_type_t<T>>(value));
  } else if constexpr (std::is_floating_point_v<T>) {
    append_number(json, double(value));
  } else if constexpr (typed::Number<T>) {
    json += std::to_string(value);
  } else if constexpr (Text<T>) {
    append_quoted(json, value);
  } else if constexpr (typed::is_a<T, std::optional>) {
    value ? write(json, *value) : void(json += "null");
  } else if constexpr (List<T>) {
    json += '[';
    for (const auto& each : value) {
      if (json.back() != '[') json += ',';
      write(json, static_cast<const typename T::value_type&>(each));
    }
    json += ']';
  } else if constexpr (typed::Map<T>) {
    json += '{';
    for (const auto& [key, each] : value) {
      if (json.back() != '{') json += ',';
      append_quoted(json, key);
      json += ':';
      write(json, each);
    }
    json += '}';
  } else if constexpr (typed::is_a<T, std::pair>) {
    json += "{\"first\":";
    write(json, value.first);
    json += ",\"second\":";
    write(json, value.second);
    json += '}';
  } else if constexpr (has_json_members<T>) {
    json += '{';
    std::size_t i = 0;
    const auto add = [&](const auto& each) {
      json += (i > 0 ? ",\"" : "\"") + member_names<T>()[i] + "\":";
      ++i;
      write(json, each);
    };
    typed::with_members(value, [&](const auto&... each) { (add(each), ...); });
    json += '}';
  }
}

// The schema of a recursive struct is expanded to this depth.
inline constexpr int depth_max = 6;
// Appends the type's JSON schema.
template <class T>
void describe(std::string& json, int depth = 0) {
  if constexpr (std::is_same_v<T, bool>) {
    json += R"({"type":"boolean"})";
  } else if constexpr (std::is_enum_v<T>) {
    if (enumerators<T>().empty()) {
      json += R"({"type":"integer"})";
    } else {
      json += R"({"type":"string","enum":)";
      write(json, enumerators<T>());
      json += '}';
    }
  } else if constexpr (std::is_floating_point_v<T>) {
    json += R"({"type":"number"})";
  } else if constexpr (typed::Number<T>) {
    json += std::is_unsigned_v<T> ? R"({"type":"integer","minimum":0})" : R"({"type":"integer"})";
  } else if constexpr (Text<T>) {
    json += R"({"type":"string"})";
  } else if constexpr (typed::is_a<T, std::optional>) {
    describe<typename T::value_type>(json, depth);
  } else if constexpr (List<T>) {
    json += R"({"type":"array",)";
    if constexpr (typed::is_array<T>) {
      const std::string size = std::to_string(std::tuple_size_v<T>);
      json += "\"minItems\":" + size + ",\"maxItems\":" + size + ",";
    }
    json += "\"items\":";
    describe<typename T::value_type>(json, depth);
    json += '}';
  } else if constexpr (typed::Map<T>) {
    static_assert(Text<typename T::key_type>, "a map in a tool's arguments needs std::string keys");
    json += R"({"type":"object","additionalProperties":)";
    describe<typename T::mapped_type>(json, depth);
    json += '}';
  } else if constexpr (typed::is_a<T, std::pair>) {
    json += R"({"type":"object","properties":{"first":)";
    describe<std::remove_const_t<typename T::first_type>>(json, depth);
    json += ",\"second\":";
    describe<typename T::second_type>(json, depth);
    json += R"(},"required":["first","second"],"additionalProperties":false})";
  } else if constexpr (has_json_members<T>) {
    if (depth == depth_max) return void(json += R"({"type":"object"})");
    json += R"({"type":"object","properties":{)";
    std::vector<std::string> required;
    std::size_t i = 0;
    const auto add = [&]<class Member>(const Member& default_value) {
      const std::string& name = member_names<T>()[i];
      json += (i++ > 0 ? ",\"" : "\"") + name + "\":";
      describe<Member>(json, depth + 1);
      if (!may_lack(default_value)) return required.push_back(name);
      if constexpr (!typed::is_a<Member, std::optional>) {
        json.back() = ',';
        json += "\"default\":";
        write(json, default_value);
        json += '}';
      }
    };
    const T defaults{};
    typed::with_members(defaults, [&](const auto&... each) { (add(each), ...); });
    json += "},\"required\":";
    write(json, required);
    json += R"(,"additionalProperties":false})";
  }
}

// The path of an invalid value, such as "[2].count", and the reason.
struct Misfit {
  std::string where, why;
};

// Records that `from` isn't the expected kind of value, and returns false.
inline bool misfits(const JsonValue& from, const char* expected, Misfit& misfit) {
  misfit.why = std::string("want ") + expected + ", and not " + from.text();
  return false;
}

// Converts the JSON value `from`, and stores it in `to`. If the value doesn't match the type, fills in `misfit` and
// returns false.
template <class T>
bool read(const JsonValue& from, T& to, Misfit& misfit) {
  if constexpr (std::is_same_v<T, bool>) {
    return from.read(to) || misfits(from, "true or false", misfit);
  } else if constexpr (std::is_enum_v<T>) {
    const std::vector<std::string>& names = enumerators<T>();
    std::string text;
    if (!names.empty()) {
      const bool is_text = from.read(text);
      const auto found = std::find(names.begin(), names.end(), text);
      to = T(found - names.begin());
      if (is_text && found != names.end()) return true;
      std::string expected = "one of ";
      write(expected, names);
      return misfits(from, expected.c_str(), misfit);
    }
    std::underlying_type_t<T> number{};
    const bool is_read = read(from, number, misfit);
    to = T(number);
    return is_read;
  } else if constexpr (std::is_floating_point_v<T>) {
    double number = 0;
    const bool is_number = from.read(number);
    to = T(number);
    return is_number || misfits(from, "a number", misfit);
  } else if constexpr (typed::Number<T>) {
    std::conditional_t<std::is_unsigned_v<T>, std::uint64_t, std::int64_t> number = 0;
    const bool fits = from.read(number) && std::in_range<T>(number);
    to = T(number);
    constexpr const char* expected = std::is_unsigned_v<T> ? "a whole number from 0 on" : "a whole number";
    return fits || misfits(from, expected, misfit);
  } else if constexpr (Text<T>) {
    return from.read(to) || misfits(from, "a text", misfit);
  } else if constexpr (typed::is_a<T, std::optional>) {
    to.reset();
    return from.is_null() || read(from, to.emplace(), misfit);
  } else if constexpr (List<T>) {
    if (!from.is_list()) return misfits(from, "a list", misfit);
    if constexpr (typed::is_array<T>) {
      if (from.size() != to.size()) return misfits(from, "a list of the schema's length", misfit);
    } else {
      to.clear();
    }
    for (std::size_t i = 0; i < from.size(); ++i) {
      typename T::value_type each{};
      if (!read(from.at(i), each, misfit)) {
        misfit.where = "[" + std::to_string(i) + "]" + misfit.where;
        return false;
      }
      if constexpr (typed::is_array<T>) {
        to[i] = std::move(each);
      } else {
        to.push_back(std::move(each));
      }
    }
    return true;
  } else if constexpr (typed::Map<T>) {
    if (!from.is_object()) return misfits(from, "an object", misfit);
    to.clear();
    for (const std::string& name : from.names()) {
      if (read(*from.member(name.c_str()), to[name], misfit)) continue;
      misfit.where = "." + name + misfit.where;
      return false;
    }
    return true;
  } else {
    const auto read_member = [&](const std::string& name, auto& member) {
      const std::optional<JsonValue> value = from.member(name.c_str());
      if (!value && may_lack(member)) return true;
      if (!value) misfit.why = "is missing";
      if (value && read(*value, member, misfit)) return true;
      misfit.where = "." + name + misfit.where;
      return false;
    };
    if (!from.is_object()) return misfits(from, "an object", misfit);
    if constexpr (typed::is_a<T, std::pair>) {
      return read_member("first", to.first) && read_member("second", to.second);
    } else if constexpr (!has_json_members<T>) {
      return false;
    } else {
      const auto& names = member_names<T>();
      for (const std::string& name : from.names()) {
        if (std::find(names.begin(), names.end(), name) != names.end()) continue;
        misfit = {"." + name, "isn't there; want "};
        for (const std::string& candidate : names) misfit.why += (&candidate == names.data() ? "" : ", ") + candidate;
        if (names.empty()) misfit.why += "an object without members";
        return false;
      }
      std::size_t i = 0;
      return typed::with_members(to, [&](auto&... each) { return (read_member(names[i++], each) && ...); });
    }
  }
}

}  // namespace json_type

template <Typed T>
std::string json_schema() {
  std::string json;
  json_type::describe<T>(json);
  return json;
}

template <Typed T>
T from_json(std::string_view text) {
  T value{};
  json_type::Misfit misfit;
  if (json_type::read(JsonValue::parse(text.empty() ? "{}" : text), value, misfit)) return value;
  const std::string where = misfit.where.empty() ? "" : misfit.where.substr(misfit.where.front() == '.') + ": ";
  throw std::invalid_argument(where + misfit.why);
}

template <Typed T>
std::string to_json(const T& value) {
  std::string json;
  json_type::write(json, value);
  return json;
}

}  // namespace workloads::agents
