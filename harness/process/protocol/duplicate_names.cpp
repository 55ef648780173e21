#include "harness/process/protocol/duplicate_names.h"

#include <cmath>

namespace harness {

std::vector<Entry> merge_duplicates(const std::vector<Entry>& entries, std::size_t copies) {
  if (copies < 2 || entries.size() % copies != 0) return entries;
  const std::size_t batches = entries.size() / copies;
  const double weight = 1 / double(copies);
  std::vector<Entry> merged(entries.begin(), entries.begin() + std::ptrdiff_t(batches));
  for (std::size_t batch = 0; batch < batches; ++batch) {
    double real = 0, cpu = 0;
    for (std::size_t i = batch; i < entries.size(); i += batches) {
      real += weight * std::log(entries[i].real_time_s);
      cpu += weight * std::log(entries[i].cpu_time_s);
    }
    merged[batch].real_time_s = std::exp(real);
    merged[batch].cpu_time_s = std::exp(cpu);
  }
  return merged;
}

}  // namespace harness
