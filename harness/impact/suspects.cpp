#include "harness/impact/suspects.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

namespace harness {
namespace {

// Splits "parseHeaders(a/b_c.py)" into words, and shortens them, so that "parse" equals "parser".
std::set<std::string> word_stems(const std::string& name) {
  constexpr std::size_t shortest = 3, longest = 5;
  std::set<std::string> stems;
  std::string word;
  unsigned char previous = ' ';
  for (const char letter : name + ' ') {
    const auto c = static_cast<unsigned char>(letter);
    if (std::isalpha(c) == 0 || (std::isupper(c) != 0 && std::islower(previous) != 0)) {
      if (word.size() >= shortest) stems.insert(word.substr(0, longest));
      word.clear();
    }
    if (std::isalpha(c) != 0) word += char(std::tolower(c));
    previous = c;
  }
  return stems;
}

}  // namespace

std::vector<double> name_likeness(const std::vector<std::string>& benchmarks, const std::vector<std::string>& changed) {
  std::set<std::string> changed_stems;
  for (const std::string& name : changed) changed_stems.merge(word_stems(name));
  std::map<std::string, std::vector<std::size_t>> users;  // by stem
  for (std::size_t i = 0; i < benchmarks.size(); ++i) {
    for (const std::string& stem : word_stems(benchmarks[i])) {
      if (changed_stems.contains(stem)) users[stem].push_back(i);
    }
  }
  std::vector<double> likeness(benchmarks.size());
  for (const auto& [stem, positions] : users) {
    for (const std::size_t i : positions) likeness[i] += 1 / double(positions.size());
  }
  for (double& value : likeness) value /= 1 + value;
  return likeness;
}

std::string family_of_benchmark(const std::string& name) {
  const std::string plain = name.substr(0, name.find('['));
  const std::size_t file_end = std::min(plain.find("::"), plain.find(" > "));
  return plain.substr(0, plain.find('/', file_end == std::string::npos ? 0 : file_end));
}

}  // namespace harness
