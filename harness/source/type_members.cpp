#include "harness/source/type_members.h"

#include <iterator>
#include <regex>

#include "harness/source/words.h"

namespace harness {
namespace {

constexpr std::size_t max_declaration_length = 200;  // The library's regular expressions recurse over each character.

std::size_t indentation_of(const std::string& line) { return line.find_first_not_of(" \t\r"); }

bool begins_type(const std::string& line) {
  static const std::regex start(R"(^\s*(pub |typedef |template *<.*> *|type \w+ )?(struct|class|union)\b[^;]*$)");
  return line.size() < max_declaration_length && std::regex_search(line, start);
}

// Returns the name of the data member that a line declares, or "". The forms are those of Rust, of C, and of Go.
std::string member_declared_by(const std::string& line) {
  static const std::regex member(
      R"(^\s*(?:(?:pub )?(\w+): .*,|)"
      R"((?!using|friend|typedef|static|return)(?:alignas\(\w+\) )?[\w:<>, *&]+?[ *&](\w+) *)"
      R"((?:[\[{=:].*)?;|(\w+) +[\w.*\[\]]+)\s*(?://.*)?$)");
  std::smatch found;
  if (line.size() >= max_declaration_length || !std::regex_search(line, found, member)) return "";
  return found.str(1) + found.str(2) + found.str(3);
}

// Labels such as "private:" have less indentation than the members.
bool is_outside_of(const std::string& line, std::size_t members_indentation) {
  const bool is_label = line.ends_with(':'), is_lone_brace = line.ends_with('{') && words_in(line).empty();
  return indentation_of(line) < members_indentation && !is_label && !is_lone_brace && !line.starts_with('#');
}

}  // namespace

std::set<std::string> members_laid_out_by(const std::vector<std::string>& lines, int number) {
  if (number < 1 || number > std::ssize(lines)) return {};
  auto start = lines.begin() + number - 1;
  if (!begins_type(*start)) {
    if (member_declared_by(*start).empty()) return {};
    const std::size_t indentation = indentation_of(*start);
    while (start != lines.begin() && !is_outside_of(*start, indentation)) --start;
    if (!begins_type(*start)) return {};
  }
  std::set<std::string> members;
  const std::size_t members_indentation = indentation_of(*start) + 1;
  for (auto line = std::next(start); line != lines.end() && !is_outside_of(*line, members_indentation); ++line)
    members.insert(member_declared_by(*line));
  members.erase("");
  return members;
}

}  // namespace harness
