// Gives each number that `init` found a name, and a place at which gates find it again
// (process/scripts/figure_place.h). A place only depends on what it needs to be unique, so that a harmless change
// doesn't lose the figure.
#pragma once

#include <span>
#include <vector>

#include "harness/init/figure_choice.h"
#include "harness/process/suite.h"

namespace setup {

struct FoundFigure {
  harness::PrintedNumbers::Figure figure;
  harness::Reading reading;  // in the first run
  Omission omission = Omission::none;
  bool follows_clock = false;
};

// Returns the figures of a script, and the numbers that were left out. `takes_any` is as for choose_figures().
std::vector<FoundFigure> find_figures(std::span<const ScriptOutput> runs, bool takes_any);

}  // namespace setup
