// The parts of BranchHistory that keep a line and its regressions together: through a rename, and into the
// next configuration.
#include <algorithm>
#include <limits>
#include <tuple>

#include "harness/config/config.h"
#include "harness/runs/branch_history.h"
#include "harness/support/error.h"

namespace harness {
namespace {

std::vector<Rename> renames_of_project(const std::string& folder) try {
  const std::string project = find_project(folder.empty() ? "." : folder);
  return project.empty() ? std::vector<Rename>()
                         : read_config(project, WithoutSuites::accepted).value_or(Config()).renames;
} catch (const Error&) {
  return {};  // A mistake in bench.toml needn't hide the history.
}

// When a configuration was backfilled, and at which positions of the line.
struct ConfigurationUse {
  std::int64_t first_ns = std::numeric_limits<std::int64_t>::max(), last_ns = 0;
  std::set<std::size_t> positions;

  std::ptrdiff_t commits_beyond(const ConfigurationUse& other) const {
    return std::distance(positions.upper_bound(*other.positions.rbegin()), positions.end());
  }
};

}  // namespace

void BranchHistory::follow_renames(const std::string& folder) {
  const std::vector<Rename> renames = renames_of_project(folder);
  if (renames.empty()) return;
  std::map<std::string, std::vector<StoredSeries>> by_name;
  for (const StoredSeries& s : all_.series()) by_name[s.series.benchmark].push_back(s);
  const auto sessions_of = [&](const std::string& name) {
    std::set<std::int64_t> sessions;
    for (const StoredSeries& s : by_name.at(name)) {
      for (const Point& point : s.series.primary ? all_.points(s.id) : std::vector<Point>())
        sessions.insert(point.session);
    }
    return sessions;
  };
  for (const auto& [name, all] : by_name) {
    std::string last = name;
    std::optional<std::string> next = name;
    for (std::size_t i = 0; i < renames.size() && (next = new_name(renames, *next)); ++i) {
      if (by_name.contains(*next)) last = *next;
    }
    if (last == name || new_names_.contains(last)) continue;
    // If one run has both names, the old one belongs to another benchmark by now.
    const std::set<std::int64_t> later = sessions_of(last);
    if (std::ranges::any_of(sessions_of(name), [&](std::int64_t id) { return later.contains(id); })) continue;
    new_names_[name] = last;
    for (StoredSeries old : all) {
      old.series.benchmark = last;
      const auto same = std::ranges::find(by_name.at(last), old.series, &StoredSeries::series);
      if (same != by_name.at(last).end()) continued_by_[old.id] = same->id;
    }
  }
}

// The database only selects the names that a gate found slower, but a repair may be judged under a later name.
void BranchHistory::follow_renames_of(std::vector<GateVerdict>& verdicts) {
  std::set<std::string> selected, lacking;
  for (const GateVerdict& v : verdicts) selected.insert(v.verdict.series.benchmark);
  for (const std::string& name : selected) {
    for (const std::string& other : names_of(name)) {
      if (!selected.contains(other)) lacking.insert(other);
    }
  }
  for (const Session& s : sessions_) {
    if (lacking.empty() || s.kind != SessionKind::gate || s.conclusion.self_check == SelfCheck::failed) continue;
    for (Verdict& v : store_.verdicts(s.id)) {
      if (lacking.contains(v.series.benchmark)) verdicts.push_back({s.id, 0, std::move(v)});
    }
  }
  for (GateVerdict& v : verdicts) v.verdict.series.benchmark = std::string(current_name(v.verdict.series.benchmark));
}

// A configuration replaces one that ended before it began. The jobs of a matrix overlap in time instead, and one of
// them may be a commit ahead.
void BranchHistory::follow_configurations(const std::vector<Session>& sessions,
                                          std::map<std::int64_t, RunPurpose>& purposes) {
  constexpr std::ptrdiff_t commits_to_replace = 2, commits_to_retire = 20;
  std::map<std::string, ConfigurationUse> uses;
  for (const Session& s : sessions) {
    const auto position = s.head ? line_.position_of(s.head->commit) : std::nullopt;
    if (!position || !purposes.contains(s.id) || purposes.at(s.id).backfill.empty()) continue;
    ConfigurationUse& use = uses[purposes.at(s.id).configuration];
    use.first_ns = std::min(use.first_ns, s.started_ns);
    use.last_ns = std::max(use.last_ns, s.started_ns);
    use.positions.insert(*position);
  }
  // The closest successor wins, and the more similar name breaks a tie.
  std::set<std::tuple<std::size_t, std::ptrdiff_t, std::string, std::string>> candidates;
  for (const auto& [name, old] : uses) {
    for (const auto& [other, later] : uses) {
      if (later.commits_beyond(old) >= commits_to_retire) retired_.insert(name);
      if (later.first_ns <= old.last_ns || later.commits_beyond(old) < commits_to_replace) continue;
      candidates.emplace(*later.positions.rbegin() - *old.positions.rbegin(),
                         name.begin() - std::ranges::mismatch(name, other).in1, name, other);
    }
  }
  std::map<std::string, std::string> successors;
  std::set<std::string> taken;
  for (const auto& [distance, difference, name, other] : candidates) {
    if (!successors.contains(name) && taken.insert(other).second) successors[name] = other;
  }
  for (auto& [session, purpose] : purposes) {
    while (!purpose.backfill.empty() && successors.contains(purpose.configuration)) {
      purpose.configuration = successors.at(purpose.configuration);
      ++configuration_ages_[session];
    }
  }
}

bool BranchHistory::have_one_configuration(std::int64_t session, std::int64_t other) const {
  const auto age = [&](std::int64_t id) { return configuration_ages_.contains(id) ? configuration_ages_.at(id) : 0; };
  return age(session) == age(other);
}

std::vector<std::string> BranchHistory::names_of(const std::string& benchmark) const {
  std::vector<std::string> names = {current_name(benchmark)};
  for (const auto& [old, current] : new_names_) {
    if (current == names[0]) names.push_back(old);
  }
  return names;
}

bool BranchHistory::is_same_figure(Series other, std::int64_t series) {
  if (stored_series_.empty()) {
    for (const StoredSeries& s : all_.series()) stored_series_[s.id] = s.series;
  }
  Series own = stored_series_[stored_id(series)];
  own.benchmark = current_name(own.benchmark);
  other.benchmark = current_name(other.benchmark);
  return ratio_key(own) == ratio_key(other) && own.mode == other.mode && own.impl == other.impl;
}

}  // namespace harness
