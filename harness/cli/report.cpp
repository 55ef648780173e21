// report: one HTML file that opens offline, from the stored results.
#include <fmt/format.h>

#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/figures.h"
#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/git/commit_names.h"
#include "harness/report/facts.h"
#include "harness/report/folder_index.h"
#include "harness/report/html.h"
#include "harness/report/plain_summary.h"
#include "harness/runs/session_origin.h"
#include "harness/store/commit_names.h"
#include "harness/store/readable_file.h"
#include "harness/store/store.h"
#include "harness/text/file_writer.h"
#include "harness/text/json.h"

namespace cli::report_verb {
namespace {

using namespace harness;
namespace fs = std::filesystem;

struct Options {
  Common common;
  std::string out, session, baseline, markdown, figures, index, branch;
};

// Sessions of an earlier version say of a commit no more than its hash. Where the repository here knows better, the
// store learns it; a store that cannot be written stays as it is, and the page shows hashes.
void learn_commits(const std::string& db) {
  std::vector<StoredName> names;
  for (const CommitName& c : commit_names("", unnamed_commits(db))) names.push_back({c.id, c.subject, c.author});
  if (names.empty()) return;
  try {
    name_commits(db, names);
  } catch (const Error&) {
    return;
  }
}

// Other commands accept "#9" for session 9, so this one does, too.
std::string plain_name(const std::string& session) { return session.starts_with('#') ? session.substr(1) : session; }

void mention_newer_session(Store& store, const nlohmann::json& facts) {
  const std::vector<Session> sessions = store.sessions();
  const auto own = page::session_by_name(own_sessions(sessions), ""), newest = page::session_by_name(sessions, "");
  if (!own || !newest || own->id == newest->id || facts["kind"] == "history") return;
  fmt::print(stderr,
             "This is your last session, #{}. For the newest one in the database: swarmperf report --session {}\n",
             own->id, newest->id);
}

Exit write_index(const Options& options) {
  if (!(options.out + options.session + options.baseline + options.markdown + options.figures).empty())
    throw Error(Exit::usage, "--index only lists existing reports; leave out the other options");
  const fs::path folder = fs::absolute(options.index);
  if (!fs::is_directory(folder)) throw Error(Exit::usage, fmt::format("--index {}: no such folder", options.index));
  const std::string out = (folder / page::index_name).string();
  if (page::is_foreign_file(out))
    throw Error(Exit::usage, fmt::format("{} wasn't written by swarmperf; move it, or name another folder", out));
  write_file(out, page::as_html(page::index_of(folder)));
  fmt::print("{}", options.common.json ? json_text({{"schema", 1}, {"report", out}}) : out + "\n");
  return Exit::ok;
}

// Each figure is a file of its own, so a gate or a profile that ran last doesn't hide those of the history.
nlohmann::json facts_for_figures(Store& store, page::ReportOptions options, const nlohmann::json& newest_page) {
  if (newest_page["kind"] == "history" || newest_page["kind"] == "run") return newest_page;
  nlohmann::json all = newest_page;
  std::vector<Session> sessions = store.sessions();
  std::erase_if(sessions, [](const Session& s) { return s.kind == SessionKind::profile; });
  const std::optional<Session> last = page::session_by_name(sessions, "");
  std::erase_if(sessions, [](const Session& s) {
    return s.base || (s.kind != SessionKind::run && s.kind != SessionKind::import);
  });
  for (const std::optional<Session>& session : {page::session_by_name(sessions, ""), last}) {
    if (!session) continue;
    options.session = std::to_string(session->id);
    all.update(page::facts(store, options));
  }
  return all;
}

Exit report(const Options& options) {
  if (!options.index.empty()) return write_index(options);
  std::string repository = options.common.repository;
  if (repository.starts_with("http://")) {  // A company's own server may have no other address.
    fmt::print(stderr, "swarmperf: the report has no links to commits, because --repository doesn't use https://\n");
    repository.clear();
  }
  if (!repository.empty() && !repository.starts_with("https://"))
    throw Error(Exit::usage,
                fmt::format("--repository '{}': expected an address that begins with https://", repository));
  add_team_history(options.common);
  const std::string db = readable_file(fs::absolute(path_to_show(options.common)).string());
  const auto store = open_sqlite(db, Access::read);  // refuses what is no store of ours, and brings an old one forward
  learn_commits(db);
  const page::ReportOptions wanted{.session = plain_name(options.session),
                                   .baseline = options.baseline == "@last" ? "" : plain_name(options.baseline),
                                   .repository = repository,
                                   .project = find_project("."),
                                   .journal = readable_file(shared_journal(options.common)),
                                   .branch = options.branch};
  const nlohmann::json facts = page::facts(*store, wanted);
  const bool is_default = wanted.session.empty() && wanted.branch.empty();
  if (is_default && !options.common.json) mention_newer_session(*store, facts);
  nlohmann::json written = {{"schema", 1}};
  std::string text;
  const auto write = [&](const char* key, const std::string& path, const std::string& content) {
    const std::string out = fs::absolute(path).string();
    write_file(out, content);
    written[key] = out;
    if (!is_stream(out)) text += out + "\n";
  };
  // Only the files that the user named are written.
  if (!options.out.empty()) write("report", options.out, page::as_html(facts));
  if ((options.out + options.markdown + options.figures).empty()) {
    if (page::is_foreign_file("report.html"))
      throw Error(Exit::usage,
                  "report.html wasn't written by swarmperf, so it wasn't replaced; name another file: swarmperf report "
                  "-o performance.html");
    write("report", "report.html", page::as_html(facts));
  }
  if (!options.markdown.empty()) write("markdown", options.markdown, page::as_markdown(facts));
  if (!options.figures.empty()) {
    const std::string folder = fs::absolute(options.figures).string();
    draw_figures(is_default || (wanted.session == "@last" && wanted.branch.empty())
                     ? facts_for_figures(*store, wanted, facts)
                     : facts,
                 folder);
    written["figures"] = folder;
    text += folder + "\n";
  }
  fmt::print("{}", options.common.json ? json_text(written) : text);
  return Exit::ok;
}

VERB("report", "Write an HTML report that opens offline", [](App app) {
  auto options = std::make_shared<Options>();
  app.add_option("-o,--out", options->out, "file to write (default: report.html)");
  app.add_option("--session", options->session,
                 "session to report: a number, a uuid or @last (default: your last one)");
  app.add_option("--baseline", options->baseline, "earlier session to compare with (default: the run before)");
  app.add_option("--branch", options->branch, "show this branch's history instead of the newest session");
  options->common.add_repository(app);
  app.add_option("--markdown", options->markdown, "also write a summary as Markdown to this file");
  app.add_option("--figures", options->figures,
                 "write figures for papers into this folder, as PDF and SVG; needs Python with matplotlib");
  app.add_option("--index", options->index, "only write an index.html that lists the reports in this folder");
  options->common.add_store(app);
  app.add_flag("--json", options->common.json, "print the path of the report as JSON");
  return [options] {
    page::force_utf8_locale();
    return report(*options);
  };
});

}  // namespace
}  // namespace cli::report_verb
