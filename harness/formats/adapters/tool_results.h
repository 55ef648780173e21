// Converts a tool's results to samples, with the same importers that `swarmperf import` uses.
#pragma once

#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// These parse the file or folder at `path`, or the printed `text`. Samples of the same series from several processes
// are merged. `format` is the name of an import format. Both throw BadFormat.
std::vector<Sample> samples_at(const std::string& path, const std::string& format);
std::vector<Sample> samples_in(const std::string& text, const std::string& format);
// Like samples_in(), but keeps the records, which also have the findings.
std::vector<Record> records_in(const std::string& text, const std::string& format);
// Merges the samples of records that have already been parsed, in the same way.
std::vector<Sample> joined_samples(std::vector<Record> records);

// Replaces the values of each sample with their mean. A plain run has several values if the user's command asks for
// repetitions.
std::vector<Sample> with_mean_values(std::vector<Sample> samples);

}  // namespace harness
