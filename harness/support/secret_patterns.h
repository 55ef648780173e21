// Recognises secrets by the text around them. The answers only depend on the arguments, so they're the same on every
// machine.
#pragma once

#include <string_view>
#include <vector>

namespace harness {

// Decides by a variable's or an option's name and value. It's true for GH_PAT=a81c55f3, but not for SORT_KEY=price,
// TOKEN_COUNT=100000 or USE_PASSWORD=true.
bool is_secret(std::string_view name, std::string_view value);

// Returns whether letters and digits alternate as they do in a token, and not as in a name that somebody chose.
bool looks_generated(std::string_view value);

// Returns the parts of `text` that are secret, in order. These are the X in scheme://user:X@host, ?key=X, password=X,
// --token X, --user name:X and "Authorization: Bearer X".
std::vector<std::string_view> find_secrets(std::string_view text);

}  // namespace harness
