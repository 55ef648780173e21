#include "harness/screens/verdict_screen.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "harness/compare/conclusion.h"
#include "harness/compare/edited_benchmarks.h"
#include "harness/gate/decide.h"
#include "harness/gate/unsure.h"
#include "harness/model/noisy.h"
#include "harness/model/notices.h"
#include "harness/model/review_notices.h"
#include "harness/model/uncompared.h"
#include "harness/runs/session_details.h"
#include "harness/screens/next_steps.h"
#include "harness/text/allocation_text.h"
#include "harness/text/build_label.h"
#include "harness/text/cause_finding.h"
#include "harness/text/effect_text.h"
#include "harness/text/headline.h"
#include "harness/text/json.h"
#include "harness/text/log_detection.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"
#include "harness/text/verdict_groups.h"

namespace screens {
namespace {

using namespace harness;

// Returns ", 1 commit: Mix the high bits (Mei)", ", 3 commits" or "". With several commits, naming one would wrongly
// blame it.
std::string commits_text(const Session& session) {
  const SessionDetails details = parse_session_details(session);
  if (details.commits == 0) return "";
  const std::string count = ", " + number_of(details.commits, "commit");
  if (details.commit_subject.empty()) return count;
  const std::string& author = details.commit_author;
  return count + ": " + visible(details.commit_subject) + (author.empty() ? "" : " (" + visible(author) + ")");
}

// Returns "head   feature  1b38e833af, 1 commit: ...", wrapped if the commit's subject is long.
std::string side_text(const char* side, const std::string& text) {
  constexpr std::size_t indent = 7;
  std::string out;
  for (const std::string& line : wrapped(text, screen_width() - indent))
    out += fmt::format("{:{}}{}\n", out.empty() ? side : "", indent, line);
  return out;
}

std::vector<Verdict> worst_first(std::vector<Verdict> verdicts) {
  std::stable_sort(verdicts.begin(), verdicts.end(), [](const Verdict& a, const Verdict& b) {
    if (shown_as(a) != shown_as(b)) return shown_as(a) < shown_as(b);  // the enum is in display order
    if (a.change.value_or(0) != b.change.value_or(0)) return a.change.value_or(0) > b.change.value_or(0);
    return a.series.benchmark < b.series.benchmark;
  });
  return verdicts;
}

// Formats one tolerance, or the range that the policy's patterns span. Tolerances of exact metrics count only if there
// are no others. Returns "" if nothing was judged.
std::string tolerance_text(const std::vector<Verdict>& verdicts) {
  std::set<double> inexact, exact;
  for (const Verdict& v : verdicts) {
    if (v.error) (*v.error > 0 ? inexact : exact).insert(v.tolerance);
  }
  if (inexact.empty()) inexact = exact;
  if (inexact.empty()) return "";
  const std::string smallest_text = fmt::format("; tolerance {:.3g} %", 100 * *inexact.begin());
  return inexact.size() == 1 ? smallest_text : fmt::format("{} to {:.3g} %", smallest_text, 100 * *inexact.rbegin());
}

// A process has only one exit code, so this shows the code of the worst result.
std::string exit_text(const std::vector<Exit>& exits) { return std::to_string(int(exits.front())); }

Direction direction(const Verdict& v) {
  const Shown word = shown_as(v);
  return word == Shown::slower || word == Shown::failed ? Direction::worse
         : word == Shown::faster                        ? Direction::better
                                                        : Direction::none;
}

const char* conclusion(const ComparisonResult& result) {
  switch (result.exits.front()) {
    case Exit::ok:
      if (!result.reported.empty())
        return std::ranges::count(result.reported, Exit::regression) > 0 ? "SLOWER" : "NOT COMPARED";
      return std::ranges::any_of(result.verdicts, is_uncompared) ? "NOT COMPARED" : "PASS";
    case Exit::regression:
      return "FAIL";
    case Exit::benchmark:
      return "FAIL, a benchmark did not run";
    case Exit::incomparable:
      return "NOT COMPARABLE";
    default:
      return "NO VERDICT";
  }
}

// Formats the line that people read first. It's printed last, so that it stays on the screen. `ab` only
// answers a question, so it neither passes nor fails.
std::string answer_text(const ComparisonResult& result) {
  const Conclusion final_conclusion = conclusion_of(result);
  const bool is_worse = result.exits.front() == Exit::regression || result.exits.front() == Exit::benchmark;
  if (result.session.kind != SessionKind::gate)
    return coloured(final_conclusion.headline, is_worse ? Direction::worse : Direction::none) + "\n";
  std::vector<Verdict> since_release;
  for (const ComparisonResult& since : result.since_release)
    since_release.insert(since_release.end(), since.verdicts.begin(), since.verdicts.end());
  const std::string word = result.exits.front() == Exit::benchmark ? "FAIL" : conclusion(result);
  return coloured(fmt::format("{}  {}", word, reason(final_conclusion.result, result.verdicts, since_release)),
                  is_worse ? Direction::worse : Direction::none) +
         "\n";
}

// Returns a text such as "1 slower, 3 same; tolerance 5 %; session #12; exit 1".
std::string totals_text(const ComparisonResult& result) {
  std::string text = gate::counts(result.verdicts) + tolerance_text(result.verdicts);
  // Results that were measured elsewhere have no session.
  if (result.session.id != 0) text += fmt::format("; session #{}", result.session.id);
  if (result.session.kind == SessionKind::gate) return text + "; exit " + exit_text(exits_of(result)) + "\n";
  if (result.session.id != 0 && exits_of(result).front() != result.exits.front())
    text += "; a gate would exit with " + exit_text(result.exits);
  return text + "\n";
}

// Returns "58 of 60 benchmarks run unchanged code; 2 were measured", or "" if none runs unchanged code.
std::string unchanged_text(const std::vector<Verdict>& verdicts) {
  // A benchmark counts once, even if it runs on several platforms, so that this agrees with the headline.
  const auto count = [&](const auto& matches) {
    std::set<std::string> names;
    for (const Verdict& v : verdicts) {
      if (matches(v)) names.insert(v.series.benchmark);
    }
    return names.size();
  };
  const auto was_measured = [](const Verdict& v) { return !runs_unchanged_code(v) && (v.pairs > 0 || v.change); };
  const std::size_t measured = count(was_measured), total = count([](const Verdict&) { return true; }),
                    unchanged =
                        count([&](const Verdict&v) { return runs_unchanged_code(v) || was_measured(v); }) - measured;
  if (unchanged == 0) return "";
  if (total == 1) return "the benchmark runs unchanged code, so it wasn't measured\n\n";
  std::string text =
      fmt::format("{} of {} benchmarks run{} unchanged code; {} measured", unchanged, total, unchanged == 1 ? "s" : "",
                  measured == 0   ? "none was"
                  : measured == 1 ? "1 was"
                                  : fmt::format("{} were", measured));
  for (const Shown word : {Shown::missing, Shown::added}) {
    const auto matching = count([&](const Verdict& v) { return shown_as(v) == word && !is_repaired(v); });
    if (matching > 0) text += fmt::format(", {} {} {}", matching, matching == 1 ? "is" : "are", text_of(word));
  }
  return text + "\n\n";
}

// Lists the benchmarks that run unchanged code, one per line, because names may contain commas and spaces.
std::string unchanged_benchmark_list(const std::vector<Verdict>& verdicts) {
  std::string names;
  for (const Verdict& v : verdicts) {
    if (runs_unchanged_code(v)) names += "    " + visible_name(v.series.benchmark) + "\n";
  }
  return names.empty() ? "" : fmt::format("{}  because of unchanged code:\n{}\n", verdict_word(Shown::same), names);
}

// Returns the findings that aren't shown elsewhere. Coverage notes appear right below the answer, and allocation
// changes appear next to the times.
std::vector<Finding> other_findings(const ComparisonResult& result) {
  std::vector<Finding> findings = result.findings;
  for (const Finding& note : result.coverage_notes) std::erase(findings, note);
  std::erase_if(findings, is_allocation_finding);
  return merge_similar_findings(findings);
}

// Folds measured benchmarks that show no change, or no result yet, into one line, because dozens of such rows would
// bury the others. A `same` benchmark with a note keeps its row.
class FoldedRows {
 public:
  explicit FoldedRows(const std::vector<Verdict>& verdicts) {
    std::set<std::string> names;
    for (const Verdict& v : verdicts) {
      if (!is_foldable(v)) continue;
      ++counts_[shown_as(v)];
      if (!names.insert(v.series.benchmark).second) noun_ = "results";
    }
    std::erase_if(counts_, [](const auto& entry) { return entry.second <= max_rows(entry.first); });
  }

  bool includes(const Verdict& v) const {
    const Shown word = shown_as(v);
    return is_foldable(v) && counts_.contains(word);
  }

  std::string text(bool is_stored) const {
    if (counts_.empty()) return "";
    std::string out;
    for (const auto& [word, occurrences] : counts_) {
      out += fmt::format("{}  {} {}{} ({} shows them)\n", verdict_word(word), occurrences, noun_,
                         word == Shown::unsure ? ", which need more time" : ", within their tolerance",
                         is_stored ? "swarmperf report" : "--json");
    }
    return out + "\n";
  }

 private:
  // Logs get fewer `same` rows, because people read a log to find what went wrong.
  static std::size_t max_rows(Shown word) { return word == Shown::same && is_output_a_log() ? 5 : 20; }

  static bool is_foldable(const Verdict& v) {
    if (!v.base_median || runs_unchanged_code(v)) return false;
    const Shown word = shown_as(v);
    if (word == Shown::same) return v.note.empty();
    return word == Shown::unsure && gate::more_time_helps(v) && v.lo.value_or(0) <= 0 && v.hi.value_or(0) >= 0;
  }

  std::map<Shown, std::size_t> counts_;
  const char* noun_ = "benchmarks";  // A benchmark has several results if it runs on several platforms.
};

// Shows the function, line and commit of each slowdown whose cause is known. A cause that several benchmarks share is
// printed once.
std::string causes_text(const std::vector<Finding>& findings) {
  const auto place_of = [](const Cause& cause) { return visible(cause.function + ", " + location_text(cause)); };
  std::vector<Cause> causes;
  std::map<std::string, std::size_t> count_by_place;
  for (const Finding& finding : findings) {
    const std::optional<Cause> cause = cause_in(finding);
    if (cause && !cause->function.empty() && ++count_by_place[place_of(*cause)] == 1) causes.push_back(*cause);
  }
  std::string out;
  for (const Cause& cause : causes) {
    const std::size_t others = count_by_place[place_of(cause)] - 1;
    out += fmt::format("Cause of {}{}:\n    {} {}\n", visible_name(cause.benchmark),
                       others == 0 ? "" : fmt::format(" and {} more", others), share_text(cause), place_of(cause));
    if (!cause.line_text.empty()) out += "        " + visible(cause.line_text) + "\n";
    if (cause.commit) out += "    " + visible(commit_text(cause)) + "\n";
    out += "\n";
  }
  return out;
}

// Returns whether a finding only explains how the comparison measured, why it took as long as it did, or why an
// optional count is missing. A warning that limits what a pass proves must never be listed here.
bool is_background_note(const Finding& finding) {
  static const std::set<std::string> codes = {"N050", "N060", "N081", "N131", "W125", "W193"};
  // If a file causes a measurement, its name tells the author what to look at.
  const bool names_file = nlohmann::json::parse(finding.facts, nullptr, false).contains("file");
  return finding.urgency == Urgency::note && codes.contains(finding.code) && !names_file;
}

bool is_any_unsure(const std::vector<Verdict>& verdicts) {
  return std::ranges::any_of(verdicts, [](const Verdict& v) { return v.verdict == VerdictKind::unsure; });
}

std::string hints_for_unsure(const std::vector<Verdict>& verdicts) {
  if (std::any_of(verdicts.begin(), verdicts.end(), gate::more_time_helps))
    return "to measure longer: --budget 10m; to leave a benchmark out: --filter '!NAME'\n";
  return is_any_unsure(verdicts) ? "to leave a benchmark out: --filter '!NAME'\n" : "";
}

}  // namespace

std::vector<Finding> merge_similar_findings(const std::vector<Finding>& findings) {
  constexpr std::size_t max_ungrouped = 3;
  const auto key_of = [](const Finding& f) {
    std::string key = f.code;
    for (const char c : f.text) {
      if (!std::isdigit(static_cast<unsigned char>(c)) && c != '.') key += c;
    }
    return key;
  };
  const auto is_mergeable = [](const Finding& f) {
    return f.urgency == Urgency::note && !f.subject.empty() && !cause_in(f);
  };
  std::map<std::string, std::size_t> occurrences;
  for (const Finding& f : findings) occurrences[key_of(f)] += is_mergeable(f);
  std::set<std::string> seen_keys;
  std::vector<Finding> merged;
  for (Finding f : findings) {
    const std::string key = key_of(f);
    if (is_mergeable(f) && occurrences[key] > max_ungrouped) {
      if (!seen_keys.insert(key).second) continue;
      f.subject += fmt::format(" (and {} more like it)", occurrences[key] - 1);
    }
    merged.push_back(std::move(f));
  }
  return merged;
}

std::vector<Exit> exits_of(const ComparisonResult& result) { return command_exits(result); }

std::string as_text(const ComparisonResult& result, bool all_notes) {
  std::string out = side_text("base", build_text(result.base)) +
                    side_text("head", build_text(result.head) + commits_text(result.session)) + "\n";
  const std::vector<Verdict> verdicts = with_allocation_notes(worst_first(result.verdicts), result.findings);
  out += unchanged_text(verdicts);
  std::vector<std::vector<std::string>> rows;
  const FoldedRows folded(verdicts);
  // One warning sums up the noisy benchmarks that don't block, so many of them needn't have rows.
  constexpr std::ptrdiff_t max_noisy_rows = 3;
  const auto is_only_noisy = [](const Verdict& v) { return is_too_noisy(v) && v.lo.value_or(0) <= 0 && *v.hi >= 0; };
  const bool folds_noise =
      !all_notes && std::ranges::count(result.findings, notices::noise_does_not_block.code, &Finding::code) > 0 &&
      std::ranges::count_if(verdicts, is_only_noisy) > max_noisy_rows;
  for (const VerdictGroup& group : grouped_by_cause(verdicts)) {
    const Verdict& v = *group.first;
    if (runs_unchanged_code(v) || folded.includes(v) || (folds_noise && is_only_noisy(v))) continue;
    const auto value = [&](const std::optional<double>& x) {
      return x ? with_unit(*x, shown_unit(v.series)) : std::string("-");
    };
    const std::string impl = v.series.impl == own_impl ? "" : " (" + v.series.impl + ")";
    const std::string word = is_repaired(v) ? repaired_row_word : verdict_word(shown_as(v));
    rows.push_back({coloured(word, direction(v)), v.series.benchmark + impl + others_text(group), v.series.lane,
                    value(v.base_median), value(v.head_median),
                    v.change ? coloured(change_text(*v.change, v), direction(v)) : "-", interval_text(v), pairs_text(v),
                    v.note});
  }
  if (!rows.empty())
    out += table({{"verdict"},
                  {"benchmark"},
                  {"platform", false, true},
                  {"base", true},
                  {"head", true},
                  {"change", true},
                  {"interval", true},
                  {"pairs", true, true},
                  {""}},
                 rows) +
           "\n";
  out += folded.text(result.session.id != 0) + (all_notes ? unchanged_benchmark_list(verdicts) : "") +
         causes_text(result.findings);
  std::string coverage_text;
  const bool shows_background = all_notes || result.exits.front() == Exit::no_verdict;
  // A slowdown decides the gate, whatever the unsure benchmarks would show. The table still lists them.
  const bool is_decided =
      !all_notes && result.session.kind == SessionKind::gate && result.exits.front() == Exit::regression;
  for (const Finding& f : other_findings(result)) {
    if (is_decided && f.code == notices::undecided_gate.code) continue;
    if (!shows_background && is_background_note(f)) continue;
    if (const std::optional<Cause> cause = cause_in(f); !cause || cause->function.empty()) out += finding_line(f);
  }
  for (const Finding& f : result.coverage_notes) {
    const std::size_t indent = result.session.kind == SessionKind::gate ? 6 : 0;
    for (const std::string& line : wrapped(visible(f.text), screen_width() - indent))
      coverage_text += std::string(indent, ' ') + line + "\n";
  }
  out += answer_text(result) + coverage_text + totals_text(result);
  const std::vector<NextStep> steps = next_steps(result, verdicts, false);
  for (const NextStep& step : steps) out += step.title + ": " + step.command + "\n";
  const bool has_new = std::any_of(verdicts.begin(), verdicts.end(), [](const Verdict& v) {
    return v.unmeasured != Unmeasured::failed && v.verdict == VerdictKind::added;
  });
  if (has_new && are_refs(result)) out += "to run new benchmarks on the old version, too: --head-files FOLDER\n";
  // Results that were recorded elsewhere can't be measured for longer.
  const bool has_no_verdict =
      std::find(result.exits.begin(), result.exits.end(), Exit::no_verdict) != result.exits.end();
  if (has_no_verdict && !is_decided && result.session.id != 0) out += hints_for_unsure(verdicts);
  return out;
}

nlohmann::json json_of(const ComparisonResult& result) {
  nlohmann::json out = json_head(result.session.machine);
  out["session"] = {{"id", result.session.id},
                    {"uuid", result.session.uuid},
                    {"kind", result.session.kind},
                    {"seed", result.session.seed}};
  for (const auto& [name, build] : {std::pair{"base", &result.base}, {"head", &result.head}}) {
    out[name] = {{"label", build->label}, {"commit", build->commit}, {"dirty", build->dirty}};
  }
  out["results"] = nlohmann::json::array();
  for (const Verdict& v : worst_first(result.verdicts)) {
    const std::optional<Cause> cause = cause_for(v, result.findings);
    nlohmann::json& row = out["results"].emplace_back(json_of(v));
    row["cause"] = cause ? json_of(*cause) : nlohmann::json(nullptr);
    row["edited"] = is_edited(v, result.findings);
  }
  out["findings"] = json_of(result.findings);
  out["changed_files"] = nlohmann::json::array();
  for (const ChangedFile& file : result.changed_files)
    out["changed_files"].push_back({{"path", file.path}, {"coverage", file.coverage}, {"benchmarks", file.benchmarks}});
  std::size_t index = 0;
  for (const Verdict& v : worst_first(result.verdicts))
    out["results"][index++]["allocations"] = allocations_json(v, result.findings);
  out["verdict"] = conclusion(result);
  out["counts"] = gate::counts(result.verdicts);
  const std::vector<Exit> exits = exits_of(result);
  out["exit"] = int(exits.front());
  out["exits"] = json_of(exits);
  const Conclusion& conclusion = result.session.conclusion;
  out["result"] = conclusion.result == Result::none ? nlohmann::json(nullptr) : nlohmann::json(conclusion.result);
  out["headline"] = conclusion.headline;
  out["self_check"] =
      conclusion.self_check == SelfCheck::none ? nlohmann::json(nullptr) : nlohmann::json(conclusion.self_check);
  if (!result.since_release.empty()) out["release"] = json_of(result.since_release[0]);
  return out;
}

std::string as_json(const ComparisonResult& result) { return json_text(json_of(result)); }

GatePage as_page(const ComparisonResult& result) {
  GatePage page;
  page.verdicts = worst_first(result.verdicts);
  page.findings = other_findings(result);
  std::ranges::copy_if(result.findings, std::back_inserter(page.findings), is_allocation_finding);
  page.headline = result.session.conclusion.headline;
  page.grounds = result.session.conclusion.grounds;
  constexpr std::size_t max_note_length = 500;
  for (const Finding& note : result.coverage_notes)
    page.grounds += "\n\nNote: " + markdown_text(note.text, max_note_length) + ".";
  for (const NextStep& step : next_steps(result, page.verdicts, true)) page.next.push_back({step.title, step.command});
  const bool can_accept = result.session.conclusion.self_check != SelfCheck::failed;  // as in next_steps()
  if (!page.next.empty())
    page.next_title = !can_accept || result.exits.front() == Exit::incomparable || result.needs_fail_on
                          ? page.next.back().first
                      : page.next.size() > 2 ? "Find the commit, or accept the slowdown"
                                             : "Accept the slowdown";
  page.summary = fmt::format("{}{}; exit {}", gate::counts(page.verdicts), tolerance_text(page.verdicts),
                             exit_text(exits_of(result)));
  page.blocks = result.exits.front() != Exit::ok;
  page.base = build_text(result.base);
  page.head = build_text(result.head);
  page.environment = {{"machine", result.session.machine.machine_class},
                      {"tool", std::string("swarmperf ") + SWARMPERF_VERSION},
                      {"session", fmt::format("#{}, seed {}", result.session.id, result.session.seed)}};
  if (are_refs(result)) {
    page.command = fmt::format("swarmperf gate --base {}{} --seed {}", result.base.commit,
                               result.head.dirty ? "" : " --head " + result.head.commit, result.session.seed);
  }
  return page;
}

}  // namespace screens
