// Formats the result of `ab` and `gate`: verdicts with intervals, worst first, as a table, as one JSON object, or as
// the page for a pull request.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/model/comparison_result.h"
#include "harness/text/markdown.h"

namespace screens {

// Returns the command's exit codes, worst first. For `ab`, a slower or unsure benchmark isn't a failure.
std::vector<harness::Exit> exits_of(const harness::ComparisonResult& compared);

// Merges findings about many benchmarks that differ only in their numbers: keeps the first, and appends the number of
// others.
std::vector<harness::Finding> merge_similar_findings(const std::vector<harness::Finding>& findings);

// Unless `all_notes` is set, unchanged benchmarks are only counted, a row has one remark at most, and a gate only shows
// the notes that fit into a few lines.
std::string as_text(const harness::ComparisonResult& compared, bool all_notes = false);
nlohmann::json json_of(const harness::ComparisonResult& compared);
std::string as_json(const harness::ComparisonResult& compared);
harness::GatePage as_page(const harness::ComparisonResult& compared);

}  // namespace screens
