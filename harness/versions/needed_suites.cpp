#include "harness/versions/needed_suites.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <regex>
#include <utility>

#include "harness/builds/kept_build.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/error.h"
#include "harness/versions/target_suites.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

bool has_requested_benchmark(const Listing& listing, const MeasurementOptions& measuring) {
  const bool has_benchmark =
      std::ranges::any_of(listing.benchmarks, [&](const Benchmark& b) { return measuring.filter.matches(b.name); });
  const auto matches_lane = [&](const std::string& lane) {
    return std::ranges::any_of(measuring.lanes, [&](const std::string& glob) { return glob_matches(glob, lane); });
  };
  const bool has_lane = measuring.lanes.empty() || matches_lane(listing.lane) ||
                        std::ranges::any_of(listing.lanes, [&](const auto& lane) { return matches_lane(lane.first); });
  return has_benchmark && has_lane;
}

void erase_each(std::vector<std::string>& from, const std::vector<std::string>& items) {
  for (const std::string& item : items) {
    const auto found = std::ranges::find(from, item);
    if (found != from.end()) from.erase(found);
  }
}

// Returns the suite that needs this build command, or "" unless exactly one does.
std::string only_suite_needing(const Config& config, const std::string& command) {
  if (std::ranges::count(config.build.commands, command) != 1) return "";
  for (const auto& [suite, suite_build] : config.of_suite) {
    if (std::ranges::count(suite_build.commands, command) > 0) return suite;
  }
  return "";
}

// Removes a target, which is one of the last words of the command. Returns "" if the command names no other target.
std::string without_target(const std::string& command, const std::string& target) {
  const std::regex target_pattern("^(.*) " + escaped(target) + "(?= |$)");
  const std::string rest = std::regex_replace(command, target_pattern, "$1");
  return std::regex_search(rest, std::regex(" (--target|-t)( -|$)")) ? "" : rest;
}

// Returns the artefact that a target builds, such as build/speed for "speed", or "" unless exactly one matches.
std::string artefact_of_target(const std::string& target, const std::vector<std::string>& artefacts) {
  const auto has_target_name = [&](const std::string& file) {
    return fs::path(file).filename() == fs::path(target).filename();
  };
  const auto found = std::ranges::find_if(artefacts, has_target_name);
  return std::ranges::count_if(artefacts, has_target_name) == 1 ? *found : "";
}

// Whether a suite starts this file, or is the only one that needs it.
bool suite_needs_file(const Config& config, const SuiteSpec& suite, const std::string& file) {
  const auto suite_build = config.of_suite.find(suite.name);
  if (suite_build != config.of_suite.end() && std::ranges::count(suite_build->second.artefacts, file) > 0) return true;
  return std::ranges::any_of(suite.command, [&](const std::string& word) {
    return fs::path(word).lexically_normal() == fs::path(file).lexically_normal();
  });
}

}  // namespace

std::set<std::string> needless_suites(const Config& config, const MeasurementOptions& measuring, Tools& tools) {
  std::set<std::string> needless;
  bool is_any_needed = false;
  for (const SuiteSpec& suite : config.suites) {
    if (is_for_targets(suite)) {
      needless.insert(suite.name);
      continue;
    }
    if (!measuring.filter.includes() && measuring.lanes.empty()) continue;
    try {
      const bool is_needed = has_requested_benchmark(tools.launcher.list(suite, {}), measuring);
      is_any_needed = is_any_needed || is_needed;
      if (!is_needed) needless.insert(suite.name);
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
    }
  }
  if (!is_any_needed)
    std::erase_if(needless, [&](const std::string& name) {
      return std::ranges::none_of(config.suites,
                                  [&](const SuiteSpec& s) { return s.name == name && is_for_targets(s); });
    });
  return needless;
}

Config without(Config config, const std::set<std::string>& suites) {
  std::ranges::copy_if(config.suites, std::back_inserter(config.only_built), [&](const SuiteSpec& suite) {
    return suites.contains(suite.name) && !config.of_suite.contains(suite.name) && !is_for_targets(suite);
  });
  std::erase_if(config.suites, [&](const SuiteSpec& suite) { return suites.contains(suite.name); });
  for (const std::string& name : suites) {
    const auto suite_build = config.of_suite.find(name);
    if (suite_build == config.of_suite.end()) continue;
    erase_each(config.build.commands, suite_build->second.commands);
    erase_each(config.build.artefacts, suite_build->second.artefacts);
    config.of_suite.erase(suite_build);
  }
  return config;
}

Config without_unless_built(const Config& config, const std::set<std::string>& suites, Repository& repository,
                            const Checkout& checkout, Layout layout) {
  std::set<std::string> for_targets;
  for (const SuiteSpec& suite : config.suites) {
    if (is_for_targets(suite)) for_targets.insert(suite.name);
  }
  Config reduced = without(config, suites), whole = without(config, for_targets);
  if (reduced.build.commands == whole.build.commands || !has_kept_build(repository, checkout, whole, layout))
    return reduced;
  whole.of_suite.clear();
  return without(std::move(whole), suites);
}

std::optional<Config> without_unbuilt(Config config, const Unbuilt& unbuilt) {
  std::set<std::string> suites;
  std::string file = unbuilt.artefact;
  if (const std::string only_suite = only_suite_needing(config, unbuilt.command); !only_suite.empty()) {
    suites.insert(only_suite);
  } else if (!unbuilt.target.empty()) {
    const auto command = std::ranges::find(config.build.commands, unbuilt.command);
    if (command == config.build.commands.end()) return std::nullopt;
    *command = without_target(unbuilt.command, unbuilt.target);
    if (*command == unbuilt.command) return std::nullopt;
    if (command->empty()) config.build.commands.erase(command);
    file = artefact_of_target(unbuilt.target, config.build.artefacts);
    if (config.build.artefacts.empty()) {
      std::vector<std::string> programs;
      for (const SuiteSpec& suite : config.suites) programs.push_back(program_path(suite.command));
      file = artefact_of_target(unbuilt.target, programs);
    }
    if (file.empty()) return config;  // The next build's missing artefact will identify the suite.
  }
  for (const auto* const list : {&config.suites, &config.only_built}) {
    for (const SuiteSpec& suite : *list) {
      if (!file.empty() && suite_needs_file(config, suite, file)) suites.insert(suite.name);
    }
  }
  if (suites.empty()) return std::nullopt;
  std::erase(config.build.artefacts, file);
  config = without(std::move(config), suites);
  std::erase_if(config.only_built, [&](const SuiteSpec& suite) { return suites.contains(suite.name); });
  return config.suites.empty() ? std::nullopt : std::optional(std::move(config));
}

}  // namespace harness
