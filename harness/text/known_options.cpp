#include "harness/text/known_options.h"

#include <regex>
#include <sstream>

#include "harness/support/hash_text.h"
#include "harness/support/secret_patterns.h"

namespace harness {
namespace {

// Stored names only have the hash of the other words, so a change of this list would begin new histories.
bool is_known_option(const std::string& word) {
  constexpr std::size_t longest = 100;  // std::regex recurses for each character.
  static const std::regex known(
      // GCC and Clang
      R"(-O([0-3sgz]|fast)?|-g(gdb)?\d?|-[fW][a-zA-Z-]+(=\d{1,4})?|-m[a-z0-9.-]+|-[DU][A-Z_]+\d{0,3}(=\d{1,3})?|)"
      R"(-(march|mtune|mcpu|std|stdlib|flto|fuse-ld|fsanitize|fvisibility)=[a-z0-9.,+-]+|-pthread|-pipe|-static|)"
      R"((/usr/(local/)?bin/)?(cc|c\+\+|gcc|g\+\+|clang|clang\+\+|gfortran|ccache|lld|gold|mold)(-\d+)?|)"
      // Rust and Go
      R"(-C|(-C)?(opt-level|target-cpu|target-feature|lto|codegen-units|panic|debuginfo)=[a-z0-9.,+-]+|)"
      R"(-trimpath|-race|-mod=(mod|vendor|readonly)|)"
      // Java and Node
      R"(-X(mx|ms|mn|ss)\d+[kmgKMG]?|-XX:[+-]\w+|--max-(old|semi)-space-size=\d+|--jitless|--expose-gc|--no-opt|)"
      // Levels, versions and switches
      R"(v?\d{1,3}(\.\d{1,2})?t?|true|false|on|off|fat|thin|Release|Debug|RelWithDebInfo|MinSizeRel)");
  static const std::regex earlier_hash("#[0-9a-f]{6}");
  if (word.size() > longest || looks_generated(word)) return false;
  return std::regex_match(word, known) || std::regex_match(word, earlier_hash);
}

}  // namespace

std::string known_options(const std::string& value) {
  // That's enough to tell a project's configurations apart, and so short that countless passwords share each hash.
  constexpr std::size_t hash_digits = 6;
  std::string known, others;
  std::istringstream words(value);
  for (std::string word; words >> word;) (is_known_option(word) ? known : others) += " " + word;
  if (!others.empty()) known += " #" + hash_text(others).substr(0, hash_digits);
  return known.empty() ? known : known.substr(1);
}

}  // namespace harness
