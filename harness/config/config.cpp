#include "harness/config/config.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "harness/config/loop_rules.h"
#include "harness/config/module_sizes.h"
#include "harness/config/server_settings.h"
#include "harness/config/toml_reader.h"
#include "harness/process/starting/built_by.h"
#include "harness/process/starting/typed_command.h"
#include "harness/support/error.h"
#include "harness/support/input_limits.h"
#include "harness/support/lower_case.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Says which key needs another kind, or returns "".
std::string misplaced_key(TomlReader& reader, SuiteKind kind) {
  for (const char* key : {"better", "exact", "figures", "file", "unit"}) {
    if (kind != SuiteKind::metric && reader.find(key) != nullptr)
      return fmt::format(R"({} works only with kind = "metric")", key);
  }
  for (const char* key : {"load", "ready", "warm_up"}) {
    if (kind != SuiteKind::server && reader.find(key) != nullptr)
      return fmt::format(R"({} works only with kind = "server")", key);
  }
  if (kind != SuiteKind::metric && kind != SuiteKind::server && reader.find("pattern") != nullptr)
    return R"(pattern works only with kind = "metric" or "server")";
  return "";
}

// Both versions share a core, and tools run a benchmark for longer than they measure it.
constexpr double long_runs_in_limit = 6;

std::vector<MetricInfo> read_directions(TomlReader& reader) {
  constexpr const char* usage = R"(metrics needs "less", "more" or "tail" for each counter, such as { hits = "more" })";
  const toml::node* const node = reader.find("metrics");
  if (node == nullptr) return {};
  if (!node->is_table()) reader.fail(node->source(), usage);
  std::vector<MetricInfo> metrics;
  for (const auto& [name, value] : *node->as_table()) {
    const std::string word = value.value_or(std::string());
    if (word != "less" && word != "more" && word != "tail") reader.fail(value.source(), usage);
    metrics.push_back({.name = std::string(name.str()),
                       .better = word == "more" ? Better::more : Better::less,
                       .is_tail = word == "tail"});
  }
  return metrics;
}

SuiteSpec read_suite(TomlReader reader, const std::string& folder, BuildRecipe& build) {
  build = {reader.texts("build", {}), reader.texts("artefacts", {})};
  SuiteSpec suite;
  suite.name = reader.text("name", "");
  const std::string kind = reader.text("kind", text_of(SuiteKind::benchmark));
  const std::optional<SuiteKind> known_kind = Word<SuiteKind>::find(lower_case(kind));
  if (!known_kind) {  // This comes first, because the kind decides which other keys are allowed.
    reader.fail(reader.find("kind")->source(), fmt::format("suite {}: kind has to be one of {}, not '{}'", suite.name,
                                                           fmt::join(words_of(SuiteKind{}), ", "), kind));
  }
  suite.kind = *known_kind;
  std::string command = reader.text("command", "");
  const BuiltBy built_by = {suite.name, reader.text("built_by", ""), reader.text("folder", ".")};
  if (suite.kind != SuiteKind::command && reader.find("clock") != nullptr)
    reader.fail_here(
        fmt::format("suite {}: clock works only with kind = \"command\"; remove it, benchmarks choose their own clock",
                    suite.name));
  if (const std::string why = misplaced_key(reader, suite.kind); !why.empty())
    reader.fail_here(fmt::format("suite {}: {}", suite.name, why));
  if (suite.kind == SuiteKind::server) suite.server = read_server_settings(reader);
  if (suite.kind == SuiteKind::metric) suite.numbers = read_printed_numbers(reader);
  if (!is_whole_program(suite.kind)) suite.metrics = read_directions(reader);
  suite.clock = reader.text("clock", "wall");
  suite.tags = reader.texts("tags", {});
  suite.prefix = reader.text("prefix", "");
  suite.prepare = reader.text("prepare", "");
  if (reader.find("limit") != nullptr) suite.limit_from = "limit in bench.toml";
  suite.limit_s = reader.unit("limit", 60, parse_seconds);
  suite.has_explicit_long_run = reader.find("long_run") != nullptr;
  if (suite.has_explicit_long_run) suite.long_run_s = reader.unit("long_run", {}, parse_seconds);
  if (suite.has_explicit_long_run && long_runs_in_limit * suite.long_run_s > suite.limit_s) {
    reader.fail_here(fmt::format("suite {}: a long_run of {:g} s doesn't fit into its limit; add limit = \"{:g}s\"",
                                 suite.name, suite.long_run_s, long_runs_in_limit * suite.long_run_s));
  }
  suite.folder = folder;
  reader.refuse_unknown_keys();
  if (suite.name.empty()) reader.fail_here("a [[suite]] needs a name");
  if (suite.clock != wall_clock && suite.clock != cpu_clock) {
    reader.fail_here(fmt::format("suite {}: clock has to be 'wall' or 'cpu', not '{}'", suite.name, suite.clock));
  }
  if (!built_by.command.empty()) {
    if (!command.empty())
      reader.fail_here(fmt::format("suite {}: built_by replaces command; remove one of them", suite.name));
    try {
      const SuiteCommands commands = expand_built_by(suite.kind, built_by);
      build.commands.insert(build.commands.end(), commands.build.begin(), commands.build.end());
      command = commands.start;
    } catch (const Error& error) {
      reader.fail_here(fmt::format("suite {}: {}", suite.name, error.what()));
    }
  } else if (reader.find("folder") != nullptr) {
    reader.fail_here(
        fmt::format("suite {}: folder works only with built_by; begin the command with env -C FOLDER", suite.name));
  }
  suite.command = command_arguments(command, !is_whole_program(suite.kind));
  suite.command_warning = shell_syntax_warning(command, !is_whole_program(suite.kind));
  if (suite.command.empty()) reader.fail_here(fmt::format("suite {} needs a command", suite.name));
  return suite;
}

std::optional<FailOn> read_fail_on(TomlReader& reader) {
  const toml::node* const node = reader.find("fail_on");
  if (node == nullptr) return std::nullopt;
  const std::vector<std::string> verdicts = reader.texts("fail_on", {});
  if (const std::string wrong = unknown_verdict(verdicts); !wrong.empty()) reader.fail(node->source(), wrong);
  return FailOn(verdicts.begin(), verdicts.end());
}

void read_gate(TomlReader& reader, Policy& policy) {
  policy.tolerance = reader.unit("tolerance", policy.tolerance, parse_share);
  policy.is_tolerance_written = reader.find("tolerance") != nullptr;
  policy.tags = reader.texts("tags", policy.tags);
  const std::vector<std::string> metrics = reader.texts("metrics", {policy.metrics.begin(), policy.metrics.end()});
  if (const std::string wrong = unknown_metric(metrics); !wrong.empty()) reader.fail_here(wrong);
  policy.metrics = parse_metrics(metrics, "");
  policy.strict = reader.flag("strict", policy.strict);
  policy.fail_on = read_fail_on(reader);
  policy.allows_accept = reader.flag("allow_accept", false);
  if (const std::string older_name = "accept_trailers"; reader.find(older_name.c_str()) != nullptr)
    policy.allows_accept |= reader.flag(older_name.c_str(), false);
  policy.budget_s = reader.parsed("budget", parse_seconds);
  policy.release = reader.text("release", policy.release);
  reader.refuse_unknown_keys();
}

Override read_override(TomlReader& reader) {
  Override o;
  o.benchmarks = reader.text("benchmarks", "");
  o.lane = reader.text("platform", "");
  if (const std::string older_name = "lane"; o.lane.empty()) o.lane = reader.text(older_name.c_str(), "");
  o.metric = reader.text("metric", "");
  o.tolerance = reader.parsed("tolerance", parse_share);
  o.critical = reader.parsed("critical", parse_share);
  const toml::node* const minimum = reader.find("minimum");
  const double number = minimum != nullptr ? minimum->value_or(0.0) : 0;
  o.minimum = number > 0 ? Minimum{number, MetricKind::count} : reader.parsed("minimum", parse_minimum);
  if (minimum != nullptr && o.minimum && o.minimum->kind == MetricKind::count && o.metric.empty()) {
    reader.fail(
        minimum->source(),
        fmt::format(
            R"(minimum '{:g}' has no unit; write it like "20ns", or name its counter, such as metric = "retries")",
            o.minimum->value));
  }
  o.fail_on = read_fail_on(reader);
  reader.refuse_unknown_keys();
  if (o.benchmarks.empty()) reader.fail_here("an [[override]] needs benchmarks, such as \"core/*\"");
  if (!o.tolerance && !o.critical && !o.minimum && !o.fail_on) {
    reader.fail_here("an [[override]] needs a tolerance, a critical or a minimum, or fail_on");
  }
  return o;
}

Rename read_rename(TomlReader& reader) {
  const Rename r{reader.text("from", ""), reader.text("to", "")};
  reader.refuse_unknown_keys();
  const auto stars = std::count(r.from.begin(), r.from.end(), '*');
  if (r.from.empty() || r.to.empty()) reader.fail_here("a [[rename]] needs from and to");
  if (stars > 1 || stars != std::count(r.to.begin(), r.to.end(), '*')) {
    reader.fail_here(fmt::format("'{}' to '{}': use one * in both names, or none", r.from, r.to));
  }
  return r;
}

}  // namespace

std::optional<Config> read_config(const std::string& folder, WithoutSuites without) {
  const std::string path = (fs::path(folder) / "bench.toml").string();
  if (!fs::exists(path)) return std::nullopt;
  return parse_config(limited_file(path).value_or(""), path, folder, without);
}

Config parse_config(const std::string& text, const std::string& path, const std::string& folder,
                    WithoutSuites without) {
  const toml::table document = parse_toml(text, path);
  Config config;
  config.folder = folder;
  TomlReader top(path, document, "bench.toml");
  const toml::node* schema = top.find("schema");
  if (schema == nullptr) throw Error(Exit::usage, path + ":1:1: the line schema = 1 is missing");
  // As a double, which toml++ also makes of an integer: it converts 3e46 to an integer without a look at the range.
  if (schema->value<double>() != 1 && schema->value_exact<std::string>() != "1")
    top.fail(schema->source(), "this swarmperf only knows schema = 1; write that, or update swarmperf");
  if (auto reader = top.section("build")) {
    config.build.commands = reader->texts("commands", {});
    config.build.artefacts = reader->texts("artefacts", {});
    config.build.separate_folders = reader->flag("separate_folders", false);
    config.build.data = reader->texts("data", {});
    for (const fs::path path : config.build.data) {
      if (!path.empty() && path.is_relative()) continue;
      reader->fail_here(fmt::format("data: '{}' has to be a path relative to bench.toml", path.string()));
    }
    reader->refuse_unknown_keys();
  }
  if (auto reader = top.section("gate")) read_gate(*reader, config.policy);
  if (auto reader = top.section("try")) read_loop_rules(*reader);  // whoever needs them reads them again
  for (TomlReader& reader : top.tables("override")) config.policy.overrides.push_back(read_override(reader));
  for (TomlReader& reader : top.tables("rename")) config.renames.push_back(read_rename(reader));
  std::set<std::string> names;
  for (const TomlReader& reader : top.tables("suite")) {
    BuildRecipe own;
    config.suites.push_back(read_suite(reader, folder, own));
    for (const auto part : {&BuildRecipe::commands, &BuildRecipe::artefacts})
      (config.build.*part).insert((config.build.*part).end(), (own.*part).begin(), (own.*part).end());
    if (!own.commands.empty() || !own.artefacts.empty()) config.of_suite[config.suites.back().name] = own;
    if (!names.insert(config.suites.back().name).second) {
      reader.fail_here(fmt::format("two suites are called '{}'", config.suites.back().name));
    }
  }
  top.refuse_unknown_keys();
  // A project without benchmarks may only have modules, which init names as its artefacts.
  if (config.suites.empty()) {
    for (const std::string& artefact : config.build.artefacts) {
      const bool may_hold_module = artefact.ends_with(".wasm") || is_script_or_page(artefact);
      if (!may_hold_module || artefact.contains('*')) continue;
      config.suites.push_back(size_suite_of(artefact));
      config.suites.back().folder = folder;
    }
  }
  if (config.suites.empty() && without == WithoutSuites::refused) {
    throw Error(Exit::usage,
                path +
                    ": there is no [[suite]], so there is nothing to measure; add one with the name and the command of "
                    "your benchmark",
                Setting::no_suites);
  }
  return config;
}

std::string find_project(const std::string& start) {
  for (fs::path folder = fs::weakly_canonical(start);; folder = folder.parent_path()) {
    if (fs::exists(folder / "bench.toml")) return folder.string();
    if (folder == folder.parent_path()) return "";
  }
}

bool gates_declared_metrics(const std::string& folder) {
  try {
    const std::optional<Config> config = folder.empty() ? std::nullopt : read_config(folder, WithoutSuites::accepted);
    return config && has_metric(config->policy.metrics, Metric::declared);
  } catch (const Error&) {
    return false;
  }
}

}  // namespace harness
