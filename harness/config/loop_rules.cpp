#include "harness/config/loop_rules.h"

#include <fmt/ranges.h>

#include "harness/config/toml_reader.h"

namespace harness {

LoopRules read_loop_rules(TomlReader& reader) {
  LoopRules rules;
  rules.checks = reader.texts("checks", {});
  rules.benchmarks = reader.texts("benchmarks", {});
  rules.least = reader.unit("least", 0.005, parse_share);
  rules.protected_paths = reader.texts("protected", {});
  rules.editable_paths = reader.texts("editable", {});
  rules.metric = reader.text("metric", "");
  reader.refuse_unknown_keys();
  return rules;
}

LoopRules parse_loop_rules(const std::string& text, const std::string& shown_as) {
  const Config config = parse_config(text, shown_as, "", WithoutSuites::accepted);
  const toml::table document = parse_toml(text, shown_as);
  TomlReader top(shown_as, document, "bench.toml");
  auto section = top.section("try");
  LoopRules rules = section ? read_loop_rules(*section) : LoopRules();
  for (const Metric metric : {Metric::declared, Metric::memory, Metric::peak}) {
    if (has_metric(config.policy.metrics, metric)) rules.guarded.emplace_back(metric);
  }
  for (const SuiteSpec& suite : config.suites) {
    rules.suites.push_back({suite.kind, fmt::format("{}", fmt::join(suite.command, " "))});
    // Like a benchmark program, a load command exists only to measure, so all files that it names are protected.
    for (const ServerSettings::Load& load : suite.server.loads)
      rules.suites.push_back({SuiteKind::benchmark, fmt::format("{}", fmt::join(load.command, " "))});
  }
  return rules;
}

bool have_same_values(const std::string& one, const std::string& other) {
  try {
    return parse_toml(one, "") == parse_toml(other, "");
  } catch (const Error&) {
    return false;
  }
}

}  // namespace harness
