// Serialises numbers and strings as little-endian bytes, and parses them from untrusted input. It's meant for data that
// is signed or stored. Messages between agents can be structs instead (agents/typed.h).
#pragma once

#include <array>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>

namespace workloads::agreement {

// Appends values. Each method returns the writer, so that calls can be chained.
class Writer {
 public:
  // Writes sizeof(Number) bytes.
  template <class Number>
  requires std::is_integral_v<Number> Writer& number(Number value) {
    text_.append(reinterpret_cast<const char*>(&value), sizeof value);
    return *this;
  }
  template <std::size_t size>
  Writer& bytes(const std::array<std::uint8_t, size>& value) {
    text_.append(reinterpret_cast<const char*>(value.data()), size);
    return *this;
  }
  // Writes a four-byte length, then the text.
  Writer& text(std::string_view value) {
    number(std::uint32_t(value.size()));
    text_ += value;
    return *this;
  }
  // Returns the bytes, and leaves the writer empty.
  std::string take() { return std::move(text_); }

 private:
  std::string text_;
};

// A read past the end returns zeros or an empty string. Call ended_well() after the last read to detect that.
class Reader {
 public:
  explicit Reader(std::string_view text) : left_(text) {}
  // Reads a number that Writer::number() wrote with the same type.
  template <class Number>
  Number number() {
    Number value{};
    if (const std::string_view part = take(sizeof value); !part.empty()) std::memcpy(&value, part.data(), sizeof value);
    return value;
  }
  template <std::size_t size>
  std::array<std::uint8_t, size> bytes() {
    std::array<std::uint8_t, size> value{};
    if (const std::string_view part = take(size); !part.empty()) std::memcpy(value.data(), part.data(), size);
    return value;
  }
  // Reads a string that Writer::text() wrote. The result points into the input.
  std::string_view text() { return take(number<std::uint32_t>()); }
  // Returns whether a read went past the end.
  bool is_short() const { return is_short_; }
  // Returns whether the reads consumed exactly the whole input.
  bool ended_well() const { return !is_short_ && left_.empty(); }

 private:
  std::string_view take(std::size_t size) {
    if (size > left_.size()) {
      is_short_ = true;
      left_ = {};
      return {};
    }
    const std::string_view part = left_.substr(0, size);
    left_.remove_prefix(size);
    return part;
  }
  std::string_view left_;
  bool is_short_ = false;
};

}  // namespace workloads::agreement
