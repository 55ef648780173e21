#include "harness/text/markdown.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <ranges>
#include <set>

#include "harness/model/comparison_result.h"
#include "harness/model/review_notices.h"
#include "harness/model/uncompared.h"
#include "harness/support/lower_case.h"
#include "harness/text/allocation_text.h"
#include "harness/text/bidi_control.h"
#include "harness/text/cause_finding.h"
#include "harness/text/effect_text.h"
#include "harness/text/metric_direction.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_values.h"
#include "harness/text/text.h"
#include "harness/text/utf8.h"
#include "harness/text/verdict_groups.h"

namespace harness {
namespace {

constexpr std::size_t name_characters = 160, note_characters = 300, error_characters = 20000;
constexpr std::size_t note_room_bytes = 200;  // for the line that says what was cut

bool is_letter(char32_t code) { return (code >= '0' && code <= '9') || ((code | 32) >= 'a' && (code | 32) <= 'z'); }

std::string code(const std::string& text) { return "<code>" + markdown_text(text, name_characters) + "</code>"; }

constexpr const char* table_head =
    "| verdict | benchmark | platform | base | head | change | interval | pairs | note |\n"
    "|---|---|---|--:|--:|--:|--:|--:|---|\n";

std::string name_of(const Verdict& v) {
  return code(row_name(v.series)) + (v.series.impl == own_impl ? "" : " " + code(v.series.impl));
}

// "82.19 → 89.40 µs"
std::string before_after(const Verdict& v) {
  const RowValues values = row_values(v, "-", true);  // A terminal may lack the µ; a page does not.
  const std::string text = joined(values.base, " → ", values.head);
  return markdown_text(text, name_characters);
}

std::string change_of(const Verdict& v) {
  return v.change && !runs_unchanged_code(v) ? markdown_text(change_text(*v.change, v), name_characters) : "-";
}

// What somebody wants to see before merging: few columns, because a phone shows no more of a table.
struct ChangedTable {
  bool has_lanes = false;

  static std::string head() { return "| | Benchmark | Change | Before → after |\n|---|---|--:|--:|\n"; }
  std::string row(const VerdictGroup& group) const {
    const Verdict& v = *group.first;
    const std::string change = change_of(v);
    const auto allocations = v.series.primary ? v.allocations : std::nullopt;
    return fmt::format(
        "| {} | {}{} | {}{} | {}{} |\n", in_words_of(v.series, verdict_word(shown_as(v), true)),
        name_of(v) + others_text(group), has_lanes ? " " + code(v.series.lane) : "",
        shown_as(v) == Shown::slower ? "**" + change + "**" : change,
        group.least_changed == nullptr ? "" : " (the others from " + change_of(*group.least_changed) + ")",
        before_after(v),
        allocations ? "; allocations " + markdown_text(allocation_text(*allocations, true), note_characters) : "");
  }
};

std::string suspects_list(const Cause& cause) {
  if (cause.suspects.empty()) return "";
  std::string text = cause.suspects.size() == 1 ? "Suspect:\n\n" : "Suspects, the likeliest first:\n\n";
  for (const Suspect& suspect : cause.suspects)
    text += fmt::format("- **{}** {}\n", code(location_text(suspect)), code(suspect.text));
  return text + "\n";
}

// Returns what follows the benchmark's name in the paragraph of its cause.
std::string cause_paragraph(const Cause& cause) {
  if (cause.function.empty()) {
    Cause reason = cause;
    reason.suspects.clear();
    return markdown_text(cause_text(reason), 2 * note_characters) + "\n\n" + suspects_list(cause);
  }
  std::string text = share_text(cause) + " **" + code(cause.function) + "**, " + code(location_text(cause));
  if (cause.commit) text += "; " + markdown_text(commit_text(cause), note_characters);
  if (!cause.line_text.empty()) text += "\n\n> " + code(cause.line_text);
  return text + "\n\n" + suspects_list(cause);
}

std::string cause_paragraphs(const std::vector<Cause>& causes) {
  constexpr std::size_t most_shown = 6;  // Each shard of a gate may have three.
  std::string text;
  for (const SharedCause& shared : shared_causes(causes) | std::views::take(most_shown)) {
    text += code(shared.cause.benchmark) + (shared.names_platform ? " on " + code(shared.cause.lane) : "") +
            (shared.others == 0 ? "" : fmt::format(" and {} more", shared.others)) + ": " +
            cause_paragraph(shared.cause);
  }
  return text;
}

bool is_changed(const Verdict& v) {
  const Shown word = shown_as(v);
  return word == Shown::slower || word == Shown::acknowledged || word == Shown::faster;
}

std::string row(const Verdict& v) {
  const RowValues values = row_values(v, "-", true);
  return fmt::format("| {} | {} | {} | {} | {} | {} | {} | {} | {} |\n",
                     is_repaired(v) ? repaired_row_word : in_words_of(v.series, verdict_word(shown_as(v), true)),
                     name_of(v), code(v.series.lane), markdown_text(values.base.text(), name_characters),
                     markdown_text(values.head.text(), name_characters), change_of(v),
                     runs_unchanged_code(v) ? "" : markdown_text(range_text(v), name_characters), pairs_text(v),
                     markdown_text(v.note.text(), note_characters));
}

std::string obstacle_line(const VerdictGroup& group) {
  const Verdict& v = *group.first;
  if (only_runs_in_head(v))
    return fmt::format("- {}{}: {}\n", name_of(v), others_text(group),
                       markdown_text(v.note.text(), 3 * note_characters));
  return fmt::format("- {}{}: {}{}\n", name_of(v), others_text(group), screen_word(shown_as(v)),
                     v.note.empty() ? "" : ". " + markdown_text(v.note.text(), note_characters));
}

std::string line(const Finding& f) {
  return fmt::format("- {} {}{}\n", markdown_text(f.code, name_characters),
                     f.subject.empty() ? "" : code(f.subject) + ": ", markdown_text(f.text, 4 * note_characters));
}

// Adds lines while they fit below the limit, then says how many did not.
template <class Item, class Render>
void add_lines(std::string& text, const std::vector<Item>& items, std::size_t limit, const char* what, Render render) {
  for (std::size_t i = 0; i < items.size(); ++i) {
    const std::string next = render(items[i]);
    if (text.size() + next.size() + note_room_bytes <= limit) {
      text += next;
      continue;
    }
    text += fmt::format("\n{} more {} did not fit here; the JSON has all of them.\n", items.size() - i, what);
    return;
  }
}

// Shows the changed allocations of the benchmarks that the first table doesn't have.
void add_allocations(std::string& text, const GatePage& page, std::size_t limit) {
  std::vector<Verdict> rows = page.verdicts;
  std::erase_if(rows, [](const Verdict& v) { return !v.series.primary || is_changed(v) || !v.allocations; });
  if (rows.empty()) return;
  text += "\n| Benchmark | Time | Allocations of one operation |\n|---|--:|--:|\n";
  add_lines(text, grouped_rows(rows), limit, "changes of allocations", [](const VerdictGroup& group) {
    const Verdict& v = *group.first;
    return fmt::format("| {}{} | {} {} | {} |\n", name_of(v), others_text(group), verdict_word(shown_as(v), true),
                       change_of(v), markdown_text(allocation_text(*v.allocations, true), note_characters));
  });
}

// Returns the position of the character that would make a list, a rule or a code block of `text` if it began a line.
std::size_t block_marker_in(std::string_view text) {
  if (text.starts_with("- ") || text.starts_with("+ ") || text.starts_with("--") || text.starts_with("  ")) return 0;
  const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const bool is_numbered = text.substr(digits).starts_with(". ") || text.substr(digits).starts_with(") ");
  return digits > 0 && is_numbered ? digits : text.npos;
}

// GitHub looks for www.example.org, @ann and #12 after it has decoded the entities, so only a zero-width space helps.
bool begins_link(std::string_view before, char32_t code, char32_t next) {
  if (code == '.') return before.size() >= 3 && lower_case(std::string(before.substr(before.size() - 3))) == "www";
  return code == '@' || (code == '#' && next >= '0' && next <= '9');
}

// Only a search for the cause is in sight: nobody should accept a slowdown because that's what is offered.
std::string commands(const GatePage& page) {
  if (page.next.empty()) return "";
  const bool is_search =
      page.next[0].second.starts_with("swarmperf profile") || page.next[0].second.starts_with("swarmperf bisect");
  const std::size_t shown = page.next.size() > 1 && is_search ? 1 : 0;
  std::string text = shown > 0 ? markdown_step(page.next[0].first, page.next[0].second) : "";
  text += fmt::format("\n<details><summary>{}</summary>\n", page.next_title);
  for (std::size_t i = shown; i < page.next.size(); ++i) text += markdown_step(page.next[i].first, page.next[i].second);
  return text + "\n</details>\n";
}

std::string details_end(const GatePage& page) {
  std::string text = fmt::format("\n- compared: {} with {}\n", code(page.head), code(page.base));
  text += fmt::format("- result: {}\n", markdown_text(page.summary, note_characters));
  for (const auto& [name, value] : page.environment) {
    text += fmt::format("- {}: {}\n", markdown_text(name, name_characters), markdown_text(value, note_characters));
  }
  if (!page.command.empty()) text += markdown_step("To measure the same again", page.command);
  return text + "\n</details>\n";
}

}  // namespace

std::string markdown_text(std::string_view text, std::size_t characters) {
  std::string out;
  bool is_after_letter = false;
  const std::string_view whole = text;
  const std::size_t block_marker = block_marker_in(whole);
  while (!text.empty()) {
    const Character c = first_character(text);
    if (characters-- == 0) return out + "…";
    const bool letter = is_letter(c.code);
    const char32_t next = text.size() > c.bytes ? first_character(text.substr(c.bytes)).code : 0;
    // Within a word, and before a space, these two mean nothing; the text of a comment is also read in mails.
    const bool is_harmless = (c.code == '_' && is_after_letter && is_letter(next)) || (c.code == ':' && next == ' ');
    is_after_letter = letter;
    const std::string_view before = whole.substr(0, whole.size() - text.size());
    if (c.code < 32 || c.code == 127 || c.code == 0x2028 || c.code == 0x2029) {
      out += ' ';
    } else if (c.code == 0xFFFD || is_bidi_control(c.code)) {
      out += "\uFFFD";
    } else if (begins_link(before, c.code, next)) {
      out += c.code == '.' ? "&#8203;." : fmt::format("&#{};&#8203;", unsigned(c.code));
    } else if (before.size() == block_marker) {
      out += fmt::format("&#{};", unsigned(c.code));
    } else if (c.code >= 128) {
      out += text.substr(0, c.bytes);
    } else if (letter || is_harmless || std::string_view(" /=,;.+%()-").find(char(c.code)) != std::string_view::npos) {
      out += char(c.code);
    } else {
      out += fmt::format("&#{};", unsigned(c.code));
    }
    text.remove_prefix(c.bytes);
  }
  return out;
}

std::string markdown_step(const std::string& title, const std::string& command) {
  std::string fence = "```";
  while (command.find(fence) != std::string::npos) fence += '`';
  return fmt::format("\n{0}:\n\n{1}sh\n{2}\n{1}\n", title, fence, command);
}

std::string markdown(const GatePage& page, std::size_t limit_bytes) {
  std::vector<Verdict> changed, obstacles;
  std::set<std::string> lanes;
  ChangedTable shown;
  for (const Verdict& v : page.verdicts) {
    const Shown word = shown_as(v);
    if (word == Shown::failed || word == Shown::missing || word == Shown::incomparable || word == Shown::skipped ||
        only_runs_in_head(v))
      obstacles.push_back(v);
    lanes.insert(v.series.lane);
    if (is_changed(v)) changed.push_back(v);
  }
  shown.has_lanes = lanes.size() > 1;
  std::vector<Finding> first, urgent, others;
  for (const Finding& f : page.findings) {
    const bool comes_first =
        f.code == notices::message_accepts_nothing.code || f.code == notices::noise_does_not_block.code;
    if (!is_cause_finding(f)) (comes_first ? first : f.urgency == Urgency::note ? others : urgent).push_back(f);
  }
  const std::string next = commands(page), end = details_end(page);
  const std::size_t limit = limit_bytes - std::min(limit_bytes, next.size() + end.size() + 3 * note_room_bytes);

  std::string text =
      fmt::format("{}\n### {}\n\n{}\n\n", markdown_marker, markdown_text(page.headline, note_characters), page.grounds);
  if (const std::string causes = cause_paragraphs(causes_of(page.verdicts));
      !changed.empty() && causes.size() <= limit / 4)
    text += causes;
  add_lines(text, first, text.size() + limit / 8, "findings", line);
  if (!first.empty()) text += "\n";
  if (!changed.empty()) {
    text += ChangedTable::head();
    // Room is kept for findings: a change to the policy must not drown in rows.
    add_lines(text, grouped_rows(changed), limit - limit / 2, "changed rows",
              [&](const VerdictGroup& group) { return shown.row(group); });
    text += "\n";
  }
  add_lines(text, grouped_rows(obstacles), limit - limit / 3, "benchmarks", obstacle_line);
  add_lines(text, urgent, limit - limit / 4, "findings", line);
  add_allocations(text, page, limit - limit / 5);
  text += next + fmt::format("\n{}\n\n<details><summary>{}, method and machine</summary>\n\n", report_marker,
                             page.verdicts.size() == 1 ? "The result in full"
                                                       : fmt::format("All {} results", page.verdicts.size()));
  if (!page.verdicts.empty()) {
    text += table_head;
    add_lines(text, page.verdicts, limit - limit / 8, "rows", row);
    text += "\n";
  }
  add_lines(text, others, limit, "findings", line);
  return text + end;
}

std::string markdown_error(const std::string& conclusion, const std::string& text, std::size_t limit_bytes) {
  // One character becomes six bytes at worst, of those that any compiler prints.
  return fmt::format("{}\n### {}\n\n{}\n", markdown_marker, conclusion,
                     markdown_text(text, std::min(error_characters, limit_bytes / 12)));
}

}  // namespace harness
