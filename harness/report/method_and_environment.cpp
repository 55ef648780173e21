// Describes how a report's numbers were measured: the processes, failures and findings, the machine, and the builds.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "harness/compare/times/control_session.h"
#include "harness/report/json_helpers.h"
#include "harness/report/sections.h"
#include "harness/runs/summary.h"
#include "harness/stats/summary.h"
#include "harness/support/secrets.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"

namespace page {
namespace {

using namespace harness;

std::string pairing_description(Pairing pairing) {
  switch (pairing) {
    case Pairing::twin:
      return "both versions together, sharing one core";
    case Pairing::lockstep:
      return "both versions in turn, batch by batch";
    case Pairing::alternate:
      return "one version after the other";
    default:
      return "one process at a time";
  }
}

// Returns a sentence such as "4 benchmarks on 2 platforms, 6 runs each: one process at a time."
std::string measurement_scope_text(const ReportData& report) {
  std::set<std::string> benchmarks, lanes;
  std::set<Pairing> pairings;
  for (const Launch& l : report.measured.launches) {
    if (l.benchmarks.empty() || is_control(l.benchmarks[0]) || l.mode != Mode::time) continue;
    benchmarks.insert(l.benchmarks.begin(), l.benchmarks.end());
    lanes.insert(l.lane);
    pairings.insert(l.pairing);
  }
  if (benchmarks.empty()) return report.measured.launches.empty() ? "No process has finished." : "";
  std::set<std::size_t> counts;
  for (const SeriesSummary& s : summarise(report.measured.launches)) {
    if (s.series.primary && !is_control(s.series.benchmark))
      counts.insert(s.per_launch.size() / (report.is_comparison() ? 2 : 1));
  }
  std::string descriptions;
  for (const Pairing p : pairings) descriptions += (descriptions.empty() ? "" : "; ") + pairing_description(p);
  std::string repetitions_text;
  if (!counts.empty()) {
    const std::string noun = report.is_comparison() ? "pair" : "run";
    repetitions_text = counts.size() == 1 ? ", " + number_of(*counts.begin(), noun) + " each"
                                          : fmt::format(", {} to {} {}s each", *counts.begin(), *counts.rbegin(), noun);
  }
  return fmt::format("{}{}{}: {}.", number_of(benchmarks.size(), "benchmark"),
                     lanes.size() > 1 ? fmt::format(" on {} platforms", lanes.size()) : "", repetitions_text,
                     descriptions);
}

// The headline counts these pairs, and the sentence above only the first ones.
std::string confirmation_text(const ReportData& report) {
  std::multiset<std::int64_t> counts;
  for (const Verdict& v : report.result.verdicts) {
    if (v.fresh_pairs.value_or(0) > 0) counts.insert(*v.fresh_pairs);
  }
  if (counts.empty()) return "";
  const std::int64_t least = *counts.begin(), most = *counts.rbegin();
  return fmt::format("{} {} then checked with {}{}.", number_of(counts.size(), "result"),
                     counts.size() == 1 ? "was" : "were", least == most ? "" : fmt::format("{} to ", least),
                     number_of(std::size_t(most), "new pair"));
}

std::string median_precision_text(const ReportData& report) {
  std::vector<double> half_widths;
  for (const SeriesSummary& s : summarise(report.measured.launches)) {
    if (s.series.primary && s.interval && s.median != 0)
      half_widths.push_back((s.interval->hi - s.interval->lo) / 2 / std::abs(s.median));
  }
  if (half_widths.empty()) return "No benchmark has enough runs for an interval.";
  return fmt::format("Half of the medians are known to ±{:.2g} % or better (95 % intervals).",
                     100 * stats::median(half_widths));
}

// Flattens nested JSON into rows of a path and a text, so that a page can show keys that this version doesn't know.
void flatten(const json& value, const std::string& path, json& rows) {
  constexpr std::size_t max_rows = 120;
  if (rows.size() >= max_rows) return;
  if (value.is_object()) {
    const std::string prefix = path.empty() ? "" : path + ".";
    for (const auto& [key, member] : value.items()) flatten(member, prefix + key, rows);
    return;
  }
  if (value.is_array() &&
      std::any_of(value.begin(), value.end(), [](const json& element) { return element.is_structured(); })) {
    for (std::size_t i = 0; i < value.size(); ++i) flatten(value[i], fmt::format("{}[{}]", path, i), rows);
    return;
  }
  const auto text = [&](const json& element) {
    if (element.is_string()) return element.get<std::string>();
    if (element.is_boolean()) return std::string(element.get<bool>() ? "yes" : "no");
    if (element.is_number() && path.ends_with("bytes")) return value_text(element.get<double>(), "B");
    return element.is_null()           ? ""
           : element.is_number_float() ? fmt::format("{:.6g}", element.get<double>())
                                       : element.dump();
  };
  std::string joined_text;
  if (value.is_array()) {
    for (const json& element : value) joined_text += (joined_text.empty() ? "" : " ") + text(element);
  } else {
    joined_text = text(value);
  }
  if (!joined_text.empty()) rows.push_back(pair(visible(path), visible(joined_text)));
}

json detail_rows(const std::string& text) {
  json rows = json::array();
  const json value = json::parse(text, nullptr, false);
  if (!value.is_discarded()) flatten(value, "", rows);
  // Earlier versions stored commands and variables with their secrets, and reports are published.
  for (json& row : rows) row[1] = masked(row[1].get<std::string>());
  return rows;
}

void add_build_card(const char* title, const std::optional<Build>& build, json& cards) {
  if (!build) return;
  json rows = json::array({pair("name", visible(build->label))});
  if (!build->commit.empty())
    rows.push_back(pair("commit", build->commit + (build->dirty ? " with uncommitted changes" : "")));
  for (json& row : detail_rows(build->details)) rows.push_back(std::move(row));
  cards.push_back({title, std::move(rows)});
}

std::string time_text(std::int64_t ns) {
  const std::int64_t minutes = ns / 60'000'000'000;
  return fmt::format("{}, {:02}:{:02} UTC", trend::day_text(ns), minutes / 60 % 24, minutes % 60);
}

}  // namespace

void add_method(const ReportData& report, json& page) {
  json method = json::array(), failures = json::array();
  const auto add = [&](const std::string& sentence) {
    if (!sentence.empty()) method.push_back(sentence);
  };
  add(measurement_scope_text(report));
  add(report.is_comparison() ? confirmation_text(report) : median_precision_text(report));
  std::size_t repeated = 0, replaced = 0, extra_runs = 0;
  for (const Launch& l : report.measured.launches) {
    repeated += l.aside == Aside::repeated;
    replaced += l.aside == Aside::replaced;
    extra_runs += l.aside == Aside::apart && l.side != Side::solo;  // in `run`, `apart` only marks halves of ratios
    if (set_aside(l) || (l.failure.empty() && l.exit == 0)) continue;
    const std::string why = !l.failure.empty() ? l.failure
                            : l.exit < 0       ? fmt::format("signal {}", -l.exit)
                                               : fmt::format("exit code {}", l.exit);
    const std::string side = l.side == Side::solo ? "" : fmt::format(", {}", l.side);
    failures.push_back(
        visible(fmt::format("{} {}{}, round {}: {}", fmt::join(l.benchmarks, ", "), l.lane, side, l.round, why)));
  }
  if (repeated > 0)
    add(fmt::format("{} because something disturbed {}.",
                    number_of(repeated, "run") + (repeated == 1 ? " was repeated" : " were repeated"),
                    repeated == 1 ? "it" : "them"));
  if (replaced > 0)
    add(fmt::format("Long runs disagreed with {}, and replaced them.", number_of(replaced, "short run")));
  if (extra_runs > 0) add(number_of(extra_runs, "extra run") + " looked for rare costs or effects of code layout.");
  page["method"] = std::move(method);
  if (!failures.empty()) page["failures"] = std::move(failures);
  for (const Finding& f : report.result.findings)
    page["notes"].push_back({{"code", visible(f.code)},
                             {"subject", visible(f.subject)},
                             {"text", visible(f.text)},
                             {"urgent", f.urgency != Urgency::note}});
}

void add_environment(const ReportData& report, json& page) {
  const Session& s = report.measured.session;
  json cards = json::array();
  json session = json::array();
  for (const auto& [label, value] : {std::pair{"number", std::to_string(s.id)},
                                     {"identity", visible(s.uuid)},
                                     {"kind", s.kind.text()},
                                     {"began", time_text(s.started_ns)},
                                     {"measured by", "swarmperf " + visible(s.tool)},
                                     {"seed", std::to_string(s.seed)}})
    session.push_back(pair(label, value));
  if (s.ended_ns) session.push_back(pair("took", value_text(double(*s.ended_ns - s.started_ns) / 1e9, "s")));
  json machine = json::array({pair("class", visible(s.machine.machine_class))});
  for (json& row : detail_rows(s.machine.details)) machine.push_back(std::move(row));
  cards.push_back({"Session", std::move(session)});
  cards.push_back({"Machine", std::move(machine)});
  add_build_card("Old version", s.base, cards);
  add_build_card(s.base ? "New version" : "Build", s.head, cards);
  cards.push_back({"Arguments and environment", detail_rows(s.details)});
  page["environment"] = std::move(cards);
}

}  // namespace page
