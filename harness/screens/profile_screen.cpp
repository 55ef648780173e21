#include "harness/screens/profile_screen.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/profile/profile_summary.h"
#include "harness/profile/self_time.h"
#include "harness/stats/signed_rank.h"
#include "harness/stats/summary.h"
#include "harness/text/build_label.h"
#include "harness/text/cause_finding.h"
#include "harness/text/json.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/short_names.h"
#include "harness/text/text.h"

namespace screens {
namespace {

using namespace harness;
using nlohmann::json;

constexpr double least_share = 0.01;           // of the time, to be a row of its own
constexpr double error = 0.025;                // at either end of an interval
constexpr std::size_t fewest = 6;              // launches for such an interval
constexpr std::size_t least_for_shares = 100;  // columns of the terminal
constexpr std::size_t most_named = 5;          // changed functions; JSON has all

// A function's own time per operation in every launch; a function that was never met took none.
struct Row {
  std::string function;
  std::vector<double> base_s, head_s;  // base_s alone where there is one build

  bool paired() const { return !head_s.empty(); }
  stats::Interval change() const {
    std::vector<double> differences;
    for (std::size_t i = 0; i < base_s.size(); ++i) differences.push_back(head_s[i] - base_s[i]);
    return stats::signed_rank_interval(differences, error);
  }
  // The two times of a paired row differ by its change, which isn't the difference of the medians.
  double before_s() const { return std::max(stats::median(base_s), paired() ? -change().estimate : 0); }
  double after_s() const { return before_s() + change().estimate; }
  // What the rows are sorted by.
  double weight() const { return paired() ? std::abs(change().estimate) : stats::median(base_s); }
};

double time_of(const Launch& launch, const std::string& metric) {
  const auto found = std::find_if(launch.samples.begin(), launch.samples.end(),
                                  [&](const Sample& s) { return s.series.metric == metric; });
  return found == launch.samples.end() ? 0 : found->values.at(0);
}

Row row_of(const ProfileResult& screen, const std::string& function, const std::string& metric) {
  Row row;
  row.function = function;
  for (const Launch& launch : screen.launches) {
    const double seconds = metric.empty() ? stats::median(time_sample(launch).values) : time_of(launch, metric);
    (launch.side == Side::head ? row.head_s : row.base_s).push_back(seconds);
  }
  return row;
}

struct Table {
  std::vector<Row> rows;
  Row all;
  std::size_t left_out = 0;  // functions with too little to be told apart
};

Table table_of(const ProfileResult& screen) {
  std::set<std::string> metrics;
  for (const Launch& launch : screen.launches) {
    for (const Sample& s : launch.samples) {
      if (s.series.metric.starts_with(harness::own_time)) metrics.insert(s.series.metric);
    }
  }
  Table table;
  table.all = row_of(screen, "all", "");
  const double whole =
      std::max(stats::median(table.all.base_s), table.all.paired() ? stats::median(table.all.head_s) : 0.0);
  for (const std::string& metric : metrics) {
    Row row = row_of(screen, metric.substr(harness::own_time.size()), metric);
    const double most = std::max(stats::median(row.base_s), row.paired() ? stats::median(row.head_s) : 0.0);
    if (most < least_share * whole) {
      ++table.left_out;
    } else {
      table.rows.push_back(std::move(row));
    }
  }
  std::stable_sort(table.rows.begin(), table.rows.end(),
                   [](const Row& a, const Row& b) { return a.weight() > b.weight(); });
  return table;
}

std::string signed_time(double seconds) { return (seconds < 0 ? "-" : "+") + with_unit(std::abs(seconds), "s"); }

std::string share_text(double part, double whole) { return fmt::format("{:.1f} %", 100 * part / whole); }

std::vector<std::string> cells(const Row& row, const Row& all) {
  const double base = row.before_s(), whole = all.before_s();
  if (!row.paired()) {
    const auto sure = stats::median_interval(row.base_s, 0.95);
    return {row.function, with_unit(base, "s"),
            sure ? fmt::format("[{}, {}]", with_unit(sure->lo, "s"), with_unit(sure->hi, "s")) : "too few processes",
            share_text(base, whole)};
  }
  const double head = row.after_s();
  const stats::Interval change = row.change();
  const auto side = change.lo > 0 ? Direction::worse : change.hi < 0 ? Direction::better : Direction::none;
  return {row.function,
          with_unit(base, "s"),
          with_unit(head, "s"),
          coloured(signed_time(change.estimate), row.base_s.size() < fewest ? Direction::none : side),
          row.base_s.size() < fewest ? "too few processes"
                                     : fmt::format("[{}, {}]", signed_time(change.lo), signed_time(change.hi)),
          share_text(base, whole),
          share_text(head, all.after_s())};
}

// Where to look first: what the benchmark reaches and the change touched.
std::string changes(const ProfileResult& s) {
  if (s.runs_unchanged_code) return "changed  nothing that it runs\n";
  if (!s.doubt.empty()) return fmt::format("changed  not known: {}\n", s.doubt);
  if (s.changed_functions.empty()) return "";
  const std::size_t shown = std::min(most_named, s.changed_functions.size()),
                    others = s.changed_functions.size() - shown;
  const std::vector<std::string> names(s.changed_functions.begin(), s.changed_functions.begin() + long(shown));
  return fmt::format("changed  {}{}\n", fmt::join(short_function_names(names), ", "),
                     others == 0 ? "" : fmt::format(" and {} more", others));
}

std::string heading(const ProfileResult& s) {
  std::string out = fmt::format("{}  {}\n", s.benchmark, s.lane);
  const auto named = [](const char* side, const Build& b) { return fmt::format("{:<6} {}\n", side, build_text(b)); };
  if (s.session.base) out += named("base", *s.session.base);
  if (s.session.head) out += named(s.session.base ? "head" : "build", *s.session.head);
  return out + changes(s);
}

json numbers(const Row& row, const Row& all) {
  const double base = stats::median(row.base_s);
  json out = {{"function", row.function}, {"n", row.base_s.size()}, {"unit", "s"}};
  if (!row.paired()) {
    const auto sure = stats::median_interval(row.base_s, 0.95);
    out.update({{"median", base},
                {"lo", sure ? json(sure->lo) : json(nullptr)},
                {"hi", sure ? json(sure->hi) : json(nullptr)},
                {"share", base / stats::median(all.base_s)}});
    return out;
  }
  const double head = stats::median(row.head_s);
  const stats::Interval change = row.change();
  const bool enough = row.base_s.size() >= fewest;
  out.update({{"base", base},
              {"head", head},
              {"head_estimate", row.after_s()},
              {"change", change.estimate},
              {"lo", enough ? json(change.lo) : json(nullptr)},
              {"hi", enough ? json(change.hi) : json(nullptr)},
              {"base_share", base / stats::median(all.base_s)},
              {"head_share", head / stats::median(all.head_s)}});
  return out;
}

}  // namespace

std::string as_text(const ProfileResult& s) {
  const Table found = table_of(s);
  std::vector<std::vector<std::string>> rows;
  for (const Row& row : found.rows) rows.push_back(cells(row, found.all));
  std::vector<std::string> names;
  names.reserve(rows.size());
  for (const Row& row : found.rows) names.push_back(row.function);
  names = short_function_names(names);
  for (std::size_t i = 0; i < rows.size(); ++i) rows[i][0] = names[i];
  rows.push_back(cells(found.all, found.all));
  std::vector<Column> columns = {{"own time in"}, {"median", true}, {"95 % interval", true}, {"share", true}};
  if (found.all.paired()) {
    columns = {{"own time in"},         {"base", true},    {"head", true},   {"change", true},
               {"95 % interval", true}, {"of base", true}, {"of head", true}};
  }
  // On a narrow terminal the shares would push each name onto a line of its own.
  if (found.all.paired() && screen_width() < least_for_shares) {
    columns.resize(columns.size() - 2);
    for (std::vector<std::string>& row : rows) row.resize(columns.size());
  }
  std::string out = heading(s) + "\n" + table(columns, rows) + "\n";
  std::vector<std::vector<std::string>> lines;
  for (std::size_t i = 0; i < found.rows.size() && lines.size() < most_named; ++i) {
    if (const auto line = s.hottest_lines.find(found.rows[i].function); line != s.hottest_lines.end())
      lines.push_back({line->second, names[i]});
  }
  if (!lines.empty()) out += table({{"hottest line"}, {"of"}}, lines) + "\n";
  if (found.left_out > 0)
    out += fmt::format("{} below {:.0f} % left out\n", number_of(found.left_out, "function"), 100 * least_share);
  if (s.launches.size() > 2) out += "each time is a median over processes, so the rows don't add up exactly\n";
  for (const Finding& f : s.findings) out += fmt::format("{}  {}\n", f.code, visible(f.text));
  out += fmt::format("to see the flame graph: swarmperf report --session {}\n", s.session.id);
  if (s.cause) {
    out += "\nCause: " + visible(cause_text(*s.cause)) + "\n";
    if (!s.cause->line_text.empty()) out += "    " + visible(s.cause->line_text) + "\n";
  }
  // The answer stands alone at the end, where the terminal stands still.
  if (const std::string answer = profile_summary(s, utf8_locale()); !answer.empty())
    out += "\n" + visible(answer) + "\n";
  return out + fmt::format("stored session #{}: {}, {}\n", s.session.id, number_of(s.launches.size(), "process"),
                           number_of(s.samples, "sample"));
}

std::string as_json(const ProfileResult& s) {
  const Table found = table_of(s);
  json out = json_head(s.session.machine);
  out["session"] = {{"id", s.session.id}, {"uuid", s.session.uuid}, {"seed", s.session.seed}};
  out["benchmark"] = s.benchmark;
  out["lane"] = s.lane;
  out["samples"] = s.samples;
  out["results"] = json::array();
  for (const Row& row : found.rows) {
    const auto line = s.hottest_lines.find(row.function);
    out["results"].emplace_back(numbers(row, found.all))["line"] =
        line == s.hottest_lines.end() ? json() : json(line->second);
  }
  out["cause"] = s.cause ? harness::json_of(*s.cause) : json();
  out["all"] = numbers(found.all, found.all);
  out["left_out"] = found.left_out;
  out["answer"] = profile_summary(s, true);
  out["changed_functions"] = s.changed_functions;
  out["findings"] = json_of(s.findings);
  return json_text(out);
}

std::string as_folded_stacks(const ProfileResult& result) {
  const double samples_per_launch = double(result.samples) / double(result.launches.size());
  std::map<std::string, double> samples;
  for (const Launch& launch : result.launches) {
    for (const Sample& sample : launch.samples) {
      if (launch.side != Side::base && sample.series.metric.starts_with(call_time))
        samples[sample.series.metric.substr(call_time.size())] +=
            samples_per_launch * sample.values.at(0) / stats::median(time_sample(launch).values);
    }
  }
  std::string text;
  for (const auto& [stack, count] : samples)
    text += fmt::format("{} {}\n", visible(stack), std::max(1L, std::lround(count)));
  return text;
}

}  // namespace screens
