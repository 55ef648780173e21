#include "harness/languages/cpp/init/make_targets.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>

#include "harness/discovery/benchmark_programs.h"
#include "harness/languages/cpp/init/make_dry_run.h"

namespace setup {
namespace {

bool is_program(const std::string& target) {
  // Targets with an extension are by-products: objects, sources and dependency lists.
  return std::filesystem::path(target).extension().empty() && target.find_first_of("%$*()|") == std::string::npos;
}

}  // namespace

std::vector<std::string> benchmark_targets_in(const std::string& database) {
  // `runner_targets` holds the targets that depend on another benchmark and create no file. They either run that
  // benchmark, or are an alias for it.
  std::set<std::string> targets, phony, runner_targets;
  std::istringstream lines(database);
  bool is_target = true;
  std::string current_target;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("# Not a target")) is_target = false;
    const bool makes_file = line.find("$@") != std::string::npos || line.find(" -o ") != std::string::npos;
    if (line.starts_with('\t') && makes_file) runner_targets.erase(current_target);
    const std::size_t colon = line.find(':');
    if (line.empty() || line[0] == '#' || line[0] == '\t' || colon == std::string::npos ||
        line.find('=') != std::string::npos) {
      continue;
    }
    const std::string name = current_target = line.substr(0, colon);
    std::istringstream prerequisites(line.substr(std::min(line.size(), line.find_first_not_of(':', colon))));
    if (name == ".PHONY") {
      for (std::string word; prerequisites >> word;) phony.insert(word);
    } else if (is_target && has_benchmark_name(name)) {
      targets.insert(name);
      for (std::string word; prerequisites >> word;) {
        if (!has_benchmark_name(word)) continue;
        targets.insert(word);
        if (is_program(word)) runner_targets.insert(name);
      }
    }
    is_target = true;
  }
  std::vector<std::string> found;
  for (const std::string& target : targets) {
    if (is_program(target) && !phony.contains(target) && !runner_targets.contains(target)) found.push_back(target);
  }
  return found;
}

bool has_target(const std::string& makefile, const std::string& target) {
  std::istringstream lines(makefile);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t colon = line.find(':');
    const bool sets_variable = line.find('=') <= colon + 1;  // "X := y", or "X = y:z"
    if (colon == std::string::npos || sets_variable || line[0] == '\t' || line[0] == '#') continue;
    std::istringstream targets(line.substr(0, colon));
    for (std::string word; targets >> word;) {
      if (word == target) return true;
    }
  }
  return false;
}

std::vector<std::string> benchmark_targets(const std::string& folder) {
  // The exit code is ignored, because it only shows whether a target is out of date.
  return benchmark_targets_in(ask_make("--print-data-base --question --no-builtin-rules", folder).output);
}

}  // namespace setup
