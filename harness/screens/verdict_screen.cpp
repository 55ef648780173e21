#include "harness/screens/verdict_screen.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "harness/compare/conclusion.h"
#include "harness/gate/unsure.h"
#include "harness/git/pull_request.h"
#include "harness/model/uncompared.h"
#include "harness/runs/session_details.h"
#include "harness/screens/next_steps.h"
#include "harness/screens/verdict_notes.h"
#include "harness/screens/verdict_table.h"
#include "harness/text/allocation_text.h"
#include "harness/text/build_label.h"
#include "harness/text/cause_finding.h"
#include "harness/text/geometric_mean.h"
#include "harness/text/headline.h"
#include "harness/text/json.h"
#include "harness/text/log_detection.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/text.h"

namespace screens {
namespace {

using namespace harness;

// Returns `, 1 commit: "Mix the high bits" (Mei)`, ", 3 commits" or "". With several commits, naming one would wrongly
// blame it.
std::string commits_text(const Session& session) {
  const SessionDetails details = parse_session_details(session);
  if (details.commits == 0) return "";
  std::string count = ", " + number_of(details.commits, "commit");
  if (details.commit_subject.empty()) return count;
  const std::string& author = details.commit_author;
  return count + ": \"" + visible(details.commit_subject) + "\"" + (author.empty() ? "" : " (" + visible(author) + ")");
}

// Returns "head   feature  1b38e833af, 1 commit: ...", wrapped if the commit's subject is long.
std::string side_text(const char* side, const std::string& text) {
  constexpr std::size_t indent = 7;
  std::string out;
  for (const std::string& line : wrapped(text, screen_width() - indent))
    out += fmt::format("{:{}}{}\n", out.empty() ? side : "", indent, line);
  return out;
}

// Formats one tolerance, or the range that the policy's patterns span. Tolerances of exact or secondary metrics count
// only if there are no others. Returns "" if nothing was judged.
std::string tolerance_text(const std::vector<Verdict>& verdicts) {
  std::set<double> inexact, exact;
  for (const Verdict& v : verdicts) {
    if (v.error) (*v.error > 0 && !is_secondary_metric(v.series) ? inexact : exact).insert(v.tolerance);
  }
  if (inexact.empty()) inexact = exact;
  if (inexact.empty()) return "";
  const std::string smallest_text = fmt::format("; tolerance {:.3g} %", 100 * *inexact.begin());
  return inexact.size() == 1 ? smallest_text : fmt::format("{} to {:.3g} %", smallest_text, 100 * *inexact.rbegin());
}

// A process has only one exit code, so this shows the code of the worst result.
std::string exit_text(const std::vector<Exit>& exits) { return std::to_string(int(exits.front())); }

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
  const Conclusion& final_conclusion = result.session.conclusion;
  const bool is_worse = result.exits.front() == Exit::regression || result.exits.front() == Exit::benchmark;
  if (result.session.kind != SessionKind::gate)
    return coloured(final_conclusion.headline, is_worse ? Direction::worse : Direction::none) + "\n";
  std::vector<Verdict> since_release;
  for (const ComparisonResult& since : result.since_release)
    since_release.insert(since_release.end(), since.verdicts.begin(), since.verdicts.end());
  // The JSON's NOT COMPARABLE blocks, but on a screen it would look too much like NOT COMPARED, which doesn't.
  const std::string word = is_worse || result.exits.front() == Exit::incomparable ? "FAIL" : conclusion(result);
  return coloured(fmt::format("{}  {}", word, reason(final_conclusion.result, result.verdicts, since_release)),
                  is_worse ? Direction::worse : Direction::none) +
         "\n";
}

// Returns a text such as "1 slower, 3 same; tolerance 5 %; session #12; exit 1".
std::string totals_text(const ComparisonResult& result) {
  std::string text = verdict_counts(result.verdicts) + tolerance_text(result.verdicts);
  if (has_several_results_per_benchmark(result.verdicts))
    text = fmt::format("{} results: {}", result.verdicts.size(), text);
  // Results that were measured elsewhere have no session.
  if (result.session.id != 0) text += fmt::format("; session #{}", result.session.id);
  if (result.session.kind == SessionKind::gate) return text + "; exit " + exit_text(exits_of(result));
  if (result.session.id != 0 && exits_of(result).front() != result.exits.front())
    text += "; a gate would exit with " + exit_text(result.exits);
  return text;
}

// Returns the findings that aren't shown elsewhere. Coverage notes appear right below the answer, and allocation
// changes appear next to the times.
std::vector<Finding> other_findings(const ComparisonResult& result) {
  std::vector<Finding> findings = result.findings;
  for (const Finding& note : result.coverage_notes) std::erase(findings, note);
  std::erase_if(findings, is_allocation_finding);
  return merge_similar_findings(findings);
}

bool is_any_unsure(const std::vector<Verdict>& verdicts) {
  return std::ranges::any_of(verdicts, [](const Verdict& v) { return v.verdict == VerdictKind::unsure; });
}

std::string hints_for_unsure(const std::vector<Verdict>& verdicts) {
  if (std::any_of(verdicts.begin(), verdicts.end(), gate::more_time_helps))
    return "to measure longer: --budget 10m; to leave a benchmark out: --filter '!NAME'\n";
  return is_any_unsure(verdicts) ? "to leave a benchmark out: --filter '!NAME'\n" : "";
}

// Says what a pass doesn't cover, below the answer.
std::string coverage_text(const ComparisonResult& result) {
  const std::size_t indent = result.session.kind == SessionKind::gate ? 6 : 0;
  std::string notes, text;
  for (const Finding& f : result.coverage_notes) notes += (notes.empty() ? "" : "; ") + visible(f.text);
  for (const std::string& line : wrapped(notes, is_output_a_log() ? notes.size() : screen_width() - indent))
    text += std::string(indent, ' ') + line + "\n";
  return text;
}

std::string next_steps_text(const ComparisonResult& result, const std::vector<Verdict>& verdicts, bool explains) {
  std::string out;
  for (const NextStep& step : next_steps(result, verdicts, false)) out += step.title + ": " + step.command + "\n";
  const bool has_new = std::any_of(verdicts.begin(), verdicts.end(), [](const Verdict& v) {
    return v.unmeasured != Unmeasured::failed && v.verdict == VerdictKind::added;
  });
  if (has_new && are_refs(result)) out += "to run new benchmarks on the old version, too: --head-files FOLDER\n";
  // grep and diff exit with 1 as an answer.
  const auto always_exits_with_one = [](const Verdict& v) {
    return v.series.lane == process_platform && v.verdict == VerdictKind::failed &&
           v.base_failure.ends_with("exit code 1");
  };
  if (result.session.kind == SessionKind::ab && std::ranges::any_of(verdicts, always_exits_with_one))
    out += "if exit code 1 is no error, end each command with: || true\n";
  const bool is_decided =
      !explains && result.session.kind == SessionKind::gate && result.exits.front() == Exit::regression;
  // Results that were recorded elsewhere can't be measured for longer.
  if (std::ranges::count(result.exits, Exit::no_verdict) > 0 && !is_decided && result.session.id != 0)
    out += hints_for_unsure(verdicts);
  return out;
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
    return f.urgency == Urgency::note && !f.subject.empty() && !is_cause_finding(f);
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
  constexpr std::size_t max_passing_lines = 6, max_failing_lines = 14;  // The table doesn't count.
  const std::vector<Verdict> verdicts = worst_first(result.verdicts);
  const std::string sides = side_text("base", build_text(result.base)) +
                            side_text("head", build_text(result.head) + commits_text(result.session));
  const std::string steps = next_steps_text(result, verdicts, all_notes);
  // A line counts once, even if the terminal is too narrow for it.
  constexpr std::size_t lines_of_every_screen = 4;  // base, head, the answer and the totals
  const std::size_t taken = lines_of_every_screen + !result.coverage_notes.empty() + count_lines(steps);
  const std::size_t max_lines = all_notes || result.session.kind != SessionKind::gate         ? SIZE_MAX
                                : result.exits.front() == Exit::ok && result.reported.empty() ? max_passing_lines
                                                                                              : max_failing_lines;
  const VerdictNotes notes =
      verdict_notes(result, other_findings(result), max_lines - std::min(max_lines, taken), all_notes);
  const std::string left_out =
      notes.left_out.empty() ? "" : fmt::format("; --explain adds {}", fmt::join(notes.left_out, ", "));
  return sides + "\n" + verdict_table(result, verdicts, all_notes) + notes.text + answer_text(result) +
         coverage_text(result) + totals_text(result) + left_out + "\n" + steps;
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
    nlohmann::json& row = out["results"].emplace_back(json_of(v));
    row["cause"] = v.cause ? json_of(*v.cause) : nlohmann::json(nullptr);
    row["edited"] = v.is_edited;
    row["allocations"] = v.allocations ? json_of(*v.allocations) : nlohmann::json(nullptr);
  }
  out["findings"] = json_of(result.findings);
  out["changed_files"] = nlohmann::json::array();
  for (const ChangedFile& file : result.changed_files)
    out["changed_files"].push_back({{"path", file.path}, {"coverage", file.coverage}, {"benchmarks", file.benchmarks}});
  out["steps"] = nlohmann::json::array();
  for (const StepCost& step : result.step_costs)
    out["steps"].push_back({{"name", step.name}, {"seconds", step.seconds}, {"processes", step.processes}});
  out["verdict"] = conclusion(result);
  out["counts"] = verdict_counts(result.verdicts, "acknowledged");
  out["geometric_mean"] = nullptr;
  if (const std::optional<GeometricMean> mean = geometric_mean_of(result.verdicts))
    out["geometric_mean"] = {{"ratio", mean->ratio}, {"lo", mean->low}, {"hi", mean->high}, {"count", mean->count}};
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
  constexpr std::size_t max_note_length = 500;
  page.grounds = markdown_text(result.session.conclusion.grounds, max_note_length);
  if (const std::string mean = geometric_mean_text(page.verdicts); !mean.empty())
    page.grounds += " " + markdown_text(mean, max_note_length) + ".";
  for (const Finding& note : result.coverage_notes)
    page.grounds += "\n\nNote: " + markdown_text(note.text, max_note_length) + ".";
  for (const NextStep& step : next_steps(result, page.verdicts, true)) page.next.push_back({step.title, step.command});
  const bool can_accept = result.session.conclusion.self_check != SelfCheck::failed;  // as in next_steps()
  if (!page.next.empty())
    page.next_title = !can_accept || result.exits.front() == Exit::incomparable || result.needs_fail_on
                          ? page.next.back().first
                      : page.next.size() > 2 && page.next[1].second.starts_with("swarmperf bisect")
                          ? "Find the commit, or accept the slowdown"
                          : "Accept the slowdown";
  page.summary = fmt::format("{}{}; exit {}", verdict_counts(page.verdicts), tolerance_text(page.verdicts),
                             exit_text(exits_of(result)));
  page.blocks = result.exits.front() != Exit::ok;
  page.base = build_text(result.base);
  page.head = build_text(result.head);
  page.environment = {{"machine", result.session.machine.machine_class},
                      {"tool", std::string("swarmperf ") + SWARMPERF_VERSION},
                      {"session", fmt::format("#{}, seed {}", result.session.id, result.session.seed)}};
  std::string base = result.base.commit, head = result.head.commit;
  // A comment stays while the next push is measured, so it has to say which commit it's about.
  if (const std::optional<PullRequest> request = result.head.dirty ? std::nullopt : pull_request_at(head)) {
    head = request->head;
    page.grounds += fmt::format("\n\nCommit {}{}.", short_commit(head),
                                request->is_merged ? ", measured as it would be merged" : "");
    if (request->is_merged) {
      page.head = fmt::format("{} merged into its target", short_commit(head));
      base = fork_point_of(*request, base);
    }
  }
  if (are_refs(result)) {
    page.command = fmt::format("swarmperf gate --base {}{} --seed {}", base, result.head.dirty ? "" : " --head " + head,
                               result.session.seed);
  }
  return page;
}

}  // namespace screens
