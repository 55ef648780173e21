// What a tool wrote, read as `swarmperf import` reads its files.
#pragma once

#include <string>
#include <vector>

#include "harness/model.h"

namespace harness {

// The samples of the file or folder at `path`, or of `text` where the tool printed it; those of one series that several
// processes measured are joined. `format` is one of harness/formats/. Throws BadFormat.
std::vector<Sample> samples_at(const std::string& path, const std::string& format);
std::vector<Sample> samples_in(const std::string& text, const std::string& format);
// The same for records that were read already.
std::vector<Sample> joined_samples(std::vector<Record> records);

// Replaces the values of each sample by their mean. A plain run has several if the user's command asks for them.
std::vector<Sample> with_mean_values(std::vector<Sample> samples);

}  // namespace harness
