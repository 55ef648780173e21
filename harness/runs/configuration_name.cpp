#include "harness/runs/configuration_name.h"

#include <regex>

#include "harness/support/secret_patterns.h"
#include "harness/support/trimmed.h"
#include "harness/text/known_options.h"

namespace harness {
namespace {

std::string without_secret_words(const std::string& variable, const std::string& value) {
  // A name alone isn't enough, because a matrix may compare SIGNATURE=ed25519ph with SIGNATURE=rsa2048.
  if (is_secret(variable, value) && looks_generated(value)) return "";
  std::string kept;
  std::size_t done = 0;
  for (const std::string_view secret : find_secrets(value)) {
    const auto begin = std::size_t(secret.data() - value.data());
    const std::size_t word_begin = value.rfind(' ', begin) + 1;
    if (word_begin > done) kept.append(value, done, word_begin - done);
    done = std::min(value.find(' ', begin + secret.size()), value.size() - 1) + 1;
  }
  return done == 0 ? value : trimmed(kept + value.substr(done), " ");
}

}  // namespace

std::string with_rewritten_variables(const std::string& configuration, const VariableRewriter& rewrite) {
  if (configuration.find('=') == std::string::npos) return configuration;
  // A value may have commas of its own.
  static const std::regex separator(R"(, (?=[A-Za-z_]\w*=|[A-Z][A-Za-z]+ [\d.]+(,|$)))");
  std::string kept;
  for (std::sregex_token_iterator at(configuration.begin(), configuration.end(), separator, -1), end; at != end; ++at) {
    std::string part = *at;
    const std::size_t value_begin = part.find('=') + 1;
    if (value_begin > 0 && value_begin < part.size()) {
      const std::string value = rewrite(part.substr(0, value_begin - 1), part.substr(value_begin));
      if (value.empty()) continue;
      part.replace(value_begin, part.npos, value);
    }
    kept += (kept.empty() ? "" : ", ") + part;
  }
  return kept;
}

std::string without_secret_settings(const std::string& configuration) {
  return with_rewritten_variables(configuration, without_secret_words);
}

std::string with_known_options_only(const std::string& configuration) {
  return with_rewritten_variables(configuration, [](const std::string& variable, const std::string& value) {
    return known_options(without_secret_words(variable, value));
  });
}

}  // namespace harness
