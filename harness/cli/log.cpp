// log: the sessions of a database, by the numbers that compare, report, export and baseline take.
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/bisect/search_record.h"
#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/process/machine/machine.h"
#include "harness/runs/session_details.h"
#include "harness/runs/session_origin.h"
#include "harness/screens/next_steps.h"
#include "harness/store/commit_names.h"
#include "harness/store/shared/address.h"
#include "harness/store/store.h"
#include "harness/text/build_label.h"
#include "harness/text/command_line.h"
#include "harness/text/command_pair.h"
#include "harness/text/effect_text.h"
#include "harness/text/headline.h"
#include "harness/text/json.h"
#include "harness/text/plural.h"
#include "harness/text/text.h"
#include "harness/text/utf8.h"

namespace cli::log_verb {
namespace {

using namespace harness;

constexpr std::size_t kind_column = 2, machine_column = 6, result_column = 7;

struct LogOptions {
  Common common;
  std::size_t last = 20;
  bool all = false;
};

// "22 Dec 14:05", or "22 Dec 2025" if that's another year than now.
std::string date_of(std::int64_t at_ns) {
  const std::tm at = fmt::gmtime(std::time_t(at_ns / 1'000'000'000)), now = fmt::gmtime(std::time(nullptr));
  return at.tm_year == now.tm_year ? fmt::format("{} {:%b %H:%M}", at.tm_mday, at)
                                   : fmt::format("{} {:%b %Y}", at.tm_mday, at);
}

// A command says most at its end.
std::string shortened(const std::string& name) {
  constexpr std::size_t most = 30;
  const auto fits = [](std::string_view text, std::size_t columns) { return first_columns(text, columns) == text; };
  if (fits(name, most)) return name;
  std::string_view end = name;
  while (!fits(end, most - 3)) end.remove_prefix(first_character(end).bytes);
  return "..." + std::string(end);
}

std::string name_of(const std::optional<Build>& build) { return build ? shortened(build_text(*build)) : ""; }

// "BM_Parse is 69 % slower", or "6 same".
std::string found_in(const std::vector<Verdict>& verdicts) {
  const auto is_changed = [](const Verdict& v) {
    const Shown word = shown_as(v);
    return word == Shown::slower || word == Shown::faster || word == Shown::acknowledged;
  };
  if (std::any_of(verdicts.begin(), verdicts.end(), is_changed)) return summary(verdicts);
  return verdicts.empty() ? "" : verdict_counts(verdicts);
}

// Suggests the next commands if your newest comparison found something slower. A colleague's isn't yours to accept.
std::string next_step(std::vector<Session> sessions, Store& store) {
  std::erase_if(sessions, [own = own_sessions(store.sessions())](const Session& s) {
    return std::ranges::count(own, s.id, &Session::id) == 0;
  });
  const auto newest = std::find_if(sessions.rbegin(), sessions.rend(), [](const Session& s) {
    const bool is_whole_gate = s.kind == SessionKind::gate && !s.parent;  // Its comparison with the release has one.
    return s.base && s.head && (is_whole_gate || s.kind == SessionKind::ab);
  });
  if (newest == sessions.rend() || search_record_in(store.findings(newest->parent.value_or(newest->id)))) return "";
  const ComparisonResult compared = store.load(*newest);
  const std::vector<screens::NextStep> steps = screens::next_steps(compared, worst_first(compared.verdicts), true);
  return steps.empty() ? "" : fmt::format("\n{}: {}\n", steps[0].title, steps[0].command);
}

// Returns "; cause: parse" for the worst slowdown whose function was found.
std::string cause_remark(const ComparisonResult& result) {
  for (const Cause& cause : result.profiled_cause ? std::vector{*result.profiled_cause} : causes_of(result.verdicts)) {
    if (!cause.function.empty()) return "; cause: " + cause.function;
  }
  return "";
}

// Returns `BM_Parse is 69 % slower: "Ignore upper and lower case" (Ann)`. Several commits are only counted.
std::string remark_of(const Session& s, const std::string& found, const std::map<std::string, StoredName>& commits) {
  if (const std::size_t judged = screens::commits_judged(s); judged > 1)
    return fmt::format("{}{}", found.empty() ? "" : found + ": ", number_of(judged, "commit"));
  const auto commit = s.head && !s.head->dirty ? commits.find(s.head->commit) : commits.end();
  if (commit == commits.end() || commit->second.subject.empty()) return found;
  const std::string& author = commit->second.author;
  return (found.empty() ? "" : found + ": ") + '"' + commit->second.subject + '"' +
         (author.empty() ? "" : " (" + author + ")");
}

// Newest last, as a screen scrolls. What has a parent is part of it: a confirmation, a comparison with the last
// release, a step of bisect.
std::vector<Session> wanted(std::vector<Session> sessions, const LogOptions& options) {
  // If a change edits its benchmarks, a gate first compares the versions as committed, and then with equal files.
  std::set<std::optional<std::string>> first_halves;
  for (const Session& s : sessions) {
    if (s.kind == SessionKind::gate) first_halves.insert(parse_session_details(s).as_committed);
  }
  const auto is_part = [&](const Session& s) {
    return s.kind == SessionKind::confirm || s.parent || first_halves.contains(s.uuid);
  };
  if (!options.all) std::erase_if(sessions, is_part);
  if (sessions.size() > options.last) sessions.erase(sessions.begin(), sessions.end() - std::ptrdiff_t(options.last));
  return sessions;
}

nlohmann::json json_of(const Session& s, const std::string& found) {
  const auto build = [](const std::optional<Build>& b) {
    return b ? nlohmann::json{{"label", b->label}, {"commit", b->commit}, {"dirty", b->dirty}}
             : nlohmann::json(nullptr);
  };
  return {
      {"session", s.id},
      {"uuid", s.uuid},
      {"kind", s.kind},
      {"state", s.state},
      {"parent", s.parent ? nlohmann::json(*s.parent) : nlohmann::json(nullptr)},
      {"machine_class", s.machine.machine_class},
      {"started_ns", s.started_ns},
      {"ended_ns", s.ended_ns ? nlohmann::json(*s.ended_ns) : nlohmann::json(nullptr)},
      {"base", build(s.base)},
      {"head", build(s.head)},
      {"result", s.conclusion.result == Result::none ? nlohmann::json(nullptr) : nlohmann::json(s.conclusion.result)},
      {"exit", s.conclusion.exit ? nlohmann::json(*s.conclusion.exit) : nlohmann::json(nullptr)},
      {"verdicts", found}};
}

// Of the newest change that several kinds of machines have compared, what shows whether they agree.
std::string compare_command(const std::vector<Session>& sessions) {
  std::map<std::pair<std::string, std::string>, std::string> known;  // a machine of each change
  for (auto s = sessions.rbegin(); s != sessions.rend(); ++s) {
    if (!s->base || !s->head || s->base->commit.empty() || s->head->commit.empty() || s->base->dirty || s->head->dirty)
      continue;
    const auto& machine = known.try_emplace({s->base->commit, s->head->commit}, s->machine.machine_class).first->second;
    if (machine == s->machine.machine_class) continue;
    return command_line({"swarmperf", "compare", short_commit(s->base->commit), short_commit(s->head->commit)});
  }
  return "";
}

Exit log_verb(const LogOptions& options) {
  add_team_history(options.common);
  const auto store = open_sqlite(store_path(options.common), Access::read);
  const std::vector<Session> sessions = wanted(store->sessions(), options);
  std::map<std::string, StoredName> commits;
  for (StoredName& name : named_commits(store->path())) commits[name.commit] = std::move(name);
  std::vector<std::vector<std::string>> rows;
  std::set<std::string> machines;
  nlohmann::json results = nlohmann::json::array();
  for (const Session& s : sessions) {
    const ComparisonResult stored = store->load(s);
    const std::vector<Verdict>& verdicts = stored.verdicts;
    const std::string found = verdicts.empty() ? "" : verdict_counts(verdicts, "acknowledged");
    results.push_back(json_of(s, found));
    rows.push_back({fmt::format("#{}", s.id), date_of(s.started_ns), s.kind,
                    s.state == SessionState::done ? "" : s.state.text(), name_of(s.base), name_of(s.head),
                    s.machine.machine_class, s.conclusion.result,
                    remark_of(s, command_pair_headline(verdicts, s).value_or(found_in(verdicts)), commits) +
                        cause_remark(stored)});
    if (const std::optional<SearchRecord> search = search_record_in(stored.findings); search && !verdicts.empty()) {
      rows.back()[kind_column] = "bisect";
      rows.back()[result_column] = search->outcome == SearchRecord::Outcome::found ? "found" : "";
      rows.back().back() = search_headline(*search, verdicts[0]);
    }
    machines.insert(s.machine.machine_class);
  }
  if (machines.size() == 1) {
    for (auto& row : rows) row[machine_column].clear();  // which leaves the column out
  }
  if (options.common.json) {
    nlohmann::json out = json_head(this_machine());
    out["results"] = results;
    fmt::print("{}", json_text(out));
  } else if (rows.empty()) {
    fmt::print("{} has no session yet; measure one: swarmperf run\n", shown_address(store_name(options.common)));
  } else {
    fmt::print("{}", table({{"session", true},
                            {"started, UTC"},
                            {"kind"},
                            {"state"},
                            {"base"},
                            {"head"},
                            {"machine"},
                            {"result"},
                            {""}},
                           rows));
    fmt::print("{}", next_step(sessions, *store));
    if (const std::string command = compare_command(sessions); !command.empty())
      fmt::print("\nSee whether the machines agree:  {}\n", command);
  }
  return Exit::ok;
}

VERB("log", "List the stored sessions", [](App app) {
  auto options = std::make_shared<LogOptions>();
  app.add_option("--last", options->last, "number of sessions to list (default: 20)").within(1, 1000000);
  app.add_flag("--all", options->all,
               "also list the steps of bisect, and the second measurements that confirm a change");
  options->common.add_store(app);
  app.add_flag("--json", options->common.json, "print one JSON object");
  return [options] { return log_verb(*options); };
});

}  // namespace
}  // namespace cli::log_verb
