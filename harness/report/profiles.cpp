// Shows the newest profile of each benchmark: a table of its functions, and a flame graph.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>

#include "harness/profile/profiling.h"
#include "harness/profile/self_time.h"
#include "harness/report/json_helpers.h"
#include "harness/report/sections.h"
#include "harness/stats/signed_rank.h"
#include "harness/stats/summary.h"
#include "harness/text/build_label.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/short_names.h"

namespace page {
namespace {

using namespace harness;

constexpr double min_box_width = 0.01;           // a fraction of the total; smaller boxes and rows are only clutter
constexpr double min_highlighted_change = 0.02;  // a fraction of the total; smaller changes aren't highlighted
constexpr std::size_t max_profile_functions = 15, max_call_depth = 40;

// Holds the time of one operation in each round. `base` is empty if only one version was profiled.
struct Times {
  std::vector<double> base, head;

  double size() const { return std::max(base.empty() ? 0 : stats::median(base), stats::median(head)); }
  double change() const {
    std::vector<double> differences;
    for (std::size_t i = 0; i < std::min(base.size(), head.size()); ++i) differences.push_back(head[i] - base[i]);
    return differences.empty() ? 0 : stats::signed_rank_interval(differences, 0.025).estimate;
  }
  // The two times differ by change(), as on the terminal.
  double before() const { return std::max(stats::median(base), -change()); }
  double after() const { return base.empty() ? stats::median(head) : before() + change(); }
  std::string text() const {
    const Quantity now = quantity(after(), "s", true);
    return base.empty() ? now.text() : joined(quantity(before(), "s", true), " → ", now);
  }
  void add(const Times& other) {
    for (std::size_t i = 0; i < base.size(); ++i) base[i] += other.base[i];
    for (std::size_t i = 0; i < head.size(); ++i) head[i] += other.head[i];
  }
};

// Returns "main → feature, 26 Nov 2026". A profile's versions may differ from those on the rest of the page.
std::string versions_of(const Session& s) {
  std::string text;
  for (const std::optional<Build>* build : {&s.base, &s.head}) {
    if (*build) text += (text.empty() ? "" : " → ") + build_text(**build);
  }
  return text + (text.empty() ? "" : ", ") + trend::day_text(s.started_ns);
}

std::string signed_time(double seconds) { return (seconds < 0 ? "-" : "+") + value_text(std::abs(seconds), "s"); }

class Profile {
 public:
  explicit Profile(const std::vector<Launch>& launches) {
    std::set<std::string> metrics;
    for (const Launch& l : launches) {
      const bool has_time = std::any_of(l.samples.begin(), l.samples.end(),
                                        [](const Sample& s) { return s.series.metric == "time" && !s.values.empty(); });
      if (l.mode != Mode::profile || !l.failure.empty() || !has_time) continue;
      (l.side == Side::base ? base_ : head_).push_back(&l);
      for (const Sample& s : l.samples) metrics.insert(s.series.metric);
    }
    if (!base_.empty() && base_.size() != head_.size()) base_.resize(std::min(base_.size(), head_.size()));
    if (!base_.empty()) head_.resize(base_.size());
    if (head_.empty()) return;
    total_ = times([](const Launch& l) { return stats::median(time_sample(l).values); });
    for (const std::string& metric : metrics) {
      const bool is_self_time = metric.starts_with(own_time);
      if (!is_self_time && !metric.starts_with(call_time)) continue;
      Times found = times([&](const Launch& l) {
        const auto sample = std::find_if(l.samples.begin(), l.samples.end(), [&](const Sample& s) {
          return s.series.metric == metric && !s.values.empty();
        });
        return sample == l.samples.end() ? 0 : sample->values[0];  // a function without samples took no time
      });
      (is_self_time ? functions_ : calls_)
          .emplace_back(metric.substr((is_self_time ? own_time : call_time).size()), std::move(found));
    }
  }

  bool empty() const { return head_.empty() || functions_.empty(); }
  bool is_paired() const { return !base_.empty(); }
  // Returns the series under which the benchmark is normally timed.
  Series series() const {
    Series timed = time_sample(*head_[0]).series;
    timed.mode = Mode::time;
    timed.primary = true;
    return timed;
  }

  json functions() const {
    std::vector<const std::pair<std::string, Times>*> rows;
    double longest = 0;
    for (const auto& f : functions_) {
      if (f.second.size() >= min_box_width * total_.size()) rows.push_back(&f);
      longest = std::max(longest, f.second.size());
    }
    const auto weight = [&](const auto* f) { return is_paired() ? std::abs(f->second.change()) : f->second.size(); };
    std::stable_sort(rows.begin(), rows.end(), [&](const auto* a, const auto* b) { return weight(a) > weight(b); });
    json out = json::array();
    for (const auto* f : std::span(rows).first(std::min(max_profile_functions, rows.size()))) {
      const auto& [name, t] = *f;
      const double change = t.change();
      const char* tone = !is_paired() || std::abs(change) < min_highlighted_change * total_.size() ? ""
                         : change > 0                                                              ? worse
                                                                                                   : better;
      out.push_back({visible(without_abi_tags(name)), longest > 0 ? rounded(t.size() / longest) : json(0),
                     is_paired() ? value_text(t.before(), "s") : "", value_text(t.after(), "s"),
                     is_paired() ? signed_time(change) : "", tone});
    }
    return out;
  }

  // A box is as wide as its part of the change, as in a cause's graph.
  bool shows_change() const {
    return is_paired() && std::abs(total_.change()) > min_highlighted_change * total_.size();
  }
  const char* width_meaning() const {
    return !shows_change() ? "time" : total_.change() > 0 ? "extra time" : "saved time";
  }

  // The graph comes from the same samples as the table of functions, so both give a function the same time.
  json calls() const {
    if (calls_.empty()) return nullptr;
    Box root{.name = "all", .inclusive = total_, .self = zero_times()};
    for (const auto& [chain, times] : calls_) {
      Box* node = &root;
      std::size_t depth = 0;
      for (std::size_t begin = 0; begin <= chain.size() && depth < max_call_depth; ++depth) {
        const std::size_t end = std::min(chain.find(';', begin), chain.size());
        const std::string name = chain.substr(begin, end - begin);
        node = &node->children.try_emplace(name, Box{.name = name, .inclusive = zero_times(), .self = zero_times()})
                    .first->second;
        node->inclusive.add(times);
        begin = end + 1;
      }
      node->self.add(times);
    }
    return box_to_json(root, 1);
  }

 private:
  struct Box {
    std::string name;
    Times inclusive, self;  // the time with and without callees
    std::map<std::string, Box> children = {};
  };

  template <class Value>
  Times times(Value&& value) const {
    Times out;
    for (const Launch* l : base_) out.base.push_back(value(*l));
    for (const Launch* l : head_) out.head.push_back(value(*l));
    return out;
  }
  Times zero_times() const {
    return {std::vector<double>(total_.base.size()), std::vector<double>(total_.head.size())};
  }

  double width_s(const Box& box) const {
    return shows_change() ? std::max(0.0, box.inclusive.change() * (total_.change() > 0 ? 1 : -1))
                          : box.inclusive.size();
  }

  json box_to_json(const Box& box, double share) const {
    double callees_s = 0;
    for (const auto& [name, callee] : box.children) callees_s += width_s(callee);
    const double share_per_s = share / std::max(callees_s, width_s(box));  // The callees must fit into their caller.
    const double change = box.inclusive.change(), size = total_.size();
    const double self = is_paired() ? box.self.change() : box.self.size();
    // The colour follows a function's self time, so that only the cause stands out, and not its callers.
    const double full_scale = std::abs(total_.change()) > 0 ? std::abs(total_.change()) : size / 3;
    const int strength = std::clamp(int(std::ceil(3 * std::abs(self) / full_scale)), 1, 3);
    std::vector<const Box*> order;
    for (const auto& [name, b] : box.children) {
      if (width_s(b) * share_per_s >= min_box_width) order.push_back(&b);
    }
    std::stable_sort(order.begin(), order.end(), [&](const Box* a, const Box* b) { return width_s(*a) > width_s(*b); });
    json children = json::array();
    // Each box has an estimate of its own, so the label says how much of it the labels below don't have.
    const auto is_labelled = [&](double seconds) { return std::abs(seconds) > min_highlighted_change * size; };
    double below = 0;
    for (const Box* b : order) {
      children.push_back(box_to_json(*b, width_s(*b) * share_per_s));
      if (const double part = b->inclusive.change(); is_labelled(part)) below += part;
    }
    const std::string rest = below != 0 && below != change ? " (rest " + signed_time(change - below) + ")" : "";
    return {{"name", visible(without_abi_tags(box.name))},
            {"share", rounded(share)},
            {"text", box.inclusive.text()},
            {"change", is_labelled(change) ? signed_time(change) + rest : ""},
            {"shade", std::abs(self) <= min_highlighted_change * size ? 0
                      : self > 0                                      ? strength
                                                                      : -strength},
            {"inner", std::move(children)}};
  }

  std::vector<const Launch*> base_, head_;
  Times total_;
  std::vector<std::pair<std::string, Times>> functions_, calls_;
};

}  // namespace

void add_profiles(const ReportData& report, json& page) {
  const Session& session = report.measured.session;
  const Profile profile(report.measured.launches);
  if (profile.empty()) return;
  json entry = named(profile.series(), report);
  entry.update({{"paired", profile.is_paired()},
                {"answer", visible(session.conclusion.headline)},
                {"versions", versions_of(session)},
                {"functions", profile.functions()},
                {"width", profile.width_meaning()},
                {"calls", profile.calls()}});
  page["profiles"].push_back(std::move(entry));
}

}  // namespace page
