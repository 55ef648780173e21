#include "harness/formats/limits.h"

#include <fmt/format.h>

#include "harness/formats/format.h"

namespace harness {

void check_nesting(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos || (text[first] != '{' && text[first] != '[')) return;
  if (const auto line = too_deep_json_line(text))
    throw BadFormat(fmt::format("line {}: the JSON is nested more than {} levels deep", *line, deepest_nesting));
}

void check_names(const std::vector<Record>& records) {
  const auto check = [](const std::string& name) {
    if (name.size() <= longest_name) return;
    throw BadFormat(fmt::format("the name that begins with '{}' has {} bytes; the limit is {}", name.substr(0, 40),
                                name.size(), longest_name));
  };
  for (const Record& record : records) {
    for (const Launch& launch : record.launches) {
      for (const std::string& name : launch.benchmarks) check(name);
      for (const Sample& sample : launch.samples) check(sample.series.benchmark), check(sample.series.metric);
    }
    for (const Verdict& verdict : record.verdicts) check(verdict.series.benchmark), check(verdict.series.metric);
  }
}

}  // namespace harness
