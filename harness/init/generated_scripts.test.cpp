// Draws scripts with known truth: a layout, decoys, and a change that makes one scenario slower, breaks it, or is
// harmless. The figures are found as `init` does, written to bench.toml, and read as a gate reads them.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <random>

#include "harness/config/config.h"
#include "harness/init/figure_places.h"
#include "harness/init/recipe_text.h"
#include "harness/process/scripts/script_suite.h"

namespace setup {
namespace {

struct Scenario {
  std::string section, name;
  double ms = 0;
  bool is_broken = false;
};

constexpr std::size_t layout_count = 14, decoy_count = 7, breakage_count = 3;

struct GeneratedScript {
  std::size_t layout = 0, heading_style = 0, breakage = 0;
  std::vector<std::size_t> decoys;
  bool sorts_rows = false;
  std::vector<Scenario> scenarios;
};

std::string scaled_time(double ms) {
  return ms < 1      ? fmt::format("{:.1f} us", 1e3 * ms)
         : ms < 1000 ? fmt::format("{:.3f} ms", ms)
                     : fmt::format("{:.3f} s", ms / 1e3);
}

// `other_ms` is a competitor's time, and `size` that of the scenario's output.
std::string scenario_line(std::size_t layout, const std::string& name, double ms, double other_ms, int rank, int size) {
  switch (layout) {
    case 0:
      return fmt::format("{}: {}", name, scaled_time(ms));
    case 1:
      return fmt::format("[{}] {}: {:.3f} ms (budget 40 ms)", ms < 40 ? "ok" : "SLOW", name, ms);
    case 2:
      return fmt::format("{}: {} loops, best of 5: {} per loop", name,
                         ms < 2    ? 500
                         : ms < 20 ? 50
                                   : 5,
                         scaled_time(ms));
    case 3:
      return fmt::format("{}: {:.0f} iterations, {:.3f} s", name, 1e6 / ms, 1 + ms / 1e5);
    case 4:
      return fmt::format("{}: 12.400 ms -> {:.3f} ms ({:+.0f}%)", name, ms, 100 * (ms / 12.4 - 1));
    case 5:
      return fmt::format("{:20} {:.6f}, {:.6f}, {:.6f}", name, ms / 990, ms / 1000, ms / 980);
    case 6:
      return fmt::format("| {} | {:.3f} | {:.3f} | {:.3f} |", name, other_ms, ms, ms / 30);
    case 7:
      return fmt::format("{}. {}  {:.3f} ms", rank, name, ms);
    case 8:
      return fmt::format("{} ({} bytes): {:.3f} ms", name, size, ms);
    case 9:
      return fmt::format("{} x {:.0f} ops/sec ±0.52% ({} runs sampled)", name, 1e6 / ms, 60 + size % 30);
    case 10:
      return fmt::format("{}\n  Mean:    {:.3f} ms\n  Std dev: {:.3f} ms", name, ms, 0.1 + size % 7);
    case 11:
      return fmt::format(R"({{"case": "{}", "mean_ms": {:.4f}, "bytes": {}}})", name, ms, size);
    case 12:
      return fmt::format("{} scored {:.2f} points{}", name, 1e4 / ms, rank == 1 ? "  <- best" : "");
    default:
      return fmt::format("{:18} {:9.3f} ± {:7.3f} ms", name, ms, ms / 20);
  }
}

std::string decoy_line(std::size_t decoy, std::mt19937& random) {
  const std::string lines[decoy_count] = {"limit 2 s, input of 10 MB",
                                          "timeout: 30.0 s",
                                          fmt::format("peak memory: {:.1f} MB", 20 + double(random() % 900) / 10),
                                          fmt::format("pid {}", 10'000 + random() % 9000),
                                          "Python 3.11.2 on x86_64",
                                          random() % 2 == 0 ? "WARNING: one run took 3.5 ms longer" : "",
                                          "last release: 41.25 ms"};
  return lines[decoy] + "\n";
}

std::string output_of(const GeneratedScript& script, double clock_speed, std::mt19937& random) {
  std::vector<Scenario> rows = script.scenarios;
  if (script.sorts_rows)
    std::ranges::sort(rows, {}, [](const Scenario& row) { return std::pair(row.section, row.ms); });
  std::string text, section = "none yet";
  for (const std::size_t decoy : script.decoys) text += decoy_line(decoy, random);
  int rank = 0;
  for (const Scenario& row : rows) {
    if (row.section != section) {
      section = row.section;
      rank = 0;
      const std::string headings[] = {"== " + section + " ==\n", "\n" + section + ":\n",
                                      "Input: " + section + ", best of 10\n"};
      if (!section.empty()) text += headings[script.heading_style];
      if (script.layout == 6) text += "| case | json (ms) | ours (ms) | stdev (ms) |\n|---|---|---|---|\n";
    }
    const auto with_noise = [&](double ms) { return clock_speed * ms * (1 + double(random() % 100) / 5000); };
    const std::string errors[breakage_count] = {"", row.name + ": FAILED after 0.512 ms\n",
                                                row.name + " threw TypeError\n"};
    const double ms = with_noise(row.ms), other_ms = with_noise(7);
    text += row.is_broken ? errors[script.breakage]
                          : scenario_line(script.layout, row.name, ms, other_ms, ++rank, 5000 + int(3 * row.ms)) + "\n";
  }
  return text;
}

GeneratedScript draw_script(std::size_t layout, std::mt19937& random) {
  GeneratedScript script{layout, random() % 3, random() % breakage_count, {}, random() % 2 == 0, {}};
  for (std::size_t decoy = 0; decoy < decoy_count; ++decoy) {
    if (random() % 3 == 0) script.decoys.push_back(decoy);
  }
  const bool has_sections = layout != 11 && random() % 2 == 0;
  const std::vector<std::string> names = {"parse", "parse large", "sort 100", "sort 1000", "sha256", "error path"};
  const std::size_t first = random() % names.size(), count = 2 + random() % 3;
  for (const char* section : has_sections ? std::vector{"4 KB", "ascii"} : std::vector{""}) {
    for (std::size_t i = 0; i < count; ++i)
      script.scenarios.push_back({section, names[(first + i) % names.size()], 0.5 + double(random() % 3000) / 100});
  }
  return script;
}

harness::PrintedNumbers settings_from_init(const std::vector<ScriptOutput>& runs, std::string& config) {
  FoundSuite suite{.name = "bench", .command = "sh bench.sh", .kind = harness::SuiteKind::metric};
  for (const FoundFigure& found : find_figures(runs, true)) {
    if (found.omission == Omission::none) suite.figures.push_back(found.figure);
  }
  config = config_text({.what = "a project", .suites = {suite}});
  return harness::parse_config(config, "bench.toml", ".").suites.at(0).numbers;
}

struct GateResult {
  std::size_t slower = 0, failed = 0;
};

GateResult compare_outputs(const harness::PrintedNumbers& numbers, const std::vector<harness::ScriptFigure>& before,
                           const std::string& head) {
  const auto after = harness::reported_figures(numbers, head);
  GateResult result;
  for (const auto& figure : numbers.figures) {
    const auto old_value = harness::find_reading(before, figure.name, figure.unit),
               new_value = harness::find_reading(after, figure.name, figure.unit);
    if (!old_value || !new_value) {
      ++result.failed;
      continue;
    }
    const bool is_rate =
        (figure.better ? figure.better : harness::direction_of_unit(figure.unit)) == harness::Better::more;
    if (std::pow(new_value->value / old_value->value, is_rate ? -1 : 1) > 1.05) ++result.slower;
  }
  return result;
}

TEST(GeneratedScripts, FailTheGateIfAndOnlyIfAScenarioIsSlowerOrBroken) {
  for (unsigned seed = 0; seed < 10 * layout_count; ++seed) {
    std::mt19937 random(seed);
    const GeneratedScript script = draw_script(seed % layout_count, random);
    const std::vector<ScriptOutput> runs = {{output_of(script, 1, random)}, {output_of(script, 10, random), true}};
    std::string config;
    const harness::PrintedNumbers numbers = settings_from_init(runs, config);
    SCOPED_TRACE(fmt::format("seed {}\n{}\n{}", seed, runs[0].text, config));
    const std::size_t columns = script.layout == 6 ? 2 : 1, changed = random() % script.scenarios.size();
    EXPECT_EQ(numbers.figures.size(), columns * script.scenarios.size());
    const auto base = harness::reported_figures(numbers, output_of(script, 1, random));
    const auto gate_with = [&](double factor, bool is_broken) {
      GeneratedScript head = script;
      head.scenarios[changed].ms *= factor;
      head.scenarios[changed].is_broken = is_broken;
      return compare_outputs(numbers, base, output_of(head, 1, random));
    };
    for (const double factor : {1.0, 0.05, 1.2, 200.0}) {
      const GateResult result = gate_with(factor, false);
      EXPECT_EQ(result.failed, 0U) << factor;
      EXPECT_EQ(result.slower, factor > 1 ? 1U : 0U) << factor;
    }
    EXPECT_GE(gate_with(1, true).failed, columns);
  }
}

}  // namespace
}  // namespace setup
