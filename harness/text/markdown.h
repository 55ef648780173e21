// What a gate found, as GitHub Markdown: a comment on the pull request, or the step summary. Names and texts come from
// the change under judgement, so none of their characters is trusted.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// The first line of every page: by it the comment is found again and updated.
inline constexpr const char* markdown_marker = "<!-- swarmperf:gate -->";
// In place of this line, whoever knows where the report is kept puts a link to it.
inline constexpr const char* report_marker = "<!-- swarmperf:report -->";
// GitHub counts 65,536 characters; bytes are on the safe side, and the link has room.
inline constexpr std::size_t comment_limit_bytes = 65000;
inline constexpr std::size_t summary_limit_bytes = 1 << 20;  // of a step

struct GatePage {
  std::string headline;  // "Gate failed: BM_Parse takes 2.9 times as long"; it may name benchmarks
  std::string grounds;   // why to trust it
  std::string summary;   // "1 slower, 3 same; tolerance 5 %; exit 1"
  std::string base, head;
  std::vector<Verdict> verdicts;  // worst first
  std::vector<Finding> findings;
  std::string next_title = "Find the cause";              // of the commands that are folded away
  std::vector<std::pair<std::string, std::string>> next;  // "Find the commit", and the command
  std::vector<std::pair<std::string, std::string>> environment;
  std::string command;  // measures the same again; "" where no refs were compared
  bool blocks = true;   // false if the gate exits with 0
};

// The verdict, what changed, and the first command that looks further. The other commands and all results are folded
// away, and what does not fit is counted.
std::string markdown(const GatePage& page, std::size_t limit_bytes);
// The page of a gate that ended with an error, or has not ended. The conclusion is a sentence of ours.
std::string markdown_error(const std::string& conclusion, const std::string& text, std::size_t limit_bytes);

// Text without any meaning to Markdown or HTML, on one line, of at most `characters`.
std::string markdown_text(std::string_view text, std::size_t characters);
// A title of ours, and a code block that nothing in `command` can end.
std::string markdown_step(const std::string& title, const std::string& command);

}  // namespace harness
