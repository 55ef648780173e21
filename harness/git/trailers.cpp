#include "harness/git/trailers.h"

#include <fmt/format.h>

#include <cstdlib>
#include <regex>
#include <set>
#include <sstream>
#include <utility>

#include "harness/git/git.h"
#include "harness/support/lower_case.h"
#include "harness/support/trimmed.h"

namespace harness {
namespace {

std::vector<std::string> log_records(const std::string& options, const std::string& range, const std::string& folder) {
  const std::string log = fmt::format("log -z --topo-order --no-show-signature {} {} --", options, range);
  return split_at_nul(git(log, folder, not_fetching, 60, Command::Keep::whole).output);
}

// Returns Trailer::change for each commit of the range.
std::map<std::string, std::string> changes_by_commit(const std::string& range, const std::string& folder) {
  std::map<std::string, std::string> changes;
  std::string change, previous_tree;
  for (const std::string& record : log_records("--reverse --first-parent --format='%H %T %P'", range, folder)) {
    std::string commit, tree, parent, merged;
    std::istringstream(record) >> commit >> tree >> parent >> merged;
    if (std::exchange(previous_tree, tree) != tree) change = commit;
    changes[commit] = change;
    if (merged.empty()) continue;
    for (const std::string& brought : log_records("--format=%H", fmt::format("{}..{}", parent, commit), folder))
      changes[brought] = change;
  }
  return changes;
}

// A revert that was itself reverted doesn't count.
std::set<std::string> reverted_commits(const std::string& range, const std::string& folder) {
  constexpr std::string_view phrase = "This reverts commit ";
  std::set<std::string> reverted;
  for (const std::string& record : log_records(fmt::format("--grep='{}' --format=%H%n%B", phrase), range, folder)) {
    const std::string commit = record.substr(0, record.find('\n'));
    for (std::size_t at = 0; !reverted.contains(commit) && (at = record.find(phrase, at)) != std::string::npos;)
      reverted.insert(record.substr(at += phrase.size(), commit.size()));
  }
  return reverted;
}

}  // namespace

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
  const std::string range = base + ".." + head;
  std::vector<Trailer> all;
  for (const std::string& record :
       log_records("--reverse -i --grep=Accept-Slowdown: --format=%H%n%an%n%B", range, folder)) {
    std::string commit, author;
    std::istringstream lines(record);
    std::getline(std::getline(lines, commit), author);
    for (Trailer& trailer : parse_trailers(record)) {
      trailer.commit = commit;
      trailer.author = author.empty() ? "its author" : author;
      all.push_back(std::move(trailer));
    }
  }
  if (all.empty()) return all;
  std::map<std::string, std::string> changes = changes_by_commit(range, folder);
  for (Trailer& trailer : all) trailer.change = changes[trailer.commit];
  const std::set<std::string> reverted = reverted_commits(range, folder);
  std::erase_if(all, [&](const Trailer& t) { return reverted.contains(t.commit) || reverted.contains(t.change); });
  return all;
}

}  // namespace harness
