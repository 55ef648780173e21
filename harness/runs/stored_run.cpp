#include "harness/runs/stored_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "harness/formats/format.h"
#include "harness/git/commits.h"
#include "harness/process/machine/machine.h"
#include "harness/runs/blessed.h"
#include "harness/runs/failed_runs.h"
#include "harness/runs/same_machine.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// If the file has several sessions, this returns the newest one that measured anything.
StoredRun from_file(const std::string& path) {
  std::vector<Record> records;
  try {
    records = read_records(path, "");
  } catch (const BadFormat& error) {
    throw Error(Exit::usage, fmt::format("cannot read {}: {}", path, error.what()));
  }
  const auto succeeded = [](const Launch& l) { return l.failure.empty(); };
  std::string failure_list;
  for (const Record& record : records) {
    for (const Finding& f : failed_runs(record.launches)) failure_list += "; " + f.subject + ": " + f.text;
  }
  std::erase_if(records, [&](const Record& r) {
    return std::none_of(r.launches.begin(), r.launches.end(), succeeded) || r.session.kind == SessionKind::confirm;
  });
  const auto newest = std::max_element(records.begin(), records.end(), [](const Record& a, const Record& b) {
    return a.session.started_ns < b.session.started_ns;
  });
  if (newest == records.end())
    throw Error(Exit::usage, fmt::format("cannot use {}: it has no successful run{}", path, failure_list));
  StoredRun run;
  run.label = path;
  if (records.size() > 1) run.label += fmt::format(", the newest of {} sessions in it", records.size());
  run.commit = newest->session.head ? newest->session.head->commit : "";
  run.conditions = newest->session.machine.details;
  if (newest->session.head) run.packages = packages_of(*newest->session.head);
  const std::string& machine = newest->session.machine.machine_class;
  if (!machine.starts_with("unknown")) run.machine_class = machine;  // few formats record the machine
  run.started_ns = newest->session.started_ns;
  run.launches = std::move(newest->launches);
  run.findings = std::move(newest->findings);
  run.from_file = true;
  return run;
}

// Finds a run by a hash prefix of at least git's minimum length. Runs on this machine are preferred.
const Session* newest_of_commit(const std::vector<Session>& runs, const std::string& hash) {
  constexpr std::size_t min_hash_length = 4;
  if (hash.size() < min_hash_length || hash.find_first_not_of("0123456789abcdef") != std::string::npos) return nullptr;
  const std::string current_machine = this_machine().machine_class;
  const Session* found = nullptr;
  for (const Session& run : runs) {
    if (!run.head || run.head->dirty || !run.head->commit.starts_with(hash)) continue;
    if (found == nullptr || run.machine.machine_class == current_machine ||
        found->machine.machine_class != current_machine)
      found = &run;
  }
  return found;
}

// Returns the run before the newest one, preferably from the same kind of machine, so that the two are comparable.
const Session& before_newest(const std::vector<Session>& runs) {
  const auto same_machine = std::find_if(runs.rbegin() + 1, runs.rend(), [&](const Session& s) {
    return without_clock_rate(s.machine.machine_class) == without_clock_rate(runs.back().machine.machine_class);
  });
  return same_machine == runs.rend() ? runs[runs.size() - 2] : *same_machine;
}

}  // namespace

StoredRun find_run(const std::string& db, const std::string& name) {
  std::error_code ignored_error;
  if (name == "-" || (!name.starts_with("@") && std::filesystem::exists(name, ignored_error))) return from_file(name);
  if (name == "@blessed") return blessed_run(this_machine().machine_class);
  const auto store = open_sqlite(db, Access::read);
  std::vector<Session> runs = store->sessions();
  std::erase_if(runs, [](const Session& s) { return s.kind != SessionKind::run && s.kind != SessionKind::import; });
  const std::string available =
      runs.empty() ? "there is none yet; measure one: swarmperf run"
                   : fmt::format("the last is #{}; list them: swarmperf log", runs.back().id, runs.size());
  if (name == "@last" || name == "@prev") {
    if (runs.size() < (name == "@last" ? 1 : 2))
      throw Error(Exit::usage, fmt::format("{}: this run does not exist; {}", name, available));
    return stored_run(*store, name == "@last" ? runs.back() : before_newest(runs));
  }
  if (name == "@last-good") {  // skips the newest run, which is the other side of the comparison
    const std::vector<Session> good = last_good(*store, this_machine().machine_class, 2);
    for (const Session& session : good) {
      if (session.id != runs.back().id) return stored_run(*store, session);
    }
    throw Error(Exit::usage,
                "@last-good: no earlier run on this machine is complete and older than all open regressions; see "
                "swarmperf baseline last-good");
  }
  const std::string id = name.starts_with("#") ? name.substr(1) : name;
  for (const Session& session : runs) {
    const bool by_uuid = id.size() >= 6 && session.uuid.starts_with(id);
    if (std::to_string(session.id) == id || by_uuid) return stored_run(*store, session);
  }
  if (const Session* session = newest_of_commit(runs, name)) return stored_run(*store, *session);
  if (const Named commit = named_commit(".", name); !commit.id.empty() && !name.starts_with("-")) {
    if (const Session* session = newest_of_commit(runs, commit.id)) return stored_run(*store, *session);
    throw Error(Exit::usage,
                fmt::format("commit '{0}' was not measured yet; measure it: swarmperf backfill {0}", name));
  }
  throw Error(Exit::usage, fmt::format("'{}' is not a stored run, a measured commit or a file; {}", name, available));
}

}  // namespace harness
