// accept: records an intended slowdown in baselines/acknowledged.toml, with its owner, limit and expiry date. The
// gate passes once its base contains that entry.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>

#include "harness/cli/verb.h"
#include "harness/config/acknowledgement_toml.h"
#include "harness/config/config.h"
#include "harness/git/git.h"
#include "harness/screens/next_steps.h"
#include "harness/store/store.h"
#include "harness/support/whole_file.h"
#include "harness/text/file_writer.h"
#include "harness/text/json.h"
#include "harness/text/printable_text.h"

namespace cli::accept_verb {
namespace {

using namespace harness;

constexpr int default_days = 90;  // long enough to fix the slowdown, short enough not to forget it

struct Options {
  Common common;
  std::vector<std::string> benchmarks;
  std::string reason, owner, limit, until, lane;
  bool is_removal = false;
};

// Derives the limit from the newest comparison that judged the benchmark.
double measured_limit(const std::string& benchmark, const std::string& lane, Store& store) {
  const std::vector<Session> sessions = store.sessions();
  for (auto s = sessions.rbegin(); s != sessions.rend(); ++s) {
    if (s->kind != SessionKind::gate && s->kind != SessionKind::ab) continue;
    bool is_judged = false;
    std::optional<double> largest;
    for (const Verdict& v : store.verdicts(s->id)) {
      if (!glob_matches(benchmark, v.series.benchmark) || !glob_matches(lane, v.series.lane)) continue;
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

// This is only a warning, because the benchmark may be new, or only measured elsewhere.
void warn_about_unknown_benchmarks(const std::vector<std::string>& benchmarks, const Common& common) {
  std::vector<std::string> stored_names;
  try {
    for (const StoredSeries& stored : open_sqlite(store_path(common), Access::read)->history().series())
      stored_names.push_back(stored.series.benchmark);
  } catch (const Error& error) {
    if (error.exit != Exit::store) throw;
  }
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

Exit accept(const Options& o) {
  if (o.reason.empty()) throw Error(Exit::usage, "no reason was given: --reason 'bounds checks, issue 118'");
  if (o.is_removal && !o.limit.empty()) throw Error(Exit::usage, "a removal has no --limit; leave out one of them");
  const std::string project = find_project(".");
  if (project.empty())
    throw Error(
        Exit::usage,
        "accepted slowdowns are kept next to bench.toml, and no bench.toml was found here or in a parent folder; "
        "create one: swarmperf init");
  Acknowledgement entry;
  entry.lane = o.lane;
  entry.is_removal = o.is_removal;
  entry.reason = o.reason;
  entry.owner = o.owner.empty() ? default_owner() : o.owner;
  entry.until =
      o.until.empty() ? Date(std::chrono::sys_days(today()) + std::chrono::days(default_days)) : parse_date(o.until);
  const std::string path = project + "/" + acknowledgements_path;
  std::string text = whole_file(path).value_or("");
  if (!text.empty() && text.back() != '\n') text += '\n';
  const std::unique_ptr<Store> store =
      o.limit.empty() && !o.is_removal ? open_sqlite(store_path(o.common), Access::read) : nullptr;
  nlohmann::json entries_json = nlohmann::json::array();
  std::string summary;
  for (const std::string& benchmark : o.benchmarks) {
    entry.benchmarks = benchmark;
    if (!o.is_removal)
      entry.limit = store ? measured_limit(benchmark, o.lane, *store) : parse_share(o.limit, "--limit");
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
      "{}wrote {}; commit this file and merge it first, then rebase your branch: a change can't accept its own "
      "slowdown\n",
      summary, acknowledgements_path);
  return Exit::ok;
}

VERB("accept", "Accept a slowdown that is intended", [](App app) {
  auto options = std::make_shared<Options>();
  app.add_option("benchmarks", options->benchmarks, "names of the benchmarks, or patterns such as 'BM_Parse*'")
      .required();
  app.add_option("--reason", options->reason, "why it may be slower, such as 'bounds checks, issue 118'").required();
  app.add_option("--owner", options->owner, "person who looks after the slowdown (default: your name in git)");
  app.add_option(
      "--limit", options->limit,
      "largest slowdown that is accepted, such as 12% (default: what the last comparison found, and a little more)");
  app.add_flag("--removed", options->is_removal, "accept that they are removed, instead of slower");
  app.add_option("--until", options->until,
                 "last day on which it is accepted, such as 2027-03-31 (default: in 90 days)");
  app.add_option("--lanes", options->lane, "only on this platform, such as native/* (default: all)");
  options->common.add_store(app);
  app.add_flag("--json", options->common.json, "print the new entries as JSON");
  return [options] { return accept(*options); };
});

}  // namespace
}  // namespace cli::accept_verb
