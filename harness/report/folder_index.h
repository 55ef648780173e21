// Builds a page that lists the reports in a folder, newest first, from the metadata in each.
#pragma once

#include <filesystem>
#include <nlohmann/json.hpp>

namespace page {

inline constexpr const char* index_name = "index.html";

// Returns whether a page written to this path would replace a file that swarmperf didn't write.
bool is_foreign_file(const std::filesystem::path& file);

// Returns the facts of that page. HTML files that aren't reports are only counted.
nlohmann::json index_of(const std::filesystem::path& folder);

}  // namespace page
