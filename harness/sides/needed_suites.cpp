#include "harness/sides/needed_suites.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <regex>
#include <utility>

#include "harness/error.h"
#include "harness/sides/for_targets.h"
#include "harness/suite/started_program.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

bool has_some(const Listing& listing, const Measuring& measuring) {
  const bool has_benchmark =
      std::ranges::any_of(listing.benchmarks, [&](const Benchmark& b) { return measuring.filter.matches(b.name); });
  const auto fits = [&](const std::string& lane) {
    return std::ranges::any_of(measuring.lanes, [&](const std::string& glob) { return glob_matches(glob, lane); });
  };
  const bool has_lane = measuring.lanes.empty() || fits(listing.lane) ||
                        std::ranges::any_of(listing.lanes, [&](const auto& lane) { return fits(lane.first); });
  return has_benchmark && has_lane;
}

void erase_each(std::vector<std::string>& from, const std::vector<std::string>& what) {
  for (const std::string& one : what) {
    const auto found = std::ranges::find(from, one);
    if (found != from.end()) from.erase(found);
  }
}

// The suite that alone needs this command of the build; "" if others need it, too.
std::string only_suite_of(const Config& config, const std::string& command) {
  if (std::ranges::count(config.build.commands, command) != 1) return "";
  for (const auto& [suite, own] : config.of_suite) {
    if (std::ranges::count(own.commands, command) > 0) return suite;
  }
  return "";
}

// Removes a target, which is one of the last words of the command. Returns "" if the command names no other target.
std::string without_target(const std::string& command, const std::string& target) {
  const std::regex named("^(.*) " + escaped(target) + "(?= |$)");
  const std::string rest = std::regex_replace(command, named, "$1");
  return std::regex_search(rest, std::regex(" (--target|-t)( -|$)")) ? "" : rest;
}

// The file that a target makes, such as build/speed of "speed"; "" if none is called so, or several are.
std::string made_by(const std::string& target, const std::vector<std::string>& artefacts) {
  const auto is_called_so = [&](const std::string& file) {
    return fs::path(file).filename() == fs::path(target).filename();
  };
  const auto found = std::ranges::find_if(artefacts, is_called_so);
  return std::ranges::count_if(artefacts, is_called_so) == 1 ? *found : "";
}

// Whether a suite starts this file, or is the only one that needs it.
bool needs(const Config& config, const SuiteSpec& suite, const std::string& file) {
  const auto own = config.of_suite.find(suite.name);
  if (own != config.of_suite.end() && std::ranges::count(own->second.artefacts, file) > 0) return true;
  return std::ranges::any_of(suite.command, [&](const std::string& word) {
    return fs::path(word).lexically_normal() == fs::path(file).lexically_normal();
  });
}

}  // namespace

std::set<std::string> needless_suites(const Config& here, const Measuring& measuring, Tools& tools) {
  std::set<std::string> needless;
  bool is_any_needed = false;
  for (const SuiteSpec& suite : here.suites) {
    if (is_for_targets(suite)) {
      needless.insert(suite.name);
      continue;
    }
    if (!measuring.filter.includes() && measuring.lanes.empty()) continue;
    try {
      const bool is_needed = has_some(tools.launcher.list(suite, {}), measuring);
      is_any_needed = is_any_needed || is_needed;
      if (!is_needed) needless.insert(suite.name);
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
    }
  }
  if (!is_any_needed)
    std::erase_if(needless, [&](const std::string& name) {
      return std::ranges::none_of(here.suites, [&](const SuiteSpec& s) { return s.name == name && is_for_targets(s); });
    });
  return needless;
}

Config without(Config config, const std::set<std::string>& suites) {
  std::ranges::copy_if(config.suites, std::back_inserter(config.only_built), [&](const SuiteSpec& suite) {
    return suites.contains(suite.name) && !config.of_suite.contains(suite.name) && !is_for_targets(suite);
  });
  std::erase_if(config.suites, [&](const SuiteSpec& suite) { return suites.contains(suite.name); });
  for (const std::string& name : suites) {
    const auto own = config.of_suite.find(name);
    if (own == config.of_suite.end()) continue;
    erase_each(config.build.commands, own->second.commands);
    erase_each(config.build.artefacts, own->second.artefacts);
    config.of_suite.erase(own);
  }
  return config;
}

std::optional<Config> without_unbuilt(Config config, const Unbuilt& unbuilt) {
  std::set<std::string> suites;
  std::string file = unbuilt.artefact;
  if (const std::string only = only_suite_of(config, unbuilt.command); !only.empty()) {
    suites.insert(only);
  } else if (!unbuilt.target.empty()) {
    const auto command = std::ranges::find(config.build.commands, unbuilt.command);
    *command = without_target(unbuilt.command, unbuilt.target);
    if (*command == unbuilt.command) return std::nullopt;
    if (command->empty()) config.build.commands.erase(command);
    file = made_by(unbuilt.target, config.build.artefacts);
    if (config.build.artefacts.empty()) {
      std::vector<std::string> programs;
      for (const SuiteSpec& suite : config.suites) programs.push_back(program_path(suite.command));
      file = made_by(unbuilt.target, programs);
    }
    if (file.empty()) return config;  // what the next build lacks will say whose target it was
  }
  for (const auto* const list : {&config.suites, &config.only_built}) {
    for (const SuiteSpec& suite : *list) {
      if (!file.empty() && needs(config, suite, file)) suites.insert(suite.name);
    }
  }
  if (suites.empty()) return std::nullopt;
  std::erase(config.build.artefacts, file);
  config = without(std::move(config), suites);
  std::erase_if(config.only_built, [&](const SuiteSpec& suite) { return suites.contains(suite.name); });
  return config.suites.empty() ? std::nullopt : std::optional(std::move(config));
}

}  // namespace harness
