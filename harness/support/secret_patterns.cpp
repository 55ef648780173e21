#include "harness/support/secret_patterns.h"

#include <algorithm>
#include <initializer_list>
#include <string>

#include "harness/support/lower_case.h"

namespace harness {
namespace {

// The surer the name, the less a value has to look like a secret.
enum class Secrecy { none, possible, likely, password };

constexpr std::size_t longest_secret = 4096;  // Looking further ahead would take quadratic time in a long line.

bool is_ascii_digit(char c) { return c >= '0' && c <= '9'; }
bool is_ascii_upper(char c) { return c >= 'A' && c <= 'Z'; }
bool is_ascii_letter(char c) { return is_ascii_upper(c) || (c >= 'a' && c <= 'z'); }
bool is_in_option_name(char c) { return is_ascii_letter(c) || is_ascii_digit(c) || c == '_' || c == '-' || c == '.'; }

bool is_listed_in(std::string_view word, std::initializer_list<std::string_view> list) {
  return std::ranges::find(list, word) != list.end();
}

// Splits "-Dhttps.proxyPassword" into "dhttps", "proxy" and "password".
std::vector<std::string> words_of_option(std::string_view name) {
  std::vector<std::string> words;
  char before = ' ';
  for (const char c : name) {
    const bool begins_word = !is_ascii_letter(before) || (is_ascii_upper(c) && !is_ascii_upper(before));
    before = c;
    if (!is_ascii_letter(c)) continue;
    if (begins_word) words.emplace_back();
    words.back() += is_ascii_upper(c) ? char(c - 'A' + 'a') : c;
  }
  return words;
}

Secrecy secrecy_of_word(std::string_view word, std::string_view before) {
  const auto ends_with_any = [&](std::initializer_list<std::string_view> endings) {
    return std::ranges::any_of(endings, [&](std::string_view ending) { return word.ends_with(ending); });
  };
  if (ends_with_any({"password", "passwd", "passphrase"})) return Secrecy::password;
  if (ends_with_any({"secret", "token", "apikey", "accesskey"}) ||
      is_listed_in(word, {"secrets", "pat", "pass", "pwd", "credential", "credentials", "creds", "jwt", "webhook"}))
    return Secrecy::likely;
  if (word == "key" && is_listed_in(before, {"api", "access", "private"})) return Secrecy::likely;
  const bool is_possible = is_listed_in(word, {"key", "auth", "authorization", "bearer", "cookie", "sig", "signature"});
  return is_possible ? Secrecy::possible : Secrecy::none;
}

Secrecy secrecy_of_name(std::string_view name) {
  const std::vector<std::string> words = words_of_option(name);
  const bool only_describes_secret =
      !words.empty() && is_listed_in(words.back(), {"file", "path", "dir", "sock", "size", "count", "length", "name",
                                                    "type", "mode", "method", "stdin"});
  if (only_describes_secret || name == "PWD") return Secrecy::none;
  Secrecy highest = Secrecy::none;
  for (std::size_t i = 0; i < words.size(); ++i)
    highest = std::max(highest, secrecy_of_word(words[i], i == 0 ? std::string_view() : words[i - 1]));
  return highest;
}

bool names_a_variable(std::string_view value) {
  return value.size() > 1 && value[0] == '$' && (is_ascii_upper(value[1]) || value[1] == '{' || value[1] == '(');
}

bool is_secret_value(Secrecy secrecy, std::string_view value) {
  // People choose shorter values for settings, and no service hands out a key that short.
  constexpr std::size_t shortest_password = 3, shortest_word = 6, shortest_mixed = 8, shortest_number = 12,
                        shortest_without_digits = 20;
  if (secrecy == Secrecy::none || names_a_variable(value) ||
      is_listed_in(lower_case(std::string(value)), {"true", "false", "yes", "off", "none", "null", "enabled",
                                                    "disabled", "default", "required", "optional"}))
    return false;
  if (secrecy == Secrecy::password) return value.size() >= shortest_password;
  if (std::ranges::none_of(value, is_ascii_letter)) return value.size() >= shortest_number;
  if (secrecy == Secrecy::likely) return value.size() >= shortest_word;
  return value.size() >= (std::ranges::any_of(value, is_ascii_digit) ? shortest_mixed : shortest_without_digits);
}

// Returns the value with which `text` begins, without its quotes or the punctuation of the sentence around it.
std::string_view leading_value(std::string_view text) {
  if (text.starts_with('"') || text.starts_with('\'')) {
    const std::size_t end = text.find_first_of(std::string{text[0], '\n'}, 1);
    if (end != text.npos && text[end] == text[0]) return text.substr(1, end - 1);
  }
  const std::string_view word = text.substr(0, text.find_first_of(" \t\r\n&;\x1b"));
  return word.substr(0, word.find_last_not_of("\"'`,.:)]}>") + 1);
}

// `rest` follows "scheme://". A password may have characters that should have been encoded, even '@', '/' and spaces.
void add_user_secrets(std::string_view rest, std::vector<std::string_view>& found) {
  const std::size_t user_end = rest.find_first_of(":@/[ \t\r\n");
  if (user_end == rest.npos || (rest[user_end] != ':' && rest[user_end] != '@')) return;
  const std::string_view user = rest.substr(0, user_end), after = rest.substr(user_end + 1);
  if (rest[user_end] == '@') {
    if (looks_generated(user)) found.push_back(user);
    return;
  }
  const std::size_t at = after.substr(0, after.find_first_of("\r\n")).find('@');
  if (at == after.npos) return;
  const std::string_view password = after.substr(0, after.rfind('@', after.find_first_of("/? \t\r\n", at)));
  const std::size_t word_end = password.find_first_of("/? \t");
  const std::string_view port = leading_value(password.substr(0, word_end));
  const bool is_port = word_end != password.npos && (port == "{port" || std::ranges::all_of(port, is_ascii_digit));
  const bool spans_sentence = password.find('/') != password.npos && password.find(' ') != password.npos;
  if (is_port || spans_sentence || names_a_variable(password)) return;
  if (looks_generated(user)) found.push_back(user);
  if (!password.empty()) found.push_back(password);
}

// Returns the secret that `rest` gives to `name`, or "".
std::string_view secret_after(std::string_view name, std::string_view rest, bool is_in_query) {
  const auto if_secret = [](Secrecy secrecy, std::string_view text) {
    const std::string_view value = secrecy == Secrecy::none ? "" : leading_value(text);
    return is_secret_value(secrecy, value) ? value : "";
  };
  if (rest.starts_with('=') && !rest.starts_with("==")) {
    const Secrecy secrecy = secrecy_of_name(name);
    return if_secret(is_in_query && secrecy == Secrecy::possible ? Secrecy::likely : secrecy, rest.substr(1));
  }
  if (rest.starts_with(' ') && (name == "-u" || name == "--user")) {
    const std::string_view login = leading_value(rest.substr(1));
    const std::size_t colon = login.find(':');
    const bool has_password = colon != login.npos && !login.substr(colon).starts_with("://");
    return has_password ? if_secret(Secrecy::likely, login.substr(colon + 1)) : "";
  }
  // The next word may have nothing to do with a switch, so it has to look more like a secret.
  if (rest.starts_with(' ') && name.starts_with("--") && !rest.starts_with(" -"))
    return if_secret(std::min(secrecy_of_name(name), Secrecy::likely), rest.substr(1));
  for (const std::string_view colon : {": ", "\": ", "': ", "\":"}) {
    if (!rest.starts_with(colon)) continue;
    rest.remove_prefix(colon.size());
    for (const std::string_view scheme : {"Bearer ", "Basic ", "token "}) {
      if (rest.starts_with(scheme)) rest.remove_prefix(scheme.size());
    }
    // Error messages have colons, too, as in "KeyError: x" and "unexpected token: y".
    const std::vector<std::string> words = words_of_option(name);
    if (words.empty()) break;
    return if_secret(std::min(secrecy_of_word(words.back(), ""), Secrecy::possible), rest);
  }
  return "";
}

}  // namespace

bool is_secret(std::string_view name, std::string_view value) { return is_secret_value(secrecy_of_name(name), value); }

bool looks_generated(std::string_view value) {
  constexpr std::size_t shortest = 12, fewest_changes = 3;  // "sha256sum_large" changes twice.
  std::size_t changes = 0;
  for (std::size_t i = 1; i < value.size(); ++i) {
    const char a = value[i - 1], b = value[i];
    if ((is_ascii_letter(a) && is_ascii_digit(b)) || (is_ascii_digit(a) && is_ascii_letter(b))) ++changes;
  }
  return value.size() >= shortest && changes >= fewest_changes;
}

std::vector<std::string_view> find_secrets(std::string_view text) {
  std::vector<std::string_view> found;
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = std::max(end, begin + 1)) {
    for (end = begin; end < text.size() && is_in_option_name(text[end]);) ++end;
    const std::string_view name = text.substr(begin, end - begin), rest = text.substr(end, longest_secret);
    const bool is_plain_word = rest.starts_with(' ') && !name.starts_with('-');
    if (name.empty() || is_plain_word) continue;
    const bool is_in_query = begin > 0 && (text[begin - 1] == '?' || text[begin - 1] == '&');
    if (rest.starts_with("://")) {
      add_user_secrets(rest.substr(3), found);
    } else if (const std::string_view secret = secret_after(name, rest, is_in_query); !secret.empty()) {
      found.push_back(secret);
    }
    if (!found.empty()) end = std::max(end, std::size_t(found.back().data() - text.data()) + found.back().size());
  }
  return found;
}

}  // namespace harness
