#include "harness/screens/verdict_notes.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "harness/model/figure.h"
#include "harness/model/noisy.h"
#include "harness/model/notices.h"
#include "harness/model/review_notices.h"
#include "harness/text/cause_finding.h"
#include "harness/text/command_pair.h"
#include "harness/text/printable_text.h"
#include "harness/text/text.h"

namespace screens {
namespace {

using namespace harness;

// Returns whether a finding only explains how the comparison measured, why it took as long as it did, or why an
// optional count is missing. A warning that limits what a pass proves must never be listed here.
bool is_background_note(const Finding& finding) {
  static const std::set<std::string> codes = {"N050", "N060", "N081", "N131", "W120", "W121", "W125", "W193"};
  return finding.urgency == Urgency::note && codes.contains(finding.code);
}

// A passing gate's answer gives the bound of the unsure benchmarks, if all of them have one.
bool answer_has_noise_bound(const ComparisonResult& result) {
  const auto is_bounded = [](const Verdict& v) {
    return v.verdict != VerdictKind::unsure || (is_too_noisy(v) && Figure(v.series).is_ratio());
  };
  return result.session.kind == SessionKind::gate && result.session.conclusion.result == Result::passed &&
         std::ranges::all_of(result.verdicts, is_bounded);
}

void drop_needless_findings(const ComparisonResult& result, std::vector<Finding>& findings) {
  const Exit exit = result.exits.front();
  const bool is_stopped = exit == Exit::interrupted || exit == Exit::terminated;
  // A slowdown decides the gate, whatever the unsure benchmarks would show.
  const bool is_decided = result.session.kind == SessionKind::gate && exit == Exit::regression;
  int unfinished_checks = 0;  // One line is enough for both self-checks.
  std::erase_if(findings, [&](const Finding& f) {
    if (f.code == notices::undecided_gate.code) return is_decided;
    if (f.code == notices::noise_does_not_block.code) return answer_has_noise_bound(result);
    if (f.code == notices::self_check_unfinished.code) return is_stopped || ++unfinished_checks > 1;
    return exit != Exit::no_verdict && is_background_note(f);
  });
}

struct CauseLines : SharedCause {
  std::string place() const { return visible(cause.function + ", " + location_text(cause)); }
  std::string title() const {
    return fmt::format("Cause of {}{}{}:", visible_name(cause.benchmark),
                       names_platform ? " on " + visible(cause.lane) : "",
                       others == 0 ? "" : fmt::format(" and {} more", others));
  }
  std::string summary() const {
    if (cause.function.empty())
      return finding_line(finding_of({cause.benchmark, cause.lane, cause.missing, cause.detail}));
    const std::string where = share_text(cause) + " " + place();
    const bool fits = width(title()) + 1 + width(where) <= screen_width();
    return fmt::format("{}{}{}\n", title(), fits ? " " : "\n    ", where);
  }
  std::string suspects() const {
    std::string text;
    for (const Suspect& suspect : cause.suspects) {
      const char* const label = !text.empty() ? "" : cause.suspects.size() == 1 ? "suspect:" : "suspects:";
      text += fmt::format("    {:{}} {}  {}\n", label, cause.suspects.size() == 1 ? 8 : 9,
                          visible(location_text(suspect)), visible(suspect.text));
    }
    return text;
  }
  std::string paragraph() const {
    return fmt::format("{}{}{}{}\n", summary(),
                       cause.line_text.empty() ? "" : "        " + visible(cause.line_text) + "\n", suspects(),
                       cause.commit ? "    " + visible(commit_text(cause)) + "\n" : "");
  }
  std::string line() const { return title() + " " + visible(cause_text(cause)) + "\n"; }
};

// Returns the causes that name a function or suspects. The others stay in `findings`, as one line each.
std::vector<CauseLines> take_causes(const ComparisonResult& result, std::vector<Finding>& findings, bool explains) {
  std::erase_if(findings, is_cause_finding);
  std::vector<Cause> named;
  for (const Cause& cause : causes_of(result.verdicts)) {
    if (!explains && is_about_installed_program(finding_of(cause), result.session)) continue;
    if (cause.function.empty() && cause.suspects.empty()) {
      findings.push_back(finding_of(cause));
    } else {
      named.push_back(cause);
    }
  }
  std::vector<CauseLines> causes;
  for (const SharedCause& shared : shared_causes(named)) causes.push_back({shared});
  return causes;
}

}  // namespace

std::size_t count_lines(const std::string& text) {
  std::size_t lines = 0;
  for (std::size_t i = 1; i < text.size(); ++i) lines += text[i] == '\n' && text[i - 1] != '\n';
  return lines;
}

VerdictNotes verdict_notes(const ComparisonResult& result, std::vector<Finding> findings, std::size_t max_lines,
                           bool explains) {
  if (!explains) drop_needless_findings(result, findings);
  const std::vector<CauseLines> causes = take_causes(result, findings, explains);
  const auto is_note = [](const Finding& f) { return f.urgency == Urgency::note; };
  std::size_t lines = findings.size() - std::size_t(std::ranges::count_if(findings, is_note));
  VerdictNotes notes;
  const auto leave_out = [&](const std::string& code) {
    if (std::ranges::count(notes.left_out, code) == 0) notes.left_out.push_back(code);
  };
  for (std::size_t i = 0; i < causes.size(); ++i) {
    // A paragraph has to leave a line for each of the remaining causes.
    const bool has_room = lines + count_lines(causes[i].paragraph()) + (causes.size() - i - 1) <= max_lines;
    const std::string text = has_room ? causes[i].paragraph() : causes[i].line();
    if (i > 0 && lines >= max_lines) {
      leave_out(finding_of(causes[i].cause).code);
      continue;
    }
    notes.text += text;
    lines += count_lines(text);
  }
  for (const Finding& f : findings) {
    if (is_note(f) && lines >= max_lines) {
      leave_out(f.code);
      continue;
    }
    notes.text += finding_line(f);
    lines += is_note(f);
  }
  return notes;
}

}  // namespace screens
