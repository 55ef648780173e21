// Profiles JavaScript suites with the engine's own profiler. languages/javascript/hooks/profile.mjs writes the samples
// to the file that ScriptProfile names.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "harness/pairing/launcher.h"
#include "harness/profile/self_time.h"
#include "harness/profile/stack_sampler.h"
#include "harness/support/temporary.h"

namespace harness {

// Gives each function one stable name, such as "parse (src/parse.ts:12)". An edit above a function moves it to another
// line, so the first line number that is seen is used for all versions.
class ScriptNames {
 public:
  const std::string& of(const std::string& name);

 private:
  std::map<std::string, std::string> known_;  // by the name without the line
};

struct ScriptTime {
  SelfTime own;
  std::map<std::string, double> chains;  // fraction of the samples for each call chain, as in CallStacks
};

// Parses lines such as "12 first;second (a.js:3)".
ScriptTime script_time(const std::string& lines, ScriptNames& names);

class ScriptProfile final : public Tap {
 public:
  Command instead_of(const Command& command) override;
  void started() override {}
  ScriptTime take(ScriptNames& names) const;
  StackProfile stacks() { return sampler_.take({}, 0); }

 private:
  const TemporaryFolder folder_;
  HookStackSampler sampler_;
};

// Profiles a suite that our host for Node runs, with its WebAssembly.
class HostProfile final : public Tap {
 public:
  Command instead_of(const Command& command) override;
  void started() override {}
  ScriptTime take(ScriptNames& names);
  StackProfile stacks() { return sampler_.take({}, 0); }

 private:
  HookStackSampler sampler_;
};

std::unique_ptr<StackSampler> make_script_stack_sampler();

}  // namespace harness
