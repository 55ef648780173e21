#include "harness/report/time_axis.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <tuple>

#include "harness/git/git.h"
#include "harness/report/json_helpers.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"

namespace page {

using namespace harness;

TimeAxis::TimeAxis(const ReportData& report) {
  std::map<std::int64_t, const Point*> by_session;
  for (const SeriesHistory& h : report.trends.histories) {
    for (const Point& p : h.points) by_session.emplace(p.session, &p);
  }
  for (const auto& [session, p] : by_session)
    points_.push_back({p->session, p->started_ns, p->state, p->build, p->commit, p->commit_time_s, p->dirty, {}});
  std::sort(points_.begin(), points_.end(), [](const Point& a, const Point& b) {
    const auto order = [](const Point& p) { return std::tuple(trend::when_ns(p), p.started_ns, p.session); };
    return order(a) < order(b);
  });
  for (std::size_t i = 0; i < points_.size(); ++i) positions_[points_[i].session] = i;
}

std::optional<std::size_t> TimeAxis::position(std::int64_t session) const {
  const auto found = positions_.find(session);
  return found == positions_.end() ? std::nullopt : std::optional(found->second);
}

std::string TimeAxis::extent() const {
  if (points_.empty()) return "";
  std::set<std::string> commits;
  for (const Point& p : points_) commits.insert(p.dirty ? "" : p.commit);
  const bool are_commits = !commits.contains("");
  const std::string count = are_commits ? number_of(commits.size(), "commit") : number_of(points_.size(), "run");
  std::string first = trend::day_text(trend::when_ns(points_.front()));
  const std::string last = trend::day_text(trend::when_ns(points_.back()));
  if (first == last) return count + ", " + last;
  // A common month or year appears only once: "1 to 30 Nov 2026", "28 Nov to 3 Dec 2026".
  for (const std::size_t common : {first.find(' '), first.rfind(' ')}) {
    if (last.ends_with(first.substr(common))) {
      first.resize(common);
      break;
    }
  }
  return fmt::format("{}, {} to {}", count, first, last);
}

json TimeAxis::columns(const ReportData& report) const {
  json time = json::array(), commit = json::array(), subjects = json::array(), author = json::array(),
       authors = json::array(), session = json::array(), url = json::array(), dirty = json::array();
  std::map<std::string, std::size_t> author_indices;
  std::map<std::int64_t, std::string> urls;
  for (const Session& s : report.sessions) {
    const json details = s.head ? json::parse(s.head->details, nullptr, false) : json();
    if (!details.is_object() || !details.contains("url") || !details["url"].is_string()) continue;
    const std::string address = details["url"];
    if (address.starts_with("https://")) urls[s.id] = address;
  }
  std::int64_t previous_s = 0;
  bool has_address = false, is_any_dirty = false;
  for (const Point& p : points_) {
    const std::int64_t time_s = trend::when_ns(p) / 1'000'000'000;
    time.push_back(time_s - previous_s);
    previous_s = time_s;
    commit.push_back(short_commit(p.commit));
    const auto commit_name = report.commits.names.find(p.commit);
    const bool has_name = commit_name != report.commits.names.end() && !commit_name->second.subject.empty();
    subjects.push_back(visible(has_name ? commit_name->second.subject : p.build) +
                       (p.dirty ? ", with uncommitted changes" : ""));
    const std::string author_name = has_name ? visible(commit_name->second.author) : "";
    if (author_name.empty()) {
      author.push_back(-1);
    } else {
      const auto [entry, is_new] = author_indices.try_emplace(author_name, authors.size());
      if (is_new) authors.push_back(author_name);
      author.push_back(entry->second);
    }
    session.push_back(p.session);
    dirty.push_back(int(p.dirty));
    is_any_dirty = is_any_dirty || p.dirty;
    const auto address = urls.find(p.session);
    url.push_back(address != urls.end() ? address->second : commit_address(report, p.commit));
    has_address = has_address || url.back() != "";
  }
  json out = {{"time", time},     {"commit", commit},   {"subject", subjects},
              {"author", author}, {"authors", authors}, {"session", session}};
  // An annotated tag has its commit in the first field, and any other tag in the second.
  const char* const list_tags = "for-each-ref --format='%(*objectname)%(objectname) %(refname:strip=2)' refs/tags";
  std::istringstream tags(report.options.project.empty()
                              ? ""
                              : git(list_tags, report.options.project, {}, 60, Command::Keep::whole).output);
  const auto shown = commit.get<std::set<std::string>>();
  for (std::string id, name; tags >> id >> name;) {
    if (shown.contains(short_commit(id))) out["tags"][short_commit(id)] = visible(name);
  }
  if (has_address) out["url"] = url;
  if (is_any_dirty) out["dirty"] = dirty;
  return out;
}

}  // namespace page
