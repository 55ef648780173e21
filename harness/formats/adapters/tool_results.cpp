#include "harness/formats/adapters/tool_results.h"

#include <algorithm>
#include <numeric>

#include "harness/formats/format.h"

namespace harness {

std::vector<Sample> joined_samples(std::vector<Record> records) {
  std::vector<Sample> samples;
  for (Record& record : records) {
    for (Launch& launch : record.launches) {
      for (Sample& sample : launch.samples) {
        const auto existing = std::find_if(samples.begin(), samples.end(),
                                           [&](const Sample& other) { return other.series == sample.series; });
        if (existing == samples.end()) {
          samples.push_back(std::move(sample));
        } else {
          existing->values.insert(existing->values.end(), sample.values.begin(), sample.values.end());
        }
      }
    }
  }
  return samples;
}

std::vector<Sample> with_mean_values(std::vector<Sample> samples) {
  for (Sample& sample : samples) {
    std::vector<double>& values = sample.values;
    if (values.size() > 1) values = {std::accumulate(values.begin(), values.end(), 0.0) / double(values.size())};
  }
  return samples;
}

std::vector<Sample> samples_at(const std::string& path, const std::string& format) {
  return joined_samples(read_records(path, format));
}

std::vector<Sample> samples_in(const std::string& text, const std::string& format) {
  return joined_samples(records_in(text, format));
}

std::vector<Record> records_in(const std::string& text, const std::string& format) {
  const auto& formats = import_formats();
  const auto reader = std::find_if(formats.begin(), formats.end(),
                                   [&](const ImportFormat& candidate) { return candidate.name == format; });
  return reader->read({"what it printed", text});
}

}  // namespace harness
