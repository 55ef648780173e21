#include "harness/formats/lookalike_names.h"

#include <string>
#include <unordered_map>
#include <unordered_set>

#include "harness/model/notices.h"
#include "harness/text/unicode_normalization.h"
#include "harness/text/utf8.h"

namespace harness {
namespace {

constexpr Notice<> looks_like_another{
    "W205",
    "two benchmarks look like this, but differ in a space or another invisible character, so they're kept apart",
    {}};

std::string appearance_of(const std::string& name) {
  std::string out;
  for (std::string_view rest = name; !rest.empty();) {
    const Character c = first_character(rest);
    const bool is_space = c.code == ' ' || c.code == '\t' || c.code == 0xA0 || (c.code >= 0x2000 && c.code <= 0x200A) ||
                          c.code == 0x202F || c.code == 0x205F || c.code == 0x3000;
    const bool is_invisible =
        c.code == 0xAD || (c.code >= 0x200B && c.code <= 0x200F) || c.code == 0x2060 || c.code == 0xFEFF;
    if (is_space && !out.empty() && !out.ends_with(' ')) out += ' ';
    if (!is_space && !is_invisible) out += rest.substr(0, c.bytes);
    rest.remove_prefix(c.bytes);
  }
  if (out.ends_with(' ')) out.pop_back();
  return to_nfc(out);
}

}  // namespace

void warn_about_lookalike_names(std::vector<Record>& records) {
  std::unordered_set<std::string> names;
  std::unordered_map<std::string, std::size_t> spellings;
  for (const Record& record : records) {
    for (const Launch& launch : record.launches) {
      for (const std::string& name : launch.benchmarks) {
        if (names.insert(name).second && ++spellings[appearance_of(name)] == 2)
          records.back().findings.push_back(looks_like_another(name));
      }
    }
  }
}

}  // namespace harness
