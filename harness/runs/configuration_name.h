// The name that `backfill` gives to a configuration lists variables and interpreters: "CFLAGS=-O3 #5f0c2a, Node 20".
#pragma once

#include <functional>
#include <string>

namespace harness {

// Replaces each variable's value by what `rewrite` returns for it, and removes the variable if that's "".
using VariableRewriter = std::function<std::string(const std::string& variable, const std::string& value)>;
std::string with_rewritten_variables(const std::string& configuration, const VariableRewriter& rewrite);

// Leaves out tokens and options with passwords. They don't change what's measured, so a new one continues the history.
std::string without_secret_settings(const std::string& configuration);

// Also replaces all that isn't a known option by a hash.
std::string with_known_options_only(const std::string& configuration);

}  // namespace harness
