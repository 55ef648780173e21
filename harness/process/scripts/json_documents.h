// Finds the JSON that a script prints among other output.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace harness {

struct JsonDocument {
  nlohmann::json value;
  std::size_t begin = 0, end = 0;
};

// Returns the outermost arrays and objects. They may have NaN and Infinity, as Python writes them.
std::vector<JsonDocument> find_json_documents(const std::string& output);

}  // namespace harness
