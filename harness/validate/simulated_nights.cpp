#include "harness/validate/simulated_nights.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "harness/optimise/false_discovery.h"
#include "harness/optimise/referee.h"
#include "harness/stats/summary.h"
#include "harness/validate/custom_rule_simulation.h"

namespace validate {
namespace {

struct Machine {
  std::string_view name, noise;
  double spread;
};
// The spreads were measured on virtual machines, with and without other load.
constexpr std::array<Machine, 3> machines = {
    {{"quiet", "quiet", 0.004}, {"shared", "all of them", 0.01}, {"busy", "all of them", 0.025}}};

constexpr double good_idea_fraction = 0.12, bad_idea_fraction = 0.18;
constexpr std::array idea_effect_sizes = {0.01, 0.02, 0.03, 0.05, 0.08};

double random_idea_effect(bool has_good, Random& random) {
  const double kind = std::uniform_real_distribution<>()(random);
  const double size = idea_effect_sizes[random() % idea_effect_sizes.size()];
  if (kind < good_idea_fraction) return has_good ? -size : 0;
  return kind < good_idea_fraction + bad_idea_fraction ? size : 0;
}

struct Night {
  std::size_t good = 0, good_kept = 0, worthless = 0;
  double gained = 0, claimed = 0;
};

Night simulate_night(const Machine& machine, bool has_good, const NightSize& size, Random& random,
                     std::vector<double>& rejected_pairs, std::vector<double>& kept_pairs) {
  const NoiseKind& kind = noise_kind(machine.noise);
  const Scale scale = scale_of(kind, machine.spread);
  const double min_gain = harness::LoopRules().least;
  Night night;
  double relative_time = 1;  // the program's time, as a fraction of the original
  for (std::size_t i = 0; i < size.ideas; ++i) {
    const double change = random_idea_effect(has_good, random);
    const std::size_t kept = night.good_kept + night.worthless;
    const harness::Verdict verdict =
        simulate({&kind, scale, change},
                 referee::stopping_rule_for_idea(min_gain, referee::significance_level_for(i, kept)), random());
    const bool is_kept = referee::decide({verdict}, min_gain).answer == harness::Answer::kept;
    night.good += change < 0;
    (is_kept ? kept_pairs : rejected_pairs).push_back(double(verdict.pairs));
    if (!is_kept) continue;
    ++(change < 0 ? night.good_kept : night.worthless);
    relative_time *= 1 + change;
  }
  night.gained = 1 - relative_time;
  if (relative_time != 1) {
    const harness::Verdict total =
        simulate({&kind, scale, relative_time - 1}, referee::stopping_rule_for_total(), random());
    night.claimed = -referee::relative_change(total.change, total).value_or(0);
  }
  return night;
}

NightRow row_of(const Machine& machine, bool has_good, const NightSize& size, Random& random) {
  NightRow row{.machine = machine.name, .has_good = has_good, .spread = machine.spread};
  std::vector<double> rejected_pairs, kept_pairs;
  for (std::size_t i = 0; i < size.nights; ++i) {
    const Night night = simulate_night(machine, has_good, size, random, rejected_pairs, kept_pairs);
    const std::size_t kept = night.good_kept + night.worthless;
    row.worthless += {night.worthless, kept};
    row.mean_worthless += double(night.worthless) / double(std::max<std::size_t>(1, kept)) / double(size.nights);
    row.nights_that_keep += {kept > 0, 1};
    row.good_kept += {night.good_kept, night.good};
    row.gained += night.gained / double(size.nights);
    row.claimed += night.claimed / double(size.nights);
    row.worst_claim = std::max(row.worst_claim, std::abs(night.claimed - night.gained));
  }
  row.pairs_for_no = rejected_pairs.empty() ? 0 : stats::median(rejected_pairs);
  row.pairs_for_yes = kept_pairs.empty() ? 0 : stats::median(kept_pairs);
  return row;
}

std::string percent(double share) { return fmt::format("{:.1f} %", 100 * share); }

}  // namespace

std::vector<NightRow> night_table(const NightSize& size) {
  std::vector<NightRow> rows;
  Random seeds(size.seed);
  for (const bool has_good : {true, false}) {
    for (const Machine& machine : machines) {
      Random random(seeds());
      rows.push_back(row_of(machine, has_good, size, random));
    }
  }
  return rows;
}

std::vector<Check> checks_of(const std::vector<NightRow>& rows) {
  std::vector<Check> checks;
  for (const NightRow& row : rows) {
    const std::string machine = fmt::format("{} machine", row.machine);
    if (!row.has_good) {
      checks.push_back({machine + ": nights without a good idea that keep any", "at most 5 %",
                        percent(row.nights_that_keep.value()), at_most(wilson(row.nights_that_keep, 3.29), 0.05)});
      continue;
    }
    checks.push_back({machine + ": kept ideas that are worth nothing", "at most 5 %", percent(row.worthless.value()),
                      at_most(wilson(row.worthless, 3.29), 0.05)});
    const double claim_error = std::abs(row.claimed - row.gained);
    checks.push_back({machine + ": the claimed total is the true one", "within 1 point",
                      fmt::format("{:.2f}", 100 * claim_error),
                      claim_error <= 0.01 ? harness::TargetStatus::met : harness::TargetStatus::missed});
    if (row.machine == "busy") continue;
    const double min_kept_fraction = row.machine == "quiet" ? 0.85 : 0.7;
    checks.push_back({machine + ": good ideas that are kept", fmt::format("at least {:g} %", 100 * min_kept_fraction),
                      percent(row.good_kept.value()), at_least(wilson(row.good_kept, 3.29), min_kept_fraction)});
  }
  return checks;
}

std::string nights_text(const std::vector<NightRow>& rows, const std::vector<Check>& checks) {
  std::string text = "| check | target | found | result |\n|---|---|--:|---|\n";
  for (const Check& c : checks)
    text += fmt::format("| {} | {} | {} | {} |\n", c.what, c.target, c.found, c.result.text());
  text +=
      "\n"
      "| machine | scatter | good ideas | kept, but worth nothing | nights that keep any | good ones kept | really "
      "faster | claimed | worst claim off by | pairs for a no | for a yes |\n"
      "|---|--:|---|--:|--:|--:|--:|--:|--:|--:|--:|\n";
  for (const NightRow& r : rows) {
    text += fmt::format("| {} | {} | {} | {} | {} | {} | {} | {} | {:.1f} | {:g} | {:g} |\n", r.machine,
                        percent(r.spread), r.has_good ? "12 %" : "none", percent(r.mean_worthless),
                        percent(r.nights_that_keep.value()), r.has_good ? percent(r.good_kept.value()) : "",
                        percent(r.gained), percent(r.claimed), 100 * r.worst_claim, r.pairs_for_no, r.pairs_for_yes);
  }
  return text;
}

}  // namespace validate
