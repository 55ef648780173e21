#include "workloads/runtime/llm/secrets.h"

#include <algorithm>
#include <regex>

#include "workloads/runtime/llm/base64.h"

namespace workloads::agents {
namespace {

// Local servers take keys such as "none" or "ollama", whose masking would garble their errors.
constexpr std::size_t min_key_length = 8, min_password_length = 4;

// The values of all other settings count as secrets, because services give their keys many names.
bool is_harmless_name(std::string_view name) {
  static const std::regex harmless("(^|[-_])(version|beta|type|accept|path|dir|root|home|file)($|[-_])",
                                   std::regex::icase);
  return std::regex_search(name.begin(), name.end(), harmless);
}

std::vector<std::string_view> split_at_any(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> words;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find_first_of(separators, begin), text.size());
    words.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return words;
}

}  // namespace

void SecretMask::add(const Url& url) {
  for (const std::string_view parameter : split_at_any(url.query(), "&")) {
    add_setting(parameter);
    add_setting(percent_decoded(parameter));
  }
  if (!url.has_credentials()) return;
  // An address may have a token instead of a user name.
  const std::string& password = url.password().empty() ? url.user() : url.password();
  add_secret(password, min_password_length);
  add_secret(percent_decoded(password), min_password_length);
  add_secret(to_base64(percent_decoded(url.user() + ":" + url.password())), min_key_length);  // libcurl sends this.
}

void SecretMask::add(const std::vector<std::string>& settings) {
  for (const std::string& setting : settings) add_setting(setting);
}

void SecretMask::add_setting(std::string_view setting) {
  const std::size_t separator = setting.find_first_of(":=");
  const bool has_name = separator != std::string_view::npos;
  if (has_name && is_harmless_name(setting.substr(0, separator))) return;
  const std::string_view value = has_name ? setting.substr(separator + 1) : setting;
  // A header has words around its key, as in "Bearer KEY" or "session=KEY; theme=dark".
  for (const std::string_view word : split_at_any(value, " ;,=")) add_secret(std::string(word), min_key_length);
  add_secret(std::string(value.substr(std::min(value.find_first_not_of(' '), value.size()))), min_key_length);
}

void SecretMask::add_secret(std::string secret, std::size_t min_length) {
  if (secret.size() < min_length) return;
  const auto is_shorter = [&secret](const std::string& other) { return other.size() < secret.size(); };
  const auto position = std::find_if(secrets_.begin(), secrets_.end(), is_shorter);
  secrets_.insert(position, std::move(secret));
}

std::string SecretMask::operator()(std::string text) const {
  constexpr std::string_view stars = "***";
  for (const std::string& secret : secrets_) {
    for (std::size_t at = text.find(secret); at != std::string::npos; at = text.find(secret, at + stars.size()))
      text.replace(at, secret.size(), stars);
  }
  return text;
}

}  // namespace workloads::agents
