#include "harness/report/facts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "harness/compare/times/control_session.h"
#include "harness/config/policy.h"
#include "harness/git/commit_names.h"
#include "harness/report/comparison.h"
#include "harness/report/history.h"
#include "harness/report/json_helpers.h"
#include "harness/report/other_branches.h"
#include "harness/report/sections.h"
#include "harness/report/time_axis.h"
#include "harness/report/web_address.h"
#include "harness/runs/across_machines.h"
#include "harness/runs/session_details.h"
#include "harness/stats/contrast.h"
#include "harness/store/liveness.h"
#include "harness/text/command_line.h"
#include "harness/text/command_pair.h"
#include "harness/text/file_text.h"
#include "harness/text/geometric_mean.h"
#include "harness/text/headline.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace page {
namespace {

using namespace harness;

json common_facts(const char* kind, const ReportOptions& options) {
  return {{"schema", 1},
          {"tool", SWARMPERF_VERSION},
          {"kind", kind},
          {"repository", options.repository},
          {"served", options.is_served},
          {"kicker", json::array()},
          {"headline", json::array()},
          {"grounds", json::array()}};
}

ReportOptions with_repository(ReportOptions options) {
  if (options.repository.empty() && !options.project.empty())
    options.repository = web_address_of_origin(options.project);
  return options;
}

void append_headline(json& page, const std::string& text, const char* tone = "") {
  page["headline"].push_back(pair(text, tone));
  page["title"] = page.value("title", "") + text;
}

void add_supporting_sentence(json& page, const std::string& sentence) {
  if (!sentence.empty()) page["grounds"].push_back(sentence);
}

std::string unfinished_session_text(const Session& s) {
  if (s.state == SessionState::done) return "";
  return s.state == SessionState::running && is_alive(s.process, s.process_started)
             ? "This session still runs. The page shows what it has measured so far."
             : "This session did not finish. The page shows what it had measured by then.";
}

// Returns a readable name for a build: its ref, branch or file, or else its commit hash.
std::string name_of(const std::optional<Build>& build) {
  if (!build) return "";
  const json details = json::parse(build->details, nullptr, false);
  const json branch = details.is_object() ? details.value("branch", json()) : json();
  const char* const dirty_suffix = build->dirty ? " with uncommitted changes" : "";
  if (build->label != "work tree") return build->label == build->commit ? short_commit(build->commit) : build->label;
  if (branch.is_string() && branch != "") return branch.get<std::string>() + dirty_suffix;
  return build->commit.empty() ? build->label : short_commit(build->commit) + dirty_suffix;
}

// Describes the versions that a session compares. A single commit is shown with its subject. Several commits are only
// counted, since none of them is known to be the cause.
std::string compared_versions_text(const Session& s) {
  const SessionDetails details = parse_session_details(s);
  std::string text = name_of(s.head);
  if (!details.branch.empty()) text = details.branch + (s.head && s.head->dirty ? " with uncommitted changes" : "");
  if (!details.commit_subject.empty()) {
    text += fmt::format(": \"{}\"", details.commit_subject);
    if (!details.commit_author.empty()) text += " by " + details.commit_author;
  } else if (details.commits > 0) {
    text += ": " + number_of(details.commits, "commit");
  }
  if (!s.base) return text;
  const std::string base = name_of(s.base), commit = short_commit(s.base->commit).substr(0, 7);
  return fmt::format("{} against {}{}", text, base,
                     commit.empty() || base.starts_with(commit) ? "" : " (" + commit + ")");
}

const char* tone_of(Result result, const std::vector<Verdict>& verdicts) {
  const auto has = [&](Shown word) {
    return std::any_of(verdicts.begin(), verdicts.end(), [&](const Verdict& v) { return shown_as(v) == word; });
  };
  switch (result) {
    case Result::slower:
    case Result::slower_than_release:
    case Result::not_run:
    case Result::incomparable:
      return worse;
    case Result::none:
      if (has(Shown::slower)) return worse;
      break;
    default:
      break;
  }
  return has(Shown::faster) && !has(Shown::slower) && !has(Shown::acknowledged) ? better : "";
}

void add_comparison_headline(const ReportData& report, json& page) {
  const Session& s = report.measured.session;
  const Conclusion& c = s.conclusion;
  page["kicker"] = {visible(compared_versions_text(s)), trend::day_text(s.started_ns)};
  if (const std::filesystem::path project = report.options.project; !project.empty())
    page["kicker"].insert(page["kicker"].begin(), visible(project.filename().string()));
  const bool is_finished = s.state == SessionState::done;
  const std::string headline = !c.headline.empty() ? visible(c.headline)
                               : is_finished       ? summary(report.result.verdicts)
                                                   : "No verdict: this session did not finish";
  // A terminal's backticks would look odd in a heading.
  const bool names_commands = command_pair_headline(report.result.verdicts, s) == c.headline;
  append_headline(page, names_commands ? command_pair_headline(report.result.verdicts, s, '"').value_or("") : headline,
                  tone_of(c.result, report.result.verdicts));
  add_supporting_sentence(page, unfinished_session_text(s));
  add_supporting_sentence(page, c.grounds.empty() ? grounds(report.result.verdicts) : visible(c.grounds));
  if (const std::string mean = geometric_mean_text(report.result.verdicts); !mean.empty())
    add_supporting_sentence(page, mean + ".");
}

// If the project has targets, begins the headline with how many of them are met, and returns true.
bool add_targets_headline(json& page) {
  if (!page.contains("targets")) return false;
  const json& targets = page["targets"];
  append_headline(page, targets["text"]);
  if (targets["rest"] != "") append_headline(page, targets["rest"], worse);
  add_supporting_sentence(page, targets["open"]);
  return true;
}

void add_history_headline(const ReportData& report, json& page) {
  const trend::HistoryResult result = trend::history_result(report.trends);
  std::set<std::string> names;
  std::size_t longest = 0;
  for (const SeriesHistory& h : report.trends.histories) {
    names.insert(h.stored.series.benchmark);
    longest = std::max(longest, h.points.size());
  }
  if (!report.options.project.empty())
    page["kicker"].push_back(visible(std::filesystem::path(report.options.project).filename().string()));
  page["kicker"].push_back(number_of(names.size(), "benchmark"));
  page["kicker"].push_back(TimeAxis(report).extent());
  // A finding about the whole history says what the charts leave out, so it's in sight.
  for (const Finding& f : report.trends.findings)
    page["notes"].push_back(
        {{"code", f.code}, {"subject", visible(f.subject)}, {"text", visible(f.text)}, {"urgent", f.subject.empty()}});
  // Slowdowns come before targets, and targets before the news that nothing is slower.
  const bool has_targets = result.slower.empty() && add_targets_headline(page);
  if (longest < trend::fewest_points && result.slower.empty() && result.accepted.empty()) {
    if (!has_targets)
      append_headline(page, fmt::format("{} in {}", number_of(names.size(), "benchmark"), number_of(longest, "run")));
    add_supporting_sentence(page,
                            fmt::format("With {} runs or more, this page shows which commit made a benchmark slower.",
                                        trend::fewest_points));
    return;
  }
  if (has_targets) append_headline(page, ". ");
  append_headline(page, trend::headline(report.trends, result), result.slower.empty() ? "" : worse);
  for (const std::string& sentence : trend::grounds(report.trends, result)) add_supporting_sentence(page, sentence);
  if (result.slower.empty() || !page.contains("targets")) return;
  append_headline(page, ". ");
  add_targets_headline(page);
}

// Names the benchmarks that failed in the newest run. Their targets alone would only say "not measured yet".
void add_failed_benchmarks(const ReportData& report, json& page) {
  constexpr std::size_t max_named = 3;
  std::set<std::string> failed;
  for (const Launch& l : report.measured.launches) {
    if ((l.failure.empty() && l.exit == 0) || set_aside(l)) continue;
    const std::string impl = l.impl == own_impl ? "" : "/impl=" + l.impl;
    for (const std::string& name : l.benchmarks) failed.insert(visible(fmt::format("`{}{}` ({})", name, impl, l.lane)));
  }
  if (failed.empty()) return;
  std::vector<std::string> named(failed.begin(), failed.end());
  named.resize(std::min(named.size(), max_named));
  if (failed.size() > max_named) named.push_back(fmt::format("and {} more", failed.size() - max_named));
  page["failed"] = fmt::format("{}", fmt::join(named, ", "));
}

void add_run_headline(const ReportData& report, json& page) {
  const Session& s = report.measured.session;
  std::set<std::string> names;
  std::size_t failed = 0;
  for (const Launch& l : report.measured.launches) {
    failed += (!l.failure.empty() || l.exit != 0) && !set_aside(l);
    for (const std::string& name : l.benchmarks) names.insert(name);
    for (const Sample& sample : l.samples) names.insert(sample.series.benchmark);
  }
  std::erase_if(names, [](const std::string& name) { return is_control(name); });
  page["kicker"] = {visible(name_of(s.head)), trend::day_text(s.started_ns), visible(s.machine.machine_class)};
  if (!add_targets_headline(page)) append_headline(page, number_of(names.size(), "benchmark") + " measured");
  if (failed > 0) append_headline(page, ", " + number_of(failed, "run") + " failed", worse);
  add_supporting_sentence(page, unfinished_session_text(s));
  if (!names.empty() && report.shows_branch())
    add_supporting_sentence(page,
                            "With another `swarmperf run` on the same kind of machine, this page shows a history.");
}

// Returns the metadata that `--index` lists for this page. Reports of earlier versions have the same keys.
json index_entry_of(const ReportData& report) {
  const Session& s = report.measured.session;
  json counts = json::object();
  std::set<std::string> names;
  for (const Verdict& v : report.result.verdicts) counts[shown_as(v).text()] = counts.value(shown_as(v).text(), 0) + 1;
  for (const Launch& l : report.measured.launches) {
    for (const Sample& sample : l.samples) {
      if (!is_control(sample.series.benchmark)) names.insert(sample.series.benchmark);
    }
  }
  return {{"kind", s.kind},
          {"session", s.id},
          {"uuid", s.uuid},
          {"started_ns", s.started_ns},
          {"state", s.state},
          {"head", s.head ? s.head->label : ""},
          {"base", s.base ? s.base->label : ""},
          {"counts", std::move(counts)},
          {"benchmarks", names.size()},
          {"machine", s.machine.machine_class}};
}

// Returns a sentence such as "The change edits `spelling`."
std::string edits_text(const Session& s) {
  const std::vector<std::string> names = parse_session_details(s).edited_functions;
  if (names.empty()) return "";
  const std::string first = "The change edits `" + visible(names[0]) + "`";
  return first + (names.size() == 1 ? "." : fmt::format(" and {}.", number_of(names.size() - 1, "more function")));
}

// Adds the history of each other branch as a page of its own.
void add_other_branches(const ReportData& report, json& page) {
  for (const std::string& name : other_branches(report)) {
    ReportOptions options = report.options;
    options.branch = name;
    options.session.clear();
    const ReportData other = *load_report_data(*report.store, options);
    if (!other.has_history()) continue;
    json own = common_facts("history", options);
    add_history(other, own);
    add_slowdowns(other, own);
    add_history_headline(other, own);
    page["branches"].push_back({{"name", visible(name)}, {"page", std::move(own)}});
  }
  if (!page.contains("branches")) return;
  const std::string branch =
      report.options.branch.empty() ? branch_here(report.options.project) : report.options.branch;
  page["branch"] = visible(branch.empty() ? "HEAD" : branch);
}

json profile_page(const ReportData& report) {
  json page = common_facts("empty", report.options);
  add_profiles(report, page);
  page["kicker"] = json::array({"swarmperf"});
  page["entry"] = {{"kind", "empty"}};
  const bool has_samples = page.contains("profiles");
  append_headline(page, has_samples ? "Profile of " + page["profiles"][0]["name"].get<std::string>()
                                    : "This profile has no samples");
  add_supporting_sentence(page, unfinished_session_text(report.measured.session));
  return page;
}

}  // namespace

json no_facts(const std::string& headline, const std::string& why) {
  json page = common_facts("empty", {});
  append_headline(page, headline);
  page["kicker"] = json::array({"swarmperf"});
  add_supporting_sentence(page, why);
  page["entry"] = {{"kind", "empty"}};
  return page;
}

json facts_so_far(Store& store, const Session& session, const std::vector<Verdict>& interim,
                  const std::vector<Verdict>& confirmations) {
  const FileTextScope for_page;
  ReportData report{.store = &store,
                    .sessions = store.sessions(),
                    .measured = {session, store.launches(session.id)},
                    .result = ComparisonResult(session)};
  report.result.verdicts = interim;
  report.find_platforms();
  json page = common_facts(report.is_comparison() ? "comparison" : "run", {.is_served = true});
  page["kicker"] = {visible(compared_versions_text(session)), trend::day_text(session.started_ns)};
  page["entry"] = {{"kind", "watch"}};
  if (report.is_comparison()) {
    add_comparison(report, page);
    page.erase("steps");
    for (json& result : page["results"]) {
      result["steps"] = json::array();  // nothing is proven yet
      for (const Verdict& v : confirmations) {
        if (result["id"] == json(address_of(v.series)) && v.change)
          result["note"] = result["remark"] = fmt::format("measured again: {} after {}", change_text(*v.change, v),
                                                          number_of(std::size_t(v.pairs), "pair"));
      }
    }
    const bool is_changed = std::any_of(interim.begin(), interim.end(), [](const Verdict& v) {
      return v.verdict == VerdictKind::slower || v.verdict == VerdictKind::faster;
    });
    append_headline(page,
                    interim.empty() ? "Nothing is compared yet"
                    : is_changed    ? "So far: " + summary(interim)
                                    : "Nothing looks slower so far",
                    tone_of(Result::none, interim));
    if (!confirmations.empty()) append_headline(page, "; checking again");
    add_supporting_sentence(page, edits_text(session));
    if (is_changed && confirmations.empty())
      add_supporting_sentence(page, "Next, what changed is measured again, to confirm it.");
  } else {
    report.run = report.measured;
    add_values(report, page);
    std::set<std::string> names;
    for (const Launch& l : report.measured.launches) names.insert(l.benchmarks.begin(), l.benchmarks.end());
    append_headline(
        page, names.empty() ? "Nothing is measured yet" : number_of(names.size(), "benchmark") + " measured so far");
  }
  add_method(report, page);
  return page;
}

json facts(Store& store, const ReportOptions& given) {
  const ReportOptions options = with_repository(given);
  const FileTextScope for_page;
  std::optional<ReportData> found = load_report_data(store, options);
  if (found && found->measured.session.kind == SessionKind::profile) return profile_page(*found);
  if (!found) {
    json page = common_facts("empty", options);
    append_headline(page, "Nothing to report yet");
    page["kicker"] = json::array({"swarmperf"});
    const std::size_t sessions = store.sessions().size();
    add_supporting_sentence(
        page, sessions == 0
                  ? "The database has no session yet; `swarmperf run` records one."
                  : fmt::format("The database has {}, but no run or comparison to report; `swarmperf run` records one.",
                                number_of(sessions, "session")));
    page["steps"] = json::array({pair("Measure every benchmark", "swarmperf run")});
    page["entry"] = {{"kind", "empty"}};
    return page;
  }
  ReportData& report = *found;
  const bool is_comparison = report.is_comparison(), has_history = report.has_history();
  json page = common_facts(is_comparison ? "comparison" : has_history ? "history" : "run", options);
  page["entry"] = index_entry_of(report);
  is_comparison ? add_comparison(report, page) : add_targets(report, page);
  add_history(report, page);
  for (const auto add : {add_peers, add_platforms, add_growth, add_processes, add_earlier, add_values, add_slowdowns,
                         add_machines, add_memory, add_ideas, add_method, add_environment})
    add(report, page);
  is_comparison ? add_comparison_headline(report, page)
  : has_history ? add_history_headline(report, page)
                : add_run_headline(report, page);
  if (!is_comparison) add_failed_benchmarks(report, page);
  if (is_comparison) add_bisection(report, page);
  if (report.shows_branch()) add_other_branches(report, page);
  return page;
}

std::optional<json> facts_of_two(Store& store, const std::string& before, const std::string& after,
                                 const ReportOptions& given) {
  const ReportOptions options = with_repository(given);
  const FileTextScope for_page;
  const std::vector<Session> sessions = store.sessions();
  const auto commits = two_commits(sessions, before, after);
  if (!commits) return std::nullopt;
  for (auto s = sessions.rbegin(); s != sessions.rend(); ++s) {
    const bool is_comparison = s->kind != SessionKind::confirm && s->kind != SessionKind::profile;
    const bool is_match = is_comparison && s->state == SessionState::done && s->base && s->head && !s->base->dirty &&
                          !s->head->dirty && s->base->commit == commits->base && s->head->commit == commits->head;
    if (!is_match) continue;  // a direct comparison is better evidence than two runs
    ReportOptions session_options = options;
    session_options.session = std::to_string(s->id);
    return facts(store, session_options);
  }
  auto runs = runs_on_same_machine(store, *commits);
  if (!runs) return std::nullopt;
  ReportData report{.store = &store, .options = options};
  json page = common_facts("comparison", options);
  const ComparedRuns compared =
      compare_runs(std::move(runs->first), std::move(runs->second), Filter(), Policy().tolerance, 1, Metrics::changed);
  for (const ComparedSeries& row : compared.rows)
    report.platforms[row.head.series.benchmark].insert(row.head.series.lane);
  const std::vector<Verdict> verdicts = add_runs(compared, report, page);
  page["kicker"] = json::array({short_commit(commits->head) + " against " + short_commit(commits->base)});
  append_headline(page, summary(verdicts), tone_of(Result::none, verdicts));
  add_supporting_sentence(page, "These runs were not measured side by side, so a change may come from the machine.");
  page["steps"] = json::array(
      {pair("Measure both side by side", command_line({"swarmperf", "ab", "--base", short_commit(commits->base),
                                                       "--head", short_commit(commits->head)}))});
  for (const Finding& f : compared.findings)
    page["notes"].push_back(
        {{"code", f.code}, {"subject", visible(f.subject)}, {"text", visible(f.text)}, {"urgent", false}});
  page["entry"] = {{"kind", "compare"}};
  return page;
}

}  // namespace page
