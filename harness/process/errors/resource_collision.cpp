#include "harness/process/errors/resource_collision.h"

#include <algorithm>
#include <sstream>
#include <string_view>

#include "harness/process/errors/last_words.h"
#include "harness/support/lower_case.h"

namespace harness {

std::string find_collision_error(const std::string& text) {
  // The C library's messages for EADDRINUSE, EEXIST, EWOULDBLOCK and ETXTBSY, their names, and messages of databases.
  constexpr std::string_view phrases[] = {
      "already in use",  "address in use", "addrinuse",      "port is already",
      "file exists",     "eexist",         "already exists", "resource temporarily unavailable",
      "text file busy",  "is locked",      "already locked", "acquire lock",
      "already running", "lock held"};
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::string lower = lower_case(line);
    if (std::ranges::none_of(phrases, [&](std::string_view phrase) { return lower.find(phrase) != std::string::npos; }))
      continue;
    return quotable_line(line.substr(line.find_first_not_of(" \t")));
  }
  return "";
}

}  // namespace harness
