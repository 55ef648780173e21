#include "harness/support/secrets.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <map>
#include <mutex>
#include <sstream>

#include "harness/support/secret_patterns.h"
#include "harness/support/trimmed.h"

extern char** environ;

namespace harness {
namespace {

std::string percent_encoded(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const auto code = static_cast<unsigned char>(c);
    const bool is_unreserved = std::isalnum(code) != 0 || c == '-' || c == '.' || c == '_' || c == '~';
    out += is_unreserved ? std::string(1, c) : fmt::format("%{:02X}", code);
  }
  return out;
}

std::string percent_decoded(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    unsigned char code = 0;
    const bool is_escape = text.size() > 2 && text[0] == '%' &&
                           std::from_chars(text.data() + 1, text.data() + 3, code, 16).ptr == text.data() + 3;
    out += is_escape ? char(code) : text[0];
    text.remove_prefix(is_escape ? 3 : 1);
  }
  return out;
}

void replace_secret(std::string& text, const std::string& secret, const std::string& replacement) {
  std::string out;
  std::size_t done = 0;
  for (std::size_t at = text.find(secret); at != text.npos; at = text.find(secret, done)) {
    out.append(text, done, at - done).append(replacement);
    done = at + secret.size();
  }
  if (done > 0) text = out.append(text, done);
}

// One secret may be part of another.
struct LongestFirst {
  bool operator()(const std::string& a, const std::string& b) const {
    return a.size() != b.size() ? a.size() > b.size() : a < b;
  }
};

struct KnownSecrets {
  std::mutex mutex;
  std::map<std::string, std::string, LongestFirst> variable_of;  // The variable is "" for the secret of a command.

  KnownSecrets() {
    for (char** entry = environ; *entry != nullptr; ++entry) {
      const std::string_view text = *entry, name = text.substr(0, text.find('='));
      const std::string_view value = text.substr(std::min(name.size() + 1, text.size()));
      for (const std::string_view secret : find_secrets(value)) add(secret, name);
      if (!is_secret(name, value)) continue;
      // A private key has several lines, and only one of them may be quoted.
      std::istringstream lines{std::string(value)};
      for (std::string line; std::getline(lines, line);) add(trimmed(line, " \r"), name);
    }
  }

  void add(std::string_view secret, std::string_view variable) {
    constexpr std::size_t shortest = 6;  // A shorter value would be found in ordinary words and numbers.
    const bool is_everyday_word = secret == "postgres" || secret == "password" || secret == "secret";
    if (secret.size() < shortest || is_everyday_word) return;
    for (const std::string& form : {std::string(secret), percent_encoded(secret), percent_decoded(secret)}) {
      if (form.size() >= shortest) variable_of.try_emplace(form, variable);
    }
  }
};

// It's never destroyed, because the destructor of another static variable may start a process or throw an Error.
KnownSecrets& known_secrets() {
  static auto& known = *new KnownSecrets;
  return known;
}

}  // namespace

std::string masked(std::string_view text) {
  std::string rest(text), out;
  {
    const std::lock_guard lock(known_secrets().mutex);
    for (const auto& [secret, variable] : known_secrets().variable_of) replace_secret(rest, secret, "***");
  }
  const char* done = rest.data();
  for (const std::string_view secret : find_secrets(rest)) {
    out.append(done, secret.data()).append("***");
    done = secret.data() + secret.size();
  }
  return out.append(rest, std::size_t(done - rest.data()));
}

std::string masked_name(std::string name) {
  const std::lock_guard lock(known_secrets().mutex);
  for (const auto& [secret, variable] : known_secrets().variable_of) {
    if (!variable.empty() && looks_generated(secret)) replace_secret(name, secret, "<" + variable + ">");
  }
  return name;
}

void remember_secrets_in(std::string_view command) {
  const std::lock_guard lock(known_secrets().mutex);
  for (const std::string_view secret : find_secrets(command)) known_secrets().add(secret, "");
}

}  // namespace harness
