// export: stored sessions as files of other tools, or exactly as they are in our own JSON.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>

#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/formats/format.h"
#include "harness/pairing/process_launcher.h"
#include "harness/process/starting/interrupt.h"
#include "harness/runs/history_branch.h"
#include "harness/store/exported_code_hashes.h"
#include "harness/store/journal.h"
#include "harness/store/json_columns.h"
#include "harness/store/store.h"
#include "harness/text/command_line.h"
#include "harness/text/file_writer.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/versions/benchmark_selection.h"

namespace cli::export_verb {
namespace {

using namespace harness;

struct Options {
  Common common;
  std::vector<std::string> sessions;
  std::string format = "json", out;
  bool all = false;
};

const Session& find_session(const std::vector<Session>& sessions, const std::string& name) {
  const std::string id = name.starts_with("#") ? name.substr(1) : name;
  const Session* newest = nullptr;
  for (const Session& s : sessions) {
    if (s.kind != SessionKind::confirm) newest = &s;
    if (std::to_string(s.id) == id || (id.size() >= 6 && s.uuid.starts_with(id))) return s;
  }
  if (newest == nullptr)
    throw Error(Exit::usage, "nothing to export: the database has no session; measure first: swarmperf run");
  if (name == "@last") return *newest;
  throw Error(Exit::usage,
              fmt::format("session '{}' does not exist; the last is #{}; list them: swarmperf log", name, newest->id));
}

// The sessions wanted, each followed by those that confirm it.
std::vector<Session> chosen(const std::vector<Session>& sessions, const Options& options) {
  if (options.all) return sessions;
  std::vector<std::string> names = options.sessions;
  if (names.empty()) names = {"@last"};
  std::vector<Session> found;
  for (const std::string& name : names) {
    const Session& session = find_session(sessions, name);
    found.push_back(session);
    for (std::size_t i = found.size() - 1; i < found.size(); ++i) {  // A step of bisect has a confirmation, too.
      std::copy_if(sessions.begin(), sessions.end(), std::back_inserter(found),
                   [parent = found[i].id](const Session& s) { return s.parent == parent; });
    }
  }
  return found;
}

// The store does not keep where a benchmark is declared; the project's suites say it, where they are built.
void find_sources(std::vector<Record>& records) {
  const std::string project = find_project(".");
  if (project.empty()) {
    fmt::print(stderr, "export: no bench.toml here, so the results have no file and line\n");
    return;
  }
  try {
    ProcessLauncher launcher;
    const auto arms = arms_of(launcher, read_config(project)->suites, {});
    for (Record& record : records) {
      for (Verdict& verdict : record.verdicts) verdict.source = source_of(verdict, arms, {});
    }
  } catch (const Error& error) {
    fmt::print(stderr, "export: the results have no file and line: {}\n", error.what());
  }
}

// Gives the records of sessions one after the other.
class Reader {
 public:
  Reader(Store& store, std::vector<Session> all, bool with_code)
      : store_(store), all_(std::move(all)), with_code_(with_code) {}

  const std::vector<Session>& sessions() const { return all_; }

  Record record_of(const Session& session) {
    throw_if_interrupted();
    Record record;
    record.session = session;
    for (const Session& s : all_) {
      if (session.parent == s.id) record.parent_uuid = s.uuid;
    }
    record.launches = store_.launches(session.id);
    ComparisonResult result = store_.load(session);
    record.outcome = json_column<ComparisonOutcome>(result);
    record.verdicts = std::move(result.verdicts);
    record.findings = std::move(result.findings);
    carry_code(record.session.base);
    carry_code(record.session.head);
    return record;
  }

 private:
  void carry_code(std::optional<Build>& build) {
    if (with_code_ && build && carrying_.insert(build->key).second)
      embed_code_hashes(build->details, code_history(store_.history()).code_of(build->key));
  }

  Store& store_;
  const std::vector<Session> all_;
  const bool with_code_;
  std::set<std::string> carrying_;  // builds: each says once in a file what benchmarks run in it
};

// People take --all for a backup, but a file of sessions has no place for what covers several of them.
void name_what_is_left_out(Store& store) {
  const std::pair<std::size_t, const char*> counts[] = {
      {open_journal(store.path(), Access::read)->ideas().size(), "idea"},
      {store.history().regressions().size(), "regression"},
      {store.history().change_points().size(), "change point"},
      {store.history().scorecards().size(), "scorecard"}};
  std::vector<std::string> parts;
  for (const auto& [count, what] : counts) {
    if (count > 0) parts.push_back(number_of(count, what));
  }
  if (parts.empty()) return;
  fmt::print(stderr, "export: only sessions are written, so this leaves out {}; for a complete backup: {}\n",
             fmt::join(parts, ", "), visible(command_line({"swarmperf", "db", "copy", store.path(), "backup.db"})));
}

constexpr std::string_view history_format = "history";

Exit export_history(const Options& options) {
  if (options.out.empty() || !options.sessions.empty())
    throw Error(Exit::usage,
                "--format history writes all new runs into a folder: swarmperf export --format history --out FOLDER");
  fmt::print("wrote {} that the branch {} lacks into {}\n",
             number_of(write_new_run_files(store_path(options.common), options.out), "run"), history_branch,
             options.out);
  return Exit::ok;
}

Exit export_sessions(const Options& options) {
  if (options.format == history_format) return export_history(options);
  const ExportFormat* format = nullptr;
  try {
    format = &export_format(options.format);
  } catch (const BadFormat& error) {
    throw Error(Exit::usage, error.what());
  }
  const auto store = open_sqlite(store_path(options.common), Access::read);
  Reader reader(*store, store->sessions(), options.format == "json");
  const std::vector<Session> wanted = chosen(reader.sessions(), options);
  std::optional<FileWriter> file;
  if (!options.out.empty()) file.emplace(options.out);
  const auto put = [&](const std::string& text) { file ? file->add(text) : fmt::print("{}", text); };
  if (format->pieces) {
    // A history may be larger than the memory.
    put(format->pieces->begin);
    for (const Session& session : wanted) {
      if (&session != &wanted.front()) put(format->pieces->between);
      put(format->pieces->one(reader.record_of(session)));
    }
    put(format->pieces->end);
  } else {
    std::vector<Record> records;
    for (const Session& session : wanted) records.push_back(reader.record_of(session));
    // Only results that stand in code are placed in it, and asking the suites takes a moment.
    const bool verdicts =
        std::any_of(records.begin(), records.end(), [](const Record& r) { return !r.verdicts.empty(); });
    if (verdicts && (options.format == "sarif" || options.format == "junit")) find_sources(records);
    put(format->write(records));
  }
  if (file) file->done();
  if (options.all && options.format == "json") name_what_is_left_out(*store);
  return Exit::ok;
}

std::string format_help() {
  std::string text;
  for (const ExportFormat& format : export_formats())
    text += (text.empty() ? "" : "; ") + format.name + ": " + format.what;
  return fmt::format("{}; {}: a folder with the runs that the branch {} lacks", text, history_format, history_branch);
}

VERB("export", "Write results for other tools", [](App app) {
  auto options = std::make_shared<Options>();
  app.add_option("sessions", options->sessions, "sessions to write: @last, numbers or uuids (default: @last)");
  app.add_option("--format", options->format, format_help() + " (default: json)");
  app.add_option("-o,--out", options->out, "file to write (default: standard output)");
  app.add_flag("--all", options->all, "write all sessions; for a backup with ideas and regressions, use db copy");
  options->common.add_store(app);
  return [options] { return export_sessions(*options); };
});

}  // namespace
}  // namespace cli::export_verb
