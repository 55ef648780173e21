#include "harness/runs/branch_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "harness/git/commits.h"
#include "harness/runs/import_sources.h"
#include "harness/runs/plain_runs.h"
#include "harness/runs/same_machine.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// The id of a series has its configuration above this bit.
constexpr int configuration_shift = 40;

std::int64_t configuration_index(std::int64_t series) { return series >> configuration_shift; }

std::string commit_of(const Session& session) { return session.head ? session.head->commit : ""; }

}  // namespace

BranchHistory::BranchHistory(Store& store, BranchLine line)
    : store_(store), all_(store.history()), sessions_(store.sessions()), line_(std::move(line)), changes_("", line_) {
  select("");
  follow_renames("");
}

BranchHistory::BranchHistory(Store& store, const std::string& folder, const std::string& branch)
    : store_(store),
      all_(store.history()),
      sessions_(store.sessions()),
      line_(BranchLine::of(folder, branch.empty() ? "HEAD" : branch)),
      changes_(folder, line_) {
  if (!branch.empty() && line_.commits().empty())
    throw Error(Exit::usage,
                fmt::format("--branch {}: there's no such branch here; to list them: git branch --all", branch));
  std::set<std::string> commits;
  for (const Session& session : sessions_)
    commits.insert({commit_of(session), session.base ? session.base->commit : ""});
  const auto is_on_line = [&](const std::string& commit) { return line_.position_of(commit).has_value(); };
  const bool is_unrelated = branch.empty() && !line_.commits().empty() && std::ranges::none_of(commits, is_on_line) &&
                            !knows_any(folder.empty() ? "." : folder, {commits.begin(), commits.end()});
  if (is_unrelated) line_ = BranchLine();
  select(folder);
  follow_renames(folder);
}

void BranchHistory::select(const std::string& folder) {
  std::map<std::int64_t, RunPurpose> requests = run_purposes_of(sessions_, "", folder);
  follow_configurations(sessions_, requests);
  const bool has_committed_runs = std::ranges::any_of(sessions_, [&](const Session& s) {
    return s.kind == SessionKind::run && s.head && !s.head->dirty && line_.position_of(s.head->commit);
  });
  std::map<std::size_t, std::vector<const Session*>> by_position;
  std::set<std::string> seen_commits;
  for (const Session& session : sessions_) {
    const std::string commit = commit_of(session);
    const std::optional<std::size_t> position = line_.position_of(commit);
    const auto request = requests.find(session.id);
    const bool is_run = request != requests.end();
    if (session.head && session.head->dirty && (is_run ? has_committed_runs : session.kind == SessionKind::gate)) {
      uncommitted_sessions_.insert(session.id);
      uncommitted_runs_ += is_run && position ? 1 : 0;
      if (is_run) other_sessions_.insert(session.id);
      continue;
    }
    if (!position && !commit.empty() && !line_.commits().empty() &&
        !line_.may_precede(session.head->commit_time_s.value_or(0))) {
      other_sessions_.insert(session.id);
      if (is_run && seen_commits.insert(commit).second) other_commits_.push_back(commit);
      continue;
    }
    if (!is_run) continue;
    auto name = std::ranges::find(configurations_, request->second.configuration);
    if (name == configurations_.end()) name = configurations_.insert(name, request->second.configuration);
    runs_[session.id] = {name - configurations_.begin(), request->second.backfill};
    if (position) by_position[*position].push_back(&session);
  }
  std::ranges::reverse(other_commits_);
  if (configurations_.empty()) configurations_.emplace_back();
  std::int64_t time_s = 0;
  for (const auto& [position, runs] : by_position) {
    time_s = std::max(time_s + 1, line_.commits()[position].time_s);
    for (const Session* session : runs) {
      Run& run = runs_.at(session->id);
      run.time_s = time_s;
      if (requests.at(session->id).is_whole_suite && session->state == SessionState::done)
        whole_runs_[run.configuration] = {session->id, time_s, session->head->key};
    }
  }
  order_imports();
}

void BranchHistory::order_imports() {
  std::set<std::tuple<std::int64_t, std::int64_t, std::int64_t>> in_order;  // as in points()
  for (const Session& session : sessions_) {
    const auto run = runs_.find(session.id);
    if (session.kind != SessionKind::import || run == runs_.end() || !session.head) continue;
    run->second.machine = without_clock_rate(session.machine.machine_class);
    run->second.file = history_file_of(session);
    const std::optional<std::int64_t> time_s = run->second.time_s ? run->second.time_s : session.head->commit_time_s;
    in_order.emplace(time_s ? *time_s * 1'000'000'000 : session.started_ns, session.started_ns, session.id);
  }
  for (const auto& [time_ns, started_ns, id] : in_order) imports_.push_back(id);
}

std::int64_t BranchHistory::stored_id(std::int64_t series) { return series & (earlier_runs_bit - 1); }

const std::string& BranchHistory::configuration_of(std::int64_t series) const {
  return configurations_.at(std::size_t(configuration_index(series)));
}

std::vector<std::int64_t> BranchHistory::stored_parts(std::int64_t series) const {
  std::vector<std::int64_t> parts = {stored_id(series)};
  for (const auto& [old, current] : continued_by_) {
    if (current == parts[0]) parts.push_back(old);
  }
  return parts;
}

std::int64_t BranchHistory::series_in(std::int64_t stored, std::int64_t session) const {
  if (continued_by_.contains(stored)) stored = continued_by_.at(stored);
  const auto run = runs_.find(session);
  return run == runs_.end() ? stored : stored | run->second.configuration << configuration_shift;
}

std::string BranchHistory::shown_lane(const std::string& lane, std::int64_t configuration) const {
  return configurations_.size() == 1 ? lane
                                     : lane_with_configuration(lane, configurations_[std::size_t(configuration)]);
}

std::vector<StoredSeries> BranchHistory::series() {
  std::vector<StoredSeries> all;
  for (const StoredSeries& stored : all_.series()) {
    if (continued_by_.contains(stored.id)) continue;
    for (std::int64_t configuration = 0; configuration < std::ssize(configurations_); ++configuration) {
      StoredSeries& own = all.emplace_back(stored);
      own.id |= configuration << configuration_shift;
      own.series.benchmark = current_name(own.series.benchmark);
      own.series.lane = shown_lane(own.series.lane, configuration);
    }
  }
  return all;
}

std::vector<Point> BranchHistory::points(std::int64_t series) {
  std::vector<Point> stored, points;
  for (const std::int64_t part : stored_parts(series)) std::ranges::move(all_.points(part), std::back_inserter(stored));
  std::set<std::pair<std::int64_t, std::string_view>> backfilled;
  for (Point& point : stored) {
    const auto found = runs_.find(point.session);
    if (found == runs_.end() || found->second.configuration != configuration_index(series)) continue;
    const Run& run = found->second;
    // Two jobs may have measured a commit at once.
    if (run.time_s && !run.backfill.empty() && !backfilled.emplace(*run.time_s, run.backfill).second) continue;
    if (run.time_s) point.commit_time_s = run.time_s;
    points.push_back(std::move(point));
  }
  std::ranges::sort(points, {}, [](const Point& p) {
    return std::tuple(p.commit_time_s ? *p.commit_time_s * 1'000'000'000 : p.started_ns, p.started_ns, p.session);
  });
  return points;
}

void BranchHistory::replace(std::span<const std::int64_t> series, std::span<const ChangePoint> changes) {
  std::vector<std::int64_t> ids;
  for (const std::int64_t id : series) std::ranges::copy(stored_parts(id), std::back_inserter(ids));
  std::vector<ChangePoint> stored(changes.begin(), changes.end());
  for (ChangePoint& change : stored) change.series = stored_id(change.series);
  all_.replace(ids, stored);
}

std::vector<ChangePoint> BranchHistory::change_points() {
  std::vector<ChangePoint> changes = all_.change_points();
  std::erase_if(changes, [&](const ChangePoint& change) { return other_sessions_.contains(change.session); });
  for (ChangePoint& change : changes) change.series = series_in(change.series, change.session);
  return changes;
}

void BranchHistory::trend_looked(std::int64_t series, std::int64_t session, std::int64_t at_ns) {
  all_.trend_looked(stored_id(series), session, at_ns);
}

void BranchHistory::trend_looked(std::span<const TrendLook> looks, std::int64_t at_ns) {
  std::map<std::int64_t, std::int64_t> newest;  // Several lines may come from one stored series.
  for (const TrendLook& look : looks) {
    std::int64_t& session = newest[stored_id(look.series)];
    session = std::max(session, look.session);
  }
  std::vector<TrendLook> stored;
  stored.reserve(newest.size());
  for (const auto& [series, session] : newest) stored.push_back({series, session});
  all_.trend_looked(stored, at_ns);
}

void BranchHistory::keep_code(const Build& build, std::span<const CodeIdentity> code) {
  code_history(all_).keep_code(build, code);
}

std::map<std::int64_t, std::string> BranchHistory::codes(std::int64_t series) {
  std::map<std::int64_t, std::string> all;
  for (const std::int64_t part : stored_parts(series)) all.merge(code_history(all_).codes(part));
  return all;
}

std::vector<HistoryComparison> BranchHistory::history_comparisons() {
  auto* const anchors = dynamic_cast<AnchorHistory*>(&all_);
  if (anchors == nullptr) return {};
  std::vector<HistoryComparison> comparisons = anchors->history_comparisons();
  std::erase_if(comparisons, [&](const HistoryComparison& comparison) { return !runs_.contains(comparison.run); });
  if (configurations_.size() == 1 && new_names_.empty()) return comparisons;
  for (HistoryComparison& comparison : comparisons) {
    // A key has the benchmark, the lane and the version, each on a line.
    for (const auto& [key, ratio] : std::exchange(comparison.ratios, {})) {
      const std::size_t version = key.rfind('\n'), lane = key.rfind('\n', version - 1);
      comparison.ratios[current_name(key.substr(0, lane)) +
                        shown_lane(key.substr(lane, version - lane), runs_.at(comparison.run).configuration) +
                        key.substr(version)] = ratio;
    }
  }
  return comparisons;
}

std::map<std::string, std::set<std::string>> BranchHistory::editing_commits() {
  auto* const anchors = dynamic_cast<AnchorHistory*>(&all_);
  return anchors == nullptr ? std::map<std::string, std::set<std::string>>() : anchors->editing_commits();
}

}  // namespace harness
