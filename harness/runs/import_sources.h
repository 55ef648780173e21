// Keeps imported results of different origins apart. Two projects, or two jobs of one, may well use the same names for
// their benchmarks, and many formats don't name the machine.
#pragma once

#include <span>
#include <string>

#include "harness/store/store.h"

namespace harness {

// Returns an id that all runs of one imported history share, or "" for a file with a single run.
std::string history_file_of(const Session& session);

// Compares the runs of one file with the stored imports, and with those of the command's `earlier` files. A history
// from another source gets a configuration of its own. Adds a finding then, or if it joins results that may not belong
// together.
void separate_sources(std::span<Record> file, const std::string& path, std::span<const Record> earlier, Store* store);

}  // namespace harness
