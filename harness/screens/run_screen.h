// Summarises a run: which must-have targets are missed, what looks slower or faster than in the previous run, and where
// to find every value.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "harness/record/single_run.h"
#include "harness/runs/earlier_run.h"
#include "harness/runs/kept_build_changes.h"
#include "harness/targets/scorecard.h"

namespace screens {

// The targets and the earlier run that a run is compared with.
struct RunContext {
  std::optional<harness::Scorecard> card;                // set if the project has targets
  std::optional<harness::ComparedRuns> earlier;          // this machine's latest earlier run that shares a benchmark
  std::optional<harness::KeptBuildChanges> paired = {};  // replaces `earlier` on the screen
};

// Reads the targets of the project in that folder. Throws Error(usage) if they can't be read.
RunContext context_of(const harness::Session& run, harness::Store& store, const std::string& project);

// Returns at most 20 lines, unless names are unusually long. Values that don't fit are left to the report, unless `all`
// is set.
std::string run_text(const harness::RunResult& result, const RunContext& context, bool all);

// Returns {"targets", "earlier"}. Each is null if it doesn't exist.
nlohmann::json json_of(const RunContext& context);

}  // namespace screens
