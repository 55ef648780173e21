// Enums for the keywords that appear in the database, in files and on the command line, so that a misspelt keyword
// doesn't compile. Next to each enum, words_of() lists its words in the order of the enumerators:
//
//   enum class Side { base, head, solo };
//   constexpr std::array<std::string_view, 3> words_of(Side) { return {"base", "head", "solo"}; }
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <compare>
#include <concepts>
#include <cstddef>
#include <optional>
#include <ostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

// Holds a value of such an enum, and converts to the enum and to text, so that programs that treat it as text keep
// working.
template <class E>
class Word {
 public:
  constexpr Word() = default;
  constexpr Word(E value) : value_(value) {}
  template <std::size_t size>
  consteval Word(const char (&text)[size]) : value_(parse(std::string_view(text, size - 1))) {}
  Word(const std::string& text) : value_(parse(text)) {}  // throws std::invalid_argument
  template <class Text>
  requires std::same_as<Text, const char*> Word(const Text& text) : value_(parse(text)) {}

  // Returns nothing if the enum has no such word.
  static constexpr std::optional<E> find(std::string_view text) {
    constexpr auto words = words_of(E{});
    const auto found = std::find(words.begin(), words.end(), text);
    return found == words.end() ? std::nullopt : std::optional(E(found - words.begin()));
  }

  constexpr operator E() const { return value_; }
  operator const std::string&() const { return text(); }
  const std::string& text() const {
    static const std::vector<std::string> texts = [] {
      constexpr auto words = words_of(E{});
      return std::vector<std::string>(words.begin(), words.end());
    }();
    return texts[std::size_t(value_)];
  }

  friend constexpr bool operator==(Word a, Word b) { return a.value_ == b.value_; }
  friend constexpr bool operator==(Word a, E b) { return a.value_ == b; }
  friend bool operator==(Word a, const std::string& b) { return a.text() == b; }
  template <class Text>
  requires std::same_as<Text, const char*>
  friend bool operator==(Word a, const Text& b) { return a.text() == b; }
  template <std::size_t size>
  friend constexpr bool operator==(Word a, const char (&b)[size]) {
    return words_of(E{})[std::size_t(a.value_)] == std::string_view(b, size - 1);
  }
  friend constexpr auto operator<=>(Word a, Word b) { return a.value_ <=> b.value_; }
  friend std::string operator+(const std::string& a, Word b) { return a + b.text(); }
  friend std::string operator+(Word a, const std::string& b) { return a.text() + b; }
  friend std::ostream& operator<<(std::ostream& out, Word word) { return out << word.text(); }

 private:
  static constexpr E parse(std::string_view text) {
    const std::optional<E> found = find(text);
    return found ? *found : throw std::invalid_argument("unknown word '" + std::string(text) + "'");
  }

  E value_ = {};
};

template <class E>
const std::string& text_of(E value) {
  return Word<E>(value).text();
}

}  // namespace harness

template <class E>
struct fmt::formatter<harness::Word<E>> : fmt::formatter<fmt::string_view> {
  template <class Context>
  auto format(harness::Word<E> word, Context& context) const {
    const std::string& text = word.text();
    return fmt::formatter<fmt::string_view>::format({text.data(), text.size()}, context);
  }
};
