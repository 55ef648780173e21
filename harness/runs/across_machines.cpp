#include "harness/runs/across_machines.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/git/commits.h"
#include "harness/process/machine/machine.h"
#include "harness/runs/compare_runs.h"
#include "harness/runs/same_machine.h"

namespace harness {
namespace {

bool is_clean_build_of(const std::optional<Build>& build, const std::string& commit) {
  return build && !build->dirty && build->commit == commit;
}

// Collects results by benchmark, then by kind of machine.
class MachineResultTable {
 public:
  void add(const Series& series, const MachineResult& result) {
    ResultsByMachine& row = rows_[{series.benchmark, machine_independent_key(series)}];
    if (row.said.empty()) row.series = series;
    const auto known = std::find_if(row.said.begin(), row.said.end(),
                                    [&](const MachineResult& m) { return m.machine_class == result.machine_class; });
    if (known == row.said.end()) {
      row.said.push_back(result);
    } else {
      *known = result;
    }
  }
  bool has(const Series& series, const std::string& machine_class) const {
    const auto row = rows_.find({series.benchmark, machine_independent_key(series)});
    return row != rows_.end() && std::any_of(row->second.said.begin(), row->second.said.end(),
                                             [&](const MachineResult& m) { return m.machine_class == machine_class; });
  }
  std::vector<ResultsByMachine> rows() {
    std::vector<ResultsByMachine> out;
    for (auto& [name, row] : rows_) {
      std::sort(row.said.begin(), row.said.end(),
                [](const MachineResult& l, const MachineResult& r) { return l.machine_class < r.machine_class; });
      out.push_back(std::move(row));
    }
    return out;
  }

 private:
  std::map<std::pair<std::string, std::string>, ResultsByMachine> rows_;
};

// Returns the newest run of the commit on each kind of machine.
std::map<std::string, const Session*> newest_runs_by_machine(const std::vector<Session>& sessions,
                                                             const std::string& commit) {
  std::map<std::string, const Session*> out;
  for (const Session& s : sessions) {
    const bool is_run = s.kind == SessionKind::run || s.kind == SessionKind::import;
    if (is_run && s.state != SessionState::running && is_clean_build_of(s.head, commit))
      out[without_clock_rate(s.machine.machine_class)] = &s;
  }
  return out;
}

// Resolves `name` to the newest measured commit that it matches. Returns "" if there is none, or if `name` refers to a
// session.
std::string resolve_measured_commit(const std::vector<Session>& sessions, const std::string& name) {
  constexpr std::size_t min_hash_length = 4, min_uuid_length = 6;
  if (name.size() < min_hash_length && name.find_first_not_of("0123456789") == std::string::npos) return "";
  const auto find = [&](const std::string& hash) {
    for (auto s = sessions.rbegin(); s != sessions.rend(); ++s) {
      for (const std::optional<Build>* build : {&s->head, &s->base}) {
        if (*build && !(*build)->dirty && !(*build)->commit.empty() && (*build)->commit.starts_with(hash))
          return (*build)->commit;
      }
    }
    return std::string();
  };
  const bool is_session = std::any_of(sessions.begin(), sessions.end(), [&](const Session& s) {
    return std::to_string(s.id) == name || (name.size() >= min_uuid_length && s.uuid.starts_with(name));
  });
  if (is_session || name.starts_with('@') || name.starts_with('#') || name.starts_with('-')) return "";
  if (name.size() >= min_hash_length && name.find_first_not_of("0123456789abcdef") == std::string::npos) {
    if (std::string known = find(name); !known.empty()) return known;
  }
  const Named commit = named_commit(".", name);
  return commit.id.empty() ? "" : find(commit.id);
}

}  // namespace

Agreement agreement(const ResultsByMachine& row) {
  std::optional<Shown> first;
  Agreement found = Agreement::unknown;
  for (const MachineResult& m : row.said) {
    const Shown word = m.word == Shown::acknowledged ? Shown::slower : Shown(m.word);
    if (word != Shown::slower && word != Shown::faster && word != Shown::same) continue;
    if (!first) {
      first = word;
    } else if (word != *first) {
      return Agreement::differ;
    } else {
      found = Agreement::agree;
    }
  }
  return found;
}

bool has_several_machines(const std::vector<ResultsByMachine>& rows) {
  std::set<std::string> machines;
  for (const ResultsByMachine& row : rows) {
    for (const MachineResult& m : row.said) machines.insert(m.machine_class);
  }
  return machines.size() > 1;
}

std::string machine_independent_key(const Series& s) {
  return s.benchmark + "\n" + std::to_string(s.version) + "\n" + s.metric + "\n" + s.impl + "\n" + s.lane + "\n" +
         s.clock + "\n" + s.mode.text();
}

std::optional<TwoCommits> two_commits(const std::vector<Session>& sessions, const std::string& base,
                                      const std::string& head) {
  TwoCommits found = {resolve_measured_commit(sessions, base), ""};
  if (!found.base.empty()) found.head = resolve_measured_commit(sessions, head);
  if (found.head.empty() || found.head == found.base) return std::nullopt;
  return found;
}

std::vector<ResultsByMachine> compare_on_each_machine(Store& store, const TwoCommits& commits, const Filter& filter,
                                                      const gate::Tolerance& tolerance) {
  const std::vector<Session> sessions = store.sessions();
  MachineResultTable table;
  // Use each verdict's own machine class, because the shards of a gate may run on different kinds of machines.
  for (const Session& s : sessions) {
    if (s.kind == SessionKind::confirm || s.state != SessionState::done || !is_clean_build_of(s.base, commits.base) ||
        !is_clean_build_of(s.head, commits.head) || s.conclusion.self_check == SelfCheck::failed)
      continue;
    for (const Verdict& v : store.verdicts(s.id)) {
      if (v.verdict == VerdictKind::missing || !filter.matches(v.series.benchmark)) continue;
      table.add(v.series, {v.series.machine_class, shown_as(v), v.change, v.base_median});
    }
  }
  const auto base_runs = newest_runs_by_machine(sessions, commits.base),
             head_runs = newest_runs_by_machine(sessions, commits.head);
  for (const auto& [machine_class, base] : base_runs) {
    const auto head = head_runs.find(machine_class);
    if (head == head_runs.end()) continue;
    const ComparedRuns compared =
        compare_runs(stored_run(store, *base), stored_run(store, *head->second), filter, tolerance);
    for (const ComparedSeries& row : compared.rows) {
      if (!table.has(row.head.series, machine_class))
        table.add(row.head.series, {machine_class, text_of(row.verdict), row.change.estimate, row.base.median});
    }
  }
  return table.rows();
}

std::optional<std::pair<StoredRun, StoredRun>> runs_on_same_machine(Store& store, const TwoCommits& commits) {
  const std::vector<Session> sessions = store.sessions();
  const auto base_runs = newest_runs_by_machine(sessions, commits.base),
             head_runs = newest_runs_by_machine(sessions, commits.head);
  const std::string current_machine = without_clock_rate(this_machine().machine_class);
  const Session *base = nullptr, *head = nullptr;
  for (const auto& [machine_class, run] : base_runs) {
    const auto other = head_runs.find(machine_class);
    if (other == head_runs.end()) continue;
    const bool is_preferred = head == nullptr || machine_class == current_machine;
    if (!is_preferred && other->second->id < head->id) continue;
    base = run;
    head = other->second;
    if (machine_class == current_machine) break;
  }
  if (head == nullptr) return std::nullopt;
  return std::pair(stored_run(store, *base), stored_run(store, *head));
}

}  // namespace harness
