#include "harness/versions/command_edits.h"

#include <algorithm>
#include <optional>

#include "harness/process/starting/private_folders.h"
#include "harness/process/starting/started_program.h"

namespace harness {
namespace {

// Returns head's version of the suite, or null. A suite with a new name is recognised by its program.
const SuiteSpec* counterpart_of(const SuiteSpec& suite, const Config& base, const Config& head) {
  const auto named = std::ranges::find(head.suites, suite.name, &SuiteSpec::name);
  if (named != head.suites.end()) return &*named;
  const auto renamed = std::ranges::find_if(head.suites, [&](const SuiteSpec& other) {
    return std::ranges::count(base.suites, other.name, &SuiteSpec::name) == 0 && other.kind == suite.kind &&
           program_path(other.command) == program_path(suite.command);
  });
  return renamed == head.suites.end() ? nullptr : &*renamed;
}

bool run_same_commands(const SuiteSpec& a, const SuiteSpec& b) {
  constexpr auto command = &ServerSettings::Load::command;
  return a.command == b.command && a.prepare == b.prepare &&
         std::ranges::equal(a.server.loads, b.server.loads, {}, command, command);
}

// The version's own list of suites can't be compared, because swarmperf adapts their commands to each version.
std::optional<Config> declared_config(const Version& version) {
  if (!version.footprints || version.suites.empty()) return std::nullopt;
  return read_config(version.suites[0].folder, WithoutSuites::accepted);
}

}  // namespace

std::set<std::string> suites_with_edited_commands(const VersionPair& sides) {
  const std::optional<Config> base = declared_config(sides.base), head = declared_config(sides.head);
  if (!base || !head) return {};
  std::set<std::string> edited;
  for (const SuiteSpec& before : base->suites) {
    const SuiteSpec* const now = counterpart_of(before, *base, *head);
    if (now != nullptr && !run_same_commands(before, *now)) edited.insert({now->name, now->name + first_run_suffix});
  }
  return edited;
}

void take_commands(Config& base, const Config& head) {
  for (SuiteSpec& suite : base.suites) {
    const SuiteSpec* const now = counterpart_of(suite, base, head);
    if (now == nullptr) continue;
    suite.name = now->name;
    suite.command = now->command;
    suite.prepare = now->prepare;
    suite.server.loads = now->server.loads;
  }
}

}  // namespace harness
