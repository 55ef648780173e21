#include "harness/profile/renames.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "harness/source/comments.h"
#include "harness/source/file_kinds.h"
#include "harness/source/functions.h"
#include "harness/source/outline.h"
#include "harness/source/words.h"

namespace harness {
namespace {

using LineTokens = std::vector<std::string>;

bool is_identifier_token(const std::string& token) {
  return !token.empty() && (std::isalpha(static_cast<unsigned char>(token[0])) != 0 || token[0] == '_');
}

bool is_one_of(const std::string& token, std::initializer_list<std::string_view> tokens) {
  return std::ranges::count(tokens, token) > 0;
}

// Splits a line into words and operators, up to its comment. A string's words count, because it may embed variables.
LineTokens tokens_of_line(const std::string& file, const std::string& line) {
  LineTokens tokens;
  if (is_comment_line(file, line)) return tokens;
  const std::string_view code = std::string_view(line).substr(0, line.find(file.ends_with(".py") ? "  #" : " // "));
  for (std::size_t at = 0; at < code.size();) {
    auto length = std::size_t(std::ranges::find_if_not(code.substr(at), is_word_character) - code.substr(at).begin());
    if (length == 0)
      length = is_one_of(std::string(code.substr(at, 2)), {"==", "!=", "<=", ">=", ":=", "=>", "->", "::"}) ? 2 : 1;
    if (code[at] != ' ' && code[at] != '\t' && code[at] != '\r') tokens.emplace_back(code.substr(at, length));
    at += length;
  }
  return tokens;
}

// Whether the word at `at` is the target of an assignment or of a loop, as both names are in "for a, b in".
bool is_assigned(const LineTokens& tokens, std::size_t at) {
  const auto is_in_list = [](const std::string& token) {
    return (is_identifier_token(token) && !is_one_of(token, {"in", "of"})) || is_one_of(token, {",", "(", ")", "&"});
  };
  const auto end = std::find_if_not(tokens.begin() + std::ptrdiff_t(at), tokens.end(), is_in_list);
  if (end == tokens.end() || !is_one_of(*end, {"=", ":=", "in", "of"})) return false;
  const bool is_first = at == 0 || is_one_of(tokens[at - 1], {"for", "const", "if"});
  const bool follows_name = at >= 2 && tokens[at - 1] == "," && is_assigned(tokens, at - 2);
  const bool is_in_tuple = at >= 2 && tokens[at - 1] == "(" && is_one_of(tokens[at - 2], {"for", "let"});
  const bool is_field = at == 2 && tokens[1] == "." && is_one_of(tokens[0], {"self", "this"});
  return (is_first || follows_name || is_in_tuple || is_field) && tokens[at + 1] != "(";
}

bool is_declared(const std::string& file, const LineTokens& tokens, std::size_t at) {
  const std::string before = at == 0 ? "" : tokens[at - 1], after = at + 1 == tokens.size() ? "" : tokens[at + 1];
  if (is_one_of(before, {"let", "mut", "var", "def", "func", "fn", "function", "class", "struct", "lambda"}))
    return true;
  if (is_assigned(tokens, at) || after == "=>") return true;
  if (declares_like_c(file)) {
    const bool follows_type = is_one_of(before, {">", "&", "*", "]"}) ||
                              (is_identifier_token(before) && !is_one_of(before, {"return", "new", "else", "throw"}));
    return follows_type && is_one_of(after, {"=", ";", ",", ")", ":", "(", "{", "["});
  }
  const auto begins_function = [](const std::string& token) {
    return is_one_of(token, {"def", "func", "fn", "function", "=>"});
  };
  const bool is_parameter = is_one_of(before, {"(", ","}) && std::ranges::any_of(tokens, begins_function);
  return (is_parameter && !is_one_of(after, {"(", "."})) ||
         (is_one_of(before, {"|", "const"}) && is_one_of(after, {"|", ",", ":"}));
}

class RenameDetector {
 public:
  RenameDetector(const ChangedLines& changes, const SourceReader& lines_of) : lines_of_(lines_of) {
    for (const ChangedLines::Edit& edit : changes.edits()) {
      if (!is_source_file(edit.file) || is_import_line(edit.file, edit.text)) continue;
      const LineTokens& tokens = tokens_of(edit);
      for (std::size_t at = 0; at < tokens.size(); ++at) {
        if (is_identifier_token(tokens[at]) && is_declared(edit.file, tokens, at))
          declared_[!edit.is_removed].insert(tokens[at]);
      }
    }
  }

  bool only_renames(const ChangedLines::Edit& removed, const ChangedLines::Edit& added) {
    if (!is_source_file(added.file)) return false;
    const LineTokens &before = tokens_of(removed), &after = tokens_of(added);
    if (before.size() != after.size() || std::ranges::none_of(before, is_identifier_token)) return false;
    for (std::size_t i = 0; i < before.size(); ++i) {
      if (before[i] == after[i]) continue;
      if (!declared_[0].contains(before[i]) || !declared_[1].contains(after[i])) return false;
      if (words_around(removed).contains(after[i]) || words_around(added).contains(before[i])) return false;
    }
    return true;
  }

 private:
  const LineTokens& tokens_of(const ChangedLines::Edit& edit) {
    const auto [known, is_new] = tokens_.try_emplace(edit.text);
    if (is_new) known->second = tokens_of_line(edit.file, edit.text);
    return known->second;
  }

  // Returns the words of the function that has this line, or of its file. Members of other objects are left out.
  const std::set<std::string>& words_around(const ChangedLines::Edit& edit) {
    const bool is_head = !edit.is_removed;
    const std::vector<std::string>& lines = lines_of_(is_head, edit.file);
    const NamedFunctions& outline = outlines_.try_emplace({is_head, edit.file}, edit.file, lines).first->second;
    const SourceFunction* const function = outline.function_at(is_head ? edit.number : edit.old_number);
    const std::size_t first = function != nullptr ? function->first : 1;
    const std::size_t last = std::min(function != nullptr ? function->last : lines.size(), lines.size());
    const auto [words, is_new] = words_.try_emplace({is_head, edit.file, first, last});
    for (std::size_t number = first; is_new && number <= last; ++number) {
      const std::string& line = lines[number - 1];
      const LineTokens tokens =
          tokens_of_line(edit.file, line.substr(std::min(line.find_first_not_of(" \t"), line.size())));
      for (std::size_t i = 0; i < tokens.size(); ++i) {
        if (i == 0 || !is_one_of(tokens[i - 1], {".", "::", "->"})) words->second.insert(tokens[i]);
      }
    }
    return words->second;
  }

  const SourceReader& lines_of_;
  std::array<std::set<std::string>, 2> declared_;  // on removed lines, and on added ones
  std::map<std::string, LineTokens> tokens_;
  std::map<std::pair<bool, std::string>, NamedFunctions> outlines_;
  std::map<std::tuple<bool, std::string, std::size_t, std::size_t>, std::set<std::string>> words_;
};

}  // namespace

ChangedLines without_renames(const ChangedLines& changes, const SourceReader& lines_of) {
  RenameDetector detector(changes, lines_of);
  return changes.without([&](const auto& removed, const auto& added) { return detector.only_renames(removed, added); });
}

}  // namespace harness
