// A read-only JSON value, which json_type.h converts to structs. It hides the JSON library, so that programs that use
// the runtime don't need its headers.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace workloads::agents {

class JsonValue {
 public:
  // Throws std::invalid_argument, with the position of the syntax error.
  static JsonValue parse(std::string_view text);

  // These return false if the value has a different type, or is out of range.
  bool read(bool& to) const;
  bool read(std::int64_t& to) const;
  bool read(std::uint64_t& to) const;
  bool read(double& to) const;
  bool read(std::string& to) const;

  bool is_null() const;                                     // Returns whether the value is null.
  bool is_list() const;                                     // Returns whether the value is an array.
  bool is_object() const;                                   // Returns whether the value is an object.
  std::size_t size() const;                                 // For lists.
  JsonValue at(std::size_t index) const;                    // For lists.
  std::optional<JsonValue> member(const char* name) const;  // For objects.
  std::vector<std::string> names() const;                   // The keys of an object.
  // Returns the value as JSON, truncated if it's long.
  std::string text() const;

 private:
  JsonValue(std::shared_ptr<const void> document, const void* value) : document_(std::move(document)), value_(value) {}
  std::shared_ptr<const void> document_;
  const void* value_;
};

// Appends a quoted JSON string, and replaces bytes that aren't valid UTF-8.
void append_quoted(std::string& json, const std::string& text);
// Appends the shortest text that parses back to the same number, or null if the number isn't finite.
void append_number(std::string& json, double number);

}  // namespace workloads::agents
