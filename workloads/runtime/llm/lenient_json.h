// Lenient JSON parsing. Some servers send invalid UTF-8, unpaired surrogates, or null for values that they don't have.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace workloads::agents {

// Replaces bytes that aren't valid UTF-8 with "�".
inline std::string as_utf8(std::string_view text) {
  const nlohmann::json value = std::string(text);
  const std::string quoted = value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  return nlohmann::json::parse(quoted).get<std::string>();
}

// JSON can escape a character as a surrogate pair: \ud83d\ude00 is an emoji. has_surrogate_at() returns whether there
// is a high surrogate at `offset`, or a low one if `is_low` is set.
constexpr std::size_t surrogate_bytes = 6;
inline bool has_surrogate_at(std::string_view text, std::size_t offset, bool is_low) {
  if (offset >= text.size() || text.size() - offset < surrogate_bytes) return false;
  const std::string_view digits = is_low ? "cdefCDEF" : "89abAB";
  return text[offset] == '\\' && text[offset + 1] == 'u' && (text[offset + 2] == 'd' || text[offset + 2] == 'D') &&
         digits.find(text[offset + 3]) != std::string_view::npos;
}

// Returns the offset of the next unpaired surrogate, or npos. `from` must not be inside an escape sequence.
inline std::size_t find_lone_surrogate(std::string_view text, std::size_t from = 0) {
  for (std::size_t at = text.find('\\', from); at != std::string_view::npos; at = text.find('\\', at + 2)) {
    const bool is_high = has_surrogate_at(text, at, false);
    if (is_high && has_surrogate_at(text, at + surrogate_bytes, true)) {
      at += surrogate_bytes;
    } else if (is_high || has_surrogate_at(text, at, true)) {
      return at;
    }
  }
  return std::string_view::npos;
}

// Replaces invalid UTF-8 and unpaired surrogates with "�".
inline std::string repair_json(std::string_view text) {
  std::string repaired = as_utf8(text);
  for (std::size_t at = find_lone_surrogate(repaired); at != std::string::npos; at = find_lone_surrogate(repaired, at))
    repaired.replace(at, surrogate_bytes, "\\ufffd");
  return repaired;
}

// Parses the text, and repairs it if necessary. If it isn't JSON, the result's is_discarded() is true.
inline nlohmann::json read_json(std::string_view text) {
  nlohmann::json value = nlohmann::json::parse(text, nullptr, false);
  if (value.is_discarded()) value = nlohmann::json::parse(repair_json(text), nullptr, false);
  return value;
}

// Returns null if the member is missing.
inline const nlohmann::json& member_at(const nlohmann::json& object, const char* name) {
  static const nlohmann::json none;
  const auto found = object.find(name);
  return found != object.end() ? *found : none;
}
// Returns "" if the member is missing or has a different type.
inline std::string text_at(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}
// Returns false if the member is missing or has a different type.
inline bool is_true_at(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_boolean() && found->get<bool>();
}

}  // namespace workloads::agents
