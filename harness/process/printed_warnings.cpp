#include "harness/process/printed_warnings.h"

#include <algorithm>
#include <sstream>

#include "harness/process/last_words.h"

namespace harness {

std::string printed_warnings(const Outcome& outcome) {
  constexpr std::size_t max_bytes = 4000;
  std::string warnings;
  for (const std::string* text : {&outcome.errors, &outcome.output}) {
    std::istringstream lines(*text);
    for (std::string line; warnings.size() < max_bytes && std::getline(lines, line);) {
      const std::size_t keyword_at = std::min({line.find("arning:"), line.find("WARN"), line.find("warn:")});
      if (keyword_at == std::string::npos) continue;
      const std::string warning = without_escapes(line.substr(line.rfind(' ', keyword_at) + 1)) + "\n";
      if (warnings.find(warning) == std::string::npos) warnings += warning;
    }
  }
  return warnings;
}

}  // namespace harness
