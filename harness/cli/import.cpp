// import: files of other tools, and our own, into the store: all sessions of all files, or nothing.
#include <fmt/format.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

#include "harness/builds/stale_program.h"
#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/input_file.h"
#include "harness/git/commit_names.h"
#include "harness/git/commits.h"
#include "harness/git/git.h"
#include "harness/model/notices.h"
#include "harness/process/starting/shell.h"
#include "harness/runs/combine_runs.h"
#include "harness/runs/conditions.h"
#include "harness/runs/configuration.h"
#include "harness/runs/failed_runs.h"
#include "harness/runs/import_sources.h"
#include "harness/runs/known_names.h"
#include "harness/store/bulk.h"
#include "harness/support/hash_text.h"
#include "harness/support/secrets.h"
#include "harness/text/benchmark_packages.h"
#include "harness/text/json.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/text.h"

namespace cli::import_verb {
namespace {

using namespace harness;
namespace fs = std::filesystem;

// What is measured is what a session is: the same file twice is the same sessions, a grown history only adds, and a
// file whose unit or direction was corrected says something else.
std::string identity_of(const Record& record) {
  XXH3_state_t* state = XXH3_createState();
  XXH3_128bits_reset(state);
  const auto feed = [&](const std::string& text) { XXH3_128bits_update(state, text.data(), text.size() + 1); };
  const Session& s = record.session;
  feed(s.machine.machine_class);
  feed(s.head ? s.head->commit : "");
  feed(std::to_string(s.started_ns));
  for (const Launch& launch : record.launches) {
    feed(launch.side + "\n" + launch.lane + "\n" + launch.impl + "\n" + launch.failure + std::to_string(launch.round));
    for (const Sample& sample : launch.samples) {
      const Series& is = sample.series;
      for (const std::string& part : {is.benchmark, is.metric, is.unit, is.kind.text(), is.better.text(), is.clock})
        feed(part);
      feed(fmt::format("{} {}", is.version, is.primary));
      XXH3_128bits_update(state, sample.values.data(), sample.values.size() * sizeof(double));
    }
  }
  const XXH128_hash_t hash = XXH3_128bits_digest(state);
  XXH3_freeState(state);
  return hash_text(hash);
}

std::string short_hash(const std::string& text) {
  return fmt::format("{:016x}", XXH3_64bits(text.data(), text.size()));
}

// What the command line says of the build that was measured.
struct Measured {
  std::string label, commit;
  std::optional<std::int64_t> commit_time_s;  // by it points stand in order
};

Measured measured_by(const std::string& label, const std::string& commit, const std::string& time) {
  Measured measured{label, commit, std::nullopt};
  if (!time.empty()) {
    const auto ns = parse_time(time);
    if (!ns)
      throw Error(Exit::usage, fmt::format("--commit-time {}: not a time; write it as 2026-11-22T10:00:00Z", time));
    measured.commit_time_s = *ns / 1'000'000'000;
  }
  if (commit.empty() && !time.empty()) throw Error(Exit::usage, "--commit-time needs --commit; give both");
  if (commit.empty() || git("rev-parse --git-dir", "").exit != 0) return measured;
  const Named named = named_commit("", commit);
  if (named.id.empty())
    throw Error(Exit::usage, fmt::format("--commit {}: not found in this repository; for a commit of another "
                                         "repository, run import outside this one",
                                         commit));
  measured.commit = named.id;
  if (!measured.commit_time_s) measured.commit_time_s = named.time_s;
  return measured;
}

void rename_benchmarks(Record& record, const KnownNames& known) {
  Packages packages = packages_of(*record.session.head);
  known.rename(record.launches, packages);
  if (!packages.empty()) store_packages(*record.session.head, packages);
}

void mask_strings(nlohmann::json& value) {
  if (value.is_string()) value = masked(value.get<std::string>());
  if (!value.is_structured()) return;
  for (nlohmann::json& member : value) mask_strings(member);
}

std::string masked_json(const std::string& text) {
  nlohmann::json value = nlohmann::json::parse(text, nullptr, false);
  if (value.is_discarded()) return text;
  mask_strings(value);
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// Other tools store errors, and describe the machine with their command line or the JVM's options.
void mask_secrets(Record& record) {
  for (Launch& launch : record.launches) launch.failure = masked(launch.failure);
  for (Finding& finding : record.findings) {
    finding.text = masked(finding.text);
    finding.facts = masked_json(finding.facts);
  }
  record.session.machine.details = masked_json(record.session.machine.details);
}

// What a foreign file does not say, and a session has to have.
void complete(Record& record, const std::string& path, const Measured& measured) {
  Session& s = record.session;
  if (!s.uuid.empty()) {  // our own, and whole
    if (!(measured.label + measured.commit).empty())
      throw Error(Exit::usage, fmt::format("--label and --commit are for files of other tools; {} was written by "
                                           "swarmperf and has both; leave them out",
                                           path));
    return;
  }
  if (!measured.label.empty()) s.head->label = measured.label;
  if (!measured.commit.empty()) {
    s.head->commit = measured.commit;
    s.head->commit_time_s = measured.commit_time_s;
    s.head->details = with_commit_name(s.head->details, "", measured.commit);
  }
  if (!named_configuration().empty()) s.details = with_configuration(s.details, named_configuration());
  s.uuid = identity_of(record);
  mask_secrets(record);  // An earlier version's import of this file has the same uuid.
  if (s.started_ns == 0 && is_input_stream(path)) {
    s.started_ns = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
  } else if (s.started_ns == 0) {
    s.started_ns = changed_ns(path);
    record.findings.push_back(notices::time_of_file(""));
  }
  s.ended_ns = s.started_ns;
  s.tool = SWARMPERF_VERSION;
  s.process = getpid();
  s.machine.fingerprint = "import-" + short_hash(s.machine.machine_class + s.machine.details);
  for (std::optional<Build>* build : {&s.base, &s.head}) {
    if (!*build) continue;
    Build& b = **build;
    b.key = "import-" + short_hash(b.label + "\n" + b.commit + "\n" + (b.commit.empty() ? s.uuid : ""));
  }
}

// Benchmarks go on under the name that the database has for them, though another package has one of that name now.
void name_as_stored(Store* store, std::vector<Record>& records) {
  if (store == nullptr) return;
  KnownNames known;
  for (const StoredSeries& stored : store->history().series()) known.add(stored.series.benchmark);
  for (const Session& session : store->sessions()) {
    if (session.head) known.add(packages_of(*session.head));
  }
  for (Record& record : records) {
    if (record.session.uuid.empty()) rename_benchmarks(record, known);
  }
}

// Files that are imported under one label or commit are of one build: each adds launches to its session.
void merge(Record& into, Record more) {
  KnownNames known;
  known.add(into.launches);
  known.add(packages_of(*into.session.head));
  rename_benchmarks(more, known);
  Packages packages = packages_of(*into.session.head);
  packages.merge(packages_of(*more.session.head));
  store_packages(*into.session.head, packages);
  add_launches(into.launches, std::move(more.launches));
  std::move(more.findings.begin(), more.findings.end(), std::back_inserter(into.findings));
  const std::string &was = into.session.machine.machine_class, &is = more.session.machine.machine_class;
  if (was != is) into.findings.push_back(notices::two_machines("", was, is));
  for (const ConditionDifference& one : other_conditions(into.session.machine.details, more.session.machine.details))
    into.findings.push_back(notices::mixed_conditions("", one.what, one.base, one.head));
}

struct Options {
  Common common;
  std::vector<std::string> files;
  std::string format, label, commit, commit_time;
};

std::vector<Record> read_all(const Options& options) {
  const Measured measured = measured_by(options.label, options.commit, options.commit_time);
  std::vector<Record> records;
  std::vector<std::string> paths;  // of each record
  const bool one_build = !(options.label + options.commit).empty() && options.files.size() > 1;
  for (const std::string& file : options.files) {
    try {
      std::vector<Record> read = read_records(file, options.format);
      const bool foreign = read.size() == 1 && read[0].session.uuid.empty();
      if (one_build && foreign && records.size() == 1 && records[0].session.uuid.empty()) {
        merge(records[0], std::move(read[0]));
        continue;
      }
      paths.resize(paths.size() + read.size(), file);
      std::move(read.begin(), read.end(), std::back_inserter(records));
    } catch (const BadFormat& error) {
      throw Error(Exit::usage, fmt::format("cannot read {}: {}; nothing was imported", file, error.what()));
    }
  }
  const std::string db = store_path_allowing_empty(options.common);
  const auto is_foreign = [](const Record& record) { return record.session.uuid.empty(); };
  std::error_code ignored;
  // The file may still be empty, and only a writer creates the tables.
  const std::unique_ptr<Store> store =
      std::ranges::any_of(records, is_foreign) && fs::exists(db, ignored) ? open_sqlite(db, Access::write) : nullptr;
  name_as_stored(store.get(), records);
  for (std::size_t begin = 0, end = 0; begin < records.size(); begin = end) {
    const bool needs_source = is_foreign(records[begin]);
    for (; end < records.size() && paths[end] == paths[begin]; ++end) complete(records[end], paths[end], measured);
    if (needs_source)
      separate_sources(std::span(records).subspan(begin, end - begin), paths[begin], std::span(records).first(begin),
                       store.get());
  }
  if (records.size() > 1 && !(options.label + options.commit).empty())
    throw Error(Exit::usage,
                fmt::format("--label and --commit describe one session, but the files hold {}; import them one by one",
                            records.size()));
  return records;
}

constexpr std::size_t most_findings = 30;  // on a screen

// Of all sessions; what several of them say is said once.
std::vector<Finding> findings_of(const std::vector<Record>& records) {
  std::vector<Finding> all;
  std::set<std::tuple<std::string, std::string, std::string>> said;
  for (const Record& record : records) {
    if (records.size() > 1 && record.session.kind != SessionKind::import) continue;  // it said so when it was measured
    std::vector<Finding> some = failed_runs(record.launches);
    some.insert(some.end(), record.findings.begin(), record.findings.end());
    for (Finding& finding : some) {
      if (said.emplace(finding.code, finding.subject, finding.text).second) all.push_back(std::move(finding));
    }
  }
  return all;
}

Exit import_files(const Options& options) {
  const std::vector<Record> records = read_all(options);
  const std::string db = writable_store_path(options.common);
  const std::vector<BulkAdded> added = add_records(db, records);
  std::size_t fresh = 0, launches = 0, values = 0, failed = 0;
  for (std::size_t i = 0; i < added.size(); ++i) {
    if (!added[i].fresh) continue;
    ++fresh;
    launches += records[i].launches.size();
    for (const Launch& launch : records[i].launches) {
      failed += !launch.failure.empty();
      for (const Sample& sample : launch.samples) values += sample.values.size();
    }
  }
  if (options.common.json) {
    nlohmann::json out = {{"schema", 1}, {"results", nlohmann::json::array()}, {"findings", nlohmann::json::array()}};
    for (std::size_t i = 0; i < added.size(); ++i) {
      out["results"].push_back({{"session", added[i].id},
                                {"uuid", records[i].session.uuid},
                                {"fresh", added[i].fresh},
                                {"launches", records[i].launches.size()}});
    }
    out["findings"] = json_of(findings_of(records));
    fmt::print("{}", json_text(out));
    return Exit::ok;
  }
  fmt::print("{}, {}, {}{} into {}\n", number_of(fresh, "session"), number_of(launches, "process"),
             number_of(values, "value"), failed == 0 ? "" : fmt::format(", {} failed", failed), db);
  if (fresh < added.size())
    fmt::print("{} already in the database\n", added.size() - fresh == 1 && added.size() == 1
                                                   ? fmt::format("session #{} is", added[0].id)
                                                   : fmt::format("{} were", added.size() - fresh));
  const std::vector<Finding> findings = findings_of(records);
  for (std::size_t i = 0; i < std::min(findings.size(), most_findings); ++i) {
    const Finding& f = findings[i];
    fmt::print("{}", finding_line(f));
  }
  if (findings.size() > most_findings)
    fmt::print("and {} more; list them all with --json\n", findings.size() - most_findings);
  return Exit::ok;
}

std::string format_help() {
  std::string text = "format of the files (default: detected):";
  for (const ImportFormat& format : import_formats()) text += " " + format.name;
  return text;
}

VERB("import", "Read results of other benchmark tools", [](App app) {
  auto options = std::make_shared<Options>();
  app.add_option("files", options->files, "result files, - for standard input, or the folder of criterion or asv")
      .required();
  app.add_option("--format", options->format, format_help());
  app.add_option("--label", options->label, "name of the build that was measured");
  app.add_option("--commit", options->commit, "commit that was measured; inside a repository, its time is looked up");
  app.add_option("--commit-time", options->commit_time,
                 "time of the commit, such as 2026-11-22T10:00:00Z (git log --format=%cI prints it)");
  options->common.add_store(app);
  app.add_flag("--json", options->common.json, "print one JSON object");
  return [options] { return import_files(*options); };
});

}  // namespace
}  // namespace cli::import_verb
