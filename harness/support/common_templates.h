// Lists large templates that many sources use, so that they're compiled once, in common_templates.cpp, rather than in
// each batch of sources. Only the precompiled header includes this file. The classes are internals of their libraries,
// so with other library versions they're simply compiled wherever they're used.
#pragma once

#include <nlohmann/json.hpp>
#include <regex>
#include <string>

#if defined(_GLIBCXX_RELEASE) && _GLIBCXX_RELEASE == 12
#define SWARMPERF_REGEX_TEMPLATES(prefix) prefix class std::__detail::_Compiler<std::regex_traits<char>>;
#else
#define SWARMPERF_REGEX_TEMPLATES(prefix)
#endif

// NOLINTBEGIN(bugprone-macro-parentheses): the prefix consists of keywords.
#if NLOHMANN_JSON_VERSION_MAJOR == 3 && NLOHMANN_JSON_VERSION_MINOR == 11 && NLOHMANN_JSON_VERSION_PATCH == 2
#define SWARMPERF_JSON_TEMPLATES(prefix)                                                                        \
  prefix class nlohmann::detail::serializer<nlohmann::json>;                                                    \
  prefix class nlohmann::detail::parser<nlohmann::json,                                                         \
                                        nlohmann::detail::iterator_input_adapter<std::string::const_iterator>>; \
  prefix class nlohmann::detail::lexer<nlohmann::json,                                                          \
                                       nlohmann::detail::iterator_input_adapter<std::string::const_iterator>>;
#else
#define SWARMPERF_JSON_TEMPLATES(prefix)
#endif
// NOLINTEND(bugprone-macro-parentheses)

SWARMPERF_REGEX_TEMPLATES(extern template)
SWARMPERF_JSON_TEMPLATES(extern template)
