#include "harness/gate/policy.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/gate/call_peak_rule.h"
#include "harness/model/memory_metrics.h"
#include "harness/model/notices.h"
#include "harness/model/platforms.h"
#include "harness/model/shown_series.h"
#include "harness/stats/summary.h"

namespace gate {
namespace {

using namespace harness;

std::string percent(double share) { return fmt::format("{:g} %", 100 * share); }

std::string fail_on_text(const std::optional<FailOn>& verdicts) {
  return verdicts ? fmt::format("[{}]", fmt::join(*verdicts, ", ")) : "the default";
}

std::string text_of(const Override& o) {
  return fmt::format("override {}{}{}{}{}{}{}", o.benchmarks, o.metric.empty() ? "" : " [" + o.metric + "]",
                     o.lane.empty() ? "" : " in " + o.lane, o.tolerance ? ", tolerance " + percent(*o.tolerance) : "",
                     o.critical ? ", critical " + percent(*o.critical) : "",
                     o.minimum ? ", minimum " + minimum_text(*o.minimum) : "",
                     o.fail_on ? ", fail_on " + fail_on_text(o.fail_on) : "");
}

std::string text_of(const Acknowledgement& a) {
  return fmt::format("{}{} {} until {} by {} ({})", a.benchmarks, a.lane.empty() ? "" : " in " + a.lane,
                     a.is_removal ? "removed" : "up to +" + percent(a.limit), date_text(a.until), a.owner, a.reason);
}

template <class Rule>
void compare(const std::vector<Rule>& base, const std::vector<Rule>& head, std::vector<std::string>& edits) {
  const std::size_t before = edits.size();
  for (const Rule& r : head) {
    if (std::find(base.begin(), base.end(), r) == base.end()) edits.push_back("adds " + text_of(r));
  }
  for (const Rule& r : base) {
    if (std::find(head.begin(), head.end(), r) == head.end()) edits.push_back("drops " + text_of(r));
  }
  if (edits.size() == before && base != head) edits.emplace_back("changes their order or number");
}

std::string budget_text(const Policy& p) { return p.budget_s ? fmt::format("{:g} s", *p.budget_s) : "the default"; }

}  // namespace

bool fits(const std::string& benchmarks, const std::string& lane, const Series& s) {
  return glob_matches(benchmarks, s.benchmark) && glob_matches(lane, s.lane);
}

bool minimum_fits(const Override& o, const Series& series) {
  if (!o.minimum || o.metric.empty()) return o.minimum && o.minimum->kind == series.kind;
  if (o.minimum->kind == MetricKind::count) return series.kind != MetricKind::time;
  // Bytes that may be zero or negative, such as a growth, are counts.
  return o.minimum->kind == (series.unit.starts_with('B') ? MetricKind::bytes : MetricKind(series.kind));
}

Figure figure_of(const Policy& policy, const Series& series, double declared_minimum) {
  Figure figure(series);
  const std::optional<Minimum> minimum = in_force(policy, series).minimum;
  figure.minimum = minimum ? minimum->value : is_call_peak(series) ? least_peak_change_bytes : declared_minimum;
  return figure;
}

Override in_force(const Policy& policy, const Series& series) {
  Override sum;
  for (const Override& o : policy.overrides) {
    const bool has_metric = glob_matches(o.metric, series.metric) || glob_matches(o.metric, shown_metric(series));
    if (!fits(o.benchmarks, o.lane, series) || !has_metric) continue;
    if (o.tolerance) sum.tolerance = o.tolerance;
    if (o.critical) sum.critical = o.critical;
    if (o.fail_on) sum.fail_on = o.fail_on;
    if (minimum_fits(o, series)) sum.minimum = o.minimum;
  }
  return sum;
}

std::optional<FailOn> fail_on_of(const Policy& policy, const Series& series) {
  const std::optional<FailOn> own = in_force(policy, series).fail_on;
  return own ? own : policy.fail_on;
}

bool fails_on(const Policy& policy, const Series& series, Shown verdict) {
  const std::optional<FailOn> verdicts = fail_on_of(policy, series);
  return !verdicts || (verdict == Shown::unsure && policy.strict) ||
         std::ranges::count(*verdicts, Word<Shown>(verdict)) > 0;
}

std::string minimum_text(const Minimum& m) {
  if (m.kind == MetricKind::count) return fmt::format("{:g}", m.value);
  return m.kind == MetricKind::time ? fmt::format("{:g} ns", m.value * 1e9) : fmt::format("{:g} B", m.value);
}

Tolerance tolerance_of(const Policy& policy, const Series& series, std::span<const double> base) {
  const Override o = in_force(policy, series);
  const double tolerance = o.tolerance.value_or(policy.tolerance);
  const double typical = base.empty() ? 0 : stats::median(base);
  // Instructions, allocations and declared sizes keep their stricter defaults, because `init` writes a tolerance for
  // times into every bench.toml. A suite of the kind `metric` has nothing else that the tolerance could be meant for.
  const bool is_printed =
      series.lane == process_platform && series.mode == Mode::time && series.primary && series.exact;
  return {o.minimum && typical > 0 ? std::max(tolerance, o.minimum->value / typical) : tolerance,
          o.tolerance.has_value() || (is_printed && policy.is_tolerance_written)};
}

std::vector<Finding> apply_policy(const Policy& policy, Date today, std::span<Verdict> verdicts) {
  for (Verdict& v : verdicts) apply_policy(policy, today, v);
  return ended_acknowledgements(policy, today);
}

std::vector<Finding> ended_acknowledgements(const Policy& policy, Date today) {
  std::vector<Finding> findings;
  for (const Acknowledgement& a : policy.acknowledgements) {
    if (today <= a.until || a.is_removal) continue;
    findings.push_back(notices::acceptance_expired(a.benchmarks, a.owner, date_text(a.until), a.reason));
  }
  return findings;
}

std::vector<Finding> policy_edits(const Policy& base, const Policy& head) {
  std::vector<std::string> edits;
  if (base.tolerance != head.tolerance) {
    edits.push_back(fmt::format("tolerance {} becomes {}", percent(base.tolerance), percent(head.tolerance)));
  } else if (base.is_tolerance_written != head.is_tolerance_written) {
    edits.push_back(
        fmt::format("{} tolerance {}", head.is_tolerance_written ? "adds" : "drops", percent(head.tolerance)));
  }
  if (base.tags != head.tags) edits.push_back(fmt::format("tags {} become {}", base.tags, head.tags));
  if (base.metrics != head.metrics) {
    const auto texts = [](const Policy& p) { return std::vector<std::string>(p.metrics.begin(), p.metrics.end()); };
    edits.push_back(fmt::format("metrics {} become {}", texts(base), texts(head)));
  }
  if (base.strict != head.strict) edits.push_back(fmt::format("strict becomes {}", head.strict));
  if (base.fail_on != head.fail_on) edits.push_back("fail_on becomes " + fail_on_text(head.fail_on));
  if (base.allows_accept != head.allows_accept)
    edits.push_back(fmt::format("allow_accept becomes {}", head.allows_accept));
  if (base.budget_s != head.budget_s) {
    edits.push_back(fmt::format("time limit {} becomes {}", budget_text(base), budget_text(head)));
  }
  if (base.release != head.release)
    edits.push_back(fmt::format("release '{}' becomes '{}'", base.release, head.release));
  compare(base.overrides, head.overrides, edits);
  std::vector<Finding> findings;
  const auto text = [&] { return fmt::format("{}", fmt::join(edits, "; ")); };
  if (!edits.empty()) findings.push_back(notices::policy_edited("bench.toml", text()));
  edits.clear();
  compare(base.acknowledgements, head.acknowledgements, edits);
  if (!edits.empty()) findings.push_back(notices::acceptances_edited(acknowledgements_path, text()));
  return findings;
}

}  // namespace gate
