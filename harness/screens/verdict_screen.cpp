#include "harness/screens/verdict_screen.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "harness/gate/decide.h"
#include "harness/gate/unsure.h"
#include "harness/output/build_text.h"
#include "harness/output/effect.h"
#include "harness/output/headline.h"
#include "harness/output/json.h"
#include "harness/output/log_output.h"
#include "harness/output/number_of.h"
#include "harness/output/quantity.h"
#include "harness/output/rate.h"
#include "harness/output/same_cause.h"
#include "harness/output/text.h"
#include "harness/output/visible.h"
#include "harness/screens/next_steps.h"
#include "harness/session/conclusion.h"

namespace screens {
namespace {

using namespace harness;

// ", 1 commit: Mix the high bits (Mei)" or ", 3 commits", where that is known: none of several is to be blamed unseen.
std::string commits_text(const Session& session) {
  const nlohmann::json details = nlohmann::json::parse(session.details, nullptr, false);
  const nlohmann::json judged = details.is_object() ? details.value("judged", nlohmann::json()) : nlohmann::json();
  const bool is_known = judged.is_object() && judged.contains("commits") && judged["commits"].is_number_unsigned();
  if (!is_known) return "";
  const std::string count = ", " + number_of(judged["commits"].get<std::size_t>(), "commit");
  const nlohmann::json only = judged.value("commit", nlohmann::json());
  const std::string subject = only.is_object() ? only.value("subject", "") : "";
  if (subject.empty()) return count;
  const std::string author = only.value("author", "");
  return count + ": " + visible(subject) + (author.empty() ? "" : " (" + visible(author) + ")");
}

// "head   feature  1b38e833af, 1 commit: ...", over several lines where a subject is long.
std::string side_text(const char* side, const std::string& text) {
  constexpr std::size_t indent = 7;
  std::string out;
  for (const std::string& line : wrapped(text, screen_width() - indent))
    out += fmt::format("{:{}}{}\n", out.empty() ? side : "", indent, line);
  return out;
}

std::vector<Verdict> worst_first(std::vector<Verdict> verdicts) {
  std::stable_sort(verdicts.begin(), verdicts.end(), [](const Verdict& a, const Verdict& b) {
    if (shown_as(a) != shown_as(b)) return shown_as(a) < shown_as(b);  // as people want to see them
    if (a.change.value_or(0) != b.change.value_or(0)) return a.change.value_or(0) > b.change.value_or(0);
    return a.series.benchmark < b.series.benchmark;
  });
  return verdicts;
}

// One tolerance, or the range that the policy's patterns span; those of exact metrics only where there are no others;
// "" where nothing was judged.
std::string tolerance_text(const std::vector<Verdict>& verdicts) {
  std::set<double> found, exact;
  for (const Verdict& v : verdicts) {
    if (v.error) (*v.error > 0 ? found : exact).insert(v.tolerance);
  }
  if (found.empty()) found = exact;
  if (found.empty()) return "";
  const std::string least = fmt::format("; tolerance {:.3g} %", 100 * *found.begin());
  return found.size() == 1 ? least : fmt::format("{} to {:.3g} %", least, 100 * *found.rbegin());
}

// A process has one exit code, that of its worst result.
std::string exit_text(const std::vector<Exit>& exits) { return std::to_string(int(exits.front())); }

Direction direction(const Verdict& v) {
  const Shown word = shown_as(v);
  return word == Shown::slower || word == Shown::failed ? Direction::worse
         : word == Shown::faster                        ? Direction::better
                                                        : Direction::none;
}

const char* conclusion(const std::vector<Exit>& exits) {
  switch (exits.front()) {
    case Exit::ok:
      return "PASS";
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

// What people read first, at the end, where the terminal stands still. `ab` was asked a question, and neither passes
// nor fails.
std::string answer_text(const Compared& screen) {
  const Conclusion ended = conclusion_of(screen);
  const bool is_worse = screen.exits.front() == Exit::regression || screen.exits.front() == Exit::benchmark;
  if (screen.session.kind != SessionKind::gate)
    return coloured(ended.headline, is_worse ? Direction::worse : Direction::none) + "\n";
  std::vector<Verdict> since_release;
  for (const Compared& since : screen.since_release)
    since_release.insert(since_release.end(), since.verdicts.begin(), since.verdicts.end());
  const std::string word = screen.exits.front() == Exit::benchmark ? "FAIL" : conclusion(screen.exits);
  return coloured(fmt::format("{}  {}", word, reason(ended.result, screen.verdicts, since_release)),
                  is_worse ? Direction::worse : Direction::none) +
         "\n";
}

// "1 slower, 3 same; tolerance 5 %; session #12; exit 1"
std::string numbers_text(const Compared& screen) {
  std::string text = gate::counts(screen.verdicts) + tolerance_text(screen.verdicts);
  // What was not measured here has no session.
  if (screen.session.id != 0) text += fmt::format("; session #{}", screen.session.id);
  if (screen.session.kind == SessionKind::gate) return text + "; exit " + exit_text(screen.exits) + "\n";
  if (screen.session.id != 0 && exits_of(screen).front() != screen.exits.front())
    text += "; a gate would exit with " + exit_text(screen.exits);
  return text + "\n";
}

// "58 of 60 benchmarks run unchanged code; 2 were measured", where any does.
std::string unchanged_text(const std::vector<Verdict>& verdicts) {
  const auto unchanged =
      std::count_if(verdicts.begin(), verdicts.end(), [](const Verdict& v) { return runs_unchanged_code(v); });
  if (unchanged == 0) return "";
  if (verdicts.size() == 1) return "the benchmark runs unchanged code, so it wasn't measured\n\n";
  const auto count = [&](const auto& fits) { return std::count_if(verdicts.begin(), verdicts.end(), fits); };
  const auto measured = count([](const Verdict& v) { return !runs_unchanged_code(v) && (v.pairs > 0 || v.change); });
  std::string text = fmt::format("{} of {} benchmarks run{} unchanged code; {} measured", unchanged, verdicts.size(),
                                 unchanged == 1 ? "s" : "",
                                 measured == 0   ? "none was"
                                 : measured == 1 ? "1 was"
                                                 : fmt::format("{} were", measured));
  for (const Shown word : {Shown::missing, Shown::added}) {
    const auto some = count([&](const Verdict& v) { return shown_as(v) == word; });
    if (some > 0) text += fmt::format(", {} {} {}", some, some == 1 ? "is" : "are", text_of(word));
  }
  return text + "\n\n";
}

// Names may contain commas and blanks, so each has a line. Many would bury the rows that were measured, and if all run
// unchanged code, their number says enough.
std::string unchanged_names(const std::vector<Verdict>& verdicts) {
  constexpr std::size_t most_named = 10;
  std::string names;
  std::size_t count = 0;
  for (const Verdict& v : verdicts) {
    if (runs_unchanged_code(v) && ++count <= most_named) names += "    " + visible_name(v.series.benchmark) + "\n";
  }
  if (count == 0 || (count > 1 && count == verdicts.size())) return "";
  if (count > most_named) names += fmt::format("    and {} more\n", count - most_named);
  return fmt::format("{}  {} unchanged code:\n{}\n", verdict_word(Shown::same),
                     count == 1 ? "this one runs" : "these run", names);
}

// The notes on coverage are shown right below the answer instead.
std::vector<Finding> other_findings(const Compared& screen) {
  std::vector<Finding> findings = screen.findings;
  for (const Finding& note : screen.coverage_notes) std::erase(findings, note);
  return told_once(findings);
}

// Dozens of measured benchmarks that show no change, or nothing yet, would bury the others, so they share a line. Those
// with a note keep their rows.
class QuietRows {
 public:
  explicit QuietRows(const std::vector<Verdict>& verdicts) {
    for (const Verdict& v : verdicts) {
      if (is_quiet(v)) ++times_[shown_as(v)];
    }
    std::erase_if(times_, [](const auto& one) { return one.second <= most_rows(one.first); });
  }

  bool have(const Verdict& v) const {
    const Shown word = shown_as(v);
    return is_quiet(v) && times_.contains(word);
  }

  std::string text(bool is_stored) const {
    if (times_.empty()) return "";
    std::string out;
    for (const auto& [word, times] : times_) {
      out += fmt::format("{}  {} benchmarks{}\n", verdict_word(word), times,
                         word == Shown::unsure ? ", which need more time" : ", within their tolerance");
    }
    return out + (is_stored ? "See every value: swarmperf report\n\n" : "--json shows every value\n\n");
  }

 private:
  // People read a log to find what went wrong.
  static std::size_t most_rows(Shown word) { return word == Shown::same && is_output_a_log() ? 5 : 20; }

  static bool is_quiet(const Verdict& v) {
    if (!v.base_median || runs_unchanged_code(v)) return false;
    const Shown word = shown_as(v);
    if (word == Shown::same) return v.note.empty();
    return word == Shown::unsure && gate::more_time_helps(v) && v.lo.value_or(0) <= 0 && v.hi.value_or(0) >= 0;
  }

  std::map<Shown, std::size_t> times_;
};

std::string ways_to_settle(const std::vector<Verdict>& verdicts) {
  if (std::any_of(verdicts.begin(), verdicts.end(), gate::more_time_helps))
    return "to measure longer: --budget 10m; to leave a benchmark out: --filter '!NAME'\n";
  const bool is_any_unsure =
      std::any_of(verdicts.begin(), verdicts.end(), [](const Verdict& v) { return v.verdict == VerdictKind::unsure; });
  return is_any_unsure ? "to leave a benchmark out: --filter '!NAME'\n" : "";
}

}  // namespace

std::vector<Finding> told_once(const std::vector<Finding>& findings) {
  constexpr std::size_t most_alone = 3;
  const auto key_of = [](const Finding& f) {
    std::string key = f.code;
    for (const char c : f.text) {
      if (!std::isdigit(static_cast<unsigned char>(c)) && c != '.') key += c;
    }
    return key;
  };
  const auto may_stand_for_others = [](const Finding& f) { return f.urgency == Urgency::note && !f.subject.empty(); };
  std::map<std::string, std::size_t> times;
  for (const Finding& f : findings) times[key_of(f)] += may_stand_for_others(f);
  std::set<std::string> told;
  std::vector<Finding> left;
  for (Finding f : findings) {
    const std::string key = key_of(f);
    if (may_stand_for_others(f) && times[key] > most_alone) {
      if (!told.insert(key).second) continue;
      f.subject += fmt::format(" (and {} more like it)", times[key] - 1);
    }
    left.push_back(std::move(f));
  }
  return left;
}

std::vector<Exit> exits_of(const Compared& screen) { return command_exits(screen); }

std::string as_text(const Compared& screen) {
  std::string out = side_text("base", build_text(screen.base)) +
                    side_text("head", build_text(screen.head) + commits_text(screen.session)) + "\n";
  const std::vector<Verdict> verdicts = worst_first(screen.verdicts);
  out += unchanged_text(verdicts);
  std::vector<std::vector<std::string>> rows;
  const QuietRows quiet(verdicts);
  for (const VerdictGroup& group : grouped_by_cause(verdicts)) {
    const Verdict& v = *group.first;
    if (runs_unchanged_code(v) || quiet.have(v)) continue;
    const auto value = [&](const std::optional<double>& x) {
      return x ? with_unit(*x, shown_unit(v.series)) : std::string("-");
    };
    const std::string impl = v.series.impl == own_impl ? "" : " (" + v.series.impl + ")";
    rows.push_back({coloured(verdict_word(shown_as(v)), direction(v)), v.series.benchmark + impl + others_text(group),
                    v.series.lane, value(v.base_median), value(v.head_median),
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
  out += quiet.text(screen.session.id != 0) + unchanged_names(verdicts);
  std::string limits;
  for (const Finding& f : other_findings(screen)) out += finding_line(f);
  for (const Finding& f : screen.coverage_notes) {
    const std::size_t indent = screen.session.kind == SessionKind::gate ? 6 : 0;
    for (const std::string& line : wrapped(visible(f.text), screen_width() - indent))
      limits += std::string(indent, ' ') + line + "\n";
  }
  out += answer_text(screen) + limits + numbers_text(screen);
  const std::vector<NextStep> steps = next_steps(screen, verdicts, false);
  for (const NextStep& step : steps) out += step.title + ": " + step.command + "\n";
  const bool has_new =
      std::any_of(verdicts.begin(), verdicts.end(), [](const Verdict& v) { return v.verdict == VerdictKind::added; });
  if (has_new && are_refs(screen)) out += "to run new benchmarks on the old version, too: --head-files FOLDER\n";
  // What was recorded elsewhere cannot be measured longer.
  const bool is_open = std::find(screen.exits.begin(), screen.exits.end(), Exit::no_verdict) != screen.exits.end();
  if (is_open && screen.session.id != 0) out += ways_to_settle(verdicts);
  return out;
}

nlohmann::json json_of(const Compared& screen) {
  nlohmann::json out = json_head(screen.session.machine);
  out["session"] = {{"id", screen.session.id},
                    {"uuid", screen.session.uuid},
                    {"kind", screen.session.kind},
                    {"seed", screen.session.seed}};
  for (const auto& [name, build] : {std::pair{"base", &screen.base}, {"head", &screen.head}}) {
    out[name] = {{"label", build->label}, {"commit", build->commit}, {"dirty", build->dirty}};
  }
  out["results"] = nlohmann::json::array();
  for (const Verdict& v : worst_first(screen.verdicts)) out["results"].push_back(json_of(v));
  out["findings"] = json_of(screen.findings);
  out["changed_files"] = nlohmann::json::array();
  for (const ChangedFile& file : screen.changed_files)
    out["changed_files"].push_back({{"path", file.path}, {"coverage", file.coverage}, {"benchmarks", file.benchmarks}});
  out["verdict"] = conclusion(screen.exits);
  out["counts"] = gate::counts(screen.verdicts);
  const std::vector<Exit> exits = exits_of(screen);
  out["exit"] = int(exits.front());
  out["exits"] = json_of(exits);
  const Conclusion& conclusion = screen.session.conclusion;
  out["result"] = conclusion.result == Result::none ? nlohmann::json(nullptr) : nlohmann::json(conclusion.result);
  out["headline"] = conclusion.headline;
  out["self_check"] =
      conclusion.self_check == SelfCheck::none ? nlohmann::json(nullptr) : nlohmann::json(conclusion.self_check);
  if (!screen.since_release.empty()) out["release"] = json_of(screen.since_release[0]);
  return out;
}

std::string as_json(const Compared& screen) { return json_text(json_of(screen)); }

GatePage as_page(const Compared& screen) {
  GatePage page;
  page.verdicts = worst_first(screen.verdicts);
  page.findings = other_findings(screen);
  page.headline = screen.session.conclusion.headline;
  page.grounds = screen.session.conclusion.grounds;
  constexpr std::size_t longest_note = 500;
  for (const Finding& note : screen.coverage_notes)
    page.grounds += "\n\nNote: " + markdown_text(note.text, longest_note) + ".";
  for (const NextStep& step : next_steps(screen, page.verdicts, true)) page.next.push_back({step.title, step.command});
  const bool accepts = screen.session.conclusion.self_check != SelfCheck::failed;  // as next_steps() has it
  if (!page.next.empty())
    page.next_title = !accepts               ? page.next.back().first
                      : page.next.size() > 2 ? "Find the commit, or accept the slowdown"
                                             : "Accept the slowdown";
  page.summary =
      fmt::format("{}{}; exit {}", gate::counts(page.verdicts), tolerance_text(page.verdicts), exit_text(screen.exits));
  page.base = build_text(screen.base);
  page.head = build_text(screen.head);
  page.environment = {{"machine", screen.session.machine.machine_class},
                      {"tool", std::string("swarmperf ") + SWARMPERF_VERSION},
                      {"session", fmt::format("#{}, seed {}", screen.session.id, screen.session.seed)}};
  if (are_refs(screen)) {
    page.command = fmt::format("swarmperf gate --base {}{} --seed {}", screen.base.commit,
                               screen.head.dirty ? "" : " --head " + screen.head.commit, screen.session.seed);
  }
  return page;
}

}  // namespace screens
