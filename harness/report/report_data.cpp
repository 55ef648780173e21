#include "harness/report/report_data.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "harness/bisect/search_record.h"
#include "harness/config/config.h"
#include "harness/config/policy.h"
#include "harness/runs/branch_history.h"
#include "harness/runs/session_origin.h"
#include "harness/store/liveness.h"
#include "harness/support/error.h"
#include "harness/text/cause_finding.h"
#include "harness/text/command_pair.h"

namespace page {
namespace {

using namespace harness;

bool has_own_report(const Session& s) { return s.kind != SessionKind::confirm && !s.parent; }

bool is_run(const Session& s) { return s.kind == SessionKind::run || (s.kind == SessionKind::import && !s.base); }

Session session_named(const std::vector<Session>& all, const std::string& name) {
  if (const auto found = session_by_name(all, name)) return *found;
  throw Error(Exit::usage,
              fmt::format("session '{}' is not in this database; to list the sessions: swarmperf log", name));
}

// The runs of backfill are points of a history, so their page is that of the branch.
std::optional<Session> default_session(const std::vector<Session>& all, const BranchHistory& history,
                                       const ReportOptions& options) {
  const bool wants_history = !options.branch.empty(), wants_own = options.session.empty() && !options.is_served;
  std::optional<Session> newest = session_by_name(wants_own ? own_sessions(all) : all, "");
  if (!newest || (!wants_history && run_purpose_of(newest->details).backfill.empty())) return newest;
  std::vector<Session> runs = all;
  std::erase_if(
      runs, [&](const Session& s) { return !is_run(s) || !history.has_run(s.id) || s.state != SessionState::done; });
  return runs.empty() ? newest : session_by_name(runs, "");
}

}  // namespace

bool ReportData::is_comparison() const {
  const Session& s = measured.session;
  return s.kind == SessionKind::ab || s.kind == SessionKind::gate || s.kind == SessionKind::confirm ||
         (s.kind == SessionKind::import && s.base);
}

bool ReportData::shows_branch() const { return history && run && history->has_run(run->session.id); }

bool ReportData::has_history() const {
  return std::any_of(trends.histories.begin(), trends.histories.end(),
                     [](const SeriesHistory& h) { return h.points.size() > 1; });
}

void ReportData::find_platforms() {
  for (const Launch& l : measured.launches) {
    for (const Sample& sample : l.samples) platforms[sample.series.benchmark].insert(sample.series.lane);
  }
}

std::optional<Session> session_by_name(const std::vector<Session>& all, const std::string& name) {
  constexpr std::size_t min_prefix_length = 4;
  std::vector<const Session*> matches;
  for (const Session& s : all) {
    const bool is_named = std::to_string(s.id) == name || s.uuid == name;
    if (name.empty() ? has_own_report(s) : is_named) matches.push_back(&s);
  }
  if (matches.empty() && name.size() >= min_prefix_length) {
    for (const Session& s : all) {
      if (s.uuid.starts_with(name)) matches.push_back(&s);
    }
  }
  if (matches.empty() || (!name.empty() && matches.size() > 1)) return std::nullopt;
  return **std::max_element(matches.begin(), matches.end(), [](const Session* a, const Session* b) {
    const auto rank = [](const Session& s) {
      const bool has_ended = s.state != SessionState::running || !is_alive(s.process, s.process_started);
      return std::tuple(has_ended, s.started_ns, s.id);
    };
    return rank(*a) < rank(*b);
  });
}

std::optional<ReportData> load_report_data(Store& store, const ReportOptions& options) {
  ReportData report{.store = &store, .options = options, .sessions = store.sessions()};
  const auto load = [&](const Session& s) { return SessionData{s, store.launches(s.id)}; };
  report.history = std::make_shared<BranchHistory>(store, options.project, options.branch);
  if (options.session.empty() || options.session == "@last") {
    const std::optional<Session> newest = default_session(report.sessions, *report.history, options);
    if (!newest) return std::nullopt;
    report.measured = load(*newest);
  } else {
    report.measured = load(session_named(report.sessions, options.session));
  }
  const Session& session = report.measured.session;
  if (!options.baseline.empty()) report.baseline = load(session_named(report.sessions, options.baseline));
  report.result = store.load(session);
  report.result.verdicts = worst_first(std::move(report.result.verdicts));
  std::erase_if(report.result.findings, [&](const Finding& f) {
    return f.code == search_record_code || is_about_installed_program(f, session);
  });
  for (Verdict& v : report.result.verdicts) {
    if (v.cause && is_about_installed_program(finding_of(*v.cause), session)) v.cause.reset();
  }
  if (is_run(session)) report.run = report.measured;
  if (report.shows_branch())
    report.trends = trend::scan_project(trend::project_request(options.project), *report.history, options.project);
  report.commits = trend::commits_of(report.trends, store.path(), options.project);
  report.now_ns = session.ended_ns.value_or(session.started_ns);
  for (const SeriesHistory& h : report.trends.histories) {
    report.platforms[h.stored.series.benchmark].insert(h.stored.series.lane);
    for (const Point& p : h.points) report.now_ns = std::max(report.now_ns, p.started_ns);
  }
  report.find_platforms();
  return report;
}

}  // namespace page
