// Imports Catch2's XML (-r xml). The file has no individual samples, so their mean is the process's only value. A
// benchmark's full name is its test case, its sections and its own name, separated by slashes.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <pugixml.hpp>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/formats/repeated_names.h"
#include "harness/formats/skipped_records.h"
#include "harness/support/input_limits.h"

namespace harness::catch2_format {
namespace {

constexpr const char* lane = "native";

void read_benchmark(const std::string& name, pugi::xml_node from, Launch& launch) {
  const std::string error_prefix = fmt::format("'{}': ", name.substr(0, 60));
  if (const pugi::xml_node failed = from.child("failed"))
    throw BadFormat(error_prefix + failed.attribute("message").value());
  const pugi::xml_node mean = from.child("mean");
  if (!mean) throw BadFormat(error_prefix + "<mean> is missing");
  const std::string text = mean.attribute("value").value();
  char* end = nullptr;
  const double value = std::strtod(text.c_str(), &end);
  if (text.empty() || *end != 0) throw BadFormat(error_prefix + "<mean> is not a number");
  const ForeignUnit unit = foreign_unit("ns");
  const std::int64_t iterations = from.attribute("iterations").as_llong();
  launch.samples.push_back(
      foreign_sample(foreign_series(name, "time", unit, lane), {value}, unit, error_prefix, iterations));
  launch.benchmarks.push_back(name);
}

struct Reader {
  Launch launch = foreign_launch(0, lane);
  SkippedRecords skipped = {};
  RepeatedNames names = {};

  // Benchmarks are nested in a test case or in its sections. `parent_path` is the path to `element`.
  void read_all(const std::string& parent_path, pugi::xml_node element, int depth = 0) {
    if (depth > deepest_nesting)
      throw BadFormat(fmt::format("the XML is nested more than {} levels deep", deepest_nesting));
    for (const pugi::xml_node child : element.children()) {
      const std::string kind = child.name(), child_name = child.attribute("name").value();
      if (kind == "BenchmarkResults") {
        const std::string name = names.next(parent_path + "/" + child_name);  // failed ones are numbered, too
        skipped.attempt(name, [&] { read_benchmark(name, child, launch); });
      } else if (kind == "TestCase") {
        read_all(child_name, child, depth + 1);
      } else {
        read_all(kind == "Section" ? parent_path + "/" + child_name : parent_path, child, depth + 1);
      }
    }
  }
};

// Catch2 captures std::cout, but what a test prints with printf() lands in the XML. Every "<" that doesn't begin one of
// the elements that are read here therefore becomes text.
std::string without_other_markup(std::string_view xml) {
  constexpr std::string_view elements[] = {"?xml", "Catch", "Catch2TestRun", "TestCase", "Section", "BenchmarkResults",
                                           "mean", "failed"};
  std::string text;
  for (std::size_t at = 0; at < xml.size(); ++at) {
    bool is_text = false;
    if (xml[at] == '<') {
      std::string_view name = xml.substr(at + 1, 20);
      if (name.starts_with('/')) name.remove_prefix(1);
      is_text = std::ranges::count(elements, name.substr(0, name.find_first_of(" \t\r\n/>"))) == 0;
    }
    text += is_text ? std::string_view("&lt;") : xml.substr(at, 1);
  }
  return text;
}

std::vector<Record> read(const Input& input) {
  Record record = import_record(input.path, "unknown machine (Catch2)");
  Reader reader;
  const std::string xml = without_other_markup(input.text);
  pugi::xml_document document;
  if (const pugi::xml_parse_result result = document.load_buffer(xml.data(), xml.size()); !result) {
    const auto line = 1 + std::ranges::count(xml.substr(0, std::size_t(result.offset)), '\n');
    throw BadFormat(fmt::format("line {}: {}", line, result.description()));
  }
  reader.read_all("", document);
  const bool has_samples = !reader.launch.samples.empty();
  record.findings = std::move(reader.names.findings);
  reader.skipped.tell(record, has_samples);
  if (has_samples) record.launches.push_back(std::move(reader.launch));
  return only(std::move(record));
}

IMPORT({"catch2", "Catch2's XML (-r xml)",
        [](const Input& in) {
          const std::string head = in.text.substr(0, 4096);
          return head.find("<Catch2TestRun") != std::string::npos || head.find("<Catch name=") != std::string::npos;
        },
        read});

}  // namespace
}  // namespace harness::catch2_format
