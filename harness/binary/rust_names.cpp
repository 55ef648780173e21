#include "harness/binary/rust_names.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <iterator>
#include <regex>
#include <utility>
#include <vector>

namespace harness {
namespace {

// Consumes a length-prefixed identifier from `text`, and returns it.
std::string_view take_identifier(std::string_view& text) {
  std::size_t length = 0;
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), length).ptr;
  text.remove_prefix(std::size_t(end - text.data()));
  const std::string_view word = text.substr(0, length);
  text.remove_prefix(word.size());
  return word;
}

bool is_rust_hash(std::string_view word) {
  return word.size() == 17 && word[0] == 'h' && word.find_first_not_of("0123456789abcdef", 1) == std::string_view::npos;
}

// Splits a legacy symbol into its path, and drops the trailing hash. C++ symbols don't end with a hash.
std::vector<std::string_view> legacy_path_parts(std::string_view symbol) {
  if (!symbol.starts_with("_ZN")) return {};
  symbol.remove_prefix(3);
  std::vector<std::string_view> words;
  while (!symbol.empty() && std::isdigit(static_cast<unsigned char>(symbol[0])) != 0)
    words.push_back(take_identifier(symbol));
  if (words.empty() || !is_rust_hash(words.back())) return {};
  words.pop_back();
  return words;
}

// Decodes escapes: "_$LT$T$u20$as$u20$core..fmt..Display$GT$" -> "<T as core::fmt::Display>".
std::string decode_rust_escapes(std::string_view word) {
  static constexpr std::pair<std::string_view, std::string_view> escapes[] = {
      {"..", "::"},   {"$LT$", "<"},  {"$GT$", ">"},  {"$LP$", "("},   {"$RP$", ")"},  {"$C$", ","},   {"$RF$", "&"},
      {"$BP$", "*"},  {"$SP$", "@"},  {"$u20$", " "}, {"$u22$", "\""}, {"$u27$", "'"}, {"$u2b$", "+"}, {"$u3b$", ";"},
      {"$u3d$", "="}, {"$u5b$", "["}, {"$u5d$", "]"}, {"$u7b$", "{"},  {"$u7d$", "}"}, {"$u7e$", "~"}};
  if (word.starts_with("_$")) word.remove_prefix(1);
  std::string text;
  while (!word.empty()) {
    const auto* const escape = std::find_if(std::begin(escapes), std::end(escapes),
                                            [&](const auto& entry) { return word.starts_with(entry.first); });
    const bool is_escape = escape != std::end(escapes);
    text += is_escape ? escape->second : word.substr(0, 1);
    word.remove_prefix(is_escape ? escape->first.size() : 1);
  }
  return text;
}

}  // namespace

std::string rust_name(std::string_view symbol) {
  std::string name;
  for (const std::string_view word : legacy_path_parts(symbol))
    name += (name.empty() ? "" : "::") + decode_rust_escapes(word);
  return name;
}

std::string_view crate_of(std::string_view symbol) {
  const std::vector<std::string_view> words = legacy_path_parts(symbol);
  if (!words.empty()) return words[0].starts_with('_') ? "" : words[0];
  // In a v0 symbol, the crate may follow N and an item's kind, M or X and an impl's number, and I for a generic item.
  static const std::regex crate_prefix(R"(_R(?:I|N[A-Za-z]|[MX](?:s[0-9A-Za-z]*_)?)*C(?:s[0-9A-Za-z]*_)?)");
  std::cmatch found;
  const bool is_path = std::regex_search(symbol.data(), symbol.data() + symbol.size(), found, crate_prefix,
                                         std::regex_constants::match_continuous);
  if (!is_path) return "";
  symbol.remove_prefix(std::size_t(found.length()));
  return take_identifier(symbol);
}

}  // namespace harness
