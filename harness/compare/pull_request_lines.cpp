#include "harness/compare/pull_request_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>

#include "harness/git/changed_lines.h"
#include "harness/git/git.h"
#include "harness/git/pull_request.h"

namespace harness {
namespace {

// Moves a line of the merge to the pull request. Returns false if only the target branch has it.
bool move_line(const ChangedLines& changes, std::string& file, int& line) {
  const std::string& path = changes.new_path(file);
  const std::optional<int> number = changes.new_number(path, line);
  if (!number) return false;
  file = path;
  line = *number;
  return true;
}

// A crash or a leak has its line in a sentence, as "shop.go:8".
void move_lines_in_text(const ChangedLines& changes, std::string& text) {
  for (const std::string& file : changes.files()) {
    for (std::size_t at = text.find(file + ':'); at != std::string::npos; at = text.find(file + ':', at + 1)) {
      const std::size_t first = at + file.size() + 1;
      const std::size_t digits = std::min(text.find_first_not_of("0123456789", first), text.size()) - first;
      if ((at > 0 && text[at - 1] != ' ' && text[at - 1] != '(') || digits == 0 || digits > 8) continue;
      const int line = std::stoi(text.substr(first, digits));
      const std::optional<int> moved = changes.new_number(file, line);
      text.replace(first, digits, moved ? std::to_string(*moved) : fmt::format("{} of the merged code", line));
    }
  }
}

void move_lines_in_cause(const ChangedLines& changes, Cause& cause) {
  if (cause.line == 0) {
    cause.file = changes.new_path(cause.file);
  } else if (!move_line(changes, cause.file, cause.line)) {
    cause.line = 0;
  }
  std::vector<Suspect> suspects;
  for (Suspect suspect : cause.suspects) {
    if (move_line(changes, suspect.file, suspect.line)) suspects.push_back(std::move(suspect));
  }
  cause.suspects = std::move(suspects);
}

void move_lines_in_result(const ChangedLines& changes, ComparisonResult& result) {
  for (std::vector<Finding>* findings : {&result.findings, &result.doubts, &result.coverage_notes}) {
    for (Finding& finding : *findings) move_lines_in_text(changes, finding.text);
  }
  for (Verdict& v : result.verdicts) {
    if (v.cause) move_lines_in_cause(changes, *v.cause);
    for (Remark& remark : v.note.remarks) {
      if (v.base_failure.empty()) move_lines_in_text(changes, remark.text);
    }
    const std::size_t colon = v.source.rfind(':');
    if (colon == std::string::npos) continue;
    std::string file = v.source.substr(0, colon);
    int line = std::atoi(v.source.c_str() + colon + 1);
    v.source = move_line(changes, file, line) ? fmt::format("{}:{}", file, line) : "";
  }
}

// Returns the diff from the CI's merge commit to the pull request, or nothing if `head` is no such commit.
std::optional<ChangedLines> changes_to_pull_request(const Build& head) {
  constexpr double limit_s = 60;
  const std::optional<PullRequest> request = pull_request_at(head.commit);
  if (!request || !request->is_merged || head.dirty) return std::nullopt;
  const ShellResult diff = git(fmt::format("{} {} {}", line_diff_arguments, head.commit, request->head), "", {},
                               limit_s, Command::Keep::whole);
  if (diff.exit != 0) return std::nullopt;
  return ChangedLines(diff.output);
}

}  // namespace

void refer_to_pull_request(ComparisonResult& result) {
  if (const std::optional<ChangedLines> changes = changes_to_pull_request(result.head))
    move_lines_in_result(*changes, result);
}

std::string with_lines_of_pull_request(std::string text, const Build& head) {
  if (const std::optional<ChangedLines> changes = changes_to_pull_request(head)) move_lines_in_text(*changes, text);
  return text;
}

}  // namespace harness
