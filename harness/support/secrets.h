// Masks secrets in text that enters swarmperf: commands, addresses, errors, and what builds and suites print. Figures
// are read before that, and programs get their commands and variables unchanged. All functions are thread-safe.
#pragma once

#include <string>
#include <string_view>

namespace harness {

// Replaces each secret by ***. It knows the forms of secret_patterns.h, and the secret values of the environment and of
// earlier commands wherever they stand. Call it before a text is cut, because half of a secret isn't recognised.
std::string masked(std::string_view text);

// A benchmark's name identifies its history, so this only replaces a token of the environment that can't be there by
// chance. The token becomes its variable's name, as in <GH_PAT>, which keeps two benchmarks apart.
std::string masked_name(std::string name);

// Lets masked() recognise the secrets of a command, also if a program prints them alone.
void remember_secrets_in(std::string_view command);

}  // namespace harness
