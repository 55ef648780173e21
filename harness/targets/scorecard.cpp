#include "harness/targets/scorecard.h"

#include <fmt/format.h>
#include <xxhash.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

#include "harness/config/config.h"
#include "harness/runs/branch_history.h"
#include "harness/stats/binomial.h"
#include "harness/stats/summary.h"
#include "harness/store/liveness.h"
#include "harness/support/error.h"
#include "harness/support/input_limits.h"
#include "harness/targets/score.h"
#include "harness/targets/session_values.h"
#include "harness/targets/skipped_benchmarks.h"
#include "harness/targets/target_tally.h"

namespace budget {
namespace {

using namespace harness;

bool is_run(const Session& s) {
  return (s.kind == SessionKind::run || s.kind == SessionKind::import) && s.state != SessionState::running;
}

// Of the newest run: what was imported says nothing of checks that were made.
std::optional<budget::Measured> launches_ok(Store& store, const std::string& machine_class) {
  std::optional<Session> newest;
  for (const Session& s : store.sessions()) {
    if (is_run(s) && s.kind == SessionKind::run && s.machine.machine_class == machine_class) newest = s;
  }
  std::vector<Launch> launches = newest ? store.launches(newest->id) : std::vector<Launch>();
  std::erase_if(launches, [](const Launch& l) { return set_aside(l); });
  if (launches.empty()) return std::nullopt;
  const auto fine =
      std::size_t(std::count_if(launches.begin(), launches.end(), [](const Launch& l) { return l.failure.empty(); }));
  budget::Measured m;
  m.value = double(fine) / double(launches.size());
  const stats::ShareInterval interval = stats::clopper_pearson(fine, launches.size());
  m.lo = interval.lo;
  m.hi = interval.hi;
  m.benchmark = fmt::format("run #{}", newest->id);
  m.note = fmt::format("{} of {} processes", fine, launches.size());
  m.origins = {{newest->id, newest->head ? newest->head->commit : ""}};
  return m;
}

// Nothing is known where nobody looked; what is open was found by somebody, whatever is left of it.
std::optional<budget::Measured> open_regressions(Store& store, const std::string& machine_class,
                                                 const std::vector<StoredSeries>& series) {
  budget::Measured m;
  for (const Regression& r : BranchHistory(store, "", "").regressions()) {
    const bool here = std::ranges::count(series, BranchHistory::stored_id(r.series), &StoredSeries::id) > 0;
    if (here && (r.state == RegressionState::open || r.state == RegressionState::reopened)) ++m.value;
  }
  const std::vector<Judged> judged = store.history().judged(machine_class);
  if (judged.empty() && m.value == 0) return std::nullopt;
  m.lo = m.hi = m.value;
  m.benchmark = "swarmperf regressions";
  if (judged.empty()) return m;
  std::set<std::int64_t> looked_at;
  for (const Judged& j : judged) looked_at.insert(j.series);
  m.note = fmt::format("{} series judged, the last by {}", looked_at.size(), judged.back().by);
  m.origins = {{judged.back().session, judged.back().commit}};
  return m;
}

// Returns the difference between neighbouring runs that nine in ten stay within. A rare step doesn't affect that.
std::optional<double> noise_between_runs(std::span<const Point> points) {
  constexpr std::size_t min_differences = 5, max_differences = 30;
  std::vector<double> differences;
  for (std::size_t i = points.size(); i > 1 && differences.size() < max_differences; --i) {
    const double change = stats::median(points[i - 1].launches) / stats::median(points[i - 2].launches) - 1;
    if (std::isfinite(change)) differences.push_back(std::abs(change));
  }
  return differences.size() < min_differences ? std::nullopt : std::optional(stats::quantile(differences, 0.9));
}

Targets parsed(const std::string& text, const std::string& shown_as) {
  Targets out{budget::parse_budgets(text, shown_as), fmt::format("{:016x}", XXH3_64bits(text.data(), text.size()))};
  if (out.budgets.empty())
    throw Error(Exit::usage, shown_as + " has no [[target]]; swarmperf targets --help shows how to write one");
  return out;
}

}  // namespace

std::optional<Targets> targets_of(const std::string& project) {
  for (const char* name : {targets_path, budgets_path}) {
    if (const std::optional<std::string> text = limited_file(project + "/" + name)) return parsed(*text, name);
  }
  return std::nullopt;
}

Targets read_targets(const std::string& file) {
  const std::string project = file.empty() ? find_project(".") : "", folder = project.empty() ? "." : project;
  if (file.empty()) {
    if (std::optional<Targets> found = targets_of(folder)) return std::move(*found);
  } else if (const std::optional<std::string> text = limited_file(file)) {
    return parsed(*text, file);
  }
  throw Error(Exit::usage, fmt::format("no targets: cannot read {}; swarmperf targets --help shows how to write it",
                                       file.empty() ? folder + "/" + targets_path : file));
}

std::set<std::string> machines_of(Store& store) {
  std::set<std::string> machines;
  for (const Session& s : store.sessions()) {
    if (is_run(s)) machines.insert(s.machine.machine_class);
  }
  return machines;
}

std::string newest_machine(Store& store) {
  std::string machine_class;
  for (const Session& s : store.sessions()) {
    if (is_run(s)) machine_class = s.machine.machine_class;
  }
  return machine_class;
}

Scorecard scorecard(const Targets& targets, Store& store, const std::string& machine_class) {
  Scorecard card;
  card.machine_class = machine_class;
  card.policy = targets.policy;
  std::optional<Session> newest;
  for (const Session& s : store.sessions()) {
    if (is_run(s) && s.machine.machine_class == machine_class) newest = s;
  }
  budget::Sources sources;
  if (newest) {
    card.session = newest->id;
    card.build = newest->head ? newest->head->label : "";
    sources.newest_run = {newest->id, newest->head ? newest->head->commit : ""};
    const nlohmann::json details = nlohmann::json::parse(newest->machine.details, nullptr, false);
    if (details.is_object()) sources.cores = details.value("cores", 0);
    sources.failures = store.history().failures(machine_class);
    sources.skipped = skipped_benchmarks(store.findings(newest->id));
    for (StoredSeries& s : store.history().series()) {
      if (s.series.machine_class == machine_class) sources.series.push_back(std::move(s));
    }
  }
  sources.newest = [&](std::int64_t id) { return store.history().newest(id); };
  sources.run_noise = [&](const Series& series) -> std::optional<double> {
    const auto stored = std::ranges::find(sources.series, series, &StoredSeries::series);
    return stored == sources.series.end() ? std::nullopt : noise_between_runs(store.history().points(stored->id));
  };
  std::map<std::int64_t, SessionValues> by_session;
  const auto values_of = [&](std::int64_t session) -> const SessionValues& {
    const auto [found, is_new] = by_session.try_emplace(session);
    if (is_new) found->second.add(store.launches(session));
    return found->second;
  };
  sources.others = [&](const Series& s, std::int64_t session) { return values_of(session).share_of_others(s); };
  sources.pairs = [&](const Series& s, std::int64_t session) { return values_of(session).pairs(s); };
  sources.other = [&](const std::string& name) {
    return name == "open_regressions" ? open_regressions(store, machine_class, sources.series)
                                      : launches_ok(store, machine_class);
  };
  for (const budget::Budget& b : targets.budgets) card.budgets.push_back(budget::evaluate(b, sources));
  mark_repeated_targets(targets.budgets, card);
  card.at_ns = now_ns();
  card.metrics = budget::metrics_of(targets.budgets, card.budgets);
  card.scores = budget::scores_of(card.metrics);
  return card;
}

}  // namespace budget
