#include "harness/git/trailers.h"

#include <fmt/format.h>

#include <cstdlib>
#include <regex>
#include <sstream>

#include "harness/git/git.h"
#include "harness/support/lower_case.h"
#include "harness/support/trimmed.h"

namespace harness {

std::string trailer_text(const std::string& benchmarks, double limit, const std::string& reason) {
  return fmt::format("Accept-Slowdown: {} up to +{:g}%: {}", benchmarks, 100 * limit, reason);
}

std::vector<Trailer> parse_trailers(const std::string& message) {
  constexpr std::string_view key = "accept-slowdown:";
  constexpr std::size_t max_line_bytes = 2000;  // The regular expression needs stack for each character.
  static const std::regex value(R"((.+?) up to \+?(\d+(?:\.\d+)?) ?%: *(.+))");
  std::vector<Trailer> trailers;
  std::istringstream lines(message);
  for (std::string line; std::getline(lines, line);) {
    line.erase(0, line.find_first_not_of(" \t*-"));
    if (lower_case(line.substr(0, key.size())) != key) continue;
    const std::string text = trimmed(line.substr(key.size(), max_line_bytes), " \t\r");
    std::smatch found;
    if (std::regex_match(text, found, value)) {
      trailers.push_back({found[1], std::atof(found[2].str().c_str()) / 100, found[3]});
    } else {
      trailers.push_back({text});
    }
  }
  return trailers;
}

std::vector<Trailer> trailers_between(const std::string& folder, const std::string& base, const std::string& head) {
  if (!is_hash(base) || !is_hash(head)) return {};
  const std::string log = fmt::format(
      "log -z --reverse --topo-order --no-show-signature -i --grep=Accept-Slowdown: --format=%H%n%an%n%B {}..{} --",
      base, head);
  std::vector<Trailer> all;
  for (const std::string& record : split_at_nul(git(log, folder, not_fetching, 60, Command::Keep::whole).output)) {
    std::string commit, author;
    std::istringstream lines(record);
    std::getline(std::getline(lines, commit), author);
    for (Trailer& trailer : parse_trailers(record)) {
      trailer.commit = commit;
      trailer.author = author.empty() ? "its author" : author;
      all.push_back(std::move(trailer));
    }
  }
  return all;
}

}  // namespace harness
