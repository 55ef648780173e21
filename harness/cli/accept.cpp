// accept: records an intended slowdown. Without names, or with --this-change, it writes a file for the change itself.
// Otherwise it adds an entry to baselines/acknowledged.toml, which counts once the base has it.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>

#include "harness/builds/builder.h"
#include "harness/cli/accepted_file_writer.h"
#include "harness/cli/last_gate.h"
#include "harness/cli/verb.h"
#include "harness/config/acknowledgement_toml.h"
#include "harness/config/config.h"
#include "harness/git/git.h"
#include "harness/model/benchmark_family.h"
#include "harness/runs/session_details.h"
#include "harness/screens/acceptance_advice.h"
#include "harness/screens/next_steps.h"
#include "harness/store/store.h"
#include "harness/support/input_limits.h"
#include "harness/text/file_writer.h"
#include "harness/text/json.h"
#include "harness/text/printable_text.h"

namespace cli::accept_verb {
namespace {

using namespace harness;

constexpr int default_days = 90;  // long enough to fix the slowdown, short enough not to forget it

struct Options {
  Common common;
  std::vector<std::string> benchmarks, limits, metrics, lanes;
  std::string reason, owner, until, base;
  bool is_removal = false, is_for_this_change = false, is_exact = false;
};

// An option is given once for all benchmarks, or once for each.
std::string value_for(const std::vector<std::string>& values, std::size_t benchmark, const char* fallback = "") {
  return values.empty() ? fallback : values[values.size() == 1 ? 0 : benchmark];
}

// Derives the limit from the newest comparison that judged the benchmark.
double measured_limit(const Acknowledgement& entry, Store& store) {
  const std::string& benchmark = entry.benchmarks;
  const std::vector<Session> sessions = store.sessions();
  for (auto s = sessions.rbegin(); s != sessions.rend(); ++s) {
    if (s->kind != SessionKind::gate && s->kind != SessionKind::ab) continue;
    bool is_judged = false;
    std::optional<double> largest;
    for (const Verdict& v : store.verdicts(s->id)) {
      if (!name_matches(benchmark, entry.is_exact, v.series.benchmark) || !glob_matches(entry.lane, v.series.lane))
        continue;
      is_judged = true;
      const auto limit = v.verdict == VerdictKind::slower ? screens::limit_to_accept(v) : std::nullopt;
      if (limit) largest = std::max(largest.value_or(0), *limit);
    }
    if (largest) return *largest;
    if (is_judged) break;
  }
  throw Error(
      Exit::usage,
      fmt::format(
          "{} is not slower in the newest comparison of this database; to accept a "
          "slowdown that was measured elsewhere, give its size: --limit 12%; to accept its removal, add --removed",
          benchmark));
}

std::vector<std::string> stored_benchmarks(const Common& common) {
  std::vector<std::string> names;
  try {
    for (const StoredSeries& stored : open_sqlite(store_path(common), Access::read)->history().series())
      names.push_back(stored.series.benchmark);
  } catch (const Error& error) {
    if (error.exit != Exit::store) throw;
  }
  return names;
}

// A text with * or ? is only a pattern if no benchmark has that very name.
bool is_exact_name(const Options& o, std::size_t i) {
  if (o.is_exact) return has_wildcard(o.benchmarks[i] + value_for(o.metrics, i));
  return has_wildcard(o.benchmarks[i]) && std::ranges::count(stored_benchmarks(o.common), o.benchmarks[i]) > 0;
}

// This is only a warning, because the benchmark may be new, or only measured elsewhere.
void warn_about_unknown_benchmarks(const std::vector<std::string>& benchmarks, const Common& common) {
  const std::vector<std::string> stored_names = stored_benchmarks(common);
  if (stored_names.empty()) return;
  for (const std::string& benchmark : benchmarks) {
    const auto matches = [&](const std::string& name) { return glob_matches(benchmark, name); };
    if (std::any_of(stored_names.begin(), stored_names.end(), matches)) continue;
    const std::string suggestion = did_you_mean(benchmark, stored_names);
    std::fputs(fmt::format("swarmperf: warning: no stored benchmark is called {}{}\n", visible(benchmark),
                           suggestion.empty() ? "" : "; did you mean " + visible(suggestion) + "?")
                   .c_str(),
               stderr);
  }
}

std::string default_owner() {
  std::string name = git("config user.name", "").output;
  if (name.empty())
    throw Error(Exit::usage,
                "no owner was given, and git doesn't know your name; give --owner NAME, or set your name: git config "
                "user.name NAME");
  return name;
}

Date parse_date(const std::string& text) {
  int year = 0, month = 0, day = 0, parsed_length = 0;
  const bool is_parsed = std::sscanf(text.c_str(), "%4d-%2d-%2d%n", &year, &month, &day, &parsed_length) == 3;
  const Date date{std::chrono::year{year}, std::chrono::month{unsigned(month)}, std::chrono::day{unsigned(day)}};
  if (!is_parsed || std::size_t(parsed_length) != text.size() || !date.ok())
    throw Error(Exit::usage, fmt::format("--until '{}' is not a date such as 2027-03-31", text));
  if (date < today()) throw Error(Exit::usage, fmt::format("--until {} is in the past", text));
  return date;
}

// The short form promises a green gate, so it refuses what wouldn't give one.
void require_acceptable(const ComparisonResult& gate, const std::vector<AcceptedSlowdown>& slowdowns) {
  const Conclusion& conclusion = gate.session.conclusion;
  if (conclusion.self_check == SelfCheck::failed)
    throw Error(Exit::usage,
                "the last gate's self-check failed, so its figures may be wrong; run swarmperf gate again");
  if (slowdowns.empty() || conclusion.result == Result::passed || conclusion.result == Result::accepted) {
    throw Error(Exit::usage, fmt::format("the last gate of this change (#{}) has no slowdown left to accept: \"{}\"; "
                                         "after an edit, run swarmperf gate again",
                                         gate.session.id, conclusion.headline));
  }
  if (parse_session_details(gate.session).blocking.allows_accept && screens::are_refs(gate)) return;
  std::string advice = screens::are_refs(gate)
                           ? "the base doesn't let a change accept its own slowdown; first merge allow_accept = "
                             "true under [gate] in bench.toml"
                           : "the last gate didn't compare two commits; run swarmperf gate without builds or commands";
  for (const screens::NextStep& step : screens::acceptance_steps(gate, gate.verdicts, false)) {
    if (step.command.starts_with("swarmperf")) advice += ", or first merge what this writes: " + step.command;
  }
  throw Error(Exit::usage, advice);
}

// Takes the slowdowns and the base from the last gate.
AcceptedFile measured_slowdowns(const Options& o) {
  const ComparisonResult gate = last_gate(store_path(o.common), !o.benchmarks.empty());
  AcceptedFile file{.base = gate.base.commit};
  const std::vector<AcceptedSlowdown> measured = screens::slowdowns_to_accept(gate, gate.verdicts, file.base);
  if (o.benchmarks.empty()) {
    require_acceptable(gate, measured);
    file.slowdowns = screens::with_one_entry_per_family(measured, gate.verdicts);
    if (gate.session.conclusion.result == Result::not_run)
      fmt::print(stderr, "swarmperf: warning: a benchmark also didn't run, which can't be accepted\n");
  }
  for (std::size_t i = 0; i < o.benchmarks.size(); ++i) {
    std::vector<AcceptedSlowdown> named;
    const bool is_exact = is_exact_name(o, i);
    for (const AcceptedSlowdown& entry : measured) {
      if (name_matches(o.benchmarks[i], is_exact, entry.benchmark) &&
          glob_matches(value_for(o.metrics, i), entry.metric) && glob_matches(value_for(o.lanes, i), entry.platform))
        named.push_back(entry);
    }
    if (named.empty())
      throw Error(Exit::usage, o.benchmarks[i] +
                                   " doesn't fail the newest gate of this database; copy the command that the failing "
                                   "gate printed, or give the size: --limit 12%");
    const bool names_whole_families = std::ranges::all_of(named, [&](const AcceptedSlowdown& entry) {
      return glob_matches(o.benchmarks[i], family_pattern(entry.benchmark));
    });
    file.slowdowns.append_range(names_whole_families ? screens::with_one_entry_per_family(named, gate.verdicts)
                                                     : named);
  }
  return file;
}

// A hash needn't be in this clone, because CI may have compared with a commit that wasn't fetched yet.
std::string base_commit(const Options& o) {
  if (is_hash(o.base)) return o.base;
  Repository repository = repository_here(store_path(o.common));
  return repository.resolve(o.base.empty() ? repository.default_base().ref : o.base).commit;
}

Exit accept_this_change(const Options& o, const std::string& project) {
  if (o.is_removal || !o.until.empty() || !o.owner.empty())
    throw Error(Exit::usage, "--this-change has no --removed, --until or --owner; leave them out");
  AcceptedFile file = o.limits.empty() ? measured_slowdowns(o) : AcceptedFile();
  if (file.base.empty() || !o.base.empty()) file.base = base_commit(o);
  for (std::size_t i = 0; i < o.benchmarks.size() && !o.limits.empty(); ++i) {
    file.slowdowns.push_back({o.benchmarks[i], value_for(o.lanes, i, "*"), value_for(o.metrics, i, "time"),
                              parse_slowdown_limit(value_for(o.limits, i), "--limit")});
    file.slowdowns.back().is_exact = is_exact_name(o, i);
  }
  nlohmann::json entries = nlohmann::json::array();
  std::string summary;
  for (AcceptedSlowdown& s : file.slowdowns) {
    s.reason = o.reason;
    entries.push_back({{"benchmarks", s.benchmark},
                       {"lane", s.platform},
                       {"metric", s.metric},
                       {"limit", s.limit.fraction},
                       {"amount", s.limit.amount},
                       {"reason", s.reason}});
    summary += visible(fmt::format("{} on {}: up to {} in {}", s.benchmark, s.platform, slowdown_limit_text(s.limit),
                                   s.metric)) +
               "\n";
  }
  const std::string path = write_accepted_file(project, file);
  if (!o.limits.empty()) warn_about_unknown_benchmarks(o.benchmarks, o.common);
  if (git("check-ignore --quiet " + harness::quoted(path), project).exit == 0)
    fmt::print(stderr, "swarmperf: warning: git ignores this file; add it anyway: git add --force {}\n", visible(path));
  fmt::print("{}", o.common.json ? json_text({{"schema", 1}, {"file", project + "/" + path}, {"results", entries}})
                                 : summary + "wrote " + visible(path) + "; commit it with your change\n");
  return Exit::ok;
}

Exit accept(const Options& o) {
  const bool has_details =
      o.is_removal || !(o.until + o.owner).empty() || o.limits.size() + o.metrics.size() + o.lanes.size() > 0;
  if (o.benchmarks.empty() && has_details)
    throw Error(
        Exit::usage,
        "these options need the names of benchmarks; to accept all that the last gate found, only give --reason");
  for (const std::size_t given : {o.limits.size(), o.metrics.size(), o.lanes.size()}) {
    if (given > 1 && given != o.benchmarks.size())
      throw Error(Exit::usage, "give --limit, --metric and --platforms once, or once for each benchmark");
  }
  if (o.reason.empty()) throw Error(Exit::usage, "no reason was given: --reason 'bounds checks, issue 118'");
  if (o.reason == placeholder_reason)
    fmt::print(stderr, "swarmperf: warning: WHY isn't a reason; run this again with your own\n");
  if (o.is_removal && !o.limits.empty()) throw Error(Exit::usage, "a removal has no --limit; leave out one of them");
  const std::string project = find_project(".");
  if (project.empty())
    throw Error(
        Exit::usage,
        "accepted slowdowns are kept next to bench.toml, and no bench.toml was found here or in a parent folder; "
        "create one: swarmperf init");
  if (o.is_for_this_change || o.benchmarks.empty()) return accept_this_change(o, project);
  if (!o.metrics.empty() || !o.base.empty()) throw Error(Exit::usage, "--metric and --base need --this-change");
  Acknowledgement entry;
  entry.is_removal = o.is_removal;
  entry.reason = o.reason;
  entry.owner = o.owner.empty() ? default_owner() : o.owner;
  entry.until =
      o.until.empty() ? Date(std::chrono::sys_days(today()) + std::chrono::days(default_days)) : parse_date(o.until);
  const std::string path = project + "/" + acknowledgements_path;
  std::string text = limited_file(path).value_or("");
  if (!text.empty() && text.back() != '\n') text += '\n';
  const std::unique_ptr<Store> store =
      o.limits.empty() && !o.is_removal ? open_sqlite(store_path(o.common), Access::read) : nullptr;
  nlohmann::json entries_json = nlohmann::json::array();
  std::string summary;
  for (std::size_t i = 0; i < o.benchmarks.size(); ++i) {
    const std::string& benchmark = entry.benchmarks = o.benchmarks[i];
    entry.lane = value_for(o.lanes, i);
    entry.is_exact = is_exact_name(o, i);
    if (!o.is_removal)
      entry.limit = store ? measured_limit(entry, *store) : parse_share(value_for(o.limits, i), "--limit");
    text += (text.empty() ? "" : "\n") + entry_text(entry);
    entries_json.push_back({{"benchmarks", benchmark},
                            {"lane", entry.lane},
                            {"reason", entry.reason},
                            {"owner", entry.owner},
                            {"limit", entry.limit},
                            {"removed", entry.is_removal},
                            {"until", date_text(entry.until)}});
    summary += fmt::format("{} may be {} until {}; owner: {}\n", visible(benchmark),
                           o.is_removal ? "removed" : fmt::format("up to {:g} % slower", 100 * entry.limit),
                           date_text(entry.until), visible(entry.owner));
  }
  // Validates the whole file, because an earlier mistake in it would fail the next gate.
  parse_acknowledgements(text, path);
  std::error_code ignored;  // write_file() reports the failure
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  write_file(path, text);
  if (!store) warn_about_unknown_benchmarks(o.benchmarks, o.common);
  if (o.common.json) {
    fmt::print("{}", json_text({{"schema", 1}, {"file", path}, {"results", entries_json}}));
    return Exit::ok;
  }
  fmt::print(
      "{}wrote {}; commit this file and merge it first, then rebase your branch; to accept it in the change itself, "
      "leave out the names\n",
      summary, acknowledgements_path);
  return Exit::ok;
}

VERB("accept", "Accept a slowdown that is intended", [](App app) {
  auto options = std::make_shared<Options>();
  app.add_option("benchmarks", options->benchmarks,
                 "names of the benchmarks, or patterns such as 'BM_Parse*' (default: all that the last gate of this "
                 "change found, each with its own limit)");
  app.add_option("--reason", options->reason, "why it may be slower, such as 'bounds checks, issue 118'").required();
  app.add_option("--owner", options->owner, "person who looks after the slowdown (default: your name in git)");
  app.add_option("--limit", options->limits,
                 "largest accepted slowdown, such as 12%; once, or for each name (default: a little more than was last "
                 "measured)")
      .repeatable();
  app.add_flag("--this-change", options->is_for_this_change,
               "with names: write a file in baselines/accepted/ that only counts for the change that adds it, as the "
               "form without names does");
  app.add_option("--metric", options->metrics, "with --this-change: the metric that may be worse (default: time)")
      .repeatable();
  app.add_option("--base", options->base,
                 "with --this-change: the commit that it's slower than (default: as for gate)");
  app.add_flag("--exact", options->is_exact,
               "* and ? are part of the names (default: only if a stored benchmark has such a name)");
  app.add_flag("--removed", options->is_removal, "accept that they are removed, instead of slower");
  app.add_option("--until", options->until,
                 "last day on which it is accepted, such as 2027-03-31 (default: in 90 days)");
  app.add_option("--platforms", options->lanes, "only on this platform, such as native/* (default: all)").repeatable();
  options->common.add_store(app);
  app.add_flag("--json", options->common.json, "print the new entries as JSON");
  return [options] { return accept(*options); };
});

}  // namespace
}  // namespace cli::accept_verb
