#include "harness/process/scripts/json_documents.h"

#include "harness/process/protocol/gbench_json.h"
#include "harness/support/input_limits.h"

namespace harness {
namespace {

// Returns the length of the array or object at the beginning of the text, or 0 if it can't be JSON. Log lines such as
// "[INFO] ..." are ruled out within a few characters.
std::size_t json_document_length(std::string_view text) {
  constexpr std::string_view outside_strings =
      " \t\r\n,:"
      "+-.0123456789eE"
      "true"
      "false"
      "null"
      "NaN"
      "Infinity";
  int depth = 0;
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (in_string) {
      if (c == '\n') return 0;
      at += c == '\\';
      in_string = c != '"';
    } else if (c == '"') {
      in_string = true;
    } else if (c == '{' || c == '[') {
      if (++depth > deepest_nesting) return 0;
    } else if (c == '}' || c == ']') {
      if (--depth == 0) return at + 1;
    } else if (outside_strings.find(c) == std::string_view::npos) {
      return 0;
    }
  }
  return 0;
}

}  // namespace

std::vector<JsonDocument> find_json_documents(const std::string& output) {
  std::vector<JsonDocument> documents;
  for (std::size_t at = output.find_first_of("[{"); at != std::string::npos; at = output.find_first_of("[{", at)) {
    const std::size_t length = json_document_length(std::string_view(output).substr(at));
    nlohmann::json value = nlohmann::json::parse(without_bare_numbers(output.substr(at, length)), nullptr, false);
    if (value.is_discarded()) {
      at = output.find_first_not_of(output[at], at);
      continue;
    }
    documents.push_back({std::move(value), at, at + length});
    at += length;
  }
  return documents;
}

}  // namespace harness
