#include "harness/config/acknowledgement_toml.h"

#include <fmt/format.h>

namespace harness {

std::string quoted_toml(const std::string& text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') {
      out += fmt::format("\\{}", c);
    } else if (static_cast<unsigned char>(c) < 32 || c == 127) {
      out += fmt::format("\\u{:04X}", unsigned(static_cast<unsigned char>(c)));
    } else {
      out += c;
    }
  }
  return out + "\"";
}

std::string entry_text(const Acknowledgement& accepted) {
  std::string text = "[[acknowledged]]\nbenchmarks = " + quoted_toml(accepted.benchmarks) + "\n";
  if (accepted.is_exact) text += "exact = true\n";
  if (!accepted.lane.empty()) text += "lane = " + quoted_toml(accepted.lane) + "\n";
  const std::string what =
      accepted.is_removal ? "removed = true" : fmt::format("limit = \"+{:g}%\"", 100 * accepted.limit);
  return text + fmt::format("reason = {}\nowner = {}\n{}\nuntil = {}\n", quoted_toml(accepted.reason),
                            quoted_toml(accepted.owner), what, date_text(accepted.until));
}

}  // namespace harness
